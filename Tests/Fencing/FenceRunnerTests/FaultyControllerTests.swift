import CLinux
import ClusterModel
import LinuxIO
import Primitives
import Processes
import SimulatedBMC
import TestSupport
import Testing

@testable import FenceRunner

/// A controller written by others, in Python, that is broken in the way that it is told.
private final class FaultyController {
    /// A program that takes `--port`, `--suites`, `--user NAME:PASSWORD:admin` and `--fault`.
    static let program = Invocation.currentEnvironment()["HAVEN_MINIBMC"] ?? (access(shared, F_OK) == 0 ? shared : nil)
    private static let shared = Checkout.shared + "/data/ipmi/minibmc.py"

    let port: UInt16
    private let process: ChildProcess

    init(suite: String, fault: String) throws {
        port = try freePort()
        let words = ["--port", "\(port)", "--suites", suite, "--user", "fence:s3cret:admin"]
        let program = try #require(Self.program)
        let faults = fault.split(separator: " ").flatMap { ["--fault", String($0)] }
        // The distribution's interpreter, which is the one that finds python3-cryptography.
        var call = Invocation("/usr/bin/python3", [program] + words + faults)
        call.leftovers = .kill
        process = try ChildProcess(call)
    }

    deinit { _ = try? process.stop(.kill) }
}

@Suite(.timeLimit(.minutes(3)))
struct FaultyControllerTests {
    /// Whether a machine is proven off in spite of it.
    private static let faults: [(String, Bool)] = [
        ("", true), ("drop=authcap:1", true), ("drop=open:1", true), ("drop=rakp1:1", true), ("drop=rakp3:1", true),
        ("noreply=rakp3:1", true), ("drop=cmd:02:1", true), ("noreply=cmd:02:1", true), ("dup", true),
        ("reorder", true), ("busy=2", true), ("off-delay=1", true), ("delay=0.2", true), ("bad-checksum", true),
        ("bad-rakp2-mac", false), ("bad-rakp4-mac", false), ("downgrade", false), ("wrong-sid", false),
        ("wrong-tag", false), ("v15-only", false), ("open-status=01", false), ("open-status=01 open-short", false),
        ("bad-authcode", false), ("bad-pad", false), ("plain-reply", false), ("unsigned-reply", false),
        ("same-seq", false), ("stuck", false),
        // No session lives long enough for both readings, and those of two sessions prove nothing.
        ("forget=2", false), ("forget=3", false),
    ]

    /// The same for the simulated BMC, which needs no outside data.
    private static let simulatedFaults: [(Set<Fault>, Bool)] = [
        ([], true), ([.drops(.capabilities, 1), .doubles], true), ([.losesAnswers(.open, 1)], true),
        ([.losesAnswers(.rakp1, 1)], true), ([.drops(.rakp3, 1), .reorders], true), ([.full(1)], true),
        ([.losesAnswers(.command(0x02), 1), .doubles], true), ([.busy(1), .slowOff(.seconds(1))], true),
        ([.comesBack(.milliseconds(500))], true), ([.wrongChecksum], true),
        ([.silent], false), ([.speaksFromElsewhere], false), ([.onlyIPMI15], false), ([.downgrades], false),
        ([.refusesOpen(0x04, short: true)], false), ([.zeroTag], false), ([.wrongSession], false),
        ([.forgesRAKP2], false), ([.forgesRAKP4], false), ([.wrongSignature], false), ([.wrongPadding], false),
        ([.plainAnswers], false), ([.unsignedAnswers], false), ([.sameSequence], false),
        ([.completes(0x02, with: 0xD4)], false), ([.completes(0x01, with: 0xFF)], false), ([.stuck, .doubles], false),
    ]

    @Test(arguments: ["17", "3"])
    func `Every fault of the simulated BMC ends as it has to`(suite: String) async throws {
        let loopback = try #require(IPAddress("127.0.0.1"))
        let servers = try Self.simulatedFaults.map { try SimulatedBMCServer(SimulatedBMC(faults: $0.0), at: loopback) }
        let ports = try servers.map { try #require($0.endpoint).port }
        try await fence(ports, suite: suite, expecting: Self.simulatedFaults.map { ("\($0.0)", $0.1) })
        for (server, (faults, isProven)) in zip(servers, Self.simulatedFaults) where isProven {
            let isOn = server.withController { $0.isOn(now: Clock.monotonic()) }
            #expect(!isOn, "\(faults)")
        }
    }

    @Test(
        .enabled(
            if: FaultyController.program != nil,
            "needs ../shared/data/ipmi/minibmc.py, or HAVEN_MINIBMC set to a copy of it"
        ),
        arguments: ["17", "3"]
    )
    func `Every fault ends as it has to`(suite: String) async throws {
        let controllers = try Self.faults.map { try FaultyController(suite: suite, fault: $0.0) }
        defer { withExtendedLifetime(controllers) {} }
        for controller in controllers { try waitForController(at: controller.port) }
        try await fence(controllers.map(\.port), suite: suite, expecting: Self.faults)
    }

    /// Fences through all BMCs at once; `faults` has the name and the expected verdict of each.
    private func fence(_ ports: [UInt16], suite: String, expecting faults: [(String, Bool)]) async throws {
        let stand = try Stand(searchPath: [])
        for (index, port) in ports.enumerated() {
            let device = FenceDevice(
                name: "bmc\(index)",
                agent: NativeAgent.ipmi.rawValue,
                parameters: ["ip": "127.0.0.1", "ipport": "\(port)", "username": "fence", "cipher": suite],
                secrets: ["password": Secret("s3cret")],
                targets: ["n1": ""]
            )
            var plan = FencingPlan(levels: [[device]])
            plan.fencedNodes = .off
            stand.runner.fence(FenceOrder(id: UInt64(index), node: "n1", plan: plan, timeout: .seconds(15)))
        }
        var ended = 0
        for await event in stand.events {
            guard case .ended(let index, let result) = event else { continue }
            let (fault, isProven) = faults[Int(index)]
            let wasProven = if case .verified = result { true } else { false }
            #expect(wasProven == isProven, "\(fault): \(result)")
            print("suite \(suite), \(fault.isEmpty ? "no fault" : fault): \(result)")
            ended += 1
            if ended == ports.count { break }
        }
    }
}
