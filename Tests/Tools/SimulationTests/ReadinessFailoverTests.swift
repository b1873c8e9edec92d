import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

@Suite
struct ReadinessFailoverTests {
    /// The seconds in which the probes find that a holder is cut off.
    private static let probeTime = 3.0

    @Test(arguments: [false, true])
    func `An address goes once to the node that serves most, without waiting for a drain`(onLeader: Bool) throws {
        var site = try Site(onLeader: onLeader) {
            $0.reportsReadiness = true
            $0.addListener(serving: ["app"])
            $0.addCheckedListener("a")
        }
        site.cluster.stallDrains(on: site.holder)
        site.cluster.impair(site.others[0], by: .servers, for: .seconds(14))
        try site.run(10)
        #expect(site.stopped.isEmpty)
        site.cluster.impair(site.holder, by: .proxy, for: .seconds(4))
        // The proxy gets 0.8 s to restart.
        #expect(try site.takeover(of: "vip") < 0.8 + 0.5)
        try site.run(25)
        #expect(site.cluster.places(of: "vip") == [site.others[1]] && site.cluster.unfinished == nil)
    }

    @Test(arguments: [false, true])
    func `A move is called off while its address still drains`(onLeader: Bool) throws {
        var site = try Site(onLeader: onLeader) { $0.addListener(serving: []) }
        let holder = site.holder
        let address = Resource(
            name: "lone",
            kind: .virtualIP(VirtualIP(address: try #require(IPAddress("10.0.0.77")), prefixLength: 24))
        )
        func prefer(_ score: Score) {
            site.cluster.configure { configuration in
                configuration.locations.removeAll { $0.resource == "lone" }
                if configuration.resource(named: "lone") == nil { configuration.resources.append(address) }
                guard let node = configuration.node(holder)?.name else { return }
                configuration.locations.append(.init(id: "lone-place", resource: "lone", node: node, score: score))
            }
        }
        prefer(.infinity)
        try site.run(2)
        // A simulated drain takes up to 300 ms, so some of these come too late, and the address has to return.
        var calledOff = 0
        for _ in 0..<6 {
            let epoch = site.cluster.state.assignments["lone"]?.epoch
            prefer(.minusInfinity)
            var hasLeft = try site.cluster.run(for: .milliseconds(50)) { $0.places(of: "lone") != [holder] }
            prefer(.infinity)
            hasLeft = try site.cluster.run(for: .seconds(1)) { $0.answering(for: "lone") != [holder] } || hasLeft
            try site.run(1)
            #expect(site.cluster.answering(for: "lone") == [holder] && site.cluster.unfinished == nil)
            if !hasLeft, site.cluster.state.assignments["lone"]?.epoch != epoch { calledOff += 1 }
        }
        #expect(calledOff > 0)
    }

    @Test
    func `An address leaves a node without an uplink once its probes show that`() throws {
        var site = try Site { $0.reportsReadiness = true }
        site.cluster.impair(site.holder, by: .uplink, for: .seconds(20))
        #expect(try site.takeover(of: "vip") < Self.probeTime + 1)
    }

    /// Every instance has the same promotion score, which is one less than `preference`.
    private static func database(preference: Int, roleFollowsAddress: Bool = false) throws -> Site {
        try Site { options in
            options.reportsReadiness = true
            options.addPromotable(
                Resource(name: "db", kind: .process(.init(command: ["/bin/db"]))),
                preference: preference
            )
            var tie = ColocationConstraint(id: "tie", resource: "vip", with: "db", score: .infinity)
            tie.withRole = .promoted
            if roleFollowsAddress { (tie.resource, tie.role, tie.with, tie.withRole) = ("db", .promoted, "vip", nil) }
            options.configuration.colocations.append(tie)
        }
    }

    @Test(arguments: [2, 9])
    func `The promoted role leaves with an address that has no carrier, for any positive score`(preference: Int) throws
    {
        var site = try Self.database(preference: preference)
        let primary = try #require(site.cluster.places(of: "db:promoted").first)
        site.cluster.cutCarrier(of: primary, for: .seconds(20))
        try site.run(5)
        let holders = site.cluster.places(of: "vip")
        #expect(holders.count == 1 && holders != [primary] && holders == site.cluster.places(of: "db:promoted"))
    }

    @Test(arguments: [false, true], [2, 9])
    func `Only a lasting loss of the uplink demotes an instance`(roleFollowsAddress: Bool, preference: Int) throws {
        var site = try Self.database(preference: preference, roleFollowsAddress: roleFollowsAddress)
        try #require(site.cluster.places(of: "db:promoted") == [site.holder])
        // Each fault gets the whole delay.
        for _ in 0..<2 {
            site.cluster.impair(site.holder, by: .uplink, for: .seconds(50))
            try site.run(55)
        }
        #expect(site.stopped.isEmpty && site.cluster.places(of: "db:promoted") == [site.holder])
        site.cluster.impair(site.holder, by: .uplink, for: .seconds(100))
        try site.run(55)
        let rest = try site.takeover(of: "vip")
        #expect(rest > 4 && rest < Self.probeTime + 7)
        try site.run(2)
        #expect(site.cluster.places(of: "db:promoted") == site.cluster.places(of: "vip"))
    }

    @Test(arguments: ServiceFault.allCases, [true, false])
    func `A shared fault moves nothing, and a local one moves the address once`(
        fault: ServiceFault,
        isShared: Bool
    ) throws {
        for seed: UInt64 in 1...2 { try ReadinessCheck(fault, isShared: isShared).run(seed: seed) }
    }
}
