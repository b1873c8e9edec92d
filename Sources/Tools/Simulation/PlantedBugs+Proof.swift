import ClusterModel
import NodeCore
import OCF
import Primitives
import Recovery
import ReplicatedState

/// Mistakes that take "cannot tell" for "stopped", or the reverse.
extension PlantedBug {
    private typealias Scenario = @Sendable (inout ClusterSimulator) throws(SimulationFailure) -> Void

    static let proof: [PlantedBug] = [
        pair("a refused probe taken for stopped", "S1:", .agents { $0.trustRefusedProbe = true }) {
            (simulator: inout ClusterSimulator) throws(SimulationFailure) in
            try moveFromBrokenNode(.code(.invalidParameter), &simulator)
        },
        pair("the stop of a missing agent succeeds", "S1:", .agents { $0.trustMissingAgent = true }) {
            (simulator: inout ClusterSimulator) throws(SimulationFailure) in
            try moveFromBrokenNode(.missingAgent, &simulator)
        },
        pair("a probe after a kill taken for a stop", "S1:", .recovery { $0.recovery.trustProbeAfterKill = true }) {
            (simulator: inout ClusterSimulator) throws(SimulationFailure) in
            try moveFromBrokenNode(.code(.notRunning), &simulator)
        },
        pair("a restarted agent trusts a refused probe", "S1:", .agents { $0.trustRefusedProbe = true }, restart),
        pair("a node that lacks the agent is fenced", "S11", .agents { $0.doubtRefusedStart = true }, missingAgent),
        pair("a kill is not reported", "S14", .recovery { $0.recovery.hideKill = true }, kill),
        pair("a check without a result passes", "S15", .recovery { $0.recovery.trustPendingChecks = true }, check),
    ]

    private static func pair(
        _ name: String,
        _ rule: String,
        _ mistake: Mistake,
        _ run: @escaping Scenario
    ) -> PlantedBug {
        PlantedBug(name: name, seeds: 20, mistake: mistake, world: .clusterStory(nodes: 2, run), expected: [rule])
    }

    /// Starts the resources with OCF agents; returns the host of "solo" and the other one.
    private static func prepare(
        _ simulator: inout ClusterSimulator
    ) throws(SimulationFailure) -> (holder: SimulatedHost, other: SimulatedHost) {
        try simulator.run(for: .seconds(3))
        simulator.configure { configuration in
            configuration.resources.removeAll { $0.name != "solo" }
            configuration.colocations = []
            SimulatedAgents.install(in: &configuration.resources)
        }
        try simulator.run(for: .seconds(2))
        guard let index: Int = simulator.hosts.firstIndex(where: { $0.active["solo"] != nil }) else {
            throw simulator.failure("L1: solo does not start")
        }
        return (simulator.hosts[index], simulator.hosts[1 - index])
    }

    private static func move(to host: SimulatedHost, _ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        if let leader: NodeID = simulator.leader { simulator.change(.move(resource: "solo", to: host.id), on: leader) }
        try simulator.run(for: .seconds(20))
    }

    private static func expect(
        on host: SimulatedHost,
        isFenced: Bool,
        _ simulator: ClusterSimulator
    ) throws(SimulationFailure) {
        if !isFenced, simulator.fences > 0 { throw simulator.failure("S11: a node is fenced on which solo cannot run") }
        guard simulator.places(of: "solo") == [host.id], isFenced == (simulator.fences > 0) else {
            throw simulator.failure("L1: solo runs on \(simulator.places(of: "solo")) after \(simulator.fences) fences")
        }
    }

    private static func moveFromBrokenNode(
        _ answer: RunEvidence.Answer,
        _ simulator: inout ClusterSimulator
    ) throws(SimulationFailure) {
        let (holder, other) = try prepare(&simulator)
        holder.runner.broken = .init(answer: answer)
        try move(to: other, &simulator)
        try expect(on: other, isFenced: true, simulator)
    }

    private static func restart(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        let (holder, other) = try prepare(&simulator)
        simulator.killAgent(holder.id)
        holder.runner.broken = .init(answer: .missingAgent)
        simulator.startAgent(holder.id)
        try simulator.run(for: .seconds(30))
        try expect(on: other, isFenced: true, simulator)
    }

    private static func missingAgent(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        let (holder, other) = try prepare(&simulator)
        other.runner.broken = .init(answer: .missingAgent)
        try move(to: other, &simulator)
        try expect(on: holder, isFenced: false, simulator)
    }

    /// A node becomes preferred while its check has no result.
    private static func check(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        let (holder, other) = try prepare(&simulator)
        func report(pending: Set<String>) {
            for (index, host) in simulator.hosts.enumerated() {
                var health: HealthReport = HealthReport()
                (health.readiness.version, health.readiness.checks.uncertain) = (0, host === other ? pending : [])
                simulator.feed(index, .health(health))
            }
        }
        report(pending: ["ready"])
        try simulator.run(for: .seconds(1))
        simulator.configure {
            $0.checks = [NodeCheck(name: "ready", resources: ["solo"])]
            $0.checks?[0].command = ["/bin/true"]
            $0.locations = [.init(id: "prefer", resource: "solo", node: "n\(other.id.rawValue)", score: Score(1000))]
        }
        try simulator.run(for: .seconds(5))
        if holder.active["solo"] == nil { throw simulator.failure("S15: solo moves before the check has passed") }
        report(pending: [])
        try simulator.run(for: .seconds(5))
        try expect(on: other, isFenced: false, simulator)
    }

    private static func kill(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        let (holder, other) = try prepare(&simulator)
        holder.runner.broken = .init(answer: .code(OCFExitCode(rawValue: 1)), endsWithKill: true)
        try move(to: other, &simulator)
        try expect(on: other, isFenced: false, simulator)
        if simulator.state.failures["solo"]?[holder.id] == nil {
            throw simulator.failure("S14: solo was killed, and no failure is on record")
        }
    }
}
