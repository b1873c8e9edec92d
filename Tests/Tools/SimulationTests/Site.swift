import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// A settled cluster in which `holder` runs `vip` with `app`, and `solo`; `client` starts after `solo` on another node.
struct Site {
    var cluster: ClusterSimulator
    let holder: NodeID
    private var stopsBefore: [ResourceName: Int] = [:]

    init(
        nodes: Int = 3,
        onLeader: Bool = false,
        seed: UInt64 = 1,
        _ edit: (inout ClusterOptions) -> Void = { _ in }
    ) throws {
        var options = ClusterOptions(ClusterOptions.example(nodes: nodes))
        options.configuration.resources[1] = Resource(name: "client", kind: .process(.init(command: ["/bin/client"])))
        options.configuration.colocations = [.init(id: "with", resource: "app", with: "vip", score: .infinity)]
        options.configuration.orders = [OrderConstraint(id: "after", first: "solo", then: "client")]
        options.fenceDelay = 1_000_000_000...1_000_000_000
        options.machines.clockErrorPercent = 0
        // Between two voters leadership follows the resources with the highest priority.
        if nodes == 2, !onLeader { options.configuration.resources[1].priority = Score(1) }
        edit(&options)
        var cluster = ClusterSimulator(options: options, seed: seed)
        let writes = (options.syncTimes.values.max() ?? .zero) * 20
        try cluster.run(for: .seconds(4) + writes)
        let leader = try #require(cluster.leader)
        let holder = try #require(cluster.voters.first { ($0 == leader) == onLeader })
        let other = try #require(cluster.voters.last { $0 != holder })
        for (name, node) in [("client", other), ("vip", holder), ("solo", holder)] {
            cluster.change(.move(resource: name, to: node), on: leader)
        }
        try cluster.run(for: .seconds(3) + writes * 3)
        (self.cluster, self.holder) = (cluster, holder)
        for name in ["vip", "app", "solo", "client"] { stopsBefore[name] = cluster.stops(of: name) }
    }

    var others: [NodeID] { cluster.voters.filter { $0 != holder } }
    var stopped: [ResourceName] { stopsBefore.filter { cluster.stops(of: $0.key) > $0.value }.keys.sorted() }

    mutating func isolateHolder() { cluster.partition([[holder], others]) }
    mutating func isolateAll() { cluster.partition(cluster.voters.map { [$0] }) }
    mutating func run(_ seconds: Double) throws { try cluster.run(for: .seconds(seconds)) }

    mutating func heal(after seconds: Double) throws {
        try run(seconds)
        cluster.heal()
        try run(12)
    }

    /// The virtual seconds until a resource runs on another node than the holder.
    mutating func takeover(of name: ResourceName) throws -> Double {
        let (start, holder) = (cluster.now, holder)
        try cluster.run(for: .seconds(40)) { $0.places(of: name).contains { $0 != holder } }
        return Double(cluster.now - start) / 1e9
    }
}

extension Site {
    /// A site without fence devices, whose address is tied to nothing.
    static func unfenced(nodes: Int, onLeader: Bool = false, lastNode: Bool? = nil) throws -> Site {
        try Site(nodes: nodes, onLeader: onLeader) {
            ($0.configuration.fenceDevices, $0.configuration.colocations) = ([], [])
            $0.configuration.properties.lastNodeServes = lastNode
        }
    }

    /// Whether only this node, or none, answers for `vip` after every event of that many seconds.
    mutating func serves(on node: NodeID?, for seconds: Double) throws -> Bool {
        try !cluster.run(for: .seconds(seconds)) { $0.answering(for: "vip") != [node].compactMap(\.self) }
    }
}

extension ClusterOptions {
    mutating func addPromotable(_ resource: Resource, preference: Int) {
        configuration.resources.append(resource)
        configuration.clones = [ResourceClone(of: resource.name, promoted: 1)]
        var score = LocationRule(
            id: "score",
            resource: resource.name,
            rule: .defined("#uname"),
            score: Score(preference)
        )
        score.role = .promoted
        configuration.locationRules = [score]
    }
}
