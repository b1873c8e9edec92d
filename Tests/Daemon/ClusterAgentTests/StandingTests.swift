import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent
@testable import NodeCore

@Suite
struct StandingTests {
    private func configuration() throws -> ClusterConfiguration {
        let nodes = (1...3).map { Node(id: NodeID(UInt8($0)), name: "ctl\($0)", addresses: []) }
        var configuration = ClusterConfiguration(name: "c", nodes: nodes)
        configuration.resources = try (1...3).map { number in
            let address = try #require(IPAddress("10.0.0.\(number)"))
            return Resource(name: "VIP\(number)", kind: .virtualIP(VirtualIP(address: address, prefixLength: 24)))
        }
        return configuration
    }

    @Test
    func `Without quorum nothing is starting, and what may run elsewhere is not called stopped`() throws {
        var core = try #require(NodeCore.first(of: try configuration(), now: .zero))
        for number: UInt8 in 1...3 {
            core.state.incarnations[NodeID(number)] = 1
            core.state.assignments["VIP\(number)"] = Assignment(node: NodeID(number), incarnation: 1, epoch: 1)
        }
        core.state.departures[NodeID(3)] = 1
        let view = StatusBuilder(core: core, now: .zero).status(digest: 0)
        #expect(view.resources.map(\.state) == [.blocked, .blocked, .blocked])
        #expect(view.resources.map(\.reason) == ["no quorum", "no quorum; may still run on ctl2", "no quorum"])
        #expect(view.resources.map(\.isUnconfirmed) == [nil, true, nil])
        #expect(view.nodes[2].state == .lost && view.nodes[2].isStopped == true && view.nodes[2].isUnclean == false)
    }

    @Test(arguments: [true, false])
    func `A failed resource is not starting while maintenance holds its restart back`(isMaintenance: Bool) throws {
        var configuration = try configuration()
        configuration.properties.maintenanceMode = isMaintenance
        var core = try #require(NodeCore.first(of: configuration, now: .zero))
        core.state.assignments["VIP1"] = Assignment(node: core.id, incarnation: 1, epoch: 1)
        let report = NodeReport(
            node: core.id,
            incarnation: 1,
            session: Random128(high: 0, low: 1),
            sequence: 1,
            sheetTerm: 1,
            sheetSequence: 1,
            probed: true,
            resources: [ResourceReport(resource: "VIP1", epoch: 1, state: .starting, failures: 1, reason: "gone")]
        )
        _ = core.peers.store(report)
        let standing = ResourceStanding(configuration.resources[0], core: core, isQuorate: true)
        #expect(standing.state == (isMaintenance ? .failed : .starting) && standing.reason == "gone")
    }

    @Test
    func `An address that stays on a node without its interface is not started`() throws {
        var configuration = LoneLeader.configuration
        configuration.resources = try Array(self.configuration().resources.prefix(1))
        var leader = try #require(LoneLeader(configuration))
        func standing() -> ResourceStanding {
            ResourceStanding(configuration.resources[0], core: leader.core, isQuorate: true)
        }
        for _ in 0..<1000 where standing().state != .started { leader.wait() }
        try #require(standing().state == .started)
        leader.feed(.obstacles(["VIP1": "there is no interface svc"]))
        #expect(standing().state == .blocked && standing().reason == "there is no interface svc")
        leader.feed(.obstacles([:]))
        #expect(standing().state == .started)
    }

    @Test
    func `An address is shown as its node has it`() throws {
        let configuration = try configuration()
        var core = try #require(NodeCore.first(of: configuration, now: .zero))
        var report = NodeReport(
            node: core.id,
            incarnation: 1,
            session: Random128(high: 0, low: 1),
            sequence: 1,
            sheetTerm: 1,
            sheetSequence: 1,
            probed: true,
            resources: [
                ResourceReport(resource: "VIP1", epoch: 1, state: .running),
                ResourceReport(resource: "VIP2", epoch: 0, state: .stopping),
            ]
        )
        report.resources[1].found = true
        _ = core.peers.store(report)
        core.state.assignments["VIP1"] = Assignment(node: core.id, incarnation: 1, epoch: 1)
        core.state.assignments["VIP1"]?.formerAddresses = [try #require(IPAddress("10.0.0.9"))]
        let edited = ResourceStanding(configuration.resources[0], core: core, isQuorate: true)
        #expect(edited.state == .started && edited.reason == "still has the address 10.0.0.9")

        let managed = Set(configuration.resources.compactMap(\.virtualAddress))
        core.addresses.start(core.state, inheriting: InheritedAddresses(managed: managed), now: .zero)
        let silent = ResourceStanding(configuration.resources[0], core: core, isQuorate: false)
        #expect(silent.state == .blocked && silent.reason == "no quorum")

        core.state.probes = ProbeLedger()
        core.state.probes?.leftRunning[NodeID(1)] = ["VIP2"]
        #expect(ResourceStanding(configuration.resources[1], core: core, isQuorate: false).state == .started)
    }

    @Test
    func `The remedy of a faulty link names the node that can show it`() throws {
        let address = try #require(IPAddress("10.0.0.1"))
        let link = LinkView(node: "ctl2", link: 0, local: address, remote: address, state: .held)
        #expect(link.explainedFinding(on: "ctl3")?.remedy == "see haven link status on ctl3")
    }

    @Test
    func `A fence of an earlier incarnation does not make a node fenced`() throws {
        var core = try #require(NodeCore.first(of: try configuration(), now: .zero))
        var fence = FenceRecord(incarnation: 1, reason: "lost", orderedAt: 0)
        fence.outcome = .verified
        core.state.fences = [NodeID(2): fence, NodeID(3): fence]
        core.state.incarnations = [NodeID(2): 1, NodeID(3): 2]
        let nodes = StatusBuilder(core: core, now: .zero).status(digest: 0).nodes
        #expect(nodes.map { $0.state == .fenced } == [false, true, false])
    }

    @Test
    func `A resource is traced to the disabled one that it needs`() throws {
        var configuration = try configuration()
        configuration.groups = [ResourceGroup(name: "g", resources: ["VIP1", "VIP2"])]
        configuration = try configuration.applying(
            .addColocation(resource: "VIP3", with: "g", score: .infinity, id: nil)
        )
        configuration.resources[1].enabled = false
        let dependencies = DisabledDependencies(configuration)
        #expect(["VIP1", "VIP2", "VIP3"].map(dependencies.cause) == [nil, nil, "VIP2"])
    }

    @Test
    func `A pool has the virtual IPs of its listeners, and a wildcard bind all of its family`() throws {
        var state = ClusterState(configuration: try configuration())
        state.assignments["VIP1"] = Assignment(node: NodeID(2), incarnation: 1, epoch: 1)
        var views = [["10.0.0.1:80"], [], ["0.0.0.0:81"], ["[::]:82"], ["10.9.9.9:80"]].enumerated().map {
            ListenerView(name: "l\($0)", binds: $1.compactMap { Endpoint($0) }, mode: .http)
        }
        views[0].pools = ["l1"]
        ListenerView.addVirtualIPs(to: &views, state: state)
        #expect(views.map { $0.virtualIPs?.count } == [1, 1, 3, nil, nil])
        #expect(views[1].holders == ["ctl2"])
    }
}
