import ClusterModel
import Primitives
import Testing

@testable import Simulation

/// Constraints that work against each other must not restart anything for ever.
@Suite
struct RestlessPlacementTests {
    private let clone = ClusterOptions.copied
    private let role = UnitName.promoted(of: ClusterOptions.copied)

    private func site(_ edit: (inout ClusterConfiguration) -> Void) throws -> Site {
        var site = try Site {
            $0.addClone(promoted: 1, notifies: false)
            $0.configuration.resources.append(ClusterOptions.process("helper"))
            $0.configuration.colocations.removeLast()
            $0.configuration.properties.resourceStickiness = Score(100)
        }
        site.cluster.configure(edit)
        try site.run(15)
        return site
    }

    private func expectRest(_ site: inout Site, running: [ResourceName]) throws {
        let stops = (running + [role]).map(site.cluster.stops)
        try site.run(15)
        #expect((running + [role]).map(site.cluster.stops) == stops)
        #expect(running.filter { site.cluster.places(of: $0).isEmpty } == [])
    }

    private func colocation(_ score: Score, _ withRole: FollowedRole?) -> ColocationConstraint {
        var result = ColocationConstraint(id: "c\(score)", resource: "helper", with: clone, score: score)
        result.withRole = withRole
        return result
    }

    @Test
    func `Instances run unpromoted if a promotion would evict what they start after`() throws {
        var site = try site {
            $0.clones?.append(ResourceClone(of: "helper"))
            $0.colocations.append(colocation(.minusInfinity, .promoted))
            $0.orders?.append(OrderConstraint(id: "helped", first: "helper", then: clone))
        }
        try expectRest(&site, running: (1...3).flatMap { ["\(clone):n\($0)", "helper:n\($0)"] })
        #expect(site.cluster.places(of: role).isEmpty)
    }

    @Test
    func `A dependent that prefers a replica is not chased by the promotion`() throws {
        var site = try site { $0.colocations += [colocation(.infinity, nil), colocation(Score(-200), .promoted)] }
        try expectRest(&site, running: ["helper", role])
    }
}
