import ClusterModel
import Primitives
import ReplicatedState

/// Allows each action on a clone with `ClonePhases` in its phase, and sends the notifications of `notify=true`.
///
/// That includes the recovery of a failed instance, for which its node asks for a permit. The nodes' reports say what each
/// instance has been notified of, so that a new leader continues where the last one ended.
struct CloneNotifier: Sendable {
    /// A notification that is being delivered.
    private struct Delivery: Sendable {
        let notification: CloneNotification
        let listeners: Set<NodeID>
        /// The listeners that have not answered.
        var open: Set<NodeID>
        /// When the cluster continues without an answer.
        let deadline: Instant
    }

    private struct Clone: Sendable {
        var census: CloneCensus
        var talk: CloneTalk = CloneTalk()
        var delivery: Delivery?
        /// The nodes that did not answer the last notification in time.
        var silent: Set<NodeID> = []
        /// Whether a phase has begun in this round, so that its actions are decided in the next.
        var hasNewPhase: Bool = false

        mutating func release(_ step: CloneTalk.Step, now: Instant) -> Bool {
            talk.wishes.insert(step)
            guard delivery == nil else { return false }
            return talk.release(step, until: now + census.timeouts.action, hasListeners: !census.listeners.isEmpty)
        }
    }

    private let term: Term
    private var clones: [ResourceName: Clone] = [:]
    /// How many notifications this leader has made.
    private var lastNotification: UInt64 = 0

    init(term: Term) { self.term = term }

    /// Whether no resource had phases at the last observation.
    var isIdle: Bool { clones.isEmpty }

    /// Takes what has become of the instances and of their notifications, before a round's decisions.
    mutating func observe(_ censuses: [CloneCensus], _ fencer: FenceCoordinator, _ round: inout Round) {
        let former: [ResourceName: Clone] = exchange(&clones, with: [:])
        for census in censuses {
            let resource: ResourceName = census.resource
            let last: Clone? = former[resource]?.census.notifies == census.notifies ? former[resource] : nil
            var clone: Clone = last ?? Clone(census: census)
            for entry in clone.census.entries where clone.talk.known[entry.part] != nil {
                guard let given: Assignment = entry.assignment else { continue }
                if fencer.isDead(given.node, given.incarnation, round.state) {
                    clone.talk.fenced.insert(given.node)
                }
            }
            (clone.census, clone.talk.wishes, clone.hasNewPhase) = (census, [], false)
            census.update(&clone.talk, isNew: last == nil)
            takeAnswers(&clone, &round)
            clones[resource] = clone
        }
    }

    /// An instance that has stopped is not waited for.
    private func takeAnswers(_ clone: inout Clone, _ round: inout Round) {
        guard let delivery: Delivery = clone.delivery else { return }
        let number: UInt64 = delivery.notification.number
        let open: Set<NodeID> = delivery.open.filter { clone.census.listeners[$0]?.heard ?? number < number }
        clone.delivery?.open = open
        guard open.isEmpty || round.isDue(delivery.deadline) else { return }
        (clone.delivery, clone.silent) = (nil, open)
    }

    /// Whether an instance or a promoted role may be withdrawn from its node.
    mutating func mayEnd(_ unit: ResourceName, _ assignment: Assignment, now: Instant) -> Bool {
        let part: CloneTalk.Part = CloneTalk.Part(node: assignment.node, isRole: UnitName.isPromotion(unit))
        // The node of a failed instance asks for a permit in any case.
        guard let resource: ResourceName = UnitName.resource(ofCopy: unit), let clone: Clone = clones[resource],
            clone.talk.runs[part]?.epoch == assignment.epoch, !clone.census.isFailed(part),
            clone.census.entries.contains(where: { $0.unit == unit && $0.part == part && $0.report?.state == .running })
        else { return true }
        return clones[resource]?.release(part.stop, now: now) ?? true
    }

    /// What keeps an instance from being started or promoted, though nothing else does.
    mutating func silence(
        before unit: ResourceName,
        at node: NodeID,
        _ state: ClusterState,
        now: Instant
    ) -> BlockReason? {
        guard !isIdle, let resource: ResourceName = UnitName.resource(ofCopy: unit), let clone: Clone = clones[resource]
        else { return nil }
        let part: CloneTalk.Part = CloneTalk.Part(node: node, isRole: UnitName.isPromotion(unit))
        if part.isRole, clone.talk.runs[part.instance] == nil || clone.census.isFailed(part.instance) {
            return .waitsForResource(state.configuration.unit(of: resource, on: node))
        }
        // A new epoch for what was left running after a failure starts nothing.
        if clone.census.entries.contains(where: { $0.unit == unit && $0.part == part && $0.isBlocked }) { return nil }
        return clones[resource]?.release(part.start, now: now) == true ? nil : .waitsForNotification(resource)
    }

    /// The outlook of each clone for `tell`, sorted by name.
    func outlooks(_ outlook: (CloneCensus, CloneTalk) -> CloneOutlook) -> [(ResourceName, CloneOutlook)] {
        clones.sorted { $0.key < $1.key }.map { ($0, outlook($1.census, $1.talk)) }
    }

    /// Sends the notifications that are due after a round's decisions, and reports those that failed.
    mutating func tell(_ outlooks: [(ResourceName, CloneOutlook)], _ round: inout Round) {
        // Only when no related clone can advance in order does one skip an action that does not come.
        for (resource, var outlook) in outlooks {
            outlook.isBusy = true
            advance(resource, outlook, &round)
        }
        for (resource, var outlook) in outlooks {
            outlook.isFinal = true
            for (other, theirs) in outlooks where other != resource && outlook.related.contains(other) {
                guard let clone: Clone = clones[other] else { continue }
                let acts: Bool = clone.talk.phase?.released.keys.contains(where: theirs.inProgress.contains) ?? false
                if clone.delivery != nil || clone.hasNewPhase || acts { outlook.isBusy = true }
            }
            advance(resource, outlook, &round)
            guard let clone: Clone = clones[resource], clone.census.notifies else { continue }
            for (node, report) in clone.census.listeners.sorted(by: { $0.key < $1.key }) {
                guard let reason = report.failure ?? (clone.silent.contains(node) ? "no answer" : nil) else { continue }
                round.conditions.append(.notificationFailed(resource, node, reason: reason))
            }
        }
    }

    private mutating func advance(_ resource: ResourceName, _ outlook: CloneOutlook, _ round: inout Round) {
        guard var clone: Clone = clones[resource] else { return }
        for step in outlook.requested { _ = clone.release(step, now: round.now) }
        while clone.delivery == nil, !clone.hasNewPhase, let news: CloneTalk.News = clone.talk.next(outlook, &round) {
            let listeners: Set<NodeID> = Set(clone.census.listeners.keys)
            guard clone.census.notifies, !listeners.isEmpty else {
                clone.hasNewPhase = news.phase == .pre
                round.runAgain()
                continue
            }
            lastNotification += 1
            var notification: CloneNotification = Self.describe(news, of: resource, round.state.configuration)
            notification.number = term << 32 | lastNotification
            notification.epoch = Self.knownEpoch(clone)
            let deadline: Instant = round.now + clone.census.timeouts.notification
            clone.delivery = Delivery(
                notification: notification,
                listeners: listeners,
                open: listeners,
                deadline: deadline
            )
            round.wake(at: deadline)
        }
        clones[resource] = clone
    }

    /// The epoch up to which the instances know of every assignment.
    private static func knownEpoch(_ clone: Clone) -> Epoch {
        let unknown: [CloneCensus.Entry] = clone.census.entries.filter {
            clone.talk.known[$0.part]?.epoch != $0.assignment?.epoch
        }
        return unknown.compactMap(\.assignment?.epoch).min().map { $0 - 1 }
            ?? clone.census.entries.compactMap(\.assignment?.epoch).max() ?? 0
    }

    private static func describe(
        _ news: CloneTalk.News,
        of resource: ResourceName,
        _ configuration: ClusterConfiguration
    ) -> CloneNotification {
        var result: CloneNotification = CloneNotification(
            number: 0,
            resource: resource,
            phase: news.phase,
            operation: news.operation
        )
        for operation in CloneOperation.allCases {
            result[operation] = configuration.copyMembers(
                on: news.listed.filter { $0.operation == operation }.map(\.node)
            )
        }
        result.setCopies(
            active: news.before.map(\.node),
            leading: news.before.filter(\.isRole).map(\.node),
            in: configuration
        )
        return result
    }

    /// The notifications for a node's instances.
    func notifications(for node: NodeID) -> [CloneNotification]? {
        if isIdle { return nil }
        let list: [Delivery] = clones.values.compactMap(\.delivery).filter { $0.listeners.contains(node) }
        return list.isEmpty ? nil : list.map(\.notification).sorted { $0.resource < $1.resource }
    }

    /// The announced actions that a node may carry out now.
    func permits(for node: NodeID, _ state: ClusterState) -> [CloneNotification]? {
        guard !isIdle, state.protocolLevel >= CopyReport.permitLevel else { return nil }
        let list: [CloneNotification] = clones.compactMap { resource, clone in
            guard let phase: CloneTalk.Phase = clone.talk.phase,
                phase.released.keys.contains(where: { $0.node == node })
            else { return nil }
            let news: CloneTalk.News = CloneTalk.News(
                phase: .pre,
                operation: phase.operation,
                listed: phase.listed,
                before: clone.talk.before ?? []
            )
            return Self.describe(news, of: resource, state.configuration)
        }
        return list.isEmpty ? nil : list.sorted { $0.resource < $1.resource }
    }
}
