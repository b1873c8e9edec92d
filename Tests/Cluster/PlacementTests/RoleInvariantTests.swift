import ClusterModel
import Placement
import Primitives
import Testing

/// What must be true of plans with a promotable clone, and of what has to do with its roles.
@Suite
struct RoleInvariantTests {
    private static let clone: ResourceName = "db"

    private static let seeds: UInt64 = 600

    @Test(arguments: 1...2)
    func `Random plans keep the mandatory constraints on roles, and stay once carried out`(promoted: Int) {
        let checked = (0..<Self.seeds).count { Self.check(seed: $0, promoted: promoted) }
        #expect(checked > Self.seeds * 9 / 10, "validation refused too many of the random configurations")
    }

    /// Returns false for a seed whose constraints validation refuses, so that there is no plan to check.
    private static func check(seed: UInt64, promoted: Int) -> Bool {
        var random = SeededGenerator(seed: seed)
        let situation = Self.randomSituation(&random).changed { $0.configuration.clones?[0].promoted = promoted }
        let problems = situation.input.configuration.validate()
        if problems.contains(where: { "\($0)".contains("colocation") }) { return false }
        let plan = situation.plan
        for constraint in situation.input.configuration.colocations {
            for parts in situation.input.configuration.parts(of: constraint) {
                guard let node = plan.node(of: parts.follower) else { continue }
                let primaries = situation.input.configuration.primaries(of: parts, on: node)
                let isThere = primaries.contains { plan.node(of: $0) == node }
                if parts.score == .infinity { #expect(isThere, "seed \(seed): \(parts)") }
                if parts.score == .minusInfinity { #expect(!isThere, "seed \(seed): \(parts)") }
            }
        }
        var last = situation
        // What failed, or was preferred, may have one thing follow another.
        for _ in 0..<3 { last = last.carriedOut }
        #expect(last.carriedOut.places == last.places, "seed \(seed): a plan that was carried out changes")
        return true
    }

    private static func randomSituation(_ random: inout SeededGenerator) -> Situation {
        let names = (0..<Int.random(in: 1...3, using: &random)).map { "r\($0)" }
        let count = Int.random(in: 2...4, using: &random)
        let maximum = Int.random(in: 0..<4, using: &random) == 0 ? 2 : nil
        var situation = Situation(nodes: count, [clone] + names).changed {
            $0.configuration.clones = [ResourceClone(of: clone, maximum: maximum, promoted: 1)]
            for node in $0.configuration.nodes {
                $0.promotionScores[clone, default: [:]][node.id] = Score(
                    [1, 5, 5, 10].randomElement(using: &random) ?? 1
                )
            }
        }
        let scores = [Score.infinity, .infinity, .minusInfinity, Score(50), Score(-50), Score(500)]
        for name in names {
            var constraint = ColocationConstraint(id: "c\(name)", resource: name, with: clone, score: .infinity)
            constraint.score = scores.randomElement(using: &random) ?? .infinity
            switch Int.random(in: 0..<4, using: &random) {
            case 0: constraint.withRole = .promoted
            case 1: constraint.withRole = .unpromoted
            case 2: (constraint.resource, constraint.role, constraint.with) = (clone, .promoted, name)
            default: break
            }
            situation = situation.changed { $0.configuration.colocations.append(constraint) }
            let node = UInt8.random(in: 1...UInt8(count), using: &random)
            switch Int.random(in: 0..<5, using: &random) {
            case 0:
                situation = situation.location(
                    name,
                    node,
                    [Score(50), Score(500)].randomElement(using: &random) ?? Score(1)
                )
            case 1: situation = situation.on(name, node)
            case 2: situation = situation.standby(node)
            default: break
            }
        }
        return situation
    }
}
