import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// An address on `lo` that every fit node serves.
@Suite
struct ClonedAddressTests {
    private static let clone = ResourceClone(of: "shared")

    private static func site(nodes: Int = 3, isCloned: Bool = true) throws -> Site {
        let address = VirtualIP(address: try #require(IPAddress("192.0.2.30")), prefixLength: 32, interface: "lo")
        var site = try Site(nodes: nodes) {
            $0.reportsReadiness = true
            $0.addCheckedListener("web")
            $0.configuration.resources.append(Resource(name: "shared", kind: .virtualIP(address)))
            $0.configuration.clones = isCloned ? [clone] : nil
            var check = NodeCheck(name: "uplink", resources: ["shared"])
            check.command = ["/bin/true"]
            $0.configuration.checks = [check]
        }
        try site.run(15)
        return site
    }

    private static func serving(_ cluster: ClusterSimulator) -> [NodeID] {
        (["shared"] + cluster.state.configuration.nodes.map { "shared:\($0.name)" })
            .flatMap(cluster.answering(for:)).sorted()
    }

    @Test(arguments: [ServiceFault.proxy, .servers, .nodeCheck])
    func `Only the unfit node withdraws, and it returns once after its repair`(fault: ServiceFault) throws {
        var site = try Self.site()
        let (all, others) = (site.cluster.voters, site.others)
        try #require(Self.serving(site.cluster) == all)
        site.cluster.stallDrains(on: site.holder)
        site.cluster.impair(site.holder, by: fault, for: .seconds(30))
        #expect(try site.cluster.run(for: .seconds(fault == .proxy ? 1.5 : 10)) { Self.serving($0) == others })
        #expect(try !site.cluster.run(for: .seconds(19)) { Self.serving($0) != others })
        #expect(try site.cluster.run(for: .seconds(40)) { Self.serving($0) == all })
        #expect(try !site.cluster.run(for: .seconds(20)) { Self.serving($0) != all })
    }

    @Test(arguments: [ServiceFault.proxy, .servers, .nodeCheck])
    func `A fault of all nodes withdraws none`(fault: ServiceFault) throws {
        var site = try Self.site()
        let all = site.cluster.voters
        for node in all { site.cluster.impair(node, by: fault, for: .seconds(20)) }
        #expect(try !site.cluster.run(for: .seconds(45)) { Self.serving($0) != all })
    }

    @Test
    func `Nodes that fail in turn withdraw until none is better than another`() throws {
        var site = try Self.site()
        for (node, instances) in zip(site.cluster.voters, [2, 1, 3]) {
            site.cluster.impair(node, by: .proxy, for: .seconds(60))
            #expect(try !site.cluster.run(for: .seconds(5)) { Self.serving($0).isEmpty })
            #expect(Self.serving(site.cluster).count == instances)
        }
    }

    @Test(arguments: [2, 3])
    func `The others serve without a pause through a standby and the loss of the leader`(nodes: Int) throws {
        var site = try Self.site(nodes: nodes)
        let leader = try #require(site.cluster.leader)
        let rest = site.cluster.voters.filter { $0 != leader }
        for isStandby in [true, false] {
            site.cluster.configure { $0.nodes[Int(leader.rawValue) - 1].standby = isStandby }
            #expect(try !site.cluster.run(for: .seconds(10)) { !rest.allSatisfy(Self.serving($0).contains) })
            #expect(Self.serving(site.cluster).contains(leader) != isStandby)
        }
        let lost = try #require(site.cluster.leader)
        site.cluster.powerOff(lost)
        let survivors = site.cluster.voters.filter { $0 != lost }
        #expect(try !site.cluster.run(for: .seconds(20)) { !survivors.allSatisfy(Self.serving($0).contains) })
    }

    @Test(arguments: [nil, Requirement.lease])
    func `An isolated node withdraws only an address that requires its lease`(requires: Requirement?) throws {
        var site = try Self.site()
        site.cluster.configure { $0.resources[$0.resources.count - 1].requires = requires }
        try site.run(5)
        site.isolateHolder()
        try site.run(1)
        #expect(Self.serving(site.cluster) == (requires == nil ? site.cluster.voters : site.others))
        try site.heal(after: 1)
        try site.run(30)
        #expect(Self.serving(site.cluster) == site.cluster.voters)
    }

    @Test
    func `A running address can be cloned and uncloned`() throws {
        var site = try Self.site(isCloned: false)
        site.cluster.configure { $0.clones = [Self.clone] }
        try site.run(10)
        #expect(Self.serving(site.cluster) == site.cluster.voters)
        site.cluster.configure { $0.clones = nil }
        try site.run(10)
        #expect(Self.serving(site.cluster).count == 1 && site.cluster.unfinished == nil)
    }
}
