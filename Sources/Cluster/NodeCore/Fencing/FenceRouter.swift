import ClusterModel
import Primitives
import Recovery
import ReplicatedState

/// Carries out the fences that recovery decides, on this node or on a delegate, and the power-on that follows.
struct FenceRouter: Sendable {
    /// What recovery, consensus or the log must learn.
    enum Event: Hashable, Sendable {
        case ended(NodeID, Incarnation, failure: String?)
        case powerRead(PowerQuery, isOff: Bool?)
        case propose(Change)
    }

    var dispatcher: FenceDispatcher = FenceDispatcher()
    var executor: FenceExecutor = FenceExecutor()
    var audit: FenceDeviceAudit
    var readings: ReadingAudit = ReadingAudit()
    private var loops: FenceLoopGuard = FenceLoopGuard()
    private var powerOns: PowerOnWatch

    init(own: NodeID) {
        audit = FenceDeviceAudit(own: own)
        powerOns = PowerOnWatch(own: own)
    }

    var deadline: Instant? { .earlier(dispatcher.deadline, executor.deadline) }
    /// Whether `poll` has nothing to do.
    var isIdle: Bool { executor.isIdle && powerOns.isEmpty && dispatcher.deadline == nil }

    mutating func fence(
        _ node: NodeID,
        _ incarnation: Incarnation,
        _ wanted: FencingPlan,
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) {
        let plan: FencingPlan = breakingLoops(wanted, of: node, context.state, now: context.now)
        // A task from the previous leader; withdrawing it later would withdraw the new fence too.
        executor.withdraw(node, into: &effects)
        if dispatcher.begin(node, incarnation, plan, context) { executor.run(node, incarnation, plan, into: &effects) }
    }

    /// Takes the end of a fence that ran on this node, after `audit` has recorded a success.
    mutating func ended(
        _ node: NodeID,
        _ incarnation: Incarnation,
        failure: String?,
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) -> [Event] {
        let proof: FenceMeans? = audit.ownProof(of: node)
        let progress: FenceTask.Progress =
            failure.map { .failed(String($0.prefix(RecoveryLimits.longestReason))) }
            ?? .verified(
                devices: proof?.devices ?? [],
                through: proof?.through ?? incarnation,
                timeToOff: proof?.timeToOff
            )
        executor.ended(node, incarnation, progress, into: &effects)
        // The failure of an earlier run says nothing about the delegate's.
        if failure != nil, dispatcher.isDelegated(node) { return [] }
        let result: FenceDispatcher.Result = FenceDispatcher.Result(
            node: node,
            incarnation: incarnation,
            failure: failure
        )
        return close(result, context, into: &effects)
    }

    /// Takes a reading by this node.
    mutating func powerRead(
        _ query: PowerQuery,
        isOff: Bool?,
        by own: NodeID,
        into effects: inout [NodeEffect]
    ) -> [Event] {
        dispatcher.powerRead(query, isOff: isOff, by: own)
        executor.powerRead(query, isOff: isOff, into: &effects)
        return [.powerRead(query, isOff: isOff)]
    }

    /// Proposes the nodes of a device if they are new, or offers them to a leader that has none.
    ///
    /// The changing text of a lasting failure is not worth an entry.
    func listed(
        _ hosts: FenceHosts,
        by device: FenceDevice,
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) -> [Event] {
        let (state, known): (ClusterState, FenceHosts?) = (context.state, context.state.fenceHosts?[device.name])
        guard let leader: NodeID = context.leader, state.configuration.fenceDevices.contains(device),
            known?.nodes != hosts.nodes || (known?.failure == nil) != (hosts.failure == nil)
        else { return [] }
        if leader == context.own { return [.propose(.fenceHosts(device: device.name, version: state.version, hosts))] }
        if known?.isMissing == true, !hosts.nodes.isEmpty, context.peers[leader] != nil {
            effects.append(.send(.fence(.hosts(device: device.name, version: state.version, hosts)), to: leader))
        }
        return []
    }

    /// Proposes the confirmed readings of a node's power, or sends them to the leader.
    mutating func offerReadings(of node: NodeID, _ context: FenceContext, into effects: inout [NodeEffect]) -> [Event] {
        let confirmed: [LiveReading] = readings.takeConfirmed(of: node, state: context.state)
        guard let leader: NodeID = context.leader else { return [] }
        if leader == context.own { return confirmed.map { .propose(.liveReading($0)) } }
        for reading in confirmed { effects.append(.send(.fence(.reading(reading)), to: leader)) }
        return []
    }

    mutating func receive(
        _ message: FenceMessage,
        from peer: NodeID,
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) -> [Event] {
        switch message {
        case .request(let task):
            executor.take(task, from: peer, proof: audit.ownProof(of: task.node), context, into: &effects)
        case .progress(let id, let progress):
            guard let result: FenceDispatcher.Result = dispatcher.take(progress, of: id, from: peer, context) else {
                break
            }
            return close(result, context, into: &effects)
        case .readPower(let node, let token):
            let query: PowerQuery = PowerQuery(node: node, sentAt: Instant(nanoseconds: token))
            executor.readPower(query, for: peer, context, into: &effects)
        case .powerRead(let node, let token, let isOff):
            let query: PowerQuery = PowerQuery(node: node, sentAt: Instant(nanoseconds: token))
            if dispatcher.powerRead(query, isOff: isOff, by: peer) { return [.powerRead(query, isOff: isOff)] }
        case .reading(let reading): if context.state.lacks(reading) { return [.propose(.liveReading(reading))] }
        case .hosts(let device, let version, let hosts):
            guard context.state.fenceHosts?[device]?.isMissing == true else { break }
            return [.propose(.fenceHosts(device: device, version: version, hosts))]
        }
        return []
    }

    /// Repeats, withdraws and fails what is due, and takes over the power-ons of lost fencers.
    mutating func poll(
        _ context: FenceContext,
        peers: PeerRegistry,
        isLeading: Bool,
        into effects: inout [NodeEffect],
        isLost: (NodeID) -> Bool
    ) -> [Event] {
        let fences: [NodeID: FenceRecord] = context.state.fences
        executor.poll(fences: fences, term: context.term, now: context.now, into: &effects)
        var orphans: [NodeEffect] = []
        powerOns.poll(
            fences: fences,
            peers: peers,
            isLeading: isLeading,
            now: context.now,
            into: &orphans,
            isLost: isLost
        )
        for case .powerOn(let node, let devices) in orphans {
            dispatcher.powerOn(node, by: devices, context, into: &effects)
        }
        return dispatcher.poll(context, into: &effects).flatMap { close($0, context, into: &effects) }
    }

    /// Notes the end of a fence, before the state records it.
    mutating func willApply(_ change: Change, to state: ClusterState, peers: PeerRegistry, now: Instant) {
        // The power-on depends on the plan that was in force, so it must not count this fence yet.
        powerOns.willApply(change, fences: state.fences, peers: peers, now: now) { [loops] node, record in
            let plan: FencingPlan = state.fencingPlan(for: node, at: record.orderedAt)
            return loops.restricting(plan, of: node, limit: state.configuration.properties.fencingLoopLimit, now: now)
        }
        loops.willApply(change, fences: state.fences, now: now)
    }

    func breakingLoops(_ plan: FencingPlan, of node: NodeID, _ state: ClusterState, now: Instant) -> FencingPlan {
        loops.restricting(plan, of: node, limit: state.configuration.properties.fencingLoopLimit, now: now)
    }

    private mutating func close(
        _ result: FenceDispatcher.Result,
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) -> [Event] {
        if let means: FenceMeans = result.means { audit.delegateFenced(result.node, result.incarnation, means) }
        guard let (fencer, plan) = dispatcher.end(result, context) else {
            return [.ended(result.node, result.incarnation, failure: result.failure)]
        }
        if fencer == context.own { executor.run(result.node, result.incarnation, plan, into: &effects) }
        return []
    }
}
