import Bytes
import Primitives
import TransportCore

/// Two agents talk over two links while one of them is started again and again, at times from a copy of an old disk: no two
/// datagrams may be sealed with the same key and nonce, and what was sent to an earlier start is not taken (F8).
struct TransportTrial {
    /// Repeats the run.
    let seed: UInt64
    /// What is done wrong.
    var mistake: Mistake?

    enum Mistake: Sendable {
        /// What goes out on several links has one counter.
        case repeatsCounters
        /// A start does not draw its session, but takes it from what is on its disk.
        case keepsSessions
        /// What was sent to an earlier start is taken.
        case takesOldDatagrams
    }

    /// What key and nonce are made of.
    private struct Sealing: Hashable {
        var generation: UInt32
        var sender: NodeID
        var incarnation: Incarnation
        var session: SessionID
        var counter: UInt64
    }

    private static let starts = 12
    private static let passes = 20
    private static let one = NodeID(1)
    private static let other = NodeID(2)

    func run() throws(SimulationFailure) {
        var random = SeededGenerator(seed: seed)
        var sealings: Set<Sealing> = []
        var peer = machine(Self.other, incarnation: 1, &random)
        var incarnation: Incarnation = 1
        var now = Instant.zero
        // What somebody has recorded on the way to the last start.
        var recorded: [OutgoingDatagram] = []
        for _ in 0..<Self.starts {
            var own = machine(Self.one, incarnation: incarnation, &random)
            var passing: [OutgoingDatagram] = []
            for _ in 0..<Self.passes {
                now = now + .milliseconds(100)
                var effects = TransportEffects()
                own.tick(now: now, into: &effects)
                _ = own.send([1], .heartbeat, to: Self.other, now: now, into: &effects)
                _ = own.send([2], .consensus, to: Self.other, now: now, into: &effects)
                _ = peer.send([3], .heartbeat, to: Self.one, now: now, into: &effects)
                // A greeting takes three datagrams; whatever is answered later is answered in the next pass.
                for _ in 0..<3 where !effects.datagrams.isEmpty {
                    try note(effects.datagrams, &sealings)
                    var answers = TransportEffects()
                    for datagram in effects.datagrams {
                        if datagram.header.sender == Self.one {
                            try deliver(datagram, to: &peer, now: now, into: &answers)
                        } else {
                            passing.append(datagram)
                            try deliver(datagram, to: &own, now: now, into: &answers)
                        }
                    }
                    effects = answers
                }
                guard own.session(of: Self.other) != nil else { continue }
                var answers = TransportEffects()
                for datagram in recorded { try deliver(datagram, to: &own, now: now, into: &answers) }
                recorded = []
                try note(effects.datagrams, &sealings)
            }
            // An old image holds a number that was used.
            recorded = passing
            incarnation = Bool.random(using: &random) ? incarnation + 1 : max(1, incarnation - 1)
        }
    }

    /// Hands a datagram over as the network does; its box opens.
    private func deliver(
        _ datagram: OutgoingDatagram,
        to machine: inout TransportMachine,
        now: Instant,
        into effects: inout TransportEffects
    ) throws(SimulationFailure) {
        var writer = ByteWriter(capacity: TransportLimit.datagram)
        datagram.header.encode(into: &writer)
        writer.write(datagram.content)
        writer.write([UInt8](repeating: 0, count: TransportLimit.tag))
        let from = Self.address(datagram.header.sender, datagram.link)
        guard let header = unsafe machine.examine(writer.bytes.span.bytes, from: from, now: now) else { return }
        if header.kind == .message, header.receiverSession != machine.local.own.session {
            throw failure("\(machine.local.own.node) takes what was sent to an earlier start of it")
        }
        unsafe machine.accept(header, datagram.content.span.bytes, from: from, now: now, into: &effects)
    }

    private func failure(_ text: String) -> SimulationFailure {
        SimulationFailure(seed: seed, nodes: 2, reason: "F8: \(text)", transcript: [])
    }

    private func machine(
        _ node: NodeID,
        incarnation: Incarnation,
        _ random: inout SeededGenerator
    ) -> TransportMachine {
        let drawn = Random128(high: random.next(), low: random.next())
        let session = mistake == .keepsSessions ? Random128(high: 7, low: incarnation) : drawn
        let own = PeerSession(node: node, incarnation: incarnation, session: session)
        let identity = LocalIdentity(cluster: ClusterID(high: 9, low: 9), own: own)
        var machine = TransportMachine(local: identity, generation: 1, seed: random.next())
        machine.repeatsCounters = mistake == .repeatsCounters
        machine.takesOldDatagrams = mistake == .takesOldDatagrams
        let peer = node == Self.one ? Self.other : Self.one
        machine.setPeers([peer: [Self.address(peer, 0), Self.address(peer, 1)]])
        return machine
    }

    private static func address(_ node: NodeID, _ link: Int) -> Endpoint {
        guard let address = IPAddress(bytes: [10, 0, UInt8(link), node.rawValue]) else {
            preconditionFailure("four bytes")
        }
        return Endpoint(address: address, port: 5480)
    }

    private func note(_ datagrams: [OutgoingDatagram], _ sealings: inout Set<Sealing>) throws(SimulationFailure) {
        for header in datagrams.map(\.header) {
            let sealing = Sealing(
                generation: header.generation,
                sender: header.sender,
                incarnation: header.incarnation,
                session: header.session,
                counter: header.counter
            )
            guard sealings.insert(sealing).inserted else {
                throw failure("\(header.sender) seals two datagrams with one key and nonce (counter \(header.counter))")
            }
        }
    }
}
