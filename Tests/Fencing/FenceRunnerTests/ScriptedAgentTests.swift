import CLinux
import ClusterModel
import FenceProtocol
import OCF
import Primitives
import TestSupport
import Testing

@testable import FenceRunner

@Suite(.timeLimit(.minutes(1)))
struct ScriptedAgentTests {
    private let scratch: TemporaryDirectory
    private let stand: Stand

    init() throws {
        scratch = try TemporaryDirectory()
        try ScriptedAgent.install(in: scratch)
        stand = try Stand(searchPath: ["/nonexistent", scratch.path])
    }

    @Test
    func `Off is verified twice, then the node is powered on again`() async {
        let events = await stand.fence([ScriptedAgent.device(scratch)], powersOn: true)
        #expect(events.verifiedBy == "dev")
        #expect(events.last == .poweredOn(order: 1, failure: nil))
        #expect(scratch.read("log") == "off n1 plug-1\nstatus n1 plug-1\nstatus n1 plug-1\non n1 plug-1\n")
        #expect(await stand.power(ScriptedAgent.device(scratch)) == .on)
    }

    @Test
    func `A password is neither on the command line nor in the environment nor in an error`() async {
        let events = await stand.fence([ScriptedAgent.device(scratch, fault: "refuse")], seconds: 3)
        #expect(events.failure == "dev: off returned 1: login with **** was refused")
        #expect(scratch.read("seen").contains("fence_scripted"))
        #expect(!scratch.read("seen").contains("s3cret-Pw"))
    }

    @Test
    func `An agent that hangs is killed at the deadline with all its processes`() async throws {
        let events = await stand.fence([ScriptedAgent.device(scratch, fault: "hang")], seconds: 3)
        let reason = try #require(events.failure)
        #expect(reason.contains("off got no answer within"))
        let orphan = try #require(Int32(scratch.read("orphan").dropLast()))
        #expect(try await eventually { isGone(orphan) })
    }

    @Test
    func `Megabytes of output are survived`() async {
        let events = await stand.fence([ScriptedAgent.device(scratch, fault: "flood")])
        #expect(events.verifiedBy == "dev")
    }

    @Test
    func `An abort kills the agent that is still trying to power off`() async throws {
        let plan: FencingPlan = FencingPlan(levels: [[ScriptedAgent.device(scratch, fault: "hang")]])
        stand.runner.fence(FenceOrder(id: 1, node: "n1", plan: plan, timeout: .seconds(600)))
        try #require(try await eventually { scratch.read("orphan").hasSuffix("\n") })
        stand.runner.abort(order: 1)
        #expect(await stand.events.first { _ in true } == .ended(order: 1, .failed("cancelled: no longer needed")))
        // The device takes one request at a time, so it answers only once the agent is gone.
        #expect(await stand.power(ScriptedAgent.device(scratch)) == .on)
    }

    @Test
    func `A fence that is withdrawn before its agent runs never sends off`() async throws {
        // Until the file is there, the agent is still saying what it is.
        let description = "<resource-agent name='late'><actions><action name='off'/></actions></resource-agent>"
        let waiting = "#!/bin/sh\nread first\n[ \"$first\" = action=metadata ] || exec \(scratch.path)/late\n"
        try scratch.write(
            "fence_late",
            waiting + "read go <'\(scratch.path)/go'; echo \"\(description)\"\n",
            mode: 0o700
        )
        try scratch.write("late", "#!/bin/sh\necho sent >>'\(scratch.path)/log'\n", mode: 0o700)
        #expect(mkfifo("\(scratch.path)/go", 0o600) == 0)
        var device = ScriptedAgent.device(scratch)
        device.agent = "fence_late"
        let plan = FencingPlan(levels: [[device]])
        stand.runner.fence(FenceOrder(id: 1, node: "n1", plan: plan, timeout: .seconds(30)))
        stand.runner.withdraw(order: 1)
        // Opening it for writing waits for the agent, which waits for us.
        try scratch.write("go", "now\n")
        var reason: String?
        for await event in stand.events {
            reason = [event].failure
            break
        }
        #expect(try #require(reason).contains("off was not sent; cancelled"))
        #expect(scratch.read("log").isEmpty)
    }

    @Test(arguments: [
        ("strange", "off returned 77"), ("die", "off was killed by signal 9"),
        ("stuck", "the power came back on after off"),
    ])
    func `Anything but a verified off is a failure`(fault: String, words: String) async throws {
        let events = await stand.fence([ScriptedAgent.device(scratch, fault: fault)], seconds: 3)
        #expect(try #require(events.failure).contains(words))
    }

    @Test
    func `The second device is tried when the first fails`() async {
        let devices = [
            ScriptedAgent.device(scratch, name: "first", fault: "strange"),
            ScriptedAgent.device(scratch, name: "second"),
        ]
        #expect(await stand.fence(devices).verifiedBy == "second")
    }

    @Test
    func `What failed once is tried again within the time of the fence`() async {
        #expect(await stand.fence([ScriptedAgent.device(scratch, fault: "once")]).verifiedBy == "dev")
        #expect(scratch.read("log").hasPrefix("off n1 plug-1\noff n1 plug-1\nstatus"))
    }

    @Test
    func `Both outlets of a level go off before either is read, and both on again`() async {
        let devices = ["a", "b"].map { ScriptedAgent.device(scratch, name: $0) }
        let events = await stand.fence(FencingPlan(levels: [devices]))
        #expect(events.verifiedBy == "a+b" && events.last == .poweredOn(order: 1, failure: nil))
        let words = scratch.read("log").split(separator: "\n").compactMap { $0.split(separator: " ").first }
        #expect(words == ["off", "off", "status", "status", "status", "status", "on", "on"])
    }

    @Test
    func `A level of which one outlet fails is passed over, and what it left off is told`() async throws {
        let half = [
            ScriptedAgent.device(scratch, name: "a"), ScriptedAgent.device(scratch, name: "b", fault: "strange"),
        ]
        let last = ScriptedAgent.device(scratch, name: "last")
        #expect(await stand.fence(FencingPlan(levels: [half, [last]])).verifiedBy == "last")
        let reason = try #require(await stand.fence(FencingPlan(levels: [half]), seconds: 3).failure)
        #expect(reason == "b: off returned 77 (a switched off and stays off)")
    }

    @Test
    func `A check that hangs gives way to a fence by the same device, and says nothing about it`() async throws {
        let device = ScriptedAgent.device(scratch, fault: "hang")
        var good = device
        good.parameters["fault"] = "none"
        async let check = stand.check(device)
        #expect(try await eventually { !scratch.read("monitors").isEmpty })
        #expect(await stand.fence([good]).verifiedBy == "dev")
        guard case .failure(let failure) = await check else { return #expect(Bool(false)) }
        #expect(failure.kind == .gaveWay)
    }

    @Test
    func `The wait behind another check does not shorten a check's timeout`() async throws {
        var (first, second) = (ScriptedAgent.device(scratch, fault: "hang"), ScriptedAgent.device(scratch, fault: "hang"))
        (first.monitorTimeout, second.monitorTimeout) = (4000, 10_000)
        async let ahead = stand.check(first)
        #expect(try await eventually { !scratch.read("monitors").isEmpty })
        guard case .failure(let failure) = await stand.check(second) else { return #expect(Bool(false)) }
        let granted = try #require(failure.reason.firstMatch(of: /no answer within (\d+) ms/).flatMap { Int($0.1) })
        #expect(granted > 9000)
        _ = await ahead
    }

    @Test
    func `A device that does not know a node's outlet is found out by a check`() async throws {
        var device = ScriptedAgent.device(scratch, fault: "noplug")
        device.targets["n2"] = "plug-22"
        let report = try await stand.check(device, nodes: ["n1", "n2"]).get()
        #expect(report.powers["n1"] == .on)
        #expect(report.powers["n2"] == .unknown("status returned 1: no outlet plug-22"))
    }

    @Test
    func `A fence waits as long as the devices that are tried first say, and not at all for an operator`() {
        var devices = ["a", "b", "c"].map { ScriptedAgent.device(scratch, name: $0) }
        devices[0].delay = 2000
        (devices[1].delay, devices[1].longestDelay) = (3000, 5000)
        devices[2].delay = 60_000
        var plan = FencingPlan(levels: [[devices[0], devices[1]], [devices[2]]])
        plan.delay = .seconds(10)
        let drawn = (0..<200).map { _ in FenceWorker.delay(of: plan) }
        #expect(drawn.allSatisfy { $0 >= .seconds(13) && $0 <= .seconds(15) })
        #expect(Set(drawn).count > 1)
        plan.delay = nil
        #expect(FenceWorker.delay(of: plan) == .zero)
    }

    @Test
    func `Agents that are not there, and names that are paths, are refused by name`() async throws {
        var device = ScriptedAgent.device(scratch)
        device.agent = "fence_nowhere"
        let reason = try #require(await stand.fence([device]).failure)
        #expect(reason == "dev: the fence agent \"fence_nowhere\" was not found in /nonexistent, \(scratch.path)")
        device.agent = "../../bin/sh"
        #expect(try #require(await stand.fence([device]).failure).contains("was not found in"))
        #expect(await stand.fence([]).failure == "no fence device for this node")
    }

    @Test
    func `A check logs in and asks nothing of the power`() async {
        let passed = await stand.check(ScriptedAgent.device(scratch))
        #expect((try? passed.get()) != nil)
        #expect(scratch.read("log") == "monitor  \n")
        let refused = await stand.check(ScriptedAgent.device(scratch, fault: "refuse"))
        #expect(refused == .failure(FenceFailure("monitor returned 1: login with **** was refused")))
    }

    @Test
    func `An agent describes itself, again after it was replaced`() async throws {
        func describe() async throws -> AgentMetadata {
            try await withCheckedContinuation { continuation in
                stand.runner.describe(agent: ScriptedAgent.name) { continuation.resume(returning: $0) }
            }.get()
        }
        let first = try await describe()
        let device = ScriptedAgent.device(scratch)
        #expect(first.violations(of: device).map(\.text) == ["fence_scripted requires the parameter \"must\" ()"])
        try scratch.write("new", "#!/bin/sh\necho '<resource-agent name=\"newer\"/>'\n", mode: 0o700)
        #expect(rename("\(scratch.path)/new", "\(scratch.path)/\(ScriptedAgent.name)") == 0)
        let newer = try await describe()
        #expect(newer.name == "newer")
        #expect(newer.violations(of: device).map(\.text).suffix(2).allSatisfy { $0.hasSuffix("so it cannot fence") })
    }
}

/// Whether a process is gone, or dead and only waits to be collected.
private func isGone(_ pid: Int32) -> Bool {
    guard haven_kill(pid, 0) == 0 else { return true }
    return ProcessState(of: pid) == .dead
}
