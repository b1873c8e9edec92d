import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Testing

/// `a` and `b` run on the first of three nodes.
@Suite
struct ReadinessRankingTests {
    private var input: PlacementInput
    private let ids = [NodeID(1), NodeID(2), NodeID(3)]

    init() {
        let nodes = ids.map { Node(id: $0, name: "n\($0.rawValue)", addresses: []) }
        input = PlacementInput(configuration: ClusterConfiguration(name: "c", nodes: nodes), nodes: [:])
        input.readiness = [:]
        for name in ["a", "b"] {
            input.configuration.resources.append(Resource(name: name, kind: .process(.init(command: ["x"]))))
            input.current[name] = CurrentPlace(node: ids[0], active: true)
        }
        for id in ids {
            input.nodes[id] = .available
            input.readiness?[id] = NodeReadiness()
            input.readiness?[id]?.version = 5
        }
    }

    /// Each node's faults, as in `x ?y ~z|…`: failed, uncertain and recovering; without a resource, those of checks.
    private mutating func report(_ text: String, for resource: ResourceName?) {
        for (id, words) in zip(ids, text.split(separator: "|", omittingEmptySubsequences: false)) {
            var faults = NodeReadiness.Faults()
            for word in words.split(separator: " ") {
                let set: WritableKeyPath<NodeReadiness.Faults, Set<String>> =
                    word.first == "?" ? \.uncertain : word.first == "~" ? \.recovering : \.failed
                faults[keyPath: set].insert(String(word.suffix(1)))
            }
            if let resource {
                input.readiness?[id]?.listeners[resource] = faults
            } else {
                input.readiness?[id]?.checks = faults
            }
        }
    }

    private func node(_ name: ResourceName = "a") -> Int? {
        PlacementPlan(for: input).node(of: name).map { Int($0.rawValue) }
    }

    private mutating func prefer(_ node: NodeName, _ score: Score) {
        input.configuration.locations.append(.init(id: node, resource: "a", node: node, score: score))
    }

    @Test(arguments: [
        ("x||", 2), ("x|x|", 3), ("x y|x|", 3), ("x|x|x", 1), ("x|?x|?x ~x", 1), ("x|?x|~x", 3), ("x|y|z", 1),
        ("?x||", 1), ("~x||", 1),
        ("x ?y|?y|x", 2),
    ])
    mutating func `A resource moves only to a node that is known to serve more`(faults: String, expected: Int) {
        report(faults, for: "a")
        #expect(node() == expected && node("b") == 1)
        #expect(PlacementPlan(for: input).leavingUnready == (expected == 1 ? [] : ["a"]))
        let fault = ReadinessRanking(input)?.fault(thatMoves: "a", from: ids[0], to: ids[max(1, expected - 1)])
        #expect((fault?.hasPrefix("cannot serve x") == true) == (expected != 1))
    }

    @Test(arguments: [
        ("a||", "|x y|x y z", 2), ("a|?a|", "||", 3), ("a|a|?a", "||", 1), ("|a|a", "x y||", 1), ("|?a|a", "x||", 2),
    ])
    mutating func `Being cut off from the network outweighs all listeners`(
        networks: String,
        pools: String,
        expected: Int
    ) {
        report(networks, for: nil)
        for id in ids {
            let faults = input.readiness?[id]?.checks
            input.readiness?[id]?.networks = faults
        }
        report("||", for: nil)
        report(pools, for: "a")
        #expect(node() == expected && node("b") == 1)
    }

    @Test
    mutating func `Nodes that have not tried the new configuration are no better`() {
        report("x||", for: "a")
        input.readiness?[ids[1]]?.version = 4
        input.readiness?[ids[2]]?.version = nil
        #expect(node() == 1)
    }

    @Test
    mutating func `A pinned resource keeps running, and does not hold back another`() {
        for name in ["a", "b"] { report("x||", for: name) }
        for name in ["n2", "n3"] { prefer(name, .minusInfinity) }
        #expect(node() == 1 && node("b") == 2)
    }

    @Test(arguments: [1, 2])
    mutating func `Colocated resources with opposite faults stay where they are`(holder: Int) {
        input.configuration.colocations = [.init(id: "c", resource: "b", with: "a", score: .infinity)]
        input.current = input.current.mapValues { [ids] _ in CurrentPlace(node: ids[holder - 1], active: true) }
        report("x||x", for: "a")
        report("|y|y", for: "b")
        #expect(node() == holder && node("b") == holder)
    }

    @Test(arguments: [("|x|", 1), ("?y|x|", 1), ("?x|x|?x", 1), ("|~x|", 1), ("|?x|", 1), ("x|x|x", 2)])
    mutating func `A preferred node gets nothing back until it has recovered`(faults: String, expected: Int) {
        prefer("n2", .infinity)
        report(faults, for: "a")
        #expect(node() == expected)
    }

    @Test(arguments: [nil, 500] as [Int?], [("|?*|", 1), ("?c|?c|?c", 1), ("?c|?c|c", 1), ("c|?c|", 3), ("?*||", 2)])
    mutating func `A preferred node gets nothing before its check has passed`(weight: Int?, example: (String, Int)) {
        input.configuration.checks = [NodeCheck(name: "c", resources: ["a"])]
        input.configuration.checks?[0].weight = weight
        prefer("n2", Score(300))
        report(example.0, for: nil)
        #expect(node() == example.1)
    }

    @Test(arguments: ["a", "b"])
    mutating func `An operator's move to a recovered node takes colocated resources along`(moved: ResourceName) {
        input.configuration.colocations = [ColocationConstraint(id: "tie", resource: "b", with: "a", score: .infinity)]
        input.configuration.checks = [NodeCheck(name: "c", resources: ["a", "b"])]
        report("|~c|", for: nil)
        input.moves[moved] = ids[1]
        #expect(node("a") == 2 && node("b") == 2)
    }

    @Test(arguments: [true, false])
    mutating func `An unready dependent with influence moves the promoted role to a replica with score 1`(
        influence: Bool
    ) {
        input.configuration.clones = [ResourceClone(of: "b", promoted: 1)]
        input.current["b:promoted"] = input.current.removeValue(forKey: "b")
        for id in ids { input.current["b:n\(id.rawValue)"] = CurrentPlace(node: id, active: true) }
        input.promotionScores["b"] = [ids[0]: Score(influence ? 2 : 1), ids[1]: Score(1)]
        var tie = ColocationConstraint(id: "tie", resource: "a", with: "b", score: .infinity)
        (tie.withRole, tie.influence) = (.promoted, influence)
        input.configuration.colocations = [tie]
        report("x||", for: "a")
        #expect(node("b:promoted") == (influence ? 2 : 1) && node("a") == node("b:promoted"))
    }

    @Test
    mutating func `An operator may choose a node that has just recovered, and why names the others' faults`() {
        report("|~x|x", for: "a")
        input.moves["a"] = ids[1]
        #expect(node() == 2)
        #expect(PlacementPlan(for: input).candidates(for: "a")[2].reasons.map(\.text) == ["cannot serve x"])
    }

    @Test(
        arguments: [
            (nil, "c|c|", 3), (nil, "c|c|?c", 1), (50, "c||", 1), (500, "c|c|", 3), (500, "c|?c|c", 1),
            (500, "?c|c|", 1),
        ] as [(Int?, String, Int)]
    )
    mutating func `A veto always counts, and a weight competes with stickiness`(
        weight: Int?,
        faults: String,
        expected: Int
    ) {
        input.configuration.checks = [NodeCheck(name: "c", resources: ["a"])]
        input.configuration.checks?[0].weight = weight
        report(faults, for: nil)
        #expect(node() == expected && node("b") == 1)
    }

    @Test(arguments: [false, true])
    mutating func `No other resource takes the place of one that leaves an unfit node`(areStopped: Bool) {
        input.nodes[ids[2]] = .unavailable(.lost)
        if areStopped { input.current = [:] } else { input.configuration.properties.resourceStickiness = Score(0) }
        for name in ["a", "b"] { report("x||", for: name) }
        #expect(node("a") == 2 && node("b") == 2)
    }

    @Test
    mutating func `A hold delays a move and leaves the facts as they are`() {
        input.readiness?[ids[0]]?.networks = .init(failed: ["a"])
        input.obstacles = ["b": [ids[0]: "no carrier"]]
        #expect(node("a") != 1 && node("b") != 1)
        input.holds = [Hold(.demotion, on: ids[0], "a"), Hold(.unconfirmed, on: ids[0], "b")]
        #expect(node("a") == 1 && node("b") == 1 && PlacementPlan(for: input).input == input)
    }

    @Test
    mutating func `Failed probes impair a node, and a proxy is awaited only if there are listeners`() {
        input.readiness?[ids[0]] = NodeReadiness()
        #expect(!input.fitness(of: ids[0], for: "a").isImpaired)
        input.readiness?[ids[0]]?.networks = .init(failed: ["a"], uncertain: ["b"])
        #expect(["a", "b"].map { input.fitness(of: ids[0], for: $0).isImpaired } == [true, false])
    }
}
