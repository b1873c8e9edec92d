import Primitives

extension EventLog {
    /// The failovers that the events show, the newest last.
    public func failovers() -> [FailoverSummary] {
        var analysis: FailoverAnalysis = FailoverAnalysis()
        for event in inCausalOrder([.cluster, .change, .resource]) { analysis.take(event) }
        return analysis.summaries
    }
}

/// Groups events into failovers.
///
/// A failover begins with the loss or the fence of a node, or with a resource failure after which the resource starts
/// on another node. A restart in place is not one. Everything that follows from one cause is in one summary.
struct FailoverAnalysis {
    /// The longest gap, in milliseconds, between two events of a resource's failover.
    private static let resourceWindow: Int64 = 600_000
    /// How long after the loss of a node, in milliseconds, an election or a resumed virtual IP is attributed to it.
    private static let electionWindow: Int64 = 30_000

    private var drafts: [FailoverDraft] = []
    /// The index in `drafts` of the failover in which each resource waits to be started.
    private var waiting: [ResourceName: Int] = [:]
    /// The index of the latest failover of each node, until that node is back.
    private var nodeFailovers: [NodeName: Int] = [:]
    /// The index of the latest resource failure on each node.
    private var resourceFailovers: [NodeName: Int] = [:]
    /// The index of the failover of each fenced incarnation, whose fence may end after the node is back.
    private var fences: [NodeName: [Incarnation: Int]] = [:]
    /// Virtual IPs that stopped answering without failing, and when.
    private var suspended: [ResourceName: Int64] = [:]
    private var election: TimelineEvent?

    var summaries: [FailoverSummary] {
        drafts.compactMap(\.finished).sorted { ($0.detectedAt, $0.id) < ($1.detectedAt, $1.id) }
    }

    mutating func take(_ event: TimelineEvent) {
        guard let node: NodeName = event.node else { return }
        switch event.kind {
        case .nodeLost: nodeLost(node, event)
        case .nodeJoined: nodeFailovers[node] = nil
        case .leaderElected: elected(event)
        case .fenceStarted, .fenceSucceeded: fence(node, event)
        case .resourceFailed: resourceFailed(on: node, event)
        case .resourceStopped, .resourceDemoted: resourceStopped(on: node, event)
        case .resourceStarted, .resourcePromoted: resourceStarted(on: node, event)
        case .resourceSuspended: for name in event.affected ?? [] { suspended[name] = event.time }
        case .resourceResumed: resumed(on: node, event)
        case .configurationChanged, .operatorAction:
            // From here on the operator decides where a failed resource runs.
            for name in event.affected ?? [] {
                if let index: Int = waiting[name], !drafts[index].concernsNode { dismiss(name) }
            }
        default: break
        }
    }

    private mutating func nodeLost(_ node: NodeName, _ event: TimelineEvent) {
        let index: Int = nodeFailover(of: node, event)
        // Half of the voters fences first, and records the loss only when it has a leader.
        if event.time <= drafts[index].summary.detectedAt { drafts[index].setCause(event) }
        if let election { drafts[index].noteElection(election, within: Self.electionWindow) }
    }

    private mutating func elected(_ event: TimelineEvent) {
        election = event
        for index in nodeFailovers.values { drafts[index].noteElection(event, within: Self.electionWindow) }
    }

    private mutating func fence(_ node: NodeName, _ event: TimelineEvent) {
        let incarnation: Incarnation = event.incarnation ?? 0
        let index: Int = fences[node]?[incarnation] ?? nodeFailover(of: node, event)
        fences[node, default: [:]][incarnation] = index
        if event.kind == .fenceStarted {
            drafts[index].summary.fenceStartedAt = event.time
        } else {
            drafts[index].summary.fenceVerifiedAt = event.time
            drafts[index].summary.isFenceConfirmed = event.isConfirmation
        }
    }

    /// The failover that the loss or fence of a node belongs to, with the resources that the node ran.
    private mutating func nodeFailover(of node: NodeName, _ event: TimelineEvent) -> Int {
        var index: Int? = nodeFailovers[node].flatMap { drafts[$0].incarnation == event.incarnation ? $0 : nil }
        // The cluster fences a node that it has not lost because a resource failed there.
        if index == nil, event.kind == .fenceStarted, event.user == nil {
            index = openResourceFailover(on: node, at: event.time)
            resourceFailovers[node] = nil
        }
        let chosen: Int = index ?? begin(with: event, on: node)
        drafts[chosen].incarnation = event.incarnation ?? 0
        nodeFailovers[node] = chosen
        for name in event.affected ?? [] { expect(name, in: chosen) }
        return chosen
    }

    private mutating func resourceFailed(on node: NodeName, _ event: TimelineEvent) {
        let names: [ResourceName] = event.affected ?? []
        // A failed start on the next node belongs to the failover that led there.
        if let index: Int = names.first.flatMap({ waiting[$0] }), isOpen(index, at: event.time) {
            drafts[index].lastEventAt = event.time
            return
        }
        guard nodeFailovers[node] == nil else { return }
        let open: Int? = openResourceFailover(on: node, at: event.time).flatMap { index in
            drafts[index].isWaiting ? index : nil
        }
        let index: Int = open ?? begin(with: event, on: node)
        resourceFailovers[node] = index
        for name in names { expect(name, in: index) }
    }

    /// What stops beside a failed resource may depend on it, and then moves with it.
    private mutating func resourceStopped(on node: NodeName, _ event: TimelineEvent) {
        guard let index: Int = openResourceFailover(on: node, at: event.time), drafts[index].isWaiting else { return }
        for name in event.affected ?? [] where waiting[name] == nil {
            expect(name, in: index)
            drafts[index].dependents.insert(name)
        }
    }

    private mutating func resourceStarted(on node: NodeName, _ event: TimelineEvent) {
        for name in event.affected ?? [] {
            suspended[name] = nil
            guard let index: Int = waiting[name] else { continue }
            let isInPlace: Bool = !drafts[index].concernsNode && drafts[index].summary.node == node
            if isInPlace || !isOpen(index, at: event.time) {
                dismiss(name)
            } else {
                waiting[name] = nil
                drafts[index].recover(name, on: node, by: event)
            }
        }
    }

    /// The virtual IPs of the survivors pause until there is a new leader.
    private mutating func resumed(on node: NodeName, _ event: TimelineEvent) {
        let since: Int64? = event.affected?.first.flatMap { suspended[$0] }
        resourceStarted(on: node, event)
        guard let since else { return }
        for index in nodeFailovers.values where abs(drafts[index].summary.detectedAt - since) <= Self.electionWindow {
            if drafts[index].summary.leaderElectedAt != nil { drafts[index].noteAnswer(at: event.time) }
        }
    }

    private func openResourceFailover(on node: NodeName, at time: Int64) -> Int? {
        resourceFailovers[node].flatMap { isOpen($0, at: time) ? $0 : nil }
    }

    private func isOpen(_ index: Int, at time: Int64) -> Bool {
        drafts[index].concernsNode || time - drafts[index].lastEventAt <= Self.resourceWindow
    }

    private mutating func begin(with event: TimelineEvent, on node: NodeName) -> Int {
        drafts.append(FailoverDraft(event, node: node))
        return drafts.count - 1
    }

    private mutating func expect(_ name: ResourceName, in index: Int) {
        guard !drafts[index].summary.resources.contains(where: { $0.resource == name }) else { return }
        dismiss(name)
        waiting[name] = index
        drafts[index].summary.resources.append(FailoverSummary.Recovery(resource: name))
    }

    private mutating func dismiss(_ name: ResourceName) {
        guard let index: Int = waiting.removeValue(forKey: name) else { return }
        drafts[index].summary.resources.removeAll { $0.resource == name }
    }
}
