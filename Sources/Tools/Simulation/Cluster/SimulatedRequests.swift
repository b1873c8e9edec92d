import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import RequestCore

/// The shell of each node's `RequestDesk`: operators' requests and their way over the virtual network.
enum SimulatedRequests {
    enum Event: Sendable {
        case poll
        /// The state or the leader has changed, so attributes may be due.
        case attributes
        case request(Random128, AdminRequest, from: NodeID)
        case response(Random128, AdminResponse)
    }

    /// In nanoseconds; the agent advances its requests in every iteration of its loop.
    private static let pollInterval: TrueTime = 50_000_000
    /// The low bits of an ID count the attempts, and the bits above them number the requests.
    private static let attemptBits: UInt64 = 32

    /// The number of the request that an ID or the ID of one of its attempts belongs to.
    static func number(of id: Random128) -> UInt64? { id.low >> attemptBits == 0 ? nil : id.low >> attemptBits }

    /// Sends an operator's command to a node; false for a command that has no request here.
    static func operate(_ fault: Fault, on node: NodeID, _ cluster: inout ClusterSimulator) -> Bool {
        let running: [Int] = cluster.hosts.indices.filter { cluster.hosts[$0].isRunning }
        guard !running.isEmpty, let name: ResourceName = cluster.resource(fault.amount)?.name else { return false }
        let index: Int = running[fault.amount % running.count]
        guard let state: ClusterState = cluster.hosts[index].agent?.core.state,
            let target: Node = state.configuration.node(node)
        else { return false }
        // Each value is new, so that an edit which is applied twice changes the configuration twice.
        let marker: ConfigurationEdit = .setAttributes(node: target.name, ["request": "\(cluster.requestCount)"])
        submit(.edit(marker, expected: fault.amount.isMultiple(of: 2) ? state.version : nil), index, &cluster)
        let request: AdminRequest? =
            switch fault.kind {
            case .move: .move(resource: name, to: fault.amount.isMultiple(of: 3) ? nil : target.name)
            case .standby: .edit(.setStandby(nodes: [target.name], standby: !target.standby), expected: nil)
            case .restartResource: .restart(resource: name, node: nil)
            case .cleanup: .cleanup(resource: name, node: nil)
            default: nil
            }
        if let request { submit(request, index, &cluster) }
        return request != nil
    }

    static func handle(_ event: Event, _ index: Int, _ incarnation: Incarnation, _ cluster: inout ClusterSimulator) {
        let host: SimulatedHost = cluster.hosts[index]
        guard let agent: SimulatedHost.Agent = host.agent, agent.core.incarnation == incarnation else { return }
        if let pause = host.pause { return cluster.queue.insert(.request(index, incarnation, event), at: pause.until) }
        let now: Instant = host.clock.local(cluster.now)
        switch event {
        case .request(let id, let request, let peer):
            let origin: RequestDesk.Origin = .peer(peer)
            execute(
                agent.requests.take(request, id: id, uid: 0, origin: origin, core: agent.core, now: now),
                index,
                &cluster
            )
        case .response(let id, let response): execute(agent.requests.takeAnswer(id, response), index, &cluster)
        case .attributes: recordAttributes(index, &cluster)
        case .poll:
            agent.pollsRequests = false
            execute(agent.requests.advance(core: agent.core, now: now), index, &cluster)
            if agent.unanswered.values.contains(where: { $0.deadline <= now || !agent.pollsRequests }) {
                cluster.observer.fail("S13: \(host.id) leaves a request without a response")
            }
        }
    }

    static func take(_ outcome: ChangeOutcome, of change: Random128, _ index: Int, _ cluster: inout ClusterSimulator) {
        guard let agent: SimulatedHost.Agent = cluster.hosts[index].agent, agent.pollsRequests else { return }
        let now: Instant = cluster.hosts[index].clock.local(cluster.now)
        execute(agent.requests.takeOutcome(of: change, outcome, core: agent.core, now: now), index, &cluster)
    }

    static func submit(_ request: AdminRequest, _ index: Int, _ cluster: inout ClusterSimulator) {
        guard let agent: SimulatedHost.Agent = cluster.hosts[index].agent else { return }
        let number: UInt64 = cluster.nextRequest().low
        let id: Random128 = Random128(high: cluster.seed, low: number << attemptBits)
        let now: Instant = cluster.hosts[index].clock.local(cluster.now)
        cluster.note(index, "takes request \(number): \(request)")
        agent.unanswered[id] = (request, now + request.declaration.timeout(agent.core.state.configuration.properties))
        var request: AdminRequest = request
        if case .unblock(let names) = request {
            switch QuorumOverride.unblock(dead: names, core: agent.core) {
            case .refused(let failure): return execute([.respond(id, .failed(failure), to: .here)], index, &cluster)
            case .allowed(let dead):
                let done: RequestDesk.Action = .respond(
                    id,
                    .done(version: agent.core.state.version, notes: []),
                    to: .here
                )
                return execute([.feed(.actAlone(dead, branchID: cluster.random.next())), done], index, &cluster)
            case .confirm(let name, _): request = .confirmOff(node: name)
            }
        }
        execute(
            agent.requests.take(request, id: id, uid: 0, origin: .here, core: agent.core, now: now),
            index,
            &cluster
        )
    }

    /// Sends the attributes that are due to the leader.
    static func recordAttributes(_ index: Int, _ cluster: inout ClusterSimulator) {
        guard cluster.hosts[index].isRunning, let agent: SimulatedHost.Agent = cluster.hosts[index].agent,
            agent.core.consensus.leader != nil, cluster.hosts[index].attributeDesk != nil
        else { return }
        let now: Instant = cluster.hosts[index].clock.local(cluster.now)
        let recorded: RecordedAttributes? = agent.core.state.recorded
        guard let (changes, batch) = agent.attributes?.next(recorded, now: now) else { return }
        let id: Random128 = Random128(high: cluster.seed, low: cluster.nextRequest().low << attemptBits)
        agent.attributeRequest = id
        execute(
            agent.requests.take(.record(changes, batch), id: id, uid: 0, origin: .here, core: agent.core, now: now),
            index,
            &cluster
        )
    }

    private static func execute(_ actions: [RequestDesk.Action], _ index: Int, _ cluster: inout ClusterSimulator) {
        guard let agent: SimulatedHost.Agent = cluster.hosts[index].agent else { return }
        for action in actions {
            switch action {
            case .feed(let input):
                if case .change = input, !agent.core.consensus.isQuorate {
                    cluster.observer.fail("S13: \(agent.core.id) proposes a request without a quorum")
                }
                cluster.queue.insert(.tell(index, agent.core.incarnation, input), at: cluster.now)
            case .forward(let id, let request, _, let leader):
                send(.request(id, request, from: agent.core.id), from: agent.core.id, to: leader, &cluster)
            case .respond(let id, let response, .peer(let peer)):
                send(.response(id, response), from: agent.core.id, to: peer, &cluster)
            case .respond(let id, let response, .here) where id == agent.attributeRequest:
                _ = agent.attributes?.ended(.init(response), now: cluster.hosts[index].clock.local(cluster.now))
            case .respond(let id, let response, .here):
                guard let request: AdminRequest = agent.unanswered.removeValue(forKey: id)?.request else {
                    return cluster.observer.fail("S13: \(agent.core.id) responds to a request twice")
                }
                cluster.note(index, "answers request \(id.low >> attemptBits): \(response)")
                cluster.observer.responds(
                    response,
                    to: request,
                    number: id.low >> attemptBits,
                    newest: cluster.requestCount
                )
            case .noteConfirmation: break
            case .read: cluster.observer.fail("S13: \(agent.core.id) takes a change for a query")
            }
        }
        guard !agent.pollsRequests, agent.requests.nextDeadline != nil else { return }
        agent.pollsRequests = true
        cluster.queue.insert(.request(index, agent.core.incarnation, .poll), at: cluster.now + pollInterval)
    }

    private static func send(_ event: Event, from: NodeID, to: NodeID, _ cluster: inout ClusterSimulator) {
        guard let target: Int = cluster.index(of: to),
            let incarnation: Incarnation = cluster.hosts[target].agent?.core.incarnation,
            cluster.hosts.allSatisfy({ $0.id != from && $0.id != to || $0.port.outage.heartbeats <= cluster.now })
        else { return }
        let copies = cluster.network.copies(from: from, to: to, random: &cluster.random)
        for case let delay? in [copies.first, copies.second] {
            cluster.queue.insert(.request(target, incarnation, event), at: cluster.now + delay)
        }
    }
}
