import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Derives the facts that `CloneNotifier` takes: censuses before a round's decisions, and outlooks after them.
extension RecoveryCore {
    func cloneCensuses(_ state: ClusterState) -> [CloneCensus] {
        ClonePhases.resources(in: state).compactMap { census(of: $0, notifies: $1, state) }
    }

    func cloneOutlooks(_ round: Round) -> [(ResourceName, CloneOutlook)] {
        notifier.outlooks { outlook(of: $0, $1, round) }
    }

    private func census(of resource: ResourceName, notifies: Bool, _ state: ClusterState) -> CloneCensus? {
        guard let configured: Resource = state.configuration.resource(named: resource) else { return nil }
        let roles: [ResourceName] = UnitName.promotions(of: resource, state.configuration.clone(of: resource)?.promoted)
        var entries: [CloneCensus.Entry] = []
        for node in state.configuration.nodes where node.role.runsResources {
            for unit in [UnitName.copy(of: resource, on: node.name)] + roles {
                if let entry = CloneCensus.Entry(unit, on: node.id, self, state) { entries.append(entry) }
            }
        }
        let timeouts: CloneTimeouts = CloneTimeouts(configured.operations)
        return CloneCensus(of: resource, notifies: notifies, timeouts: timeouts, entries: entries)
    }

    private func outlook(of census: CloneCensus, _ talk: CloneTalk, _ round: Round) -> CloneOutlook {
        var outlook: CloneOutlook = CloneOutlook(timeout: census.timeouts.action)
        for entry in census.entries where talk.runs[entry.part] != nil {
            if willStop(entry, round) { outlook.expected.insert(entry.part.stop) }
            if entry.part.isRole, outlook.expected.contains(entry.part.instance.stop) {
                outlook.expected.insert(entry.part.stop)
            }
        }
        let units: [ResourceName] = round.state.configuration.unitNames(of: census.resource)
        for unit in units {
            let isRole: Bool = UnitName.isPromotion(unit)
            if let node: NodeID = underWay[unit] {
                outlook.inProgress.insert(CloneTalk.Part(node: node, isRole: isRole).start)
            }
            guard let node: NodeID = plan?.node(of: unit), isHeard(node, round.state),
                !isHandsOff(unit, node, round.state)
            else { continue }
            let part: CloneTalk.Part = CloneTalk.Part(node: node, isRole: isRole)
            if talk.runs[part] == nil || outlook.expected.contains(part.stop) { outlook.expected.insert(part.start) }
        }
        for entry in census.entries { noteProgress(of: entry, census, round, in: &outlook) }
        let waiting: [CloneCensus.Entry] = census.entries.filter { $0.report?.copy?.awaitsPermit == true }
        if outlook.expected.isEmpty, waiting.isEmpty { return outlook }
        let connected: Set<ResourceName> = Precedence.reached(from: units) { neighbours(of: $0, round) }
        outlook.related = Set(connected.map(UnitName.configured))
        let isPlanStale: Bool = census.entries.contains { isUnplanned($0, round) }
        outlook.isBusy = isPlanStale || connected.contains { isInMotion($0, round) }
        for entry in waiting where !isPlanStale && isDue(entry, census, round, isBusy: outlook.isBusy) {
            outlook.requested.insert(entry.isFailed ? entry.part.stop : entry.part.start)
        }
        return outlook
    }

    private func willStop(_ entry: CloneCensus.Entry, _ round: Round) -> Bool {
        let (unit, node): (ResourceName, NodeID) = (entry.unit, entry.part.node)
        if isBeingFenced(node, round.state) { return true }
        guard isHeard(node, round.state), !isHandsOff(unit, node, round.state),
            !entry.isBlocked, entry.report?.state != .unknown
        else { return false }
        if entry.isFailed || round.unwanted[node]?.contains(unit) == true { return true }
        guard let given: Assignment = entry.assignment, !round.adoptable.contains(unit) else { return false }
        return withdrawals.contains(unit, given) || round.restarts.contains(unit)
            || round.standing?.paused.contains(unit) == true
            || !isAtHome(given, plan?.node(of: unit)) && round.standing?.kept[unit] == nil
    }

    private func noteProgress(
        of entry: CloneCensus.Entry,
        _ census: CloneCensus,
        _ round: Round,
        in outlook: inout CloneOutlook
    ) {
        guard isHeard(entry.part.node, round.state), entry.report?.state != .unknown else { return }
        let isWithdrawn: Bool = entry.assignment.map { withdrawals.contains(entry.unit, $0) } ?? false
        if isWithdrawn || entry.report?.state == .stopping || entry.report?.state == .starting {
            outlook.inProgress.insert(entry.part.stop)
        }
        guard let given: Assignment = entry.assignment, !entry.isFailed, !census.isFailed(entry.part.instance) else {
            return
        }
        if runState(of: entry.unit, given) ?? .starting == .starting, !entry.isBlocked {
            outlook.inProgress.insert(entry.part.start)
        }
    }

    /// Whether the plan cannot say yet what becomes of a failed instance.
    private func isUnplanned(_ entry: CloneCensus.Entry, _ round: Round) -> Bool {
        guard entry.due != nil, let report: ResourceReport = entry.report else { return false }
        if let given: Assignment = entry.assignment, given.epoch == report.epoch {
            return report.failures > 0 && proposals.isWanted(.failure(entry.unit, given.epoch, report.failures))
        }
        guard !isHandsOff(entry.unit, entry.part.node, round.state) else { return false }
        let availability: NodeAvailability? = plan?.input.nodes[entry.part.node]
        if case .waitsForProbe? = survey.obstacle(to: entry.unit) { return true }
        return availability == .keepsOnly || availability == .unavailable(.starting)
    }

    private func isDue(_ entry: CloneCensus.Entry, _ census: CloneCensus, _ round: Round, isBusy: Bool) -> Bool {
        if isBeingFenced(entry.part.node, round.state) { return false }
        if entry.isFailed { return !hasStoppingDependent(entry.unit, round) }
        guard let given: Assignment = entry.assignment, !withdrawals.contains(entry.unit, given),
            !census.isFailed(entry.part.instance)
        else { return false }
        return !willStop(entry, round) || !isBusy
    }

    /// DRBD, for example, cannot be demoted under a mounted file system.
    private func hasStoppingDependent(_ unit: ResourceName, _ round: Round) -> Bool {
        guard let standing: Standing = round.standing, let sequence else { return false }
        return sequence.orders(after: unit).contains { order in
            guard order.symmetrical, standing.active.contains(order.then), standing.paused.contains(order.then),
                UnitName.configured(order.then) != UnitName.configured(unit),
                let node: NodeID = round.state.assignments[order.then]?.node
            else { return false }
            return report(of: order.then, on: node)?.state != .unknown
        }
    }

    private func neighbours(of unit: ResourceName, _ round: Round) -> [ResourceName] {
        var result: [ResourceName] = []
        for node in [round.state.assignments[unit]?.node, plan?.node(of: unit)] {
            guard let node, let graph else { continue }
            result += graph.mandatoryPrimaries(of: unit, on: node, in: round.state)
            result += graph.mandatoryFollowers(of: unit, on: node) + graph.mandatoryOpponents(of: unit, on: node)
        }
        guard let sequence else { return result }
        result += sequence.orders(before: unit).flatMap(\.firsts) + sequence.orders(after: unit).map(\.then)
        result += (sequence.steps.before(starting: unit) + sequence.steps.before(stopping: unit)).flatMap(\.firsts)
        return result + sequence.serialized(with: unit)
    }

    private func isInMotion(_ unit: ResourceName, _ round: Round) -> Bool {
        if underWay[unit] != nil { return true }
        guard let given: Assignment = round.state.assignments[unit] else { return false }
        if isBeingFenced(given.node, round.state) { return true }
        let report: ResourceReport? = self.report(of: unit, on: given.node)
        guard isHeard(given.node, round.state), report?.state != .unknown else { return false }
        let isWithdrawn: Bool = withdrawals.contains(unit, given)
        if let due: CloneOperation = report?.copy?.due { return isWithdrawn && due >= .start }
        if isWithdrawn || round.conditions.contains(.blocked(unit, .waitsForDrain(given.node))) { return true }
        guard let state: ResourceRunState = runState(of: unit, given) else {
            // Its node has the order, or is about to get it.
            return nodes[given.node]?.sent.map {
                !$0.answered || !$0.sheet.run.contains(RunOrder(resource: unit, epoch: given.epoch))
            } ?? true
        }
        return state == .stopping || state == .starting && report?.failures == 0
    }
}
