import ClusterModel
import Placement
import Primitives
import Testing

/// Following one plan after another must end.
@Suite
struct RestTests {
    @Test(arguments: [PlacementStrategy.utilization, .balanced, .minimal], [false, true])
    func `Resources without stickiness come to rest`(strategy: PlacementStrategy, isStepwise: Bool) {
        let restless = (UInt64(0)..<400).filter { !rests(situation(seed: $0, strategy), isStepwise: isStepwise) }
        #expect(restless.isEmpty)
    }

    private func situation(seed: UInt64, _ strategy: PlacementStrategy) -> PlacementInput {
        var random = SeededGenerator(seed: seed)
        func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }
        let (nodes, names) = (number(2...3), (0..<number(3...6)).map { "r\($0)" })
        var result = Situation(nodes: nodes, names)
        result.input.configuration.properties.placementStrategy = strategy
        result.input.configuration.properties.resourceStickiness = Score(0)
        for index in 0..<nodes { result.input.configuration.nodes[index].utilization = ["cpu": number(2...8)] }
        for (index, name) in names.enumerated() {
            result.input.configuration.resources[index].utilization = ["cpu": number(1...4)]
            if number(0...1) == 0 { result = result.on(name, UInt8(number(1...nodes))) }
            if number(0...2) == 0 { result = result.location(name, UInt8(number(1...nodes)), 50 * number(-1...3)) }
            guard index > 0, number(0...3) == 0 else { continue }
            let score = [.infinity, .minusInfinity, Score(50)][number(0...2)]
            result = result.colocation(name, with: names[number(0...index - 1)], score)
        }
        return result.input
    }

    /// Plans again after the stops and after the starts, or after each single one as the leader does.
    private func rests(_ start: PlacementInput, isStepwise: Bool) -> Bool {
        var input = start
        var plan = PlacementPlan(for: start)
        for _ in 0..<60 {
            let next = PlacementPlan(for: input)
            if !isStepwise || !next.reverses(plan) { plan = next }
            let changes = plan.decisions.filter { $0.node != input.current[$0.resource]?.node }
            if changes.isEmpty { return true }
            let stops = changes.filter { input.current[$0.resource] != nil }
            for change in (stops.isEmpty ? changes : stops).prefix(isStepwise ? 1 : .max) {
                input.current[change.resource] =
                    stops.isEmpty ? change.node.map { CurrentPlace(node: $0, active: true) } : nil
            }
        }
        return false
    }
}
