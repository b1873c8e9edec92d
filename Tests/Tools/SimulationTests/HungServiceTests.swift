import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// A database with `notify=true` hangs for longer than its monitor's timeout.
@Suite
struct HungServiceTests {
    private static func site(seed: UInt64) throws -> Site {
        try Site(seed: seed) { options in
            var database = Resource(name: "db", kind: .process(.init(command: ["/bin/db"])))
            (database.operations.monitorInterval, database.operations.monitorTimeout) = (2000, 3000)
            (database.operations.latePatience, database.operations.notifyTimeout) = (LatePatience("1"), 20_000)
            options.addPromotable(database, preference: 9)
            options.configuration.clones?[0].notify = true
        }
    }

    @Test(arguments: [false, true], [1, 2, 3] as [UInt64])
    func `It is not restarted if it resumes during the notification`(everywhere: Bool, seed: UInt64) throws {
        var site = try Self.site(seed: seed)
        let primary = site.cluster.places(of: "db:promoted")
        try #require(primary.count == 1)
        let units = site.cluster.state.configuration.unitNames(of: "db")
        let stops = units.map(site.cluster.stops)
        for node in everywhere ? site.cluster.voters : primary {
            site.cluster.freeze("db", on: node, for: .seconds(12))
        }
        try site.run(20)
        #expect(units.contains { site.cluster.state.failures[$0] != nil })
        #expect(units.map(site.cluster.stops) == stops)
        #expect(site.cluster.places(of: "db:promoted") == primary && site.cluster.unfinished == nil)
    }

    @Test
    func `It is restarted if it still hangs after the notification`() throws {
        var site = try Self.site(seed: 1)
        let stops = site.cluster.stops(of: "db:promoted")
        site.cluster.freeze("db", on: try #require(site.cluster.places(of: "db:promoted").first), for: .seconds(30))
        try site.run(28)
        #expect(site.cluster.stops(of: "db:promoted") == stops + 1)
        try site.run(10)
        #expect(site.cluster.places(of: "db:promoted").count == 1 && site.cluster.unfinished == nil)
    }
}
