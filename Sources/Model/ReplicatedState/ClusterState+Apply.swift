import ClusterModel
public import Primitives

/// Applying the log: the only way in which `ClusterState` changes. Every node applies the same entries in the same
/// order, so nothing here may depend on anything but the state and the entry.
extension ClusterState {
    /// The longest reason that is kept, in characters; what is longer is cut.
    public static let longestReason = 256

    /// The highest count of failures that is kept.
    public static let highestFailureCount = 1_000_000

    /// How many restarts of an agent one node may miss while another node sees them.
    ///
    /// A node that returns with an empty or reverted disk skips that many incarnations.
    public static let unseenRestarts: Incarnation = 1000

    /// Applies an entry.
    ///
    /// - Parameter command: The entry; a stale one changes nothing.
    /// - Returns: What became of it when an operator asked for it, nil for a decision of the leader's own.
    public mutating func apply(_ command: Command) -> RequestAnswer? {
        guard let request = command.request else {
            _ = carryOut(command)
            return nil
        }
        if let known = answered.last(where: { $0.id == request.id }) { return known.answer }
        let answer = carryOut(command)
        if case .applied = answer, !command.change.isHousekeeping { operatorChanges = (operatorChanges ?? 0) + 1 }
        // Resource agents say so much that operators' answers would soon be forgotten; said again, it changes nothing.
        if case .attributes = command.change { return answer }
        answered.append(AnsweredRequest(id: request.id, answer: answer))
        if answered.count > Self.answersKept { answered.removeFirst(answered.count - Self.answersKept) }
        return answer
    }

    /// Whether that incarnation of a node can run nothing any more: it, or a later one, was verified off or left.
    public func isProvenDead(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        if let departed = departures[node], departed >= incarnation { return true }
        guard let fence = fences[node], fence.outcome == .verified else { return false }
        return fence.incarnation >= incarnation
    }

    private mutating func carryOut(_ command: Command) -> RequestAnswer {
        switch command.change {
        case .configure(let expected, let wanted): return configure(expected: expected, wanted, command)
        case .amend(let expected, let difference):
            guard expected == version else { return .conflict(current: version) }
            guard let wanted = difference.applied(to: configuration) else {
                return .refused("the change is based on a different version of the configuration")
            }
            return configure(expected: expected, wanted, command)
        case .assign(let assignments): assign(assignments)
        case .release(let resource, let epoch): release(resource, epoch: epoch)
        case .announce(let node, let incarnation): announce(node, incarnation)
        case .left(let node, let incarnation): leave(node, incarnation)
        case .fenceOrdered(let node, let incarnation, let reason):
            return orderFence(of: node, incarnation, reason: reason, command)
        case .fenceEnded(let node, let incarnation, let failure, let means):
            endFence(of: node, incarnation, failure: failure, means: means, at: command.proposedAt)
        case .fenceConfirmed(let node, let incarnation): return confirmFence(of: node, incarnation, command)
        case .fenceCancelled(let node, let incarnation, let reason):
            cancelFence(of: node, incarnation, reason: reason, at: command.proposedAt)
        case .policyAcknowledged(let known): if formerPolicy?.version == known { formerPolicy = nil }
        case .addressRecords(let records): update(records)
        case .bypass(let nodes): beginBypass(of: nodes)
        case .bypassEnded(let node): endBypass { $0 == node }
        case .attributesReturned(let node, let attributes): adopt(attributes, from: node)
        case .replicas(let resource, let update): countingAttributes { $0.recordReplicas(of: resource, update) }
        case .branchForced: noteForcedBranch()
        case .stopAll: stopped = incarnations
        case .stopAllEnded: stopped = nil
        case .stopAllLeavingResources: stopAllLeavingResources()
        case .refresh(let resources): refresh(resources)
        case .adoptFound(let adoptions, let decided): adopt(found: adoptions, at: decided)
        case .historyGaveWay(let branch): noteYielded(branch)
        case .raiseLevel(let wanted): raiseLevel(to: wanted, at: command.proposedAt)
        case .watchdog(let node, let incarnation, let watchdog): note(watchdog, of: node, incarnation)
        case .failure(let resource, let node, let reason, let stopFailed, let epoch, let number, let response, _):
            guard isNews(resource, epoch: epoch, number: number) else { break }
            let record: FailureRecord = FailureRecord(reason, stopFailed: stopFailed, response, at: command.proposedAt)
            countFailure(of: resource, on: node, record)
        case .found(let resource, let node, let incarnation, let besides):
            noteStray(resource, node, incarnation, besides: besides)
        case .attributes(let changes, let batch): return countingAttributes { $0.record(changes, batch) }
        case .promotionBars(let bars): return countingAttributes { $0.update(bars) }
        case .seedAttributes(let state, let resources): return countingAttributes { $0.seed(state, for: resources) }
        case .limitStandby(let node, let isLimited): limitStandby(of: node, isLimited, at: command.proposedAt)
        case .cleanup(let resource, let node): return cleanup(resource, on: node)
        case .move(let resource, let node, let end): return move(resource, to: node, for: end, at: command.proposedAt)
        case .moveEnded(let resource, let score): endMove(of: resource, keepingWith: score, at: command.proposedAt)
        case .ban(let resource, let node, let end): return ban(resource, from: node, for: end, at: command.proposedAt)
        case .clear(let resource, let node): return clear(resource, node)
        case .addresses(let node, let own): setAddresses(own, of: node)
        case .drain(let resource, let epoch, let scope): setDrain(scope, of: resource, epoch: epoch)
        case .restart(let resource, let node): return requestRestart(of: resource, on: node)
        case .adopt(let node, let incarnation, let decided, let units): adopt(units, by: node, incarnation, at: decided)
        case .liveReading(let reading): record(reading: reading)
        case .systemUUIDs(let uuids): systemUUIDs = uuids
        case .portsReached(let ports): reachedPorts = ports.isEmpty ? nil : ports
        case .fenceHosts(let device, let decided, let hosts): setFenceHosts(hosts, of: device, at: decided)
        case .storeCertificate(let certificate): return store(certificate)
        case .removeCertificate(let path, let force): return removeCertificate(path, force: force)
        case .installKey, .useKey, .retireKeys: return changeKeys(command.change) ?? .applied(version)
        }
        return .applied(version)
    }

    private mutating func noteYielded(_ branch: UInt64) {
        historiesGone = ((historiesGone ?? []).filter { $0 != branch } + [branch]).suffix(Self.historiesGoneKept)
    }

    private mutating func announce(_ node: NodeID, _ incarnation: Incarnation) {
        if incarnation > incarnations[node, default: 0] {
            if incarnation - incarnations[node, default: 0] >= Self.unseenRestarts { pruneReplicas(lost: node) }
            endFailures(of: Array(failures.keys), on: node, after: incarnations[node, default: 0])
            incarnations[node] = incarnation
            probes?.leftRunning[node] = nil
        }
        endOrders(awaiting: node, with: incarnation)
    }

    private mutating func configure(
        expected: ConfigurationVersion,
        _ wanted: ClusterConfiguration,
        _ command: Command
    ) -> RequestAnswer {
        guard expected == version else { return .conflict(current: version) }
        let removed = configuration.nodes.filter { wanted.node($0.id) == nil }
        if let node = removed.first(where: { mayRun($0.id) }) {
            return .refused("\(node.name) may still run resources: it is not confirmed stopped or fenced")
        }
        let requirementsChanged: Bool = !configuration.fencesLike(wanted)
        if requirementsChanged { requirementsEpoch = lastEpoch }
        if configuration.properties.withoutQuorum == .freeze, wanted.properties.withoutQuorum != .freeze {
            frozenEpoch = lastEpoch
        }
        if !removed.isEmpty {
            // It knows the secret, and with it could speak as any member.
            var keys = keys ?? ClusterKeys()
            keys.mustRotate = true
            self.keys = keys
        }
        if wanted.properties.profile != configuration.properties.profile {
            formerProfile = configuration.properties.profile
        }
        let isWatchdogChanged = configuration.properties.watchdog != wanted.properties.watchdog
        let former = configuration
        configuration = wanted
        noteRedefinitions(since: former)
        noteFormerAddresses(since: former)
        configuration.beginDrains(at: command.proposedAt)
        forgetFenceHosts(changedSince: former)
        forgetMisreadings(changedSince: former)
        endStandbyLimits(since: former)
        noteInactiveNodes(at: command.proposedAt)
        version += 1
        noteFormerPolicy(former, requirementsChanged: requirementsChanged)
        keepVersion(replacing: former, command)
        requestProbes(since: former)
        if isWatchdogChanged { forgetWatchdogs() }
        followGroups(since: former)
        forgetWhatIsGone()
        return .applied(version)
    }

    /// Drops what refers to resources and nodes that no longer exist.
    ///
    /// Assignments stay: a deleted resource that was given to a node may be active there until its stop is known.
    private mutating func forgetWhatIsGone() {
        let resources = Set(configuration.resources.flatMap { configuration.unitNames(of: $0.name) })
        let nodes = Set(configuration.nodes.map(\.id))
        failures = failures.filter { resources.contains($0.key) || assignments[$0.key] != nil }
            .mapValues { records in records.filter { nodes.contains($0.key) } }
            .filter { !$0.value.isEmpty }
        countedFailures = countedFailures.filter { resources.contains($0.key) || assignments[$0.key] != nil }
        strays = strays?.filter { resources.contains($0.key) }
        moves = moves.filter { resources.contains($0.key) && nodes.contains($0.value) }
        forgetOrders(except: resources, nodes)
        watchdogs = watchdogs?.filter { nodes.contains($0.key) }
        addresses = addresses?.filter { nodes.contains($0.key) }
        forgetAttributes(except: nodes)
        prunePromotionBars()
        pruneReplicas()
        endBypass { !nodes.contains($0) }
        // A node that could be taken out is proven dead otherwise, and nobody looks after its fence any more.
        fences = fences.filter { nodes.contains($0.key) || $0.value.isOver }
    }

    private mutating func assign(_ wanted: [NewAssignment]) {
        defer { dropImportedAttributes(starting: wanted.map(\.resource)) }
        let runnable = configuration.enabledUnits(among: Set(wanted.map(\.resource)))
        let copied = UnitName.copied(in: assignments.keys)
        let rules = AssignmentRules(of: runnable, in: configuration)
        for new in wanted where runnable.contains(new.resource) && copied[new.resource] == nil && accepts(new, rules) {
            lastEpoch += 1
            assignments[new.resource] = Assignment(node: new.node, incarnation: new.incarnation, epoch: lastEpoch)
            dropOutdatedScore(for: new)
            endPreferences(of: new.resource, except: new.node)
            // Under a new epoch nothing runs twice any more, and nothing is left as it was after a failure.
            strays?[new.resource]?.double = nil
            if failures[new.resource]?[new.node]?.response == .blocked {
                failures[new.resource]?[new.node]?.response = nil
            }
        }
    }

    /// Whether an assignment of an enabled resource is still right at its place in the log; the leader decided it on an earlier state.
    private func accepts(_ new: NewAssignment, _ rules: AssignmentRules) -> Bool {
        guard configuration.node(new.node) != nil,
            incarnations[new.node] == new.incarnation,
            departures[new.node, default: 0] < new.incarnation
        else { return false }
        if let fence = fences[new.node], fence.incarnation >= new.incarnation, !fence.isOver { return false }
        if isProvenDead(new.node, new.incarnation) || parts(new, rules) { return false }
        if protocolLevel >= Self.dataAwareLevel, nodeWithNewerData(for: new.resource, on: new.node) != nil {
            return false
        }
        if mustStayStopped(new.resource) || isMisplaced(new) { return false }
        guard let current = assignments[new.resource] else { return true }
        return current.node == new.node && current.incarnation == new.incarnation
    }

    /// Whether a copy would run on another node than its own, or beside the resource as it was before it was cloned.
    private func isMisplaced(_ new: NewAssignment) -> Bool {
        guard let resource = UnitName.resource(ofCopy: new.resource) else { return false }
        if assignments[resource] != nil { return true }
        if configuration.clone(of: resource)?.copiesPerNode != nil {
            return !configuration.copiesInTheWay(of: new.resource) { assignments[$0]?.node == new.node }.isEmpty
        }
        let copy = configuration.unit(of: resource, on: new.node)
        guard UnitName.isPromotion(new.resource) else { return copy != new.resource }
        // A promoted role goes where a copy is, and has that alone.
        let roles = UnitName.promotions(of: resource, configuration.clone(of: resource)?.promoted)
        return assignments[copy]?.node != new.node || barsPromotion(of: resource, on: new.node)
            || roles.contains { $0 != new.resource && assignments[$0]?.node == new.node }
    }

    /// Whether an assignment would part what must be together, or join what must be apart: the leader decided it before
    /// a constraint or another assignment that stands before it in the log.
    private func parts(_ new: NewAssignment, _ rules: AssignmentRules) -> Bool {
        let resource = UnitName.resource(ofCopy: new.resource) ?? new.resource
        if let member = rules.members[resource],
            assignments[configuration.unit(of: member, on: new.node)]?.node != new.node
        {
            return true
        }
        if rules.orders(before: new.resource).contains(where: { overtakes($0, new) }) { return true }
        func isThere(_ other: ResourceName) -> Bool { assignments[other]?.node == new.node }
        return rules.colocations(with: new.resource).contains { parts in
            let primaries = configuration.primaries(of: parts, on: new.node)
            // What a resource follows, it follows in any role.
            let isFollower = parts.follower == resource || parts.follower == new.resource
            if isFollower, primaries.contains(where: isThere) != (parts.score == .infinity) { return true }
            return primaries.contains(new.resource) && parts.score == .minusInfinity
                && isThere(configuration.unit(ofPart: parts.follower, on: new.node))
        }
    }

    /// Whether a resource would be given to a node while what must run before it is given to none.
    private func overtakes(_ stated: OrderConstraint, _ new: NewAssignment) -> Bool {
        var order: OrderConstraint = stated
        // Older nodes interleave a set of one clone despite require-all=false, and all must apply the log alike.
        if protocolLevel < 3 { order.requireAll = nil }
        return order.kind == .mandatory && configuration.seconds(of: order, on: new.node).contains(new.resource)
            && configuration.firsts(of: order, on: new.node).count { assignments[$0] != nil }
                < configuration.minimum(of: order)
    }

    private mutating func release(_ resource: ResourceName, epoch: Epoch) {
        guard let current = assignments[resource], current.epoch == epoch else { return }
        withdraw(resource, from: current.node)
    }

    /// Whoever releases knows that the resource does not run there, so a failed stop is no longer in doubt, and nothing is
    /// left that an operator should find as it is.
    private mutating func withdraw(_ resource: ResourceName, from node: NodeID) {
        let ended: Assignment? = assignments.removeValue(forKey: resource)
        if let ended, ended.incarnation < incarnations[node, default: 0] {
            endFailures(of: [resource], on: node, after: ended.incarnation)
        }
        probes?.released(resource)
        failures[resource]?[node]?.stopFailed = false
        if failures[resource]?[node]?.response == .blocked { failures[resource]?[node]?.response = nil }
        if !configuration.isUnit(resource) {
            failures[resource] = nil
            countedFailures[resource] = nil
        }
    }

    /// Takes everything from a node whose incarnation is proven dead.
    mutating func withdrawAll(from node: NodeID, upTo incarnation: Incarnation) {
        let held = assignments.filter { $0.value.node == node && $0.value.incarnation <= incarnation }
        for resource in held.keys { withdraw(resource, from: node) }
        // That is what on-fail=fence asked for.
        for (resource, records) in failures where records[node]?.response == .fence {
            failures[resource]?[node]?.response = nil
        }
        if probes?.leftRunning[node] == nil { forgetTransientAttributes(of: node, upTo: incarnation) }
    }

    /// Whether a node may run what it was given then on without a lease for ever, though the end of the lease decides by now: it
    /// may not know that yet (`no-quorum-policy=freeze`, or maintenance).
    public func mayBeFrozen(_ assignment: Assignment) -> Bool {
        guard assignment.epoch <= requirementsEpoch else { return false }
        return configuration.properties.withoutQuorum == .freeze || assignment.epoch <= frozenEpoch ?? 0
            || formerPolicy?.hadUnmanaged == true
    }

    /// Whether a resource was active twice and is to be stopped everywhere until an operator has cleaned up.
    public func mustStayStopped(_ resource: ResourceName) -> Bool {
        strays?[resource]?.double != nil && configuration.resource(named: resource)?.multipleActive == .stopOnly
    }

    private mutating func noteStray(
        _ resource: ResourceName,
        _ node: NodeID,
        _ incarnation: Incarnation,
        besides other: NodeID?
    ) {
        guard configuration.resource(named: resource) != nil, configuration.node(node) != nil else { return }
        var strays = strays ?? [:]
        var record = strays[resource] ?? StrayRecord()
        let isRepeated: Bool = probesDecide && record.seen[node] == incarnation && other != nil
        guard record.seen[node, default: 0] < incarnation || isRepeated else { return }
        record.seen[node] = incarnation
        if let other {
            let epoch = assignments[resource]?.epoch ?? lastEpoch
            record.double = DoubleActivity(epoch: epoch, node: node, besides: other)
        }
        strays[resource] = record
        self.strays = strays
    }

    private mutating func leave(_ node: NodeID, _ incarnation: Incarnation) {
        guard incarnation > departures[node, default: 0] else { return }
        departures[node] = incarnation
        withdrawAll(from: node, upTo: incarnation)
    }

    /// Whether the newest start of a node's agent may still run something.
    public func mayRun(_ node: NodeID) -> Bool {
        guard let incarnation = incarnations[node] else { return false }
        return !isProvenDead(node, incarnation)
    }

    /// Whether that start of a node's agent is one of those that were ended all at once.
    public func isStopped(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        stopped?[node].map { $0 >= incarnation } ?? false
    }

    private mutating func isNews(_ resource: ResourceName, epoch: Epoch, number: Int) -> Bool {
        guard epoch > 0 else { return true }
        if let counted = countedFailures[resource] {
            if epoch < counted.epoch { return false }
            if epoch == counted.epoch, number <= counted.number { return false }
        }
        countedFailures[resource] = CountedFailure(epoch: epoch, number: number)
        return true
    }

    private mutating func countFailure(of resource: ResourceName, on node: NodeID, _ new: FailureRecord) {
        guard configuration.node(node) != nil,
            configuration.resource(named: resource) != nil || assignments[resource] != nil
        else {
            countedFailures[resource] = nil
            return
        }
        var record = new
        if let known = failures[resource]?[node] {
            record.count = min(known.count + 1, Self.highestFailureCount)
            record.stopFailed = record.stopFailed || known.stopFailed
            record.response = record.response ?? known.response
            if let ignored = known.ignored { record.ignored = ignored + (record.ignored ?? 0) }
        }
        failures[resource, default: [:]][node] = record
    }

    private mutating func cleanup(_ resource: ResourceName, on node: NodeID?) -> RequestAnswer {
        guard configuration.resource(named: resource) != nil || assignments[resource] != nil else {
            return .refused("there is no resource \"\(resource)\"")
        }
        strays?[resource]?.double = nil
        if let node {
            failures[resource]?[node] = nil
            if failures[resource]?.isEmpty == true { failures[resource] = nil }
        } else {
            failures[resource] = nil
        }
        return .applied(version)
    }
}

extension FailureRecord {
    /// The record of one failure.
    fileprivate init(_ reason: String, stopFailed: Bool, _ response: FailureResponse?, at time: Int64) {
        let kept: String = String(reason.prefix(ClusterState.longestReason))
        self.init(count: 1, reason: kept, recordedAt: time, stopFailed: stopFailed)
        (self.response, ignored) = response == .ignored ? (nil, 1) : (response, nil)
    }
}

extension Change {
    /// Whether agents ask for it by themselves.
    fileprivate var isHousekeeping: Bool {
        switch self {
        case .installKey, .useKey, .retireKeys, .attributes, .fenceHosts, .liveReading, .limitStandby, .promotionBars:
            true
        default: false
        }
    }
}

extension ClusterConfiguration {
    /// Whether the same resources must be fenced before they run elsewhere, as far as both configurations hold them.
    fileprivate func fencesLike(_ other: ClusterConfiguration) -> Bool {
        guard properties.stonithEnabled == other.properties.stonithEnabled, colocations == other.colocations,
            colocationSets == other.colocationSets,
            groups == other.groups, groups?.map(chain) == other.groups?.map(other.chain), clones == other.clones
        else { return false }
        let pairs = resources.map { ($0.name, $0.requires ?? $0.kind.defaultRequirement) }
        let known = Dictionary(pairs, uniquingKeysWith: { first, _ in first })
        return other.resources.allSatisfy { resource in
            guard let before = known[resource.name] else { return true }
            return before == resource.requires ?? resource.kind.defaultRequirement
        }
    }
}
