public import AdminAPI
import ClusterModel
import Consensus
import LoadBalancerModel
public import NodeCore
import Placement
public import Primitives
import Recovery
import ReplicatedState

/// A network of the leader's node that carries heartbeats or virtual IPs.
public struct ClusterNetwork: Hashable, Sendable {
    /// The peers with a working heartbeat link in it.
    public var peers: Set<NodeID> = []
    private let address: IPAddress
    private let prefix: Int

    /// The network of an interface's address.
    public init(_ member: IPAddress, prefix: Int) {
        let bytes: [UInt8] = member.bytes.enumerated().map { $1 & ~(UInt8.max >> max(0, prefix - 8 * $0)) }
        (address, self.prefix) = (IPAddress(bytes: bytes) ?? member, prefix)
    }

    var name: String { "\(address)/\(prefix)" }

    /// Whether an address is in it.
    public func contains(_ other: IPAddress) -> Bool { address.shares(prefix: prefix, with: other) }
}

/// Forecasts which services would end with each node, BMC and network.
public struct SurvivalCheck {
    private typealias Scenario = SurvivalView.Scenario

    private enum Loss {
        case nodes(SupposedLoss)
        /// By its index in `networks`.
        case network(Int)
    }

    /// Parts of the names of fence agents whose device loses power with its node.
    private static let bmcAgents: [String] = ["ipmi", "redfish", "_ilo", "drac", "_imm", "irmc", "_amt"]

    private var core: NodeCore
    private let down: [String: Set<String>]
    private var networks: [ClusterNetwork]
    /// The pools that no client needs.
    private let optional: Set<String>
    private let online: Set<NodeID>

    /// `down` names the servers of each listener that could not take clients.
    public init(core: NodeCore, down: [String: Set<String>] = [:], networks: [ClusterNetwork] = []) {
        (self.core, self.down, self.networks) = (core, down, networks)
        online = Set(core.state.configuration.nodes.map(\.id).filter(core.isHeard))
        let listeners: [Listener] = core.state.configuration.listeners
        let routing: PoolRouting = PoolRouting(listeners, files: core.state.configuration.ruleFiles ?? [])
        optional = Set(listeners.filter { routing.isOptional($0, among: listeners) }.map(\.name))
    }

    /// The response to `Supposition.checksSurvival`.
    public var answer: AdminResponse {
        if core.isInSafeMode { return .failed(.safeMode) }
        guard core.isLeading, core.consensus.isQuorate else { return .failed(.noLeader) }
        var forecast: Forecast = Forecast(moves: [])
        forecast.survival = view
        return .forecast(forecast)
    }

    /// Runs the scheduler about twice for each node, and again for each command that it would advise.
    public var view: SurvivalView {
        let nodes: [Node] = core.state.configuration.nodes.filter { online.contains($0.id) }
        let trials: RemedyTrials = RemedyTrials(core)
        func scenario(_ kind: Scenario.Kind, _ subject: String, _ loss: Loss, _ known: ResourceForecast?) -> Scenario {
            let judge: RemedyTrials.Judge = trials.judge { after($0).gaps(of: loss, nil) { _, _ in true }.ended }
            let found: ServiceGaps = gaps(of: loss, known, helps: judge)
            return Scenario(kind, subject, gaps: found.all, note: found.note)
        }
        var (single, withBMC): ([Scenario], [Scenario]) = ([], [])
        for node in nodes {
            let placement: ResourceForecast = ForecastAnswer(core: core).resources(without: [node.id])
            single.append(scenario(.node, node.name, .nodes(SupposedLoss(of: [node.id])), placement))
            let bmcs: [String] = core.state.fencingPlan(for: node.id, at: 0).devices.filter { device in
                Self.bmcAgents.contains { device.agent.contains($0) }
            }.map(\.name)
            if bmcs.isEmpty { continue }
            let loss: SupposedLoss = SupposedLoss(of: [node.id], devices: Set(bmcs))
            withBMC.append(scenario(.nodeWithBMC, node.name, .nodes(loss), placement))
        }
        let cut: [Scenario] = networks.indices.map { scenario(.network, networks[$0].name, .network($0), nil) }
        // Of two nodes, these would repeat the single ones.
        let alone: [Scenario] = nodes.filter { nodes.count > 2 && $0.role.runsResources }.map { node in
            scenario(.allButOne, node.name, .nodes(SupposedLoss(of: online.subtracting([node.id]))), nil)
        }
        var view: SurvivalView = SurvivalView(scenarios: single + withBMC + cut + alone, notRunning: notRunning)
        StandbyEvidence(core, without: []).addChecks(to: &view)
        return view
    }

    private var notRunning: [String] {
        let configuration: ClusterConfiguration = core.state.configuration
        let working: [ResourceName: Assignment] = core.state.assignments.filter { unit, given in
            guard core.state.failures[unit] != nil else { return online.contains(given.node) }
            let entry: ResourceReport? = core.reports[given.node]?.resources.first { $0.resource == unit }
            return online.contains(given.node) && !core.condition(of: unit, on: given.node, entry).keepsFailing
        }
        let running: Set<ResourceName> = Set(working.keys.map(UnitName.configured))
        let stopped: [Resource] = configuration.resources.filter { $0.enabled && !running.contains($0.name) }
        let unserved: [Listener] = configuration.listeners.filter {
            down[$0.name]?.count == $0.servers.count && !optional.contains($0.name)
        }
        return Array((stopped.map(\.name) + unserved.map(\.name)).prefix(SurvivalView.Gap.mostServices))
    }

    /// The same check after an operator's command.
    private func after(_ changed: NodeCore) -> SurvivalCheck {
        var check: SurvivalCheck = self
        check.core = changed
        let configuration: ClusterConfiguration = changed.state.configuration
        guard configuration.properties.heartbeatFallback != core.state.configuration.properties.heartbeatFallback else {
            return check
        }
        // Fallback links appear in the networks of the virtual IPs.
        for index in networks.indices where configuration.virtualAddresses.contains(where: networks[index].contains) {
            check.networks[index].peers = online.subtracting([core.id])
        }
        return check
    }

    /// `known` is the placement without the lost nodes, if it has been computed.
    private func gaps(of loss: Loss, _ known: ResourceForecast?, helps: @escaping RemedyTrials.Judge) -> ServiceGaps {
        switch loss {
        case .network(let index): return gaps(losing: networks[index], helps: helps)
        case .nodes(let loss):
            var gaps: ServiceGaps = ServiceGaps(core, loss: loss, placement: known, optional: optional, helps: helps)
            gaps.addResources()
            gaps.addPools(down: down)
            return gaps
        }
    }

    /// A node without another link to the leader is taken to be alone.
    private func gaps(losing network: ClusterNetwork, helps: @escaping RemedyTrials.Judge) -> ServiceGaps {
        let cutOff: Set<NodeID> = network.peers.subtracting(networks.filter { $0 != network }.flatMap(\.peers))
        let devices: [String] = core.state.configuration.fenceDevices.filter {
            ($0.parameters["ip"] ?? $0.parameters["ipaddr"]).flatMap { IPAddress($0) }.map(network.contains) == true
        }.map(\.name)
        func loss(_ nodes: Set<NodeID>) -> SupposedLoss {
            SupposedLoss(of: nodes, isPowerLoss: false, devices: Set(devices))
        }
        var gaps: ServiceGaps = ServiceGaps(core, loss: loss(cutOff), placement: nil, optional: optional, helps: helps)
        gaps.addUnreachable(in: network)
        if gaps.outlook.decides {
            gaps.addResources()
        } else {
            let others: [PartitionOutlook] = cutOff.map {
                PartitionOutlook(core, state: core.state, loss: loss(online.subtracting([$0])))
            }
            gaps.addResources(keptElsewhere: others.flatMap(\.leaderlessPlaces.keys))
        }
        if gaps.outlook.decides, core.state.configuration.properties.stonithEnabled { gaps.addPools(down: down) }
        return gaps
    }
}
