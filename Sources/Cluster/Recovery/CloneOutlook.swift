import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// The actions on a clone with `ClonePhases` that follow from the plan and from failures, after a round's decisions.
struct CloneOutlook {
    /// The actions that are still to come.
    private(set) var expected: Set<CloneTalk.Step> = []
    /// The actions that a node is carrying out, or will without another decision.
    private(set) var inProgress: Set<CloneTalk.Step> = []
    /// The actions that nodes ask for, and that the leader has no reason to delay.
    private(set) var requested: Set<CloneTalk.Step> = []
    /// The resources that constraints connect with the clone.
    private(set) var related: Set<ResourceName> = []
    /// Whether something is in progress that an expected action may be waiting for.
    var isBusy: Bool = false
    /// Whether `isBusy` takes the notifications of related clones into account.
    var isFinal: Bool = false
    /// How long an expected action is waited for.
    let timeout: Duration

    private let core: RecoveryCore
    private let round: Round

    init(_ census: CloneCensus, _ talk: CloneTalk, _ core: RecoveryCore, _ round: Round) {
        (self.core, self.round, timeout) = (core, round, census.timeouts.action)
        for entry in census.entries where talk.runs[entry.part] != nil {
            if willStop(entry) { expected.insert(entry.part.stop) }
            if entry.part.isRole, expected.contains(entry.part.instance.stop) { expected.insert(entry.part.stop) }
        }
        let units: [ResourceName] = round.state.configuration.unitNames(of: census.resource)
        for unit in units {
            let isRole: Bool = UnitName.isPromotion(unit)
            if let node: NodeID = core.underWay[unit] {
                inProgress.insert(CloneTalk.Part(node: node, isRole: isRole).start)
            }
            guard let node: NodeID = core.plan?.node(of: unit), core.isHeard(node, round.state),
                !core.isHandsOff(unit, node, round.state)
            else { continue }
            let part: CloneTalk.Part = CloneTalk.Part(node: node, isRole: isRole)
            if talk.runs[part] == nil || expected.contains(part.stop) { expected.insert(part.start) }
        }
        for entry in census.entries { noteProgress(of: entry, census) }
        let waiting: [CloneCensus.Entry] = census.entries.filter { $0.report?.copy?.awaitsPermit == true }
        if expected.isEmpty, waiting.isEmpty { return }
        let connected: Set<ResourceName> = Precedence.reached(from: units, by: neighbours)
        related = Set(connected.map(UnitName.configured))
        let isPlanStale: Bool = census.entries.contains(where: isUnplanned)
        isBusy = isPlanStale || connected.contains(where: isInMotion)
        for entry in waiting where !isPlanStale && isDue(entry, census) {
            requested.insert(entry.isFailed ? entry.part.stop : entry.part.start)
        }
    }

    private func willStop(_ entry: CloneCensus.Entry) -> Bool {
        let (unit, node): (ResourceName, NodeID) = (entry.unit, entry.part.node)
        if core.isBeingFenced(node, round.state) { return true }
        guard core.isHeard(node, round.state), !core.isHandsOff(unit, node, round.state),
            !entry.isBlocked, entry.report?.state != .unknown
        else { return false }
        if entry.isFailed || round.unwanted[node]?.contains(unit) == true { return true }
        guard let given: Assignment = entry.assignment, !round.adoptable.contains(unit) else { return false }
        return core.withdrawals.contains(unit, given) || round.restarts.contains(unit)
            || round.standing?.paused.contains(unit) == true
            || !core.isAtHome(given, core.plan?.node(of: unit)) && round.standing?.kept[unit] == nil
    }

    private mutating func noteProgress(of entry: CloneCensus.Entry, _ census: CloneCensus) {
        guard core.isHeard(entry.part.node, round.state), entry.report?.state != .unknown else { return }
        let isWithdrawn: Bool = entry.assignment.map { core.withdrawals.contains(entry.unit, $0) } ?? false
        if isWithdrawn || entry.report?.state == .stopping || entry.report?.state == .starting {
            inProgress.insert(entry.part.stop)
        }
        guard let given: Assignment = entry.assignment, !entry.isFailed, !census.isFailed(entry.part.instance) else {
            return
        }
        if core.runState(of: entry.unit, given) ?? .starting == .starting, !entry.isBlocked {
            inProgress.insert(entry.part.start)
        }
    }

    /// Whether the plan cannot say yet what becomes of a failed instance.
    private func isUnplanned(_ entry: CloneCensus.Entry) -> Bool {
        guard entry.due != nil, let report: ResourceReport = entry.report else { return false }
        if let given: Assignment = entry.assignment, given.epoch == report.epoch {
            return report.failures > 0 && core.proposals.isWanted(.failure(entry.unit, given.epoch, report.failures))
        }
        guard !core.isHandsOff(entry.unit, entry.part.node, round.state) else { return false }
        let availability: NodeAvailability? = core.plan?.input.nodes[entry.part.node]
        if case .waitsForProbe? = core.survey.obstacle(to: entry.unit) { return true }
        return availability == .keepsOnly || availability == .unavailable(.starting)
    }

    private func isDue(_ entry: CloneCensus.Entry, _ census: CloneCensus) -> Bool {
        if core.isBeingFenced(entry.part.node, round.state) { return false }
        if entry.isFailed { return !hasStoppingDependent(entry.unit) }
        guard let given: Assignment = entry.assignment, !core.withdrawals.contains(entry.unit, given),
            !census.isFailed(entry.part.instance)
        else { return false }
        return !willStop(entry) || !isBusy
    }

    /// DRBD, for example, cannot be demoted under a mounted file system.
    private func hasStoppingDependent(_ unit: ResourceName) -> Bool {
        guard let standing: Standing = round.standing, let sequence: StartSequence = core.sequence else { return false }
        return sequence.orders(after: unit).contains { order in
            guard order.symmetrical, standing.active.contains(order.then), standing.paused.contains(order.then),
                UnitName.configured(order.then) != UnitName.configured(unit),
                let node: NodeID = round.state.assignments[order.then]?.node
            else { return false }
            return core.report(of: order.then, on: node)?.state != .unknown
        }
    }

    private func neighbours(of unit: ResourceName) -> [ResourceName] {
        var result: [ResourceName] = []
        for node in [round.state.assignments[unit]?.node, core.plan?.node(of: unit)] {
            guard let node, let graph: ColocationGraph = core.graph else { continue }
            result += graph.mandatoryPrimaries(of: unit, on: node, in: round.state)
            result += graph.mandatoryFollowers(of: unit, on: node) + graph.mandatoryOpponents(of: unit, on: node)
        }
        guard let sequence: StartSequence = core.sequence else { return result }
        result += sequence.orders(before: unit).flatMap(\.firsts) + sequence.orders(after: unit).map(\.then)
        result += (sequence.steps.before(starting: unit) + sequence.steps.before(stopping: unit)).flatMap(\.firsts)
        return result + sequence.serialized(with: unit)
    }

    private func isInMotion(_ unit: ResourceName) -> Bool {
        if core.underWay[unit] != nil { return true }
        guard let given: Assignment = round.state.assignments[unit] else { return false }
        if core.isBeingFenced(given.node, round.state) { return true }
        let report: ResourceReport? = core.report(of: unit, on: given.node)
        guard core.isHeard(given.node, round.state), report?.state != .unknown else { return false }
        let isWithdrawn: Bool = core.withdrawals.contains(unit, given)
        if let due: CloneOperation = report?.copy?.due { return isWithdrawn && due >= .start }
        if isWithdrawn || round.conditions.contains(.blocked(unit, .waitsForDrain(given.node))) { return true }
        guard let state: ResourceRunState = core.runState(of: unit, given) else {
            // Its node has the order, or is about to get it.
            return core.nodes[given.node]?.sent.map {
                !$0.answered || !$0.sheet.run.contains(RunOrder(resource: unit, epoch: given.epoch))
            } ?? true
        }
        return state == .stopping || state == .starting && report?.failures == 0
    }
}
