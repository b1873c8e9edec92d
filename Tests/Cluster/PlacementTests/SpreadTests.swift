import ClusterModel
import Placement
import Primitives
import Testing

/// Resources of which every two are to be apart.
@Suite
struct SpreadTests {
    private static func spread(_ names: [ResourceName], _ weight: Score = .infinity) -> Situation {
        Situation(nodes: 3, names).changed {
            $0.configuration.colocationSets = [ColocationSet(id: "apart", apart: names, weight: weight)]
        }
    }

    private static let five: [ResourceName] = ["a", "b", "c", "d", "e"]

    /// How many resources each node has, the fullest first.
    private func counts(_ situation: Situation) -> [Int] {
        let places = situation.places.filter { $0 > 0 }
        return Dictionary(grouping: places, by: \.self).values.map(\.count).sorted(by: >)
    }

    @Test(arguments: [Score.infinity, Score(1), Score(200)])
    func `Three on three nodes are all apart, wherever they were`(weight: Score) {
        let three = Self.spread(["a", "b", "c"], weight)
        #expect(three.places == [1, 2, 3])
        #expect(three.on("c", 1).places == [2, 3, 1] && three.on("b", 3).on("c", 2).places == [1, 3, 2])
        guard weight > Score(100) else { return }
        #expect(counts(three.on("a", 2).on("b", 2).on("c", 2)) == [1, 1, 1])
    }

    @Test(arguments: [Score(1), Score(200), Score(999_999)])
    func `More than there are nodes are spread evenly for a score`(weight: Score) {
        let spread = Self.spread(Self.five, weight)
        #expect(counts(spread) == [2, 2, 1])
        #expect(counts(spread.without(2)) == [3, 2])
        let running = zip(Self.five, spread.places).reduce(spread) { $0.on($1.0, $1.1) }
        #expect(running.places == spread.places)
        #expect(counts(running.standby(1)) == [3, 2])
    }

    @Test
    func `Where all must be apart, those run that have the highest priority, then those that run already`() {
        let spread = Self.spread(Self.five)
        #expect(spread.places == [1, 2, 3, 0, 0])
        let running = spread.on("c", 1).on("d", 2).on("e", 3)
        #expect(running.places == [0, 0, 1, 2, 3])
        let urgent = running.changed { $0.configuration.resources[1].priority = Score(5) }
        #expect(urgent.places[1] > 0 && counts(urgent) == [1, 1, 1])
        #expect(running.without(2).places == [0, 0, 1, 0, 3])
    }

    @Test(arguments: [["a", "b", "c"], ["c", "b", "a"], ["b", "c", "a"]])
    func `It does not matter in which order they were named`(names: [ResourceName]) {
        let situation = Situation("a", "b", "c").changed {
            $0.configuration.colocationSets = [ColocationSet(id: "apart", apart: names)]
        }
        #expect(situation.places == [1, 2, 3])
        #expect(situation.on("b", 1).location("a", 1, 50).places[1] == 1)
        #expect(situation.on("b", 1).on("a", 1).on("c", 2).places == [1, 3, 2])
    }

    @Test
    func `The constraint is named wherever it counts`() {
        let plan = Self.spread(["a", "b"], Score(200)).on("a", 1).on("b", 1).plan
        #expect(plan.candidates(for: "b")[0].reasons.contains(.apart(id: "apart", from: "a", Score(-200))))
        #expect(PlacementReason.apart(id: "x", from: "a", Score(-5)).text == "constraint x apart from a -5")
    }

    @Test
    func `What must be with others is so all the same`() {
        // Turned round, the constraint would close a circle with the other two.
        let circle = Self.spread(["a", "b"], Score(200)).changed {
            $0.configuration.resources.append(
                Resource(name: "c", kind: .process(ProcessSpecification(command: ["/bin/true"])))
            )
        }.colocation("b", with: "c", Score(10)).colocation("c", with: "a", .infinity).on("b", 1)
        let places = circle.places
        #expect(places[0] == places[2] && places[0] != places[1])
    }
}
