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

    /// Parts of the names of fence agents whose device loses power with its node.
    private static let bmcAgents: [String] = ["ipmi", "redfish", "_ilo", "drac", "_imm", "irmc", "_amt"]

    private let core: NodeCore
    private let down: [String: Set<String>]
    private let networks: [ClusterNetwork]
    private let online: Set<NodeID>

    /// `down` names the servers of each listener that could not take clients.
    public init(core: NodeCore, down: [String: Set<String>] = [:], networks: [ClusterNetwork] = []) {
        (self.core, self.down, self.networks) = (core, down, networks)
        online = Set(core.state.configuration.nodes.map(\.id).filter(core.isHeard))
    }

    /// The response to `Supposition.checksSurvival`.
    public var answer: AdminResponse {
        if core.isInSafeMode { return .failed(.safeMode) }
        guard core.isLeading, core.consensus.isQuorate else { return .failed(.noLeader) }
        var forecast: Forecast = Forecast(moves: [])
        forecast.survival = view
        return .forecast(forecast)
    }

    /// Runs the scheduler about twice for each node.
    public var view: SurvivalView {
        let configuration: ClusterConfiguration = core.state.configuration
        let nodes: [Node] = configuration.nodes.filter { online.contains($0.id) }
        var (single, withBMC): ([Scenario], [Scenario]) = ([], [])
        for node in nodes {
            let placement: ResourceForecast = ForecastAnswer(core: core).resources(without: [node.id])
            single.append(scenario(.node, node.name, SupposedLoss(of: [node.id]), placement))
            let bmcs: [String] = core.state.fencingPlan(for: node.id, at: 0).devices.filter { device in
                Self.bmcAgents.contains { device.agent.contains($0) }
            }.map(\.name)
            if bmcs.isEmpty { continue }
            withBMC.append(
                scenario(.nodeWithBMC, node.name, SupposedLoss(of: [node.id], devices: Set(bmcs)), placement)
            )
        }
        // Of two nodes, these would repeat the single ones.
        let alone: [Scenario] = nodes.filter { nodes.count > 2 && $0.role.runsResources }.map { node in
            let lost: Set<NodeID> = online.subtracting([node.id])
            return scenario(
                .allButOne,
                node.name,
                SupposedLoss(of: lost),
                ForecastAnswer(core: core).resources(without: lost)
            )
        }
        let running: Set<ResourceName> = Set(
            core.state.assignments.filter { online.contains($1.node) && !keepsFailing($0, on: $1.node) }.keys
                .map(UnitName.configured)
        )
        let stopped: [ResourceName] = configuration.resources.filter { $0.enabled && !running.contains($0.name) }.map(
            \.name
        )
        let unserved: [String] = configuration.listeners.filter { down[$0.name]?.count == $0.servers.count }.map(\.name)
        return SurvivalView(
            scenarios: single + withBMC + networks.map(scenario) + alone,
            notRunning: Array((stopped + unserved).prefix(SurvivalView.Gap.mostServices))
        )
    }

    private func keepsFailing(_ unit: ResourceName, on node: NodeID) -> Bool {
        guard let record: FailureRecord = core.state.failures[unit]?[node], record.response != .ignored,
            record.count >= ResourceView.Failure.repeatedCount
        else { return false }
        return core.reports[node]?.resources.first { $0.resource == unit }?.state != .running
    }

    private func scenario(
        _ kind: Scenario.Kind,
        _ subject: String,
        _ loss: SupposedLoss,
        _ placement: ResourceForecast
    ) -> Scenario {
        var gaps: ServiceGaps = ServiceGaps(core, loss: loss, placement: placement)
        gaps.addResources()
        gaps.addPools(down: down)
        return Scenario(kind, subject, gaps: gaps.all, note: gaps.note)
    }

    /// A node without another link to the leader is taken to be alone.
    private func scenario(losing network: ClusterNetwork) -> Scenario {
        let cutOff: Set<NodeID> = network.peers.subtracting(networks.filter { $0 != network }.flatMap(\.peers))
        let devices: [String] = core.state.configuration.fenceDevices.filter {
            ($0.parameters["ip"] ?? $0.parameters["ipaddr"]).flatMap { IPAddress($0) }.map(network.contains) == true
        }.map(\.name)
        func loss(_ nodes: Set<NodeID>) -> SupposedLoss {
            SupposedLoss(of: nodes, isPowerLoss: false, devices: Set(devices))
        }
        var gaps: ServiceGaps = ServiceGaps(
            core,
            loss: loss(cutOff),
            placement: ForecastAnswer(core: core).resources(without: cutOff)
        )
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
        return Scenario(.network, network.name, gaps: gaps.all, note: gaps.note)
    }
}
