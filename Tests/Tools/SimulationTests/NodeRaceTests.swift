import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState
import Testing

@testable import NodeCore
@testable import Simulation

/// Races between the parts of one node.
///
/// Where two events must coincide, the simulator prepares the state and the test drives a copy of the node's core.
@Suite
struct NodeRaceTests {
    private struct Scenario {
        var cluster: ClusterSimulator
        let leader: NodeID
        let follower: NodeID

        init(nodes: Int, fencing: Bool = true) throws {
            var options = ClusterOptions(ClusterOptions.example(nodes: nodes, fencing: fencing))
            (options.configuration.resources, options.configuration.colocations) = ([], [])
            var cluster = ClusterSimulator(options: options, seed: 1)
            try cluster.run(for: .seconds(5))
            let leader = try #require(cluster.leader)
            follower = try #require(cluster.voters.first { $0 != leader })
            (self.cluster, self.leader) = (cluster, leader)
        }

        func core(of node: NodeID) throws -> (core: NodeCore, now: Instant) {
            let host = try #require(cluster.hosts.first { $0.id == node })
            return (try #require(host.agent).core, host.clock.local(cluster.now))
        }

        /// The follower dies, and its BMC cannot prove that.
        mutating func loseFollower() {
            cluster.setController(of: follower, fails: true)
            cluster.powerOff(follower)
        }
    }

    @Test
    func `S4, S5: Entries that commit with a regained quorum are applied before recovery acts`() throws {
        var scenario = try Scenario(nodes: 2)
        scenario.loseFollower()
        scenario.cluster.change(.fenceConfirmed(node: scenario.follower, incarnation: 1), on: scenario.leader)
        try scenario.cluster.run(for: .seconds(1))
        var (core, now) = try scenario.core(of: scenario.leader)
        try #require(!core.consensus.isQuorate && core.consensus.commitIndex < core.consensus.lastIndex)
        var effects: [NodeEffect] = []
        core.step(.provenDead(scenario.follower, 1), now: now, into: &effects)
        let applied = try #require(effects.firstIndex { if case .answer = $0 { true } else { false } })
        let quorate = try #require(effects.firstIndex { if case .event(.quorum(true)) = $0 { true } else { false } })
        #expect(applied < quorate && core.state.fences[scenario.follower]?.outcome == .verified)
    }

    @Test(arguments: [false, true])
    func `S5: A queued fence is dropped if a confirmation has overtaken it`(isConfirmed: Bool) throws {
        let scenario = try Scenario(nodes: 3)
        let target = scenario.follower
        var (core, now) = try scenario.core(of: scenario.leader)
        let change: Change =
            isConfirmed
            ? .fenceConfirmed(node: target, incarnation: 1)
            : .fenceOrdered(node: target, incarnation: 1, reason: "lost")
        _ = core.state.apply(Command(change: change, proposedAt: 0))
        core.recoveryEffects.effects.append(
            .fence(node: target, incarnation: 1, core.state.fencingPlan(for: target, at: 0))
        )
        var effects: [NodeEffect] = []
        core.recover(.tick, now: now, into: &effects)
        #expect(effects.contains { if case .fence = $0 { true } else { false } } == !isConfirmed)
    }

    @Test
    func `S8: A node with a new disk starts well above every incarnation that is proven dead`() throws {
        let scenario = try Scenario(nodes: 3)
        var (core, now) = try scenario.core(of: scenario.leader)
        var effects: [NodeEffect] = []
        core.step(.provenDead(scenario.follower, 5000), now: now, into: &effects)
        #expect(core.state.incarnations[scenario.follower] == 1)
        #expect(try #require(core.incarnationFloor(ofNextLifeOf: scenario.follower)) > 5100)
    }

    @Test
    func `A1: A demoted voter asks the arbiter for as long as it has a vote`() throws {
        var scenario = try Scenario(nodes: 3, fencing: false)
        let arbiter = try #require(IPAddress(bytes: [10, 0, 0, 1]))
        let index = try #require(scenario.cluster.index(of: scenario.follower))
        scenario.cluster.configure { ($0.nodes[index].role, $0.properties.arbiter) = (.satellite, [arbiter]) }
        try scenario.cluster.run(for: .seconds(2)) {
            $0.hosts[index].agent?.core.state.configuration.pair?.kind == .unfenced
        }
        let core = try scenario.core(of: scenario.follower).core
        #expect(core.state.configuration.nodes[index].role == .satellite && core.arbitersToAsk == [arbiter])
        try scenario.cluster.run(for: .seconds(3))
        #expect(try scenario.core(of: scenario.follower).core.arbitersToAsk.isEmpty)
    }

    @Test
    func `L7: A fence that failed earlier does not cost a node its pledges`() throws {
        var scenario = try Scenario(nodes: 3)
        let node = scenario.follower
        // Without a device the fence fails, and the node keeps its power.
        scenario.cluster.configure { $0.fenceDevices = [] }
        try scenario.cluster.run(for: .seconds(1))
        scenario.cluster.change(.fenceOrdered(node: node, incarnation: 1, reason: "requested"), on: scenario.leader)
        try scenario.cluster.run(for: .seconds(3))
        try #require(scenario.core(of: node).core.state.lastFence(of: node)?.isOver == true)
        #expect(try scenario.core(of: node).core.state.fences.isEmpty)
        try #require(scenario.cluster.holdsLease(node))
        scenario.cluster.powerOff(scenario.leader)
        #expect(try !scenario.cluster.run(for: .seconds(3)) { !$0.holdsLease(node) })
    }
}
