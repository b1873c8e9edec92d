import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState
import RuleLanguage
import Testing

@testable import ClusterAgent
@testable import ProxyControl

/// What the plan holds for listeners with rules, and for pools.
@Suite
struct RoutedPlanTests {
    private var configuration: ClusterConfiguration

    init() throws {
        let own = try #require(IPAddress("10.0.0.1"))
        configuration = ClusterConfiguration(name: "c", nodes: [Node(id: NodeID(1), name: "a", addresses: [own])])
        for (name, text) in [("A", "10.0.0.30"), ("B", "10.0.0.31")] {
            let address = try #require(IPAddress(text))
            configuration.resources.append(
                Resource(name: name, kind: .virtualIP(VirtualIP(address: address, prefixLength: 24)))
            )
            var listener = Listener(name: name, binds: [Endpoint(address: address, port: 80)], mode: .http)
            listener[.httpRequest] = ["auth unless { http_auth(admins) }"]
            listener[.useBackend] = ["%[req.hdr(host),map(/hosts.map)]"]
            configuration.listeners.append(listener)
        }
        for name in ["api", "other"] {
            configuration.listeners.append(Listener(name: name, binds: [], mode: .http))
            configuration.listeners[configuration.listeners.count - 1].passiveCheckFactor = 5
        }
        configuration.ruleFiles = [
            RuleFile(path: "/unused", content: ""), RuleFile(path: "/hosts.map", content: "a.test api\n"),
        ]
        let user = UserList.User(name: "alice", password: Secret("hunter2"), isHashed: false)
        configuration.userLists = [UserList(name: "admins", users: [user]), UserList(name: "unused", users: [])]
    }

    private func planned(_ configuration: ClusterConfiguration) throws -> [PlannedListener] {
        ProxyView(core: try #require(NodeCore.first(of: configuration, now: .zero))).listeners
    }

    @Test
    func `The writer on a node that this one is cut off from counts as taken out`() throws {
        var configuration = configuration
        let other = Node(id: NodeID(9), name: "far", addresses: [])
        var database = Listener(name: "database", binds: [], mode: .tcp)
        database.servers = try [("far", "192.0.2.1"), ("spare", "192.0.2.2")].map {
            Server(name: $0, endpoint: Endpoint(address: try #require(IPAddress($1)), port: 3306))
        }
        database.servers[1].isBackup = true
        configuration.nodes.append(other)
        configuration.listeners = [database]
        let core = try #require(NodeCore.first(of: configuration, now: .zero))
        #expect(ProxyView(core: core).listeners[0].departed == nil)
        #expect(ProxyView(core: core, excused: [other.id]).listeners[0].departed == ["far"])
    }

    @Test
    func `A node's plan lacks the log targets of other nodes`() throws {
        var configuration = configuration
        configuration.listeners[0].logTargets = [
            LogTarget(.journal).limited(to: "a"), LogTarget(.standardError).limited(to: "b"),
        ]
        #expect(try planned(configuration)[0].listener.logTargets == [LogTarget(.journal)])
    }

    @Test
    func `A listener gets what its rules name, and follows changes of it`() throws {
        let plan = try planned(configuration)
        #expect(plan.map(\.pools) == [["api"], ["api"], nil, nil])
        #expect(plan[0].ruleFiles?.map(\.path) == ["/hosts.map"] && plan[0].userLists?.map(\.name) == ["admins"])
        #expect(plan[2].ruleFiles == nil && plan[2].userLists == nil)
        var (index, changed) = (RuleIndex(configuration), configuration)
        changed.userLists?[0].users = []
        for content in ["a.test api\n", "a.test other\n"] {
            changed.ruleFiles?[1].content = content
            index.follow(changed)
            var first = PlannedListener(changed.listeners[0])
            index.complete(&first)
            #expect(first.ruleFiles?[0].content == content && first.userLists?[0].users == [])
            #expect(first.pools == [String(content.dropFirst(7).dropLast())])
        }
    }

    @Test
    func `A message carries a shared file or user list once`() throws {
        let plan = ProxyPlan(generation: 1, listeners: try planned(configuration))
        let frame = try ControlFrame(.plan, plan.withoutRepeatedFiles)
        let text = String(decoding: frame.payload, as: UTF8.self)
        #expect(text.ranges(of: "a.test api").count == 1 && text.ranges(of: "hunter2").count == 1)
        #expect(try frame.decode(ProxyPlan.self).withRepeatedFiles == plan)
    }

    @Test
    func `A pool follows the virtual IPs of the listeners that route to it`() throws {
        #expect(try planned(configuration).map(\.isPassive) == [nil, nil, true, nil])
        var local = configuration
        local.resources.removeLast()
        #expect(try planned(local)[2].isPassive == nil)

        var state = ClusterState(configuration: configuration)
        state.assignments["B"] = Assignment(node: NodeID(1), incarnation: 1, epoch: 7)
        var pool = PlannedListener(configuration.listeners[2])
        pool.listener.stick = Stickiness(.source)
        let entrances = RuleIndex(configuration).entrances(to: pool.listener).map { Set($0.binds) }
        ProxyView.follow(entrances, of: &pool, AddressHolders(state, seenFrom: NodeID(1)))
        #expect(pool.isPassive == nil && pool.stickEpoch == 7)
    }

    @Test
    func `A handover holds the listeners that route to a single writer`() throws {
        var changed = configuration
        changed.listeners[2].stick = Stickiness(.destination)
        changed.listeners[1][.useBackend] = ["other"]
        let status = ProxyStatus(
            generation: 1,
            threads: 1,
            residentBytes: 0,
            connections: 0,
            holdsLease: true,
            listeners: []
        )
        let plan = ProxyPlan(generation: 2, listeners: try planned(changed)).following(status)
        #expect(plan.listeners.map(\.isHeld) == [true, nil, true, nil])
    }

    @Test
    func `The proxy gets time to compile a large file for each listener`() throws {
        var large = configuration
        large.ruleFiles?[1].content = String(repeating: "#", count: 500_000)
        let extra = try ProxySupervisor.patience(for: planned(large)) - ProxySupervisor.patience(for: [])
        #expect(extra >= .seconds(4))
    }

    @Test
    func `Nodes whose files differ have different digests`() {
        var other = configuration
        other.ruleFiles?[0].content = "x"
        let digests = [configuration, other].map { configuration in
            var state = ClusterState(configuration: configuration)
            _ = state.apply(Command(change: .raiseLevel(3), proposedAt: 1))
            return WireCodec.digest(state)
        }
        #expect(digests[0] != digests[1])
    }
}
