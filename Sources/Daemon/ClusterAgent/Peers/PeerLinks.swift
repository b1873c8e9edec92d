import AdminAPI
import Bytes
import ClusterModel
import ClusterSetup
import Cryptography
import LinuxIO
import Logging
import Primitives
import ReplicatedState
import SealedTransport
import TransportCore

/// What came from peers.
enum PeerNews {
    /// A peer came into session; both speak that level in it.
    case session(NodeID, Incarnation, SessionID, level: UInt8)
    /// A message of a peer's present session.
    case message(PeerEnvelope, NodeID)
    /// A link came up or went down.
    case link(NodeID, Int, isUp: Bool)
    /// A peer has no level of the protocol in common with this node; in words, and the level of its cluster.
    case foreignLevels(String, cluster: UInt8)
    /// Something that an operator must look at.
    case alarm(String)
    /// A peer refuses this node's identity; it must not vote until it has joined again.
    case refused(String)
    /// A peer has seen this incarnation of this node, whose disk must have gone back in time.
    case reverted(known: Incarnation)
}

/// The links to all peers, and what is sealed and opened on them.
final class PeerLinks {
    /// The one port of Haven.
    static let port: UInt16 = PeerFault.port
    /// Datagrams taken from one socket in one pass of the loop.
    static let budget = 64

    private let own: NodeID
    private let log: Logger
    private var transport: Transport
    /// The cluster's secret as it seals now.
    private(set) var sealingSecret: SecretBytes?
    /// The same with its generation, if it comes from the log and not from the identity file.
    private(set) var rotatedKey: BranchRecord.Key?
    private let sockets: LinkSockets
    private var output = TransportOutput()
    private var buffer = [UInt8](repeating: 0, count: DatagramSocket.largest)
    /// Everybody whom this node talks to, and itself.
    private(set) var nodes: [Node] = []
    private var fallbackLinks: [FallbackLink]
    private var malformed: UInt64 = 0

    /// - Parameters:
    ///   - identity: Who this node is, with the secret that it joined with.
    ///   - nodes: Everybody who may be part of the cluster.
    ///   - keys: What the disk knows of later generations.
    ///   - incarnation: Of this start.
    ///   - session: Of this start.
    ///   - log: For what goes wrong.
    /// - Throws: what is wrong with the identity.
    init(
        identity: Identity,
        nodes: [Node],
        keys: ClusterKeys,
        incarnation: Incarnation,
        session: SessionID,
        log: Logger
    ) throws {
        guard let node = nodes.first(where: { $0.id == identity.node }), !node.addresses.isEmpty else {
            throw AgentFailure("the identity of this node contains no address")
        }
        own = identity.node
        fallbackLinks = identity.fallbackLinks ?? []
        sockets = LinkSockets(own: identity.node, log: log)
        self.log = log
        let local = LocalIdentity(
            cluster: identity.cluster,
            own: PeerSession(node: identity.node, incarnation: incarnation, session: session)
        )
        let first = identity.generation ?? 1
        var secrets = [first: SecretBytes(try identity.secretBytes())]
        for (generation, secret) in keys.secrets { secrets[generation] = Self.bytes(secret) }
        let sending = secrets[keys.current] == nil ? first : max(first, keys.current)
        secrets = secrets.filter { $0.key > keys.retired || $0.key == sending }
        sealingSecret = secrets[sending]
        rotatedKey = keys.secrets[sending].map { BranchRecord.Key(generation: sending, secret: $0) }
        transport = try Transport(local, secrets: secrets, generation: sending)
        connect(nodes)
    }

    private static func bytes(_ secret: Secret) -> SecretBytes? { Hex.decode(secret.exposed).map { SecretBytes($0) } }

    /// Does what the log says of the cluster's secrets: opens with new ones, seals with the one in use, forgets the old.
    func follow(_ keys: ClusterKeys) {
        for (generation, secret) in keys.secrets where generation > keys.retired {
            if let bytes = Self.bytes(secret) { transport.install(bytes, generation: generation) }
        }
        do throws(CryptographyError) {
            if keys.current > transport.sendingGeneration {
                try transport.use(generation: keys.current)
                sealingSecret = keys.secrets[keys.current].flatMap(Self.bytes) ?? sealingSecret
                rotatedKey = keys.secrets[keys.current].map { BranchRecord.Key(generation: keys.current, secret: $0) }
            }
        } catch { log.error("generation \(keys.current) of the cluster key cannot be used: \(error)") }
        for generation in 0...keys.retired where generation > 0 { transport.retire(generation: generation) }
    }

    /// Nodes came or went, or their addresses changed.
    func follow(_ nodes: [Node], in poller: inout Poller) {
        guard nodes != self.nodes, nodes.contains(where: { $0.id == own }) else { return }
        connect(nodes)
        openMissing(in: &poller, now: Clock.monotonic())
    }

    /// These are the links of `heartbeat-fallback` now.
    func follow(_ links: [FallbackLink], in poller: inout Poller) {
        guard exchange(&fallbackLinks, with: links) != links else { return }
        connect(nodes)
        openMissing(in: &poller, now: Clock.monotonic())
    }

    private func connect(_ nodes: [Node]) {
        self.nodes = nodes
        sockets.configure(nodes, fallbackLinks: fallbackLinks)
        transport.setPeers(sockets.links.mapValues { $0.map(Self.endpoint) }, fallbacksFrom: sockets.configuredCounts)
    }

    /// The transport knows a link by its configured address, whichever path a datagram takes.
    private static func endpoint(of link: LinkPaths) -> Endpoint {
        Endpoint(address: link.configured.remote, port: port)
    }

    /// Tries these addresses of known nodes too, until the nodes are heard at their configured ones.
    func offer(_ nodes: [Node]) { sockets.offer(nodes) }

    /// Opens and closes sockets, where that is due.
    func openMissing(in poller: inout Poller, now: Instant) { sockets.update(in: &poller, now: now) }

    /// The links to all peers as this node sees them, each with the path that works.
    func facts(now: Instant) -> [(peer: NodeID, path: LinkPath, facts: LinkFacts)] {
        sockets.links.sorted { $0.key < $1.key }.flatMap { peer, links in
            zip(links, transport.links(to: peer, now: now)).map { (peer, $0.working, $1) }
        }
    }

    /// Why a path does not work, if there is evidence.
    func fault(of path: LinkPath, isUp: Bool, now: Instant) -> PeerFault? {
        sockets.fault(of: path, isUp: isUp, now: now)
    }

    /// The evidence about the peers to which no link works.
    func peerFaults(now: Instant) -> [NodeID: PeerFault] {
        var found: [NodeID: [PeerFault?]] = [:]
        var working: Set<NodeID> = []
        for link in facts(now: now) {
            let evidence: PeerFault? = fault(of: link.path, isUp: link.facts.isUp, now: now)
            if link.facts.isUp, evidence == nil { working.insert(link.peer) }
            if !link.facts.isFallback { found[link.peer, default: []].append(evidence) }
        }
        for peer in working { found[peer] = nil }
        return found.compactMapValues { (faults: [PeerFault?]) -> PeerFault? in
            let known: [PeerFault] = faults.compactMap { $0 }
            // A local fault of one link does not explain the silence on another.
            let remote: PeerFault? = known.first { $0 != .sendBlocked && $0 != .noRoute }
            return remote ?? (known.count == faults.count ? known.first : nil)
        }
    }

    /// A warning for each link that is up, but not between its configured addresses.
    func warnings(now: Instant) -> [String] {
        facts(now: now).compactMap { peer, path, facts in
            guard facts.isUp, let wanted: LinkPath = sockets.links[peer]?[facts.link].configured, wanted != path else {
                return nil
            }
            return "link \(facts.link) to \(name(of: peer)) runs from \(path.local) to \(path.remote), not yet "
                + "between the configured addresses \(wanted.local) and \(wanted.remote)"
        }
    }

    /// A link is down when it is silent for as long as makes a node suspect.
    func setSilence(_ silence: Duration) { transport.linkSilence = silence }

    /// The cluster's level is that: whoever speaks less is not listened to any more.
    func learn(clusterLevel: UInt8) { transport.learn(clusterLevel: clusterLevel) }

    /// Peers that are alive and have no level of the protocol in common with this node, in words for the operator.
    var foreignLevels: [String] {
        transport.foreignLevels.sorted { $0.key < $1.key }
            .map { transport.levels.objection(to: $0.value, of: name(of: $0.key)) }
    }

    private func name(of peer: NodeID) -> NodeName { nodes.first { $0.id == peer }?.name ?? peer.description }

    var nextDeadline: Instant? { [transport.nextDeadline, sockets.nextDeadline].compactMap(\.self).min() }

    /// Sends a message; what cannot be sent now is lost, as on any network, and whoever needs it sends it again.
    func send(_ envelope: PeerEnvelope, to peer: NodeID, now: Instant) {
        guard let level = transport.level(of: peer), let bytes = try? envelope.encoded(level: level) else { return }
        transport.send(bytes, messageClass(envelope, bytes.count), to: peer, now: now, into: &output)
        sendDatagrams()
    }

    /// Long messages of the log and long orders do not replace each other while they are put together.
    private func messageClass(_ envelope: PeerEnvelope, _ count: Int) -> MessageClass {
        guard envelope.isOfLog else { return .general }
        return envelope.isUrgent && count <= TransportLimit.heartbeat ? .heartbeat : .consensus
    }

    /// Takes what waits in one socket, up to a budget.
    func receive(token: UInt64, now: Instant) -> [PeerNews] {
        guard let socket: LinkSockets.Socket = sockets.socket(token) else { return [] }
        let link: Int? = sockets.link(of: socket)
        let endpoint: Endpoint? = link.flatMap { sockets.links[socket.peer]?[$0] }.map(Self.endpoint)
        let before: UInt64 = heardCount
        let (unknown, forged): (UInt64, UInt64) = (transport.counters[.unknownGeneration], forgedCount)
        var failure: SystemError?
        for _ in 0..<Self.budget {
            guard let received = socket.socket.receive(into: &buffer, failure: &failure) else { break }
            guard let endpoint, received.from.endpoint?.address == socket.path.remote else { continue }
            transport.receive(&buffer, count: received.count, from: endpoint, now: now, into: &output)
        }
        if let link, heardCount != before { sockets.heard(socket, link: link, now: now) }
        let isOlder: Bool = transport.claimedGeneration < transport.sendingGeneration
        if heardCount != before {
            // Until the old key is retired, a node that missed the rotation is understood but understands nothing.
            if isOlder { socket.evidence.note(.peerKeyOutdated, now: now) } else { socket.evidence.noteHeard() }
        } else if transport.counters[.unknownGeneration] != unknown {
            socket.evidence.note(isOlder ? .peerKeyOutdated : .ownKeyOutdated, now: now)
        } else if forgedCount != forged {
            socket.evidence.note(.notAuthentic, now: now)
        } else if let failure {
            socket.evidence.noteICMP(failure, now: now)
        }
        return flush()
    }

    private var forgedCount: UInt64 { transport.counters[.forged] &+ transport.counters[.foreignCluster] }

    /// Duplicates count too: on the slower of two paths every datagram is one.
    private var heardCount: UInt64 { transport.counters.received &+ transport.counters[.replayed] }

    func deferRevertedPeers(_ defers: Bool) { transport.defersRevertedPeers = defers }

    /// Does what is due at `nextDeadline`.
    func tick(now: Instant) -> [PeerNews] {
        transport.tick(now: now, into: &output)
        return flush()
    }

    private func sendDatagrams() {
        for datagram in output.datagrams { sockets.send(datagram.bytes, to: datagram.node, link: datagram.link) }
        output.datagrams.removeAll(keepingCapacity: true)
    }

    private func flush() -> [PeerNews] {
        sendDatagrams()
        if output.events.isEmpty { return [] }
        let events = output.events
        output.events.removeAll(keepingCapacity: true)
        return events.compactMap(news)
    }

    private func news(_ event: TransportEvent) -> PeerNews? {
        switch event {
        case .session(let peer, let level):
            return .session(peer.node, peer.incarnation, peer.session, level: level)
        case .message(let peer, _, _, let level, let bytes):
            guard let envelope = try? PeerEnvelope(parsing: bytes, level: level) else {
                malformed += 1
                return nil
            }
            return .message(envelope, peer.node)
        case .noCommonLevel(let peer, let offer):
            return .foreignLevels(transport.levels.objection(to: offer, of: name(of: peer)), cluster: offer.cluster)
        case .otherVersion(let peer, let version):
            return .alarm(
                "\(name(of: peer)) uses the incompatible protocol version \(version) (this node uses version "
                    + "\(DatagramHeader.version)): install the same version of Haven there"
            )
        case .link(let peer, let link, let isUp): return .link(peer, link, isUp: isUp)
        case .reverted(let known): return .reverted(known: known)
        case .identityConflict(let claimed, _, .reverted):
            log.warning("\(name(of: claimed.node)) runs from an old disk image, and rejoins once there is quorum")
            return nil
        case .identityConflict(let claimed, let known, let reason):
            return .alarm(
                "a host claims to be \(name(of: claimed.node)) with incarnation \(claimed.incarnation) (known: "
                    + "\(known)): "
                    + (reason == .olderIncarnation ? "an old disk image was restored" : "its disk was copied")
            )
        case .refused(let peer, let reason):
            return .refused(
                "\(name(of: peer)) rejects this node's identity: "
                    + (reason == .olderIncarnation
                        ? "this node runs from an old disk image" : "another host runs with a copy of this node's disk")
            )
        }
    }
}
