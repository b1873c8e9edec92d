import Balancing
import ClusterModel
import LoadBalancerModel
import NodeChecks
import Primitives
import ProxyControl
import ReplicatedState
import Testing

@testable import ClusterAgent

@Suite
struct ReadinessTests {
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
        var report = ListenerStatus(name: "api")
        let check = result.map { CheckReport(result: $0, milliseconds: 1) }
        report.servers = [ServerReport(name: "a", status: status, node: node, since: 0, lastCheck: check)]
        return watch.judge([listener], [report], failedBinds: [], now: .zero + .seconds(seconds))["api"]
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

    @Test
    func `A prompt restart of the proxy is no failure, and repeated ones add up`() {
        var state = ProxyState()
        for time in [0, 500] { state.noteFailure(now: .zero + .milliseconds(time)) }
        #expect(state.condition(now: .zero + .milliseconds(700)) == .unknown)
        #expect(state.condition(now: .zero + .seconds(1)) == .down("haven-proxy is not running"))
    }

    @Test
    func `A starved proxy is down until it answers, and stays down if it is killed instead`() {
        var state = ProxyState()
        let now = Instant.zero + .seconds(100)
        (state.isRunning, state.judged) = (true, .running([:], version: 7))
        state.isStarved = true
        #expect(state.condition(now: now) == .down("haven-proxy is starved of CPU time"))
        #expect(state.findings(now: now, wallClock: 0).map(\.message) == ["haven-proxy is starved of CPU time"])
        state.isStarved = false
        #expect(state.condition(now: now) == .running([:], version: 7))
        #expect(state.findings(now: now, wallClock: 0).isEmpty)
        state.isStarved = true
        state.noteFailure(now: now, isHang: true)
        #expect(state.condition(now: now) == .down("haven-proxy is not running"))
    }

    @Test
    func `After a hang, the first failed restart counts at once`() {
        var state = ProxyState()
        state.noteFailure(now: .zero + .seconds(5), isHang: true)
        let soon = Instant.zero + .milliseconds(5050)
        #expect(state.condition(now: soon) == .unknown)
        state.noteFailure(now: soon)
        #expect(state.condition(now: soon) == .down("haven-proxy is not running"))
    }

    @Test
    func `A closed frontend takes its pools along, and a repeated failure is remembered for longer`() throws {
        var (tracker, planned) = (ReadinessTracker(), PlannedListener(listener, virtualBinds: [], nodes: [:]))
        planned.pools = ["nova"]
        let resources = try [("v4", "10.0.0.1"), ("v6", "fd00::1")].map { name, text in
            Resource(name: name, kind: .virtualIP(.init(address: try #require(IPAddress(text)), prefixLength: 24)))
        }
        func faults(_ fault: ListenerFault?, at seconds: Int) -> [ResourceName: NodeReadiness.Faults] {
            let condition = ProxyCondition.running(fault.map { ["api": $0] } ?? [:], version: 1)
            return tracker.readiness(
                condition,
                checks: [:],
                planned: [planned],
                resources: resources,
                now: .zero + .seconds(seconds)
            ).listeners
        }
        #expect(faults(.notListening("no file"), at: 0).mapValues(\.failed) == ["v4": ["api", "nova"]])
        #expect([1, 5, 7].map { faults(nil, at: $0)["v4"]?.uncertain } == [["api", "nova"], ["api", "nova"], nil])
        #expect(faults(unreachable, at: 10)["v4"]?.failed == ["api"])
        #expect([11, 100].map { faults(.uncertain, at: $0)["v4"]?.recovering } == [["api"], ["api"]])
        #expect([111, 140, 142].map { faults(nil, at: $0)["v4"]?.recovering } == [["api"], ["api"], nil])
    }

    @Test(arguments: [true, false])
    func `After a script has stopped keepalived, the node takes nothing back until it has served`(resigns: Bool) {
        var (tracker, configuration) = (ReadinessTracker(), ClusterConfiguration(name: "site", nodes: []))
        configuration.resources = [Resource(name: "web", kind: .process(.init(command: ["/bin/web"])))]
        configuration.checks = [NodeCheck(name: "nginx", resources: ["web"])]
        func faults(_ state: NodeCheckState, at seconds: Int, serves: Bool = false) -> NodeReadiness.Faults {
            tracker.noteChecks(["nginx": state], in: configuration) { serves && $0 == "web" }
            let now: Instant = .zero + .seconds(seconds)
            return tracker.readiness(.unknown, checks: ["nginx": state], planned: [], resources: [], now: now).checks
        }
        #expect(faults(resigns ? .resigned : .failed("exit code 1"), at: 0, serves: true).failed == ["nginx"])
        #expect(faults(.passing, at: 10).recovering == ["nginx"])
        let later = faults(.passing, at: 86_400)
        #expect(later.recovering == (resigns ? ["nginx"] : []) && later.failed.isEmpty && later.uncertain.isEmpty)
        #expect(faults(.passing, at: 86_401, serves: true).all.isEmpty)
        #expect(faults(.passing, at: 86_402).all.isEmpty)
    }

    @Test
    func `A node that was cut off is uncertain until its servers can have risen`() throws {
        var tracker = ReadinessTracker()
        let vip = Resource(
            name: "vip",
            kind: .virtualIP(.init(address: try #require(IPAddress("10.0.0.1")), prefixLength: 24))
        )
        let planned = [PlannedListener(listener, virtualBinds: [], nodes: [:])]
        tracker.noteIsolation(now: .zero)
        let uncertain = [0, 5, 6].map {
            tracker.readiness(
                .running([:], version: 1),
                checks: [:],
                planned: planned,
                resources: [vip],
                now: .zero + .seconds($0)
            ).listeners["vip"]?.uncertain
        }
        #expect(uncertain == [["api"], ["api"], nil])
    }

    @Test
    mutating func `Clients that keep failing are noticed without checks`() {
        listener.servers[0].check = nil
        var report = ListenerStatus(name: "api")
        report.servers = [ServerReport(name: "a", status: .up, node: .available, since: 0, lastCheck: nil)]
        let faults = (1...4).map { second in
            report.servers[0].connectFailures += 1
            if second == 4 { report.servers[0].requests += 1 }
            return watch.judge([listener], [report], failedBinds: [], now: .zero + .seconds(second))["api"]
        }
        #expect(faults == [nil, nil, .clientsFail, nil])
    }

    @Test
    func `Servers count as unreachable only after a check with the carrier back`() throws {
        var tracker = ReadinessTracker()
        let addresses = try ["10.0.0.1", "10.0.1.1"].map {
            Resource(name: $0, kind: .virtualIP(.init(address: try #require(IPAddress($0)), prefixLength: 24)))
        }
        tracker.noteObstacles(of: ["10.0.0.1"], now: .zero)
        let failing = [0, 4, 7].map {
            tracker.readiness(
                .running(["api": unreachable], version: 1),
                checks: [:],
                planned: [PlannedListener(listener)],
                resources: addresses,
                now: .zero + .seconds($0)
            ).listeners.filter { $1.failed == ["api"] }.keys.sorted()
        }
        #expect(failing == [["10.0.1.1"], ["10.0.1.1"], ["10.0.0.1", "10.0.1.1"]])
    }
}
