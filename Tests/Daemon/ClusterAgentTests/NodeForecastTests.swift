import AdminAPI
import Balancing
import ClusterModel
import LoadBalancerModel
import Placement
import Primitives
import ProxyControl
import Recovery
import ReplicatedState
import Testing

@testable import ClusterAgent
@testable import RequestCore

/// What a standby or the loss of nodes would do to pools.
@Suite
struct NodeForecastTests {
    private var state: ClusterState
    private let a = NodeID(1)
    private let b = NodeID(2)

    init() {
        let nodes = ["a", "b", "c"].enumerated().map { Node(id: NodeID(UInt8($0 + 1)), name: $1, addresses: []) }
        var configuration = ClusterConfiguration(name: "c", nodes: nodes)
        configuration.properties.stonithEnabled = false
        configuration.resources = [Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/x"])))]
        state = ClusterState(configuration: configuration)
        state.assignments["app"] = Assignment(node: NodeID(1), incarnation: 1, epoch: 1)
    }

    private func resources(_ after: ClusterState, lost: Set<NodeID> = []) -> ResourceForecast {
        var nodes: [NodeID: NodeAvailability] = [:]
        for node in after.configuration.nodes {
            nodes[node.id] = lost.contains(node.id) ? .unavailable(.lost) : .available
        }
        let input = PlacementInput(
            of: after,
            nodes: nodes,
            current: ["app": CurrentPlace(node: a, active: !lost.contains(a))],
            leader: nil,
            at: WallTime(seconds: 0)
        )
        let plan = PlacementPlan(
            for: input,
            ColocationGraph(after.configuration),
            StartSequence(after.configuration)
        )
        return ResourceForecast(
            state,
            Transition(from: state, to: plan, lost: lost, reloadable: []),
            rounds: [plan]
        )
    }

    /// Takes node `a` out; each server has the name of its node.
    private func outcome(
        _ servers: [String],
        resource: String? = nil,
        down: [String] = [],
        isLost: Bool = false
    ) throws -> ForecastEffects.Pool.Outcome? {
        let endpoint = try #require(Endpoint("192.0.2.1:80"))
        var listener = Listener(name: "l", binds: [endpoint], mode: .tcp)
        listener.servers = servers.map { Server(name: $0, endpoint: endpoint) }
        for index in servers.indices { listener.servers[index].resource = resource }
        var after = state
        after.configuration.listeners = [listener]
        after.configuration.nodes[0].standby = !isLost
        let lost: Set<NodeID> = isLost ? [a] : []
        return PoolForecast(before: state, after: after, resources: resources(after, lost: lost), lost: lost).entries(
            down: ["l": Set(down)]).first?.outcome
    }

    @Test
    func `A pool is named only if its last healthy server is affected`() throws {
        #expect(try outcome(["a", "b"]) == nil)
        #expect(try outcome(["a"], down: ["a"]) == nil)
        #expect(try outcome(["a", "b"], down: ["b"]) == .kept)
        #expect(try outcome(["a"], isLost: true) == .emptied)
        #expect(try outcome(["a"], resource: "app") == .emptied)
        #expect(try outcome(["a", "b", "c"], resource: "app", down: ["b", "c"]) == .interrupted)
    }
}
