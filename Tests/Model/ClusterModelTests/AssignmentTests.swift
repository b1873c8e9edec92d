import ClusterModel
import Primitives
import ReplicatedState
import Testing

/// Assignments of many resources at once.
@Suite
struct AssignmentTests {
    /// A configuration with constraints of all kinds, which need not make sense together.
    private static func configuration(_ dice: inout SeededGenerator) -> ClusterConfiguration {
        let names = (0..<8).map { "r\($0)" }
        var result = ClusterConfiguration(
            name: "test",
            nodes: (1...3).map { Node(id: NodeID($0), name: "n\($0)", addresses: []) }
        )
        result.resources = names.map {
            Resource(name: $0, kind: .process(ProcessSpecification(command: ["/bin/true"])))
        }
        func pick(_ count: Int) -> [ResourceName] { Array(names.shuffled(using: &dice).prefix(count)) }
        func score() -> Score {
            [.infinity, .minusInfinity, .infinity, Score(10)].randomElement(using: &dice) ?? Score(0)
        }
        func sets() -> [ResourceSet] {
            let (all, cut) = (pick(5), Int.random(in: 1...4, using: &dice))
            return [all[..<cut], all[cut...]].map { part in
                var set = ResourceSet(Array(part))
                set.sequential = Bool.random(using: &dice)
                return set
            }
        }
        result.colocations = (0..<Int.random(in: 0...4, using: &dice)).map { number in
            let pair = pick(2)
            return ColocationConstraint(id: "c\(number)", resource: pair[0], with: pair[1], score: score())
        }
        if Bool.random(using: &dice) { result.colocationSets = [ColocationSet(id: "s", sets: sets(), score: score())] }
        result.orders = (0..<Int.random(in: 0...3, using: &dice)).map { number in
            let pair = pick(2)
            return OrderConstraint(id: "o\(number)", first: pair[0], then: pair[1])
        }
        if Bool.random(using: &dice) { result.orderSets = [OrderSet(id: "t", sets: sets())] }
        if Bool.random(using: &dice) {
            let members = pick(4)
            result.groups = [ResourceGroup(name: "g", resources: members)]
            let others = names.filter { !members.contains($0) }
            result.clones = [
                ResourceClone(of: others[0], promoted: Bool.random(using: &dice) ? 1 : nil),
                ResourceClone(of: others[1]),
            ]
            if result.clones?[0].promoted != nil,
                let index = result.colocations.firstIndex(where: { $0.with == others[0] })
            {
                result.colocations[index].withRole = .promoted
            }
        }
        return result
    }

    @Test
    func `Many at once come to the same as one after the other`() {
        var (accepted, refused) = (0, 0)
        for seed in 0..<300 as Range<UInt64> {
            var dice = SeededGenerator(seed: seed)
            var state = ClusterState(configuration: Self.configuration(&dice))
            func apply(_ change: Change, to state: inout ClusterState) {
                _ = state.apply(Command(change: change, proposedAt: 0))
            }
            for node in state.configuration.nodes { apply(.announce(node: node.id, incarnation: 1), to: &state) }
            var other = state
            for _ in 0..<2 {
                let batch = state.configuration.units.shuffled(using: &dice).map { unit in
                    let node = unit.copy?.node ?? NodeID(UInt8.random(in: 1...2, using: &dice))
                    return NewAssignment(resource: unit.name, node: node, incarnation: 1)
                }
                apply(.assign(batch), to: &state)
                for one in batch { apply(.assign([one]), to: &other) }
                refused += batch.count - state.assignments.count
            }
            accepted += state.assignments.count
            #expect(state == other, "seed \(seed)")
        }
        #expect(accepted > 300 && refused > 300, "\(accepted) accepted, \(refused) refused")
    }
}
