import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import Readiness
import ReplicatedState
import RequestCore

/// A fault that all nodes share moves nothing (L10), and a lasting local one moves the address once, in time (L11).
public struct ReadinessCheck: Sendable {
    private static let address: ResourceName = KeepingCheck.address
    /// By how many milliseconds the nodes differ in the start of a shared fault, and in its end.
    private static let skew: (start: Int, end: Int) = (50, 300)
    /// Longer than the first hold after a failure, and a round of checks.
    private static let observation: Duration = .seconds(20)

    private let fault: ServiceFault
    private let isShared: Bool

    /// A firewall reload is no lasting fault, and moves nothing even if only the holder has it.
    public init(_ fault: ServiceFault, isShared: Bool) { (self.fault, self.isShared) = (fault, isShared) }

    /// Draws a fault that the cluster can detect; nil if the address has only one node.
    init?(_ simulator: borrowing ClusterSimulator) {
        var random: SeededGenerator = SeededGenerator(seed: simulator.seed ^ 0x7800_0002)
        let configuration: ClusterConfiguration = simulator.state.configuration
        let faults: [ServiceFault] = configuration.checks == nil ? [.carrier, .uplink] : ServiceFault.allCases
        guard configuration.nodes.count(where: \.role.runsResources) > 1,
            let fault: ServiceFault = faults.randomElement(using: &random)
        else { return nil }
        self.init(fault, isShared: Bool.random(using: &random))
    }

    /// Runs it in a new cluster of two or three nodes, whose timers follow from the seed.
    public func run(seed: UInt64) throws(SimulationFailure) { try run(seed: seed, mistake: nil) }

    func run(seed: UInt64, mistake: PlantedBug.Mistake?) throws(SimulationFailure) {
        var options: ClusterOptions = ClusterOptions(ClusterOptions.example(nodes: 2 + Int(seed % 2)))
        (options.configuration.resources, options.configuration.colocations) = (
            [ClusterOptions.address(Self.address, 120)], []
        )
        options.reportsReadiness = true
        options.drawChecks(of: Self.address, seed: seed)
        options.plant(mistake)
        var simulator: ClusterSimulator = ClusterSimulator(options: options, seed: seed)
        try simulator.run(for: Self.observation)
        try run(&simulator)
    }

    func run(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        // The dampers allow for different phases of the checks, but not for lost reports or clocks that are 10% off.
        simulator.network.quality = NetworkQuality()
        try simulator.withExactClocks(impairAndWatch)
    }

    private func impairAndWatch(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        var random: SeededGenerator = SeededGenerator(seed: simulator.seed ^ 0x7800_0003)
        guard let holder: NodeID = simulator.answering(for: Self.address).first else {
            throw simulator.failure("L1: no node answers for \(Self.address)")
        }
        let writes: Duration = simulator.options.settlingTime
        if !isShared {
            // A node that looked fit again without the address would get it back.
            simulator.configure {
                $0.locations.append(
                    .init(id: "home", resource: Self.address, node: $0.name(of: holder), score: Score(1000))
                )
            }
        }
        try simulator.run(for: .milliseconds(Int.random(in: 2000...8000, using: &random)) + writes)
        let bound: Duration = bound(simulator.state.configuration) + writes
        if isShared || fault == .firewall {
            try expectNoMove(of: isShared ? simulator.members : [holder], bound: bound, &random, &simulator)
        } else {
            try expectOneMove(from: holder, bound: bound, &simulator)
        }
    }

    private func expectNoMove(
        of nodes: [NodeID],
        bound: Duration,
        _ random: inout SeededGenerator,
        _ simulator: inout ClusterSimulator
    ) throws(SimulationFailure) {
        let starts: Int = simulator.starts
        // A fault shorter than the time between two checks would be seen by some nodes only.
        let length: Duration =
            longestInterval(simulator.state.configuration) + min(bound, .seconds(40))
            * Double.random(in: 0...1, using: &random)
        let before: [ResourceName: Int] = simulator.stopsOf
        for node in nodes.shuffled(using: &random) {
            simulator.impair(
                node,
                by: fault,
                for: length + .milliseconds(Int.random(in: 0...Self.skew.end, using: &random))
            )
            try simulator.run(for: .milliseconds(Int.random(in: 0...Self.skew.start / nodes.count, using: &random)))
        }
        reveal(&simulator)
        let rest: Duration = Self.observation * 2 + simulator.options.hardware.portDelay
        guard try simulator.run(for: length + rest, until: { $0.starts > starts || $0.stopsOf != before }) else {
            return
        }
        throw simulator.failure("L10: a \(isShared ? "shared" : "passing") fault (\(fault)) starts or stops a resource")
    }

    private func expectOneMove(
        from holder: NodeID,
        bound: Duration,
        _ simulator: inout ClusterSimulator
    ) throws(SimulationFailure) {
        simulator.impair(holder, by: fault, for: bound + Self.observation)
        reveal(&simulator)
        let hasMoved: Bool = try simulator.run(for: bound) { cluster in
            let nodes: [NodeID] = cluster.answering(for: Self.address)
            return !nodes.isEmpty && !nodes.contains(holder)
        }
        guard hasMoved else {
            throw simulator.failure("L11: \(Self.address) is not moved from \(holder) in \(bound) (\(fault))")
        }
        // Not the number of stops: a node that is cut off may claim the address during an election, unseen by clients.
        let successor: NodeID? = simulator.answering(for: Self.address).first
        if try simulator.run(
            for: Self.observation,
            until: { !$0.places(of: Self.address).contains { $0 == successor } }
        ) {
            throw simulator.failure("L11: \(Self.address) moves again (\(fault))")
        }
        simulator.endFaults()
    }

    /// A busy port shows only when a new listener needs it.
    private func reveal(_ simulator: inout ClusterSimulator) {
        guard fault == .port else { return }
        let bind: Endpoint = Endpoint(address: .unspecified, port: ClusterOptions.latePort)
        simulator.configure { $0.listeners.append(Listener(name: "late", binds: [bind], mode: .http)) }
    }

    private func longestInterval(_ configuration: ClusterConfiguration) -> Duration {
        let servers: [Milliseconds] = configuration.listeners.flatMap(\.servers).compactMap(\.check?.inter)
        return (servers + (configuration.checks ?? []).map(\.effectiveInterval)).reduce(500, max).duration
    }

    /// The time to detect the fault, even if every check runs into its timeout, and 2 s for the move.
    private func bound(_ configuration: ClusterConfiguration) -> Duration {
        let server: ServerCheck = configuration.listeners.flatMap(\.servers).compactMap(\.check).first ?? ServerCheck()
        let check: Duration =
            configuration.checks?.first.map { $0.effectiveInterval.duration * (($0.fall ?? 0) + 2) } ?? .zero
        let servers: Duration = server.inter.duration * (2 * server.fall + 1) + .seconds(3)
        let detection: Duration =
            switch fault {
            case .carrier: .zero
            case .proxy, .port: .seconds(1)
            case .uplink: .seconds(6)
            case .nodeCheck: check
            case .servers: servers
            case .firewall: max(check, servers)
            }
        return detection + .seconds(2)
    }
}

extension PlantedBug {
    static let readiness: [PlantedBug] = [
        PlantedBug(
            name: "the first node to recover gets the address",
            seeds: 50,
            mistake: .readiness { $0.trustRecovery = true },
            world: .readiness(ReadinessCheck(.port, isShared: true)),
            expected: ["L10"]
        ),
        PlantedBug(
            name: "a node judges only the addresses that it holds",
            seeds: 20,
            mistake: .readiness { $0.judgeOnlyHeld = true },
            world: .readiness(ReadinessCheck(.servers, isShared: false)),
            expected: ["L11"]
        ),
    ]
}
