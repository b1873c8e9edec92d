public import ClusterModel
import Glibc
public import LinuxIO
public import Primitives
import SealedTransport
public import TransportCore

/// Issues join tokens and answers the machines that come with them; used by a running agent, and by `cluster setup`
/// before any agent runs.
public final class JoinDesk {
    /// The one port of Haven.
    public static let port: UInt16 = 5480
    /// Datagrams taken in one pass: joining must not keep a loop from its other work.
    private static let budget = 16

    /// The cluster's level of the protocol: a machine that speaks less is refused.
    public var clusterLevel = ProtocolLevel.first
    private var identity: Identity
    private var socket: DatagramSocket
    private var endpoint: Endpoint
    private var issuer = JoinIssuer()
    private var documents: [Random128: (Identity) -> Identity] = [:]
    private var bootstraps: BootstrapResponder?
    /// The token that each node got for its newest bootstrap query.
    private var bootstrapTokens: [NodeID: (name: Random128, end: Instant)] = [:]
    private var isBranchWanted: Bool = false
    private var buffer = [UInt8](repeating: 0, count: DatagramSocket.largest)

    /// Opens the socket at the node's own address.
    ///
    /// - Parameters:
    ///   - identity: What joiners get, each as its own node.
    ///   - shared: Whether sockets of this process that are tied to peers share the port.
    /// - Throws: what the kernel refused.
    public init(identity: Identity, shared: Bool) throws {
        guard let address = identity.own?.addresses.first else {
            throw SetupError.failed("this node's identity has no address")
        }
        self.identity = identity
        endpoint = Endpoint(address: address, port: Self.port)
        // An agent starts before its addresses exist, so it binds as its links do.
        socket = try DatagramSocket(binding: address, port: Self.port, shared: shared, isLink: shared)
    }

    /// Listens at another address from now on. Open tokens name the former one, so they stop working.
    public func move(to address: IPAddress, in poller: inout Poller, token: UInt64) throws(SystemError) {
        guard address != endpoint.address else { return }
        let moved: DatagramSocket = try DatagramSocket(binding: address, port: Self.port, shared: true, isLink: true)
        try poller.add(moved.descriptor.number, .read, token: token)
        poller.remove(descriptor)
        socket = moved
        endpoint = Endpoint(address: address, port: Self.port)
    }

    /// For registering with a poller.
    public var descriptor: Int32 { socket.descriptor.number }

    /// When `tick` has something to do.
    public var nextDeadline: Instant? { issuer.nextDeadline }

    /// A token with which one machine can become that node at its set-up, once, within 15 minutes; to be passed on
    /// standard input.
    ///
    /// - Parameters:
    ///   - node: The node.
    ///   - now: The time.
    /// - Returns: The token.
    /// - Throws: when too many tokens are open, or the kernel gives no random numbers.
    public func issue(for node: NodeID, now: Instant) throws(SetupError) -> String {
        try issue(now: now) { $0.forNode(node) }.text
    }

    /// The same for a machine that becomes a node of a running cluster.
    ///
    /// - Parameters:
    ///   - node: The node.
    ///   - former: Above which number its incarnations have to begin, where it was a member before.
    ///   - members: All nodes as they are now.
    ///   - now: The time.
    /// - Returns: The token.
    /// - Throws: as above.
    public func issue(
        forNewcomer node: NodeID,
        former: Incarnation?,
        members: [Node],
        now: Instant
    ) throws(SetupError) -> String {
        try issue(now: now) { $0.forNewcomer(node, former: former, members: members) }.text
    }

    /// Answers the queries of `haven cluster bootstrap` from now on; nil for none.
    public func admitBootstraps(with secret: BootstrapSecret?) {
        bootstraps = secret.map { BootstrapResponder($0.bytes) }
    }

    private func issue(
        now: Instant,
        _ document: @escaping (Identity) -> Identity
    ) throws(SetupError) -> (text: String, name: Random128) {
        do {
            guard let issued = try issuer.issue(endpoints: [endpoint], clusterName: identity.clusterName, now: now)
            else { throw SetupError.failed("too many unused tokens; each expires after 15 minutes") }
            documents[issued.name] = document
            return (issued.token.text, issued.name)
        } catch let error as SetupError {
            throw error
        } catch {
            throw .failed("cannot create a token: \(error)")
        }
    }

    /// Gives joiners another generation of the cluster's secret from now on.
    public func hand(out secret: Secret, generation: UInt32) {
        identity.secret = secret
        identity.generation = generation
    }

    /// Sets the branch on which joining nodes begin.
    public func hand(outBranch branch: String) { identity.branch = branch }

    /// Ends tokens that are too old.
    public func tick(now: Instant) {
        for (node, token) in bootstrapTokens where token.end <= now {
            issuer.revoke(token.name)
            bootstrapTokens[node] = nil
        }
        issuer.tick(now: now)
        if documents.isEmpty { return }
        let open = issuer.tokens
        documents = documents.filter { open.contains($0.key) }
    }

    /// Answers what waits in the socket.
    ///
    /// - Parameters:
    ///   - now: The time.
    ///   - cluster: What a running agent knows; it is read only for a bootstrap query.
    /// - Returns: The nodes that were given their identity now.
    @discardableResult
    public func receive(now: Instant, cluster: @autoclosure () -> BootstrapAdmission? = nil) -> [NodeID] {
        var joined: [NodeID] = []
        for _ in 0..<Self.budget {
            guard let received = socket.receive(into: &buffer) else { break }
            guard let peer = received.from.endpoint,
                DatagramKind.isJoining(buffer, count: received.count) == true
            else { continue }
            let from = Endpoint(address: peer.address, port: peer.port)
            if bootstraps != nil, BootstrapQuery.isCarried(by: buffer, count: received.count) {
                if let reply: [UInt8] = answerBootstrap(count: received.count, from: from.address, cluster, now: now) {
                    socket.send(reply, to: received.from)
                }
                continue
            }
            var reply: [UInt8]?
            let request = issuer.receive(&buffer, count: received.count, from: from, now: now, reply: &reply)
            if let reply { socket.send(reply, to: received.from) }
            guard let request else { continue }
            if let objection = LevelOffer(speaking: ProtocolLevel.newest, cluster: clusterLevel)
                .objection(toJoiner: request.payload)
            {
                issuer.settle(request, .failure(JoinRefusal(objection)))
                continue
            }
            guard let joiner = documents[request.token]?(identity), let document = try? joiner.encoded() else {
                issuer.settle(request, .failure(JoinRefusal("the token is not for a node of this cluster")))
                continue
            }
            issuer.settle(request, .success(document))
            joined.append(joiner.node)
        }
        return joined
    }

    /// Whether a node can be admitted only if this one continues alone; reading it resets it.
    public func takeBranchRequest() -> Bool { exchange(&isBranchWanted, with: false) }

    private func answerBootstrap(
        count: Int,
        from: IPAddress,
        _ cluster: () -> BootstrapAdmission?,
        now: Instant
    ) -> [UInt8]? {
        // `open` has the rate limit, so it comes first.
        guard let request = bootstraps?.open(&buffer, count: count, now: now), let facts = cluster() else { return nil }
        let isNode: Bool = facts.nodes.contains { $0.addresses.contains(from) }
        guard let query: BootstrapQuery = request.query else {
            return isNode ? request.sealing(.otherSecret(isMember: true)) : nil
        }
        // A key of a later generation needs the checks of a learner.
        let volumes: [NodeName: Random128] = identity.generation ?? 1 == 1 ? identity.foundingVolumes ?? [:] : [:]
        let node: NodeID
        let document: (Identity) -> Identity
        switch facts.decide(query, from: from, foundingVolumes: volumes) {
        case .answer(let answer): return request.sealing(answer)
        case .continueAlone:
            isBranchWanted = true
            return request.sealing(.wait("it is about to continue alone"))
        case .founder(let id): (node, document) = (id, { $0.forNode(id) })
        case .learner(let id):
            (node, document) = (id, { $0.forNewcomer(id, former: facts.floors[id], members: facts.nodes) })
        }
        if let former = bootstrapTokens.removeValue(forKey: node) { issuer.revoke(former.name) }
        do throws(SetupError) {
            let token: (text: String, name: Random128) = try issue(now: now, document)
            bootstrapTokens[node] = (token.name, now + Joining.patience)
            return request.sealing(.token(token.text))
        } catch { return request.sealing(.wait(error.description)) }
    }
}
