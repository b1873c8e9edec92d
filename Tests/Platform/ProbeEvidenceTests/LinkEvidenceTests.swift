import Primitives
import Testing

@testable import ProbeEvidence

@Suite
struct LinkEvidenceTests {
    enum Cache: CaseIterable {
        case absent
        case broadcast
        /// Also swallows unicast requests, and answers them with the holder's hardware address as the source.
        case unicast
    }

    /// The view of a node whose peer holds all addresses.
    private struct Network {
        let addresses: [IPAddress]
        var served: Set<IPAddress>
        var cache: Cache = .absent
        var dropped: Set<Probe.Kind> = []
        var hasProxy: Bool = false
        var peerForwards: Bool = false
        var lostRequests: Int = 0
        /// Hosts that have all virtual IPs, and answer no ARP for them.
        var realServers: [HardwareAddress] = []
        var evidence: LinkEvidence = LinkEvidence()
        private(set) var now: Instant = .zero + .seconds(100)
        private(set) var requests: [Instant] = []
        private(set) var replies: [Instant] = []
        /// The addresses that were silent for three rounds in a row.
        private(set) var taken: Set<IPAddress> = []
        private var silence: [IPAddress: Int] = [:]
        private let anchor: IPAddress?

        init(_ count: Int, hasOwnAddress: Bool = true) {
            addresses = (0..<count).map { ip(100 + $0) }
            anchor = hasOwnAddress ? ip(2) : nil
            served = Set(addresses + [anchor ?? .linkLocal(of: peer)])
        }

        mutating func idle() {
            for round in 0..<60 { _ = step([addresses[round % addresses.count]], .reachability, .milliseconds(450)) }
            (requests, replies) = ([], [])
        }

        /// Probes a real server's own address, as a node does that looks for a sign of its own network.
        mutating func probeNeighbour(_ host: HardwareAddress) -> ProbeVerdict? {
            defer { now = now + .milliseconds(450) }
            let answers = evidence.plan([ip(50)], .reachability, now: now)
                .filter { $0.address == ip(50) && [host, Probe.broadcast].contains($0.host) }
                .map { ProbeAnswer(kind: $0.kind == .echo ? .echo : .reply(sender: host), address: ip(50), host: host) }
            evidence.receive(answers, now: now + Probe.timeout)
            return evidence.verdicts(on: [ip(50)], .reachability, since: now, now: now + Probe.timeout)[ip(50)]
        }

        @discardableResult
        mutating func run(_ rounds: Int) -> Set<ProbeVerdict> {
            var verdicts: [IPAddress: ProbeVerdict] = [:]
            for _ in 0..<rounds {
                verdicts = step(addresses, .takeover, .milliseconds(80))
                for (key, verdict) in verdicts { silence[key] = verdict == .silent ? silence[key, default: 0] + 1 : 0 }
                taken.formUnion(silence.filter { $1 >= 3 }.keys)
            }
            #expect(peak(requests) <= 10)
            return Set(verdicts.values)
        }

        private mutating func step(
            _ wanted: [IPAddress],
            _ purpose: ProbePurpose,
            _ interval: Duration
        ) -> [IPAddress: ProbeVerdict] {
            defer { now = now + interval }
            evidence.follow(addresses, peers: [anchor], now: now)
            evidence.receive([], now: now)
            let answers = evidence.plan(wanted, purpose, now: now).flatMap { [answer($0), route($0)] + echoes($0) }
            evidence.receive(answers.compactMap(\.self), now: now + Probe.timeout)
            return evidence.verdicts(on: wanted, purpose, since: now, now: now + Probe.timeout)
        }

        private func echoes(_ probe: Probe) -> [ProbeAnswer?] {
            guard probe.kind == .echo, addresses.contains(probe.address) else { return [] }
            return realServers.filter { [$0, Probe.broadcast].contains(probe.host) }
                .map { ProbeAnswer(kind: .echo, address: probe.address, host: $0) }
        }

        private func route(_ probe: Probe) -> ProbeAnswer? {
            let forwards = probe.host == router || peerForwards && probe.host == peer && !served.contains(probe.address)
            if probe.kind == .echo, forwards {
                return ProbeAnswer(kind: .timeExceeded, address: probe.address, host: Array(probe.host.suffix(2)))
            }
            guard hasProxy, probe.kind == .request, [router, Probe.broadcast].contains(probe.host) else { return nil }
            return ProbeAnswer(kind: .reply(sender: router), address: probe.address, host: router)
        }

        private mutating func answer(_ probe: Probe) -> ProbeAnswer? {
            if probe.kind != .echo { requests.append(now) }
            guard !dropped.contains(probe.kind), probe.host != router else { return nil }
            let isServed = served.contains(probe.address) && probe.host != Probe.decoy
            if probe.kind == .echo {
                return isServed ? ProbeAnswer(kind: .echo, address: probe.address, host: peer) : nil
            }
            guard exchange(&lostRequests, with: max(0, lostRequests - 1)) == 0,
                isServed || cache == .unicast || cache == .broadcast && probe.host == Probe.broadcast
            else { return nil }
            replies.append(now)
            return ProbeAnswer(kind: .reply(sender: peer), address: probe.address, host: peer)
        }
    }

    @Test(arguments: [1, 20], Cache.allCases)
    func `Addresses fall silent together, whatever a cache answers`(count: Int, cache: Cache) {
        for left in [[], [ip(2)]] {
            var network = Network(count)
            network.cache = cache
            network.idle()
            network.served = Set(left)
            network.run(cache == .unicast ? 6 : 3)
            #expect(network.taken.count == count)
            for _ in 0..<100 { #expect(network.run(1) == [.silent]) }
            network.served.formUnion(network.addresses)
            #expect(network.run(1) == [.answered([peer])])
        }
    }

    @Test(arguments: [1, 20], [[], [.echo], [.echo, .anonymousRequest]] as [Set<Probe.Kind>])
    func `A router with proxy ARP is no holder`(count: Int, dropped: Set<Probe.Kind>) {
        for bootsAlone in [false, true] {
            var network = Network(count)
            (network.hasProxy, network.dropped) = (true, dropped)
            if !bootsAlone {
                network.idle()
                #expect(network.run(50).allSatisfy { $0.hosts == [peer] } && network.taken.isEmpty)
            }
            network.served = []
            #expect((0..<25).allSatisfy { _ in network.run(1).allSatisfy { !$0.hosts.contains(router) } })
            #expect(network.taken.count == count)
            #expect((0..<100).allSatisfy { _ in network.run(1) == [.silent] })
        }
    }

    @Test(arguments: [1, 100])
    func `Hosts that hide the address from ARP are no holders`(count: UInt8) {
        var network = Network(1)
        network.realServers = (0..<count).map { [2, 0, 0, 0, 1, $0] }
        network.idle()
        #expect(network.run(10) == [.answered([peer])])
        network.served = []
        network.run(12)
        #expect(network.taken == [ip(100)])
        #expect((0..<100).allSatisfy { _ in network.run(1) == [.silent] })
    }

    @Test
    func `A host that answers for its own address still hides the virtual IP`() {
        var network = Network(1)
        let server: HardwareAddress = [2, 0, 0, 0, 1, 0]
        network.realServers = [server]
        network.idle()
        network.served = []
        #expect((0..<5).allSatisfy { _ in network.probeNeighbour(server)?.hosts == [server] })
        network.run(12)
        #expect(network.taken == [ip(100)])
        #expect((0..<100).allSatisfy { _ in network.run(1) == [.silent] })
    }

    @Test
    func `An unknown holder is never silent while its echo replies await ARP`() {
        var network = Network(20)
        #expect((0..<100).allSatisfy { _ in !network.run(1).contains(.silent) })
        #expect(network.addresses.allSatisfy(network.evidence.isProven))
    }

    @Test
    func `ARP replies alone prove no holder`() {
        var network = Network(1)
        network.dropped = [.echo]
        #expect(network.run(10).allSatisfy { $0.hosts == [peer] } && !network.evidence.isProven(ip(100)))
        network.evidence.receive([ProbeAnswer(kind: .announcement, address: ip(100), host: peer)], now: network.now)
        #expect(network.evidence.isProven(ip(100)))
    }

    @Test
    func `A holder does not yield to proxy ARP`() {
        var network = Network(1)
        (network.hasProxy, network.served) = (true, [])
        network.evidence.noteHeld(ip(100), isNew: true, now: network.now)
        #expect((0..<100).allSatisfy { _ in network.run(1).allSatisfy(\.hosts.isEmpty) })
    }

    @Test(arguments: [Cache.absent, .broadcast])
    func `A node that forwards packets is no proxy`(cache: Cache) {
        var network = Network(2)
        (network.peerForwards, network.cache, network.dropped) = (true, cache, [.echo, .anonymousRequest])
        network.idle()
        network.run(10)
        network.served.remove(ip(100))
        network.run(100)
        #expect(network.taken == [ip(100)])
    }

    @Test
    func `A holder that answers echo requests costs one ARP request`() {
        var network = Network(20)
        network.idle()
        #expect(network.run(100) == [.answered([peer])] && network.requests.count == 1)
    }

    @Test(arguments: [1, 20], [[.echo], [.echo, .request], [.echo, .anonymousRequest]] as [Set<Probe.Kind>])
    func `A filter makes no second owner, whenever it appears`(count: Int, dropped: Set<Probe.Kind>) {
        for (cache, isKnown) in [(Cache.absent, false), (.absent, true), (.broadcast, false), (.broadcast, true)] {
            var network = Network(count)
            network.cache = cache
            if isKnown { network.idle() }
            network.dropped = dropped
            #expect(network.run(300).allSatisfy { $0.hosts == [peer] } && network.taken.isEmpty)
            #expect(peak(network.replies.suffix(20)) <= 4)
        }
    }

    @Test
    func `A cache is trusted for a holder that has never answered an echo request`() {
        var network = Network(3)
        (network.cache, network.dropped) = (.unicast, [.echo])
        network.idle()
        network.run(100)
        #expect(network.taken.isEmpty)
    }

    @Test(arguments: [1, 20], [false, true])
    func `Without ICMP a dead host is found in four rounds`(count: Int, hasOwnAddress: Bool) {
        var network = Network(count, hasOwnAddress: hasOwnAddress)
        (network.cache, network.dropped) = (.broadcast, [.echo])
        network.idle()
        network.served = []
        network.run(4)
        #expect(network.taken.count == count)
    }

    @Test(arguments: [[], [.echo]] as [Set<Probe.Kind>], 0...2)
    func `A host keeps the one address that it still serves`(dropped: Set<Probe.Kind>, lost: Int) {
        var network = Network(20)
        network.dropped = dropped
        network.idle()
        (network.served, network.lostRequests) = ([ip(2), ip(110)], lost)
        network.run(150)
        #expect(Set(network.addresses).subtracting(network.taken) == [ip(110)])
    }

    @Test(arguments: [Cache.absent, .broadcast])
    func `A node that boots alone need not search for each address`(cache: Cache) {
        var network = Network(50)
        (network.served, network.cache) = ([], cache)
        network.run(25)
        #expect(network.taken.count == 50)
    }

    @Test(arguments: [false, true])
    func `A holder keeps its addresses at once, unless another may have taken them`(hadOutage: Bool) {
        var network = Network(20)
        network.dropped = [.echo]
        network.idle()
        network.served = [ip(2)]
        for address in network.addresses { network.evidence.noteHeld(address, isNew: true, now: network.now) }
        #expect(network.run(1) == [.silent])
        network.served.formUnion(network.addresses)
        let announcements = network.addresses.map { ProbeAnswer(kind: .announcement, address: $0, host: peer) }
        if hadOutage {
            network.evidence.noteOutage()
        } else {
            network.evidence.receive(announcements, now: network.now)
        }
        for _ in 0..<100 { #expect(!network.run(1).contains(.silent)) }
    }

    @Test
    func `Each priority leaves packets for the higher ones, and a move uses them up`() {
        var budget = PacketBudget()
        let priorities: [PacketBudget.Priority] = [.background, .check, .takeover, .announcement]
        let counts = priorities.map { priority in (0..<20).count { _ in budget.admit(priority, now: .zero) } }
        #expect(counts == [6, 1, 2, 1])
        for _ in 0..<20 { budget.charge(now: .zero + .seconds(5)) }
        let admitted = [6000, 6001].map { budget.admit(.announcement, now: .zero + .milliseconds($0)) }
        #expect(admitted == [false, true])
    }
}

private let router: HardwareAddress = [2, 0, 0, 0, 0, 254]
private let peer: HardwareAddress = [2, 0, 0, 0, 0, 2]

private func ip(_ host: Int) -> IPAddress { IPAddress(bytes: [10, 0, 0, UInt8(host)]) ?? .unspecified }

/// The most packets in any second.
private func peak(_ times: [Instant]) -> Int {
    times.indices.map { start in times[start...].prefix { $0 < times[start] + .seconds(1) }.count }.max() ?? 0
}
