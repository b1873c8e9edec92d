import ClusterModel
import Primitives
import Simulation
import Testing

/// A virtual IP stays and leaves with its group.
@Suite
struct GroupGraceTests {
    /// Without members, a colocation and an order spell the group out.
    private func site(_ members: [String], fencing: Bool = true, requires: Requirement? = nil) throws -> Site {
        try Site { options in
            options.configuration.properties.stonithEnabled = fencing
            options.configuration.resources[0].requires = requires
            if members.isEmpty {
                options.configuration.orders?.append(OrderConstraint(id: "o", first: "vip", then: "app"))
            } else {
                options.configuration.colocations = []
                options.configuration.groups = [ResourceGroup(name: "g", resources: members)]
            }
        }
    }

    @Test(arguments: [["vip", "app"], ["solo", "vip", "app"], []], [true, false])
    func `A blip stops no member, and a loss moves all`(members: [String], fencing: Bool) throws {
        var site = try site(members, fencing: fencing)
        site.isolateHolder()
        try site.heal(after: 2)
        #expect(site.stopped == [] && site.cluster.answering(for: "vip") == [site.holder])
        site.cluster.powerOff(site.holder)
        #expect(try site.takeover(of: "app") < (fencing ? 2.5 : 11))
        #expect(site.cluster.places(of: "vip") == site.cluster.places(of: "app"))
    }

    @Test
    func `An address with requires=lease does not wait for its group`() throws {
        var site = try site(["vip", "app"], requires: .lease)
        site.isolateHolder()
        #expect(try site.takeover(of: "vip") < 0.9)
    }
}
