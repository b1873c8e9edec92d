import ClusterModel
import Primitives
import ReplicatedState

/// Tells the copies of a resource what is done to others, before and after it (`notify=true`).
///
/// Before a copy is started, stopped, promoted or demoted, those that run are told and have a time to answer in; afterwards
/// they are told again. What was told stands in the nodes' reports, so that a new leader goes on where the last one ended.
/// What nobody decides goes unannounced: a node that is lost, and a copy that is restarted in its place. That it happened
/// the others hear all the same.
struct CloneNotifier: Sendable {
    /// What the leader knows in one round of the resources with `notify=true`.
    struct Facts {
        let resources: [ResourceName]
        let nodes: NodeMap<NodeView>
        let heard: Set<NodeID>
        /// The targets of assignments that are proposed and not applied yet.
        let underWay: [ResourceName: NodeID]
        /// The units that are assigned to an incarnation that can run nothing any more.
        var dead: Set<ResourceName> = []
        var unmanaged: Set<ResourceName> = []
    }

    private let term: Term
    private var talks: [ResourceName: CloneTalk] = [:]
    /// How many notifications this leader has made.
    private var lastNotification: UInt64 = 0

    init(term: Term) { self.term = term }

    /// Whether no resource had `notify=true` at the last observation.
    var isIdle: Bool { talks.isEmpty }

    /// Looks what has become of copies, and of what they are being told.
    mutating func observe(_ facts: Facts, _ round: inout Round) {
        var talks: [ResourceName: CloneTalk] = [:]
        for resource in facts.resources {
            let before = self.talks[resource]
            var talk = before ?? CloneTalk()
            look(at: resource, &talk, isNew: before == nil, facts, round.state)
            if before == nil { talk.known = knownToAll(resource, talk, facts, round.state) }
            follow(resource, &talk, facts, &round)
            talk.begun = talk.begun.filter { round.now < $1 && isBeingDone($0, talk, facts, round.state) }
            if let until = talk.begun.values.min() { round.wake(at: until) }
            talks[resource] = talk
        }
        self.talks = talks
    }

    /// What is not known to have changed is as it was: also on a node that is lost, until it is verified off.
    ///
    /// A new leader takes what is given to a node that it has not heard of for running there.
    private func look(
        at resource: ResourceName,
        _ talk: inout CloneTalk,
        isNew: Bool,
        _ facts: Facts,
        _ state: ClusterState
    ) {
        let before = talk.runs
        (talk.runs, talk.listeners) = ([:], [])
        for unit in state.configuration.unitNames(of: resource) {
            guard let assignment = state.assignments[unit], !facts.dead.contains(unit) else { continue }
            let (node, epoch) = (assignment.node, assignment.epoch)
            let last = before[unit].flatMap { $0.epoch == epoch ? $0 : nil }
            let known = facts.heard.contains(node) ? facts.nodes[node]?.report(of: unit) : nil
            if assignment.adopted == true, last == nil, let known, known.isFoundRunning, known.epoch < epoch {
                // An adoption is neither a stop nor a start, so the other instances are not notified.
                talk.runs[unit] = CloneTalk.Run(node: node, epoch: epoch, startedBy: 0)
                talk.known[unit] = talk.runs[unit]
                continue
            }
            guard let known, known.epoch >= epoch, let copy = known.copy else {
                let isGuessed = isNew && facts.nodes[node]?.report == nil
                talk.runs[unit] = last ?? (isGuessed ? CloneTalk.Run(node: node, epoch: epoch, startedBy: 0) : nil)
                continue
            }
            if known.state.isDown { continue }
            guard known.state == .running else {
                talk.runs[unit] = last
                continue
            }
            talk.runs[unit] = CloneTalk.Run(node: node, epoch: epoch, startedBy: copy.startedBy)
            if last?.startedBy == 0 { talk.known[unit]?.startedBy = copy.startedBy }
            // What is left to the operator is told nothing, and a node without a lease takes no orders.
            let isDeaf =
                known.response == .blocked || facts.unmanaged.contains(unit) || facts.nodes[node]?.holdsLease != true
            if !UnitName.isPromotion(unit), !isDeaf { talk.listeners.insert(node) }
        }
    }

    /// Whether a node is about to do what copies know of; not for ever, if it fails.
    private func isBeingDone(_ step: CloneTalk.Step, _ talk: CloneTalk, _ facts: Facts, _ state: ClusterState) -> Bool {
        guard facts.heard.contains(step.node) else { return false }
        let runs = talk.runs[step.unit] != nil
        if step.operation == .demote || step.operation == .stop { return runs }
        if runs || facts.underWay[step.unit] == step.node { return !runs }
        guard let assignment = state.assignments[step.unit], assignment.node == step.node else { return false }
        let known = facts.nodes[step.node]?.report(of: step.unit)
        return known.map { $0.epoch < assignment.epoch || !$0.state.isDown } ?? true
    }

    /// What an earlier leader has told every copy.
    private func knownToAll(
        _ resource: ResourceName,
        _ talk: CloneTalk,
        _ facts: Facts,
        _ state: ClusterState
    ) -> [ResourceName: CloneTalk.Run] {
        let heard = talk.listeners.map { facts.nodes.copyReport(of: resource, on: $0, state)?.epoch ?? 0 }.min() ?? 0
        return talk.runs.filter { $0.value.epoch <= heard || state.assignments[$0.key]?.adopted == true }
    }

    /// Takes the answers to what copies are being told; who runs no more is not waited for.
    private func follow(_ resource: ResourceName, _ talk: inout CloneTalk, _ facts: Facts, _ round: inout Round) {
        guard var telling = talk.telling else { return }
        let number = telling.notification.number
        telling.open = telling.open.filter { node in
            talk.listeners.contains(node)
                && facts.nodes.copyReport(of: resource, on: node, round.state)?.heard ?? 0 < number
        }
        talk.telling = telling
        guard telling.open.isEmpty || round.now >= telling.until else { return round.wake(at: telling.until) }
        talk.telling = nil
        talk.silent = telling.open
        talk.end(telling)
    }

    /// Whether a copy, or the promoted role, may be taken from its node: all copies know of it, or there is nobody to tell.
    mutating func mayEnd(
        _ unit: ResourceName,
        _ assignment: Assignment,
        _ state: ClusterState,
        now: Instant
    ) -> Bool {
        guard let resource = UnitName.resource(ofCopy: unit), talks[resource]?.runs[unit]?.epoch == assignment.epoch
        else { return true }
        let operation: CloneOperation = UnitName.isPromotion(unit) ? .demote : .stop
        return isAnnounced(operation, unit, of: resource, on: assignment.node, state, now)
    }

    /// What keeps a copy from being started on a node, or the one there from being promoted, though nothing else does.
    mutating func silence(
        before unit: ResourceName,
        at node: NodeID,
        _ state: ClusterState,
        now: Instant
    ) -> BlockReason? {
        guard !talks.isEmpty, let resource = UnitName.resource(ofCopy: unit), let talk = talks[resource] else {
            return nil
        }
        let isPromotion = UnitName.isPromotion(unit)
        let copy = state.configuration.unit(of: resource, on: node)
        // It is one of the copies first, and then leads them.
        if isPromotion, talk.known[copy] == nil { return .waitsForResource(copy) }
        let isKnown = isAnnounced(isPromotion ? .promote : .start, unit, of: resource, on: node, state, now)
        return isKnown ? nil : .waitsForNotification(resource)
    }

    private mutating func isAnnounced(
        _ operation: CloneOperation,
        _ unit: ResourceName,
        of resource: ResourceName,
        on node: NodeID,
        _ state: ClusterState,
        _ now: Instant
    ) -> Bool {
        guard let talk = talks[resource], !talk.listeners.isEmpty else { return true }
        let step = CloneTalk.Step(operation: operation, unit: unit, node: node)
        talks[resource]?.wishes.insert(step)
        guard talk.announced.contains(step) else { return false }
        let end = now + patience(with: resource, state)
        talks[resource]?.begun[step] = end
        return true
    }

    /// How long agents may take for what they are told, and for what is done after that.
    private func patience(with resource: ResourceName, _ state: ClusterState) -> Duration {
        let settings = state.configuration.resource(named: resource)?.operations
        let longest = max(settings?.startTimeout ?? 0, settings?.promoteTimeout ?? 0)
        return max(longest, settings?.notifyTimeout ?? 0).duration + ExecutorLimits.answerGrace
    }

    /// Begins to tell copies what is new, one thing at a time, and the operator who of them did not take it.
    mutating func tell(_ nodes: NodeMap<NodeView>, _ round: inout Round) {
        for resource in talks.keys.sorted() {
            guard var talk = talks[resource] else { continue }
            talk.announced.formIntersection(talk.wishes)
            while talk.telling == nil, let news = talk.news { begin(news, of: resource, &talk, &round) }
            assert(
                talk.telling.map { !$0.open.isEmpty && $0.open.isSubset(of: $0.listeners) } ?? true,
                "a notification waits for an answer that cannot come"
            )
            talk.wishes = []
            talks[resource] = talk
            for node in talk.listeners.sorted() {
                let failure = nodes.copyReport(of: resource, on: node, round.state)?.failure
                guard let reason = failure ?? (talk.silent.contains(node) ? "no answer" : nil) else { continue }
                round.conditions.append(.notificationFailed(resource, node, reason: reason))
            }
        }
    }

    private mutating func begin(
        _ news: CloneTalk.News,
        of resource: ResourceName,
        _ talk: inout CloneTalk,
        _ round: inout Round
    ) {
        lastNotification += 1
        var telling = CloneTalk.Telling(
            notification: CloneNotification(
                number: term << 32 | lastNotification,
                resource: resource,
                phase: news.phase,
                operation: news.operation
            ),
            steps: news.steps,
            result: [:],
            listeners: talk.listeners,
            open: talk.listeners,
            until: round.now + patience(with: resource, round.state)
        )
        if news.operation == .start || news.operation == .promote {
            for step in news.steps { telling.result[step.unit] = talk.runs[step.unit] }
        }
        describe(&telling, talk, round.state)
        // With nobody to tell it is known to all at once.
        guard !telling.open.isEmpty else { return talk.end(telling) }
        talk.telling = telling
        round.wake(at: telling.until)
    }

    /// Fills in who the copies are.
    private func describe(_ telling: inout CloneTalk.Telling, _ talk: CloneTalk, _ state: ClusterState) {
        let resource = telling.notification.resource
        let steps = telling.notification.phase == .post ? telling.steps : Array(talk.wishes)
        for operation in CloneOperation.allCases {
            let nodes = steps.filter { $0.operation == operation }.map(\.node)
            telling.notification[operation] = state.configuration.copyMembers(on: nodes)
        }
        var leading: [NodeID] = talk.known.filter { UnitName.isPromotion($0.key) }.map(\.value.node)
        if telling.notification.phase == .pre, telling.notification.operation == .promote,
            state.configuration.clone(of: resource)?.promoted == 1, let former: NodeID = talk.switchoverSource
        {
            leading = [former]
            telling.notification.demoted = state.configuration.copyMembers(on: leading)
        }
        telling.notification.setCopies(
            active: talk.known.filter { !UnitName.isPromotion($0.key) }.map(\.value.node),
            leading: leading,
            in: state.configuration
        )
        var after = talk
        after.end(telling)
        // Up to the first that somebody may not know yet.
        let assigned = state.configuration.unitNames(of: resource).compactMap { unit in
            state.assignments[unit].map { (unit: unit, epoch: $0.epoch) }
        }
        let unknown = assigned.filter { after.known[$0.unit]?.epoch != $0.epoch }.map { $0.epoch }.min()
        telling.notification.epoch = unknown.map { $0 - 1 } ?? assigned.map { $0.epoch }.max() ?? 0
    }

    /// What a node's copies are to be told now.
    func notifications(for node: NodeID) -> [CloneNotification]? {
        if talks.isEmpty { return nil }
        let list = talks.values.compactMap { talk in
            talk.telling.flatMap { $0.listeners.contains(node) ? $0.notification : nil }
        }
        return list.isEmpty ? nil : list.sorted { $0.resource < $1.resource }
    }
}

extension NodeMap<NodeView> {
    fileprivate func copyReport(of resource: ResourceName, on node: NodeID, _ state: ClusterState) -> CopyReport? {
        self[node]?.report(of: state.configuration.unit(of: resource, on: node))?.copy
    }
}
