import AdminAPI
import ClusterModel
import LoadBalancerModel
import NodeCore
import Placement
import Primitives
import Recovery
import ReplicatedState

/// Collects the services that one loss would end, with the reason and the remedy for each.
struct ServiceGaps {
    typealias Gap = SurvivalView.Gap

    /// Further reasons of one cause are counted with an earlier one.
    private static let mostPerCause: Int = 3

    let outlook: PartitionOutlook
    private(set) var all: [Gap] = []
    private(set) var ended: Set<String> = []
    private let core: NodeCore
    private let loss: SupposedLoss
    private var resources: ResourceForecast
    private let optional: Set<String>
    private let helps: RemedyTrials.Judge

    private var configuration: ClusterConfiguration { core.state.configuration }

    /// `optional` names the pools that no client needs.
    init(
        _ core: NodeCore,
        loss: SupposedLoss,
        placement: ResourceForecast?,
        optional: Set<String>,
        helps: @escaping RemedyTrials.Judge
    ) {
        (self.core, self.loss, self.optional, self.helps) = (core, loss, optional, helps)
        resources = placement ?? ForecastAnswer(core: core).resources(without: loss.nodes)
        outlook = PartitionOutlook(core, state: core.state, loss: loss)
        resources.restrict(to: outlook)
    }

    var note: String? {
        guard all.isEmpty else { return nil }
        switch outlook.standing {
        case .quorate: return nil
        case .afterFencing: return "after a fence"
        case .alone:
            return loss.isPowerLoss || configuration.properties.lastNodeServes == true
                ? nil : "both nodes may run the resources"
        case .holding, .minority: return "without a quorum, so nothing else is recovered"
        }
    }

    /// A clone continues with any instance, and its promoted role with any promoted one.
    mutating func addResources(keptElsewhere: [ResourceName] = []) {
        let continuing: Set<String> = Set((resources.places.keys + keptElsewhere).map(Self.service))
        var dependents: [ResourceName] = []
        for unit in configuration.units where unit.enabled {
            let name: ResourceName = unit.name
            guard let holder: NodeID = core.state.assignments[name]?.node, core.isHeard(holder),
                !ended.contains(Self.service(name))
            else { continue }
            if continuing.contains(Self.service(name)) {
                if let target: NodeID = resources.places[name] { addUnserved(name, from: holder, to: target) }
            } else if loss.nodes.contains(holder), outlook.groups.isPinned(name) {
                add(Self.service(name), Gap(.pinned, "pinned on purpose"))
            } else if let gap: Gap = gap(of: name, on: holder) {
                add(Self.service(name), gap)
            } else {
                dependents.append(name)
            }
        }
        let root: Gap? = all.first { $0.cause != .pinned } ?? all.first
        for unit in dependents {
            add(
                Self.service(unit),
                root ?? Gap(.constraint, "its constraints allow no other node", remedy: "see haven why \(unit)")
            )
        }
    }

    mutating func addPools(down: [String: Set<String>]) {
        let forecast: PoolForecast = PoolForecast(
            before: core.state,
            after: core.state,
            resources: resources,
            lost: loss.nodes
        )
        for pool in forecast.entries(down: down) where pool.outcome == .emptied && !optional.contains(pool.listener) {
            let servers: [Server] = configuration.listener(named: pool.listener)?.servers ?? []
            if servers.contains(where: { $0.resource.map(ended.contains) == true }) { continue }
            add(pool.listener, serverGap(of: pool.listener, servers: servers))
        }
    }

    mutating func addUnreachable(in network: ClusterNetwork) {
        let gap: Gap = Gap(
            .network,
            "reached only through this network",
            remedy: "bond its interfaces across two switches"
        )
        for resource in configuration.resources
        where resource.enabled && resource.heldAddress.map(network.contains) == true { add(resource.name, gap) }
        for listener in configuration.listeners where !listener.servers.isEmpty && !optional.contains(listener.name) {
            // A proxy still reaches the servers on its own node.
            let isCutOff: Bool = listener.servers.allSatisfy {
                network.contains($0.endpoint.address) && $0.clusterNode(in: core.state) == nil
            }
            if isCutOff { add(listener.name, gap) }
        }
    }

    private static func service(_ unit: ResourceName) -> String {
        UnitName.isPromotion(unit) ? UnitName.promoted(of: UnitName.configured(unit)) : UnitName.configured(unit)
    }

    private mutating func add(_ service: String, _ gap: Gap) {
        ended.insert(service)
        let alike: [Int] = all.indices.filter { all[$0].cause == gap.cause && all[$0].node == gap.node }
        let index: Int =
            alike.first { all[$0].reason == gap.reason } ?? (alike.count < Self.mostPerCause ? all.count : alike[0])
        if index == all.count { all.append(gap) }
        if !all[index].services.contains(service) { all[index].add(service) }
    }

    /// What a virtual IP's next node could not serve.
    private mutating func addUnserved(_ unit: ResourceName, from holder: NodeID, to target: NodeID) {
        guard target != holder else { return }
        let (old, new): (Fitness, Fitness) = (
            core.fitness(of: holder, for: unit), resources.plan.input.fitness(of: target, for: unit)
        )
        let node: NodeName = core.nodeName(target)
        if new.isCutOff, !old.isCutOff {
            let remedy: String = "repair the uplink of \(node)"
            return add(unit, Gap(.unready, "\(node) is cut off from its network", remedy: remedy))
        }
        let reason: String = "\(node): \(new.listeners.reason ?? "not ready")"
        for listener in new.unserved(after: old).sorted() {
            add(listener, Gap(.unready, reason, remedy: "see haven lb status --node \(node)"))
        }
    }

    /// Nil for a unit that ends only because another one does.
    private func gap(of unit: ResourceName, on holder: NodeID) -> Gap? {
        if configuration.nodes.count(where: \.role.runsResources) == 1, loss.nodes.contains(holder) {
            return Gap(.pinned, "the cluster has no other node for it", remedy: "haven node add")
        }
        if let cause: UnmanagedCause = UnmanagedCause(unit, on: holder, configuration) {
            return Gap(.unmanaged, "unmanaged or in maintenance", remedy: cause.remedy)
        }
        if resources.plan.node(of: unit) == nil, loss.isPowerLoss,
            outlook.decides || configuration.resource(named: unit)?.copy?.node == nil
        {
            return placementGap(of: unit)
        }
        if !outlook.decides, let (check, node): (String, NodeID) = outlook.veto(of: unit) {
            let reason: String = "node check \(check) does not pass on \(core.nodeName(node))"
            return Gap(.unready, reason, remedy: "repair what \(check) checks")
        }
        let claims: String =
            outlook.decides || !isSaved(unit, by: "last-node-serves")
            ? "" : "haven property set last-node-serves=true, or "
        if !loss.isPowerLoss, !outlook.decides {
            let remedy: String =
                isSaved(unit, by: "heartbeat-fallback")
                ? "haven property set heartbeat-fallback=true" : "give each node a second heartbeat address"
            return Gap(.quorum, "the nodes would have no heartbeat link, and so no quorum", remedy: claims + remedy)
        }
        if let node: NodeID = outlook.decides ? resources.blocked[unit] : outlook.unfencedVoter {
            return fencingGap(of: node, alternative: claims)
        }
        if outlook.decides { return placementGap(of: unit) }
        return Gap(.quorum, "there would be no quorum", remedy: claims + "afterwards: haven quorum unblock")
    }

    /// Whether a unit would continue once a Boolean property is set.
    private func isSaved(_ unit: ResourceName, by property: String) -> Bool {
        helps(.edit(.setProperty(.named(property, value: "true")), expected: nil), Self.service(unit))
    }

    private func placementGap(of unit: ResourceName) -> Gap? {
        StandbyEvidence(core, without: loss.nodes).probeGap(of: unit)
            ?? PlacementGap(core: core, plan: resources.plan) { helps($0, Self.service(unit)) }.gap(of: unit)
    }

    private func serverGap(of pool: String, servers: [Server]) -> Gap {
        let nodes: [Node] = servers.compactMap { $0.clusterNode(in: core.state) }
        if nodes.count(where: { loss.nodes.contains($0.id) }) == servers.count {
            return Gap(.pinned, "no server is on another node", remedy: "haven lb server add \(pool)")
        }
        let inactive: Node? = nodes.first { !loss.nodes.contains($0.id) && ($0.standby || $0.maintenance) }
        let detail: String = inactive.map { " (\($0.name) is in \($0.standby ? "standby" : "maintenance"))" } ?? ""
        var result: Gap = Gap(
            .servers,
            "the other servers are down or out of rotation\(detail)",
            remedy: "see haven lb status \(pool)"
        )
        result.node = inactive?.name
        return result
    }

    private func fencingGap(of node: NodeID, alternative: String) -> Gap {
        let name: NodeName = core.nodeName(node)
        let devices: [FenceDevice] = core.state.fencingPlan(for: node, at: 0).devices
        let (reason, remedy): (String, String) =
            switch outlook.fenceRefusal(of: node) {
            case .disabled: ("stonith-enabled=false", "add a witness with haven node add")
            case .maintenance: ("it is in maintenance", "haven node unmaintenance \(name)")
            case .noDevice: ("it has no enabled fence device", "haven stonith create")
            case nil where devices.contains(where: { loss.devices.contains($0.name) }):
                (
                    "its BMC would not answer",
                    "add a PDU with haven stonith level add; afterwards: haven stonith confirm \(name)"
                )
            case nil: ("its fence device is failing", "see haven stonith check")
            }
        return Gap(.fencing, "\(name) could not be fenced: \(reason)", remedy: alternative + remedy)
    }
}
