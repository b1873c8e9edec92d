public import ClusterModel
public import Primitives

/// The log entries that request probes and record what follows from them.
extension ClusterState {
    /// Whether starts wait for probes, and what they find is adopted.
    public var probesDecide: Bool { protocolLevel >= ProbeLedger.protocolLevel }

    /// Whether that incarnation stops with the cluster and leaves its resources running.
    public func leavesRunning(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        probes?.leftRunning[node] != nil && incarnations[node] == incarnation
    }

    /// Whether a change deletes an unmanaged unit, which then keeps running.
    public func abandons(_ unit: ResourceName, for wanted: ClusterConfiguration) -> Bool {
        probesDecide && configuration.resource(named: unit)?.managed == false
            && wanted.resource(named: UnitName.configured(unit)) == nil
    }

    private mutating func updateProbes(_ change: (inout ProbeLedger, ClusterState) -> Void) {
        var ledger: ProbeLedger = probes ?? ProbeLedger()
        change(&ledger, self)
        probes = ledger == ProbeLedger() ? nil : ledger
    }

    mutating func refresh(_ resources: [ResourceName]?) {
        let names: [ResourceName] = configuration.resources.map(\.name).filter { resources?.contains($0) ?? true }
        updateProbes { ledger, _ in ledger.request(names) }
    }

    /// Requests probes of what is new or managed again, and records what was deleted.
    mutating func requestProbes(since former: ClusterConfiguration) {
        guard probesDecide else { return }
        let wasManaged: [ResourceName: Bool] = Dictionary(former.resources.map { ($0.name, $0.managed) }) { $1 }
        let names: Set<ResourceName> = Set(configuration.resources.map(\.name))
        let endsMaintenance: Bool = configuration.nodes.contains {
            former.isInMaintenance($0.id) && !configuration.isInMaintenance($0.id)
        }
        let isRecloned: Bool = former.clones != configuration.clones
        let due: [ResourceName] = configuration.resources.filter { resource in
            guard let managed: Bool = wasManaged[resource.name], !endsMaintenance else { return true }
            return !managed && resource.managed
                || isRecloned && former.unitNames(of: resource.name) != configuration.unitNames(of: resource.name)
        }.map(\.name)
        let created: [ResourceName] = due.filter { wasManaged[$0] == nil }
        let abandoned: [ResourceName] = wasManaged.filter { !$0.value && !names.contains($0.key) }.keys.sorted()
        updateProbes { ledger, state in
            ledger.request(due)
            ledger.forgetRequests(except: names)
            ledger.keepDefinitions(of: state.assignments.keys, from: former, missingIn: state.configuration)
            ledger.leftRunning = ledger.leftRunning.filter { state.configuration.node($0.key) != nil }
            ledger.abandoned.removeAll(where: names.contains)
            ledger.abandoned = (ledger.abandoned + abandoned).suffix(ProbeLedger.mostAbandoned)
            if created.isEmpty { return }
            let removed: [ResourceName] = state.assignments.keys.filter {
                wasManaged[UnitName.configured($0)] == true && !names.contains(UnitName.configured($0))
            }
            for unit in removed { ledger.replaced[unit] = state.version }
            for resource in created where !removed.isEmpty { ledger.replacing[resource] = state.version }
        }
    }

    mutating func stopAllLeavingResources() {
        stopped = incarnations
        updateProbes { ledger, state in
            for node in state.configuration.nodes.map(\.id) where state.mayRun(node) && ledger.leftRunning[node] == nil
            {
                ledger.leftRunning[node] = state.assignments.filter { $0.value.node == node }.keys.sorted()
            }
        }
    }

    /// All or none, because a dependent that is adopted without its primary would be stopped.
    mutating func adopt(found adoptions: [Adoption], at decided: ConfigurationVersion) {
        let isCurrent: Bool = adoptions.allSatisfy { adoption in
            let new: NewAssignment = adoption.assignment
            return assignments[new.resource]?.epoch == adoption.replacing && incarnations[new.node] == new.incarnation
                && !isProvenDead(new.node, new.incarnation) && fences[new.node]?.isOver != false
        }
        guard decided == version, isCurrent else { return }
        for new in adoptions.map(\.assignment) {
            lastEpoch += 1
            assignments[new.resource] = Assignment(node: new.node, incarnation: new.incarnation, epoch: lastEpoch)
            assignments[new.resource]?.adopted = true
            strays?[new.resource]?.double = nil
            if UnitName.isPromotion(new.resource) { ensurePromotionScore(UnitName.configured(new.resource), new.node) }
        }
    }

    /// Some agents set a promotion score only in their start, and an instance without one would be demoted.
    private mutating func ensurePromotionScore(_ resource: ResourceName, _ node: NodeID) {
        guard promotionScore(of: resource, on: node) == nil else { return }
        let score: Score = max(promotionScores(of: resource).values.max() ?? Score(1), Score(1))
        var attributes: RecordedAttributes = recorded ?? RecordedAttributes()
        attributes.make(AttributeChange(.node(node, .reboot), RecordedAttributes.scoreName(of: resource), "\(score)"))
        recorded = attributes
    }
}
