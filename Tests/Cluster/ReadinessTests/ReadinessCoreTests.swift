import Balancing
import ClusterModel
import LoadBalancerModel
import Primitives
import Readiness
import ReplicatedState
import Testing

@Suite
struct ReadinessCoreTests {
    private var listener = Listener(name: "api", binds: [Endpoint(address: .unspecified, port: 80)], mode: .http)
    private var watch = ListenerWatch()
    private let unreachable = ListenerFault.noServer("it reaches no server of api")

    init() {
        listener.servers = [Server(name: "a", host: "a", port: 80)]
        listener.servers[0].check = ServerCheck()
    }

    private mutating func judge(
        _ status: ServerStatus,
        _ result: CheckResult?,
        at seconds: Int,
        node: NodeCondition = .available
    ) -> ListenerFault? {
        watch.judge([listener], now: .zero + .seconds(seconds)) { _ in (nil, [(status, node, result, 0, 0)]) }["api"]
    }

    @Test
    mutating func `A pool is uncertain before it fails and after it recovers`() {
        let faults = [
            judge(.up, nil, at: 0), judge(.up, .connected, at: 1), judge(.up, .refused, at: 20),
            judge(.down, .refused, at: 24),
            judge(.down, .connected, at: 30), judge(.up, .connected, at: 32), judge(.up, .connected, at: 40),
        ]
        #expect(faults == [.uncertain, nil, .uncertain, unreachable, .uncertain, .uncertain, nil])
    }

    @Test
    mutating func `With fall 1 the other nodes get time for their check`() {
        listener.servers[0].check?.fall = 1
        let faults = [judge(.up, .connected, at: 0)] + [20, 23, 24].map { judge(.down, .refused, at: $0) }
        #expect(faults == [nil, .uncertain, .uncertain, unreachable])
    }

    @Test
    mutating func `The loss of a server's node is no fault of this one`() {
        let faults = [0, 60].map { judge(.down, .refused, at: $0, node: .lost) }
        #expect(faults == [.uncertain, .uncertain])
    }

    /// One node, whose virtual IPs are named by their addresses; the wall clock starts at 0.
    private final class Host {
        var state = ClusterState(configuration: ClusterConfiguration(name: "site", nodes: []), level: 6)
        private var core = ReadinessCore()
        private let listener: RoutedListener

        init(_ listener: Listener, pools: [String] = [], addresses: [String] = ["10.0.0.1"]) throws {
            self.listener = (listener, [listener.name] + pools, false)
            state.configuration.resources = try addresses.map {
                Resource(name: $0, kind: .virtualIP(.init(address: try #require(IPAddress($0)), prefixLength: 24)))
            }
        }

        @discardableResult
        func report(
            _ fault: ListenerFault?,
            _ seen: ReadinessCore.Observations = .init(),
            at second: Int64
        ) -> HealthReport {
            var seen = seen
            seen.proxy = .running(fault.map { ["api": $0] } ?? [:], version: 1)
            let now = Instant.zero + .seconds(second)
            return core.report(
                seen,
                listeners: [listener],
                state: state,
                on: NodeID(1),
                now: now,
                wallClock: second * 1000
            )
        }
    }

    @Test
    func `A closed frontend takes its pools along, and a repeated failure is remembered for longer`() throws {
        let (host, v4) = (try Host(listener, pools: ["nova"], addresses: ["10.0.0.1", "fd00::1"]), "10.0.0.1")
        func faults(_ fault: ListenerFault?, at second: Int64) -> [ResourceName: NodeReadiness.Faults] {
            host.report(fault, at: second).readiness.listeners
        }
        #expect(faults(.notListening("no file"), at: 0).mapValues(\.failed) == [v4: ["api", "nova"]])
        #expect([1, 5, 7].map { faults(nil, at: $0)[v4]?.uncertain } == [["api", "nova"], ["api", "nova"], nil])
        #expect(faults(unreachable, at: 10)[v4]?.failed == ["api"])
        #expect([11, 100].map { faults(.uncertain, at: $0)[v4]?.recovering } == [["api"], ["api"]])
        #expect(host.report(nil, at: 111).holds == [Hold(.recentFailure, on: NodeID(1), v4, for: .seconds(141))])
        #expect([111, 140, 142].map { faults(nil, at: $0)[v4]?.recovering } == [["api"], ["api"], nil])
        #expect(host.report(nil, at: 142).holds == nil)
    }

    @Test(arguments: [true, false])
    func `After a script has stopped keepalived, the node takes nothing back until it has served`(resigns: Bool) throws
    {
        let host = try Host(listener)
        host.state.configuration.checks = [NodeCheck(name: "nginx", resources: ["10.0.0.1"])]
        func report(_ state: NodeCheckState, at second: Int64, serves: Bool = false) -> HealthReport {
            host.state.assignments["10.0.0.1"] = Assignment(node: NodeID(serves ? 1 : 2), incarnation: 1, epoch: 1)
            var seen = ReadinessCore.Observations()
            seen.checks = ["nginx": state]
            return host.report(nil, seen, at: second)
        }
        #expect(report(.failed("", hasResigned: resigns), at: 0, serves: true).readiness.checks.failed == ["nginx"])
        #expect(report(.passing, at: 10).readiness.checks.recovering == ["nginx"])
        let later = report(.passing, at: 86_400)
        #expect(later.readiness.checks == .init(recovering: resigns ? ["nginx"] : []))
        #expect(later.holds == (resigns ? [Hold(.resigned, on: NodeID(1), "nginx")] : nil))
        #expect(report(.passing, at: 86_401, serves: true).readiness.checks.all.isEmpty)
        #expect(report(.passing, at: 86_402).readiness.checks.all.isEmpty)
    }

    @Test
    func `An instance of a cloned address returns although its script has stopped keepalived`() throws {
        let host = try Host(listener)
        host.state.configuration.checks = [NodeCheck(name: "nginx", resources: ["10.0.0.1"])]
        host.state.configuration.clones = [ResourceClone(of: "10.0.0.1")]
        func faults(_ state: NodeCheckState, at second: Int64) -> Set<String> {
            var seen = ReadinessCore.Observations()
            seen.checks = ["nginx": state]
            return host.report(nil, seen, at: second).readiness.checks.all
        }
        #expect(faults(.failed("", hasResigned: true), at: 0) == ["nginx"])
        #expect(faults(.passing, at: 10) == ["nginx"] && faults(.passing, at: 86_400).isEmpty)
    }

    @Test
    func `A node that was cut off is uncertain until its servers can have risen`() throws {
        let host = try Host(listener)
        host.report(nil, .init(isIsolated: true), at: 0)
        let holds = host.report(nil, at: 0).holds
        #expect(holds == [Hold(.recheck, on: NodeID(1), "10.0.0.1", for: .seconds(6))])
        let uncertain = [0, 5, 6].map { host.report(nil, at: $0).readiness.listeners["10.0.0.1"]?.uncertain }
        #expect(uncertain == [["api"], ["api"], nil])
    }

    @Test
    mutating func `Clients that keep failing are noticed without checks`() {
        listener.servers[0].check = nil
        let faults = (1...4).map { (second: UInt64) in
            let server: ListenerWatch.Reading = (.up, .available, nil, second == 4 ? 1 : 0, second)
            return watch.judge([listener], now: .zero + .seconds(second)) { _ in (nil, [server]) }["api"]
        }
        #expect(faults == [nil, nil, .clientsFail, nil])
    }

    @Test
    func `After the carrier of one address returns, its pools are uncertain for a round of checks`() throws {
        let host = try Host(listener, addresses: ["10.0.0.1", "10.0.1.1"])
        #expect(host.report(nil, .init(obstructed: ["10.0.0.1"]), at: 0).holds == nil)
        let uncertain = [0, 5, 7].map { host.report(nil, at: $0).readiness.listeners.mapValues(\.uncertain) }
        #expect(uncertain == [["10.0.0.1": ["api"]], ["10.0.0.1": ["api"]], [:]])
    }

    @Test
    mutating func `A pool that came close to failing stays uncertain while other nodes may have it down`() {
        let faults = [judge(.up, .refused, at: 20), judge(.up, .connected, at: 22), judge(.up, .connected, at: 26)]
        #expect(faults == [.uncertain, .uncertain, nil])
    }

    @Test
    mutating func `The other nodes get time to see that the last working server has left`() {
        listener.servers.append(Server(name: "b", host: "b", port: 80))
        let faults = [0, 20, 21, 26].map { second in
            let other: ListenerWatch.Reading = second == 0 ? (.up, .available, nil, 0, 0) : (.down, .lost, nil, 0, 0)
            return watch.judge([listener], now: .zero + .seconds(second)) { _ in
                (nil, [(.down, .available, .refused, 0, 0), other])
            }["api"]
        }
        #expect(faults == [nil, .uncertain, .uncertain, unreachable])
    }
}
