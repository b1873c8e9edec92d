import CLinux
import ClusterModel
import ClusterSetup
import Foundation
import LinuxIO
import Logging
import NodeChecks
import Primitives
import TestSupport
import Testing

@testable import ClusterAgent

@Suite
struct NodeCheckRunnerTests {
    private var cluster = ClusterConfiguration(name: "c", nodes: [Node(id: NodeID(1), name: "a", addresses: [])])

    private func check(_ arguments: String..., name: String = "c") throws -> NodeCheck {
        try NodeCheck(name: name, resources: ["VIP"]).applying(arguments)
    }

    private func at(_ milliseconds: Int) -> Instant { Instant(nanoseconds: Int64(milliseconds) * 1_000_000) }

    @Test(arguments: [
        ("fall=3", "+--+---", "+?????-"), ("fall=3", "+--+++", "+????+"), ("rise=3", "---++-+++", "??-??-??+"),
        ("reverse=true", "-+++", "+??-"),
    ])
    func `Runs are counted by rise and fall`(option: String, runs: String, expected: String) throws {
        var tracker = CheckTracker(try check(option))
        let states = runs.enumerated().map { index, run in
            tracker.record(run == "+" ? .passed : .failed("x"), now: at(2000 * index))
            return tracker.state == .passing ? "+" : tracker.state == .uncertain ? "?" : "-"
        }
        #expect(states.joined() == expected)
    }

    @Test(arguments: [100, 1000, 1900])
    func `A shared fault never leaves one node passing and another failed`(offset: Int) throws {
        var trackers = [CheckTracker](repeating: CheckTracker(try check("rise=1", "fall=1")), count: 2)
        for time in stride(from: 0, to: 20_000, by: 100) {
            for (node, phase) in [0, offset].enumerated() {
                if time % 2000 == phase {
                    trackers[node].record((4000..<12_000).contains(time) ? .failed("x") : .passed, now: at(time))
                }
                trackers[node].advance(now: at(time))
            }
            #expect(Set(trackers.map(\.state)) != [.passing, .failed("x")])
            if time == 6400 || time == 6500 { #expect(trackers[0].state == (time == 6500 ? .failed("x") : .uncertain)) }
        }
        #expect(trackers.allSatisfy { $0.state == .passing })
    }

    @Test
    mutating func `Notify commands run once for each state, with keepalived's arguments`() throws {
        cluster.checks = [try check(), try check("weight=-200", name: "w")]
        cluster.locations = [LocationConstraint(id: "l", resource: "VIP", node: "a", score: Score(15_000))]
        let script = try NotifyScript(name: "VI", resources: ["VIP"]).applying(["command=any", "master=up"])
        var tracker = NotifyTracker(script, in: cluster, node: NodeID(1), former: nil)
        func step(_ state: NotifyState?, _ results: [String: NodeCheckState] = [:], hasLeft: Bool = false) -> String {
            tracker.advance(resources: state.map { ["VIP": $0] } ?? [:], results: results, hasLeft: hasLeft).joined()
                .joined(separator: " ")
        }
        #expect(step(.master) == "up any INSTANCE VI MASTER 150")
        #expect(step(nil) + step(.master, ["c": .failed("")]) == "")
        #expect(step(.backup, ["c": .failed("")]) == "any INSTANCE VI FAULT 150")
        #expect(step(.backup, ["c": .uncertain]) == "")
        #expect(step(.backup, ["w": .failed("")]) == "any INSTANCE VI BACKUP 148")
        #expect(step(.backup, hasLeft: true) == "any INSTANCE VI STOP 150")
    }

    @Test
    mutating func `The service runs checks and notify scripts`() throws {
        let listener = try StreamSocket.listen(
            on: Endpoint(address: try #require(IPAddress("127.0.0.1")), port: 0),
            .init()
        )
        let open = "127.0.0.1:\(SocketAddress.local(of: listener.number)?.endpoint?.port ?? 0)"
        let directory = try TemporaryDirectory()
        let script = directory.path + "/check"
        try "stop() { /no/init.d/keepalived stop; }\n[ $1 = down ] && (stop)".write(
            toFile: script,
            atomically: true,
            encoding: .utf8
        )
        let stopped = NodeCheckState.failed("the script tried to stop keepalived", hasResigned: true)
        let cases: [([String], NodeCheckState)] = [
            (["command=\(script) down", "fail-on=keepalived-stop", "fall=1000"], stopped),
            (["command=sh -c 'kill $(cat /no/keepalived.pid)'", "fail-on=either", "reverse=true"], stopped),
            (["command=\(script) up", "fail-on=keepalived-stop"], .passing),
            (["command=sh \(script) up", "fail-on=either"], .failed("exit code 1")),
            (["command=/no/script", "fail-on=keepalived-stop"], .failed("exit code 127")),
            (["command=true"], .passing), (["command=sh -c 'echo hunter2; exit 3'"], .failed("exit code 3")),
            (["command=sleep 60", "timeout=100ms"], .failed("timed out")),
            (["command=sleep 60", "timeout=100ms", "reverse=true"], .failed("timed out")),
            (["command=sh -c no-such-program", "reverse=true"], .failed("exit code 127")),
            (["command=no-such-program", "reverse=true"], .failed("the program is not installed")),
            (["command=true", "user=no-such-user"], .failed("the user does not exist")),
            (["tcp=\(open)"], .passing), (["http=http://\(open)/", "timeout=200ms"], .failed("timed out")),
        ]
        cluster.checks = try cases.enumerated().map {
            try check("interval=200ms", "timeout=30s", name: "\($0)").applying($1.0)
        }
        cluster.notifyScripts = [
            try NotifyScript(name: "VI", resources: ["VIP"]).applying([
                "command=sh -c 'echo $3 >>$0' \(directory)/notify"
            ])
        ]
        let paths = AgentPaths(state: directory.path, run: directory.path)
        let (service, configuration) = (
            try NodeCheckService(node: NodeID(1), paths: paths, log: Logger(label: "test")), cluster
        )
        #expect(service.states == ["*": .uncertain])
        service.follow(configuration, version: 1) { _ in .master }
        let expected = Dictionary(uniqueKeysWithValues: cases.enumerated().map { ("\($0)", $1.1) })
        #expect(eventually { service.states == expected })
        #expect(service.states == expected)
        service.follow(configuration, version: 2) { _ in .backup }
        #expect(eventually { directory.read("notify").contains("FAULT") })
        #expect(service.states == expected)
        service.shutDown(hasLeft: true)
        #expect(eventually { directory.read("notify").contains("STOP") })
        #expect(directory.read("notify") == "MASTER\nFAULT\nSTOP\n")
        _ = consume listener
    }

    @Test(arguments: [
        (NotifyRecord.master, NotifyState.master, ""), (.standby, .backup, ""), (.standby, .fault, ""),
        (.standby, .master, "MASTER\n"), (.master, .backup, "BACKUP\n"), (.backup, .fault, "FAULT\n"),
    ])
    mutating func `A takeover or a restart is no transition`(
        record: NotifyRecord,
        state: NotifyState,
        runs: String
    ) throws {
        let directory = try TemporaryDirectory()
        let paths = AgentPaths(state: directory.path, run: directory.path)
        let records = NotifyRecords(paths)
        for name in ["VI", "deleted"] { try records.write(record, for: name) }
        cluster.notifyScripts = [
            try NotifyScript(name: "VI", resources: ["VIP"]).applying([
                "command=sh -c 'echo $3 >>$0' \(directory)/notify"
            ])
        ]
        let configuration = cluster
        for _ in 1...2 {
            let service = try NodeCheckService(node: NodeID(1), paths: paths, log: Logger(label: "test"))
            service.follow(configuration, version: 1) { _ in state }
            #expect(eventually { records.read("VI")?.rawValue == state.rawValue && records.names == ["VI"] })
            service.shutDown(hasLeft: false)
            #expect(directory.read("notify") == runs)
        }
    }

    @Test(arguments: [("VIP", "a", false), ("VIP", "b", true), ("other", "b", false)])
    mutating func `A resumed master runs again only after another node had its address`(
        resource: String,
        node: String,
        runs: Bool
    ) throws {
        let address = VirtualIP(address: try #require(IPAddress("10.0.0.30")), prefixLength: 24)
        cluster.resources = [Resource(name: "VIP", kind: .virtualIP(address))]
        let script = try NotifyScript(name: "VI", resources: ["VIP"]).applying(["master=up"])
        var tracker = NotifyTracker(script, in: cluster, node: NodeID(1), former: nil)
        tracker.resume(from: .master)
        tracker.reconsider(formerHolders: [resource: [node]])
        let commands = tracker.advance(resources: ["VIP": .master], results: [:], hasLeft: false)
        #expect(commands == (runs ? [["up"]] : []))
    }

    @Test(arguments: [("VIP", NotifyState.master, [["up"]]), ("Other", .master, []), ("VIP", .backup, [])])
    mutating func `A master repeats its commands once when its address returns`(
        address: String,
        state: NotifyState,
        expected: [[String]]
    ) throws {
        let virtual = VirtualIP(address: try #require(IPAddress("10.0.0.30")), prefixLength: 24)
        cluster.resources = [Resource(name: "VIP", kind: .virtualIP(virtual))]
        let script = try NotifyScript(name: "VI", resources: ["VIP"]).applying(["master=up", "backup=down"])
        var tracker = NotifyTracker(script, in: cluster, node: NodeID(1), former: nil)
        _ = tracker.advance(resources: ["VIP": state], results: [:], hasLeft: false)
        tracker.addressReturned(address)
        let runs = (0..<2).map { _ in tracker.advance(resources: ["VIP": state], results: [:], hasLeft: false) }
        #expect(runs == [expected, []])
    }

    @Test
    func `A resource that is added to a master counts once it has started`() throws {
        func tracker(_ names: [ResourceName], after former: NotifyTracker?) throws -> NotifyTracker {
            let script = try NotifyScript(name: "VI", resources: names).applying(["master=up", "backup=down"])
            return NotifyTracker(script, in: cluster, node: NodeID(1), former: former)
        }
        var present = try tracker(["A"], after: nil)
        func step(_ added: NotifyState) -> [[String]] {
            present.advance(resources: ["A": .master, "B": added], results: [:], hasLeft: false)
        }
        #expect(step(.backup) == [["up"]])
        present = try tracker(["A", "B"], after: present)
        #expect([step(.backup), step(.master), step(.backup)] == [[], [], [["down"]]])
    }
}
