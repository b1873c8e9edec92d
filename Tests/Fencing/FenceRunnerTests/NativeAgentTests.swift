import CLinux
import FenceProtocol
import Foundation
import LinuxIO
import OCF
import Primitives
import Processes
import SimulatedBMC
import TestSupport
import Testing

@testable import FenceRunner

/// The programs of our fence agents as they were built beside these tests.
enum AgentProgram {
    static let directory: String = BuiltPrograms.directory

    static let areBuilt = NativeAgent.allCases.allSatisfy { access("\(directory)/\($0.rawValue)", X_OK) == 0 }
    static let condition: Comment = "needs fence_haven_ipmi and fence_haven_redfish beside the tests"

    /// Runs an agent as Pacemaker does: parameters on standard input.
    static func run(_ program: String, _ lines: [String], words: [String] = []) throws -> RunResult {
        var call = Invocation(program, words)
        call.environment = ["PATH": Invocation.searchPath, "LC_ALL": "C", "PYTHONWARNINGS": "ignore"]
        call.input = .bytes(Array(lines.joined(separator: "\n").utf8))
        return try ChildProcess.run(call, timeout: .seconds(50))
    }

    static func run(_ lines: [String], words: [String] = [], by agent: NativeAgent = .ipmi) throws -> RunResult {
        try run("\(directory)/\(agent.rawValue)", lines, words: words)
    }
}

@Suite(.enabled(if: AgentProgram.areBuilt, AgentProgram.condition), .timeLimit(.minutes(2)))
struct NativeAgentTests {
    private let server: SimulatedBMCServer
    private let lines: [String]

    init() throws {
        server = try SimulatedBMCServer(SimulatedBMC(), at: #require(IPAddress("127.0.0.1")))
        let port = try #require(server.endpoint?.port)
        lines = ["# comment", "ip=127.0.0.1", "ipport=\(port)", "username=fence", "password=s3cret", "unknown=x=y", ""]
    }

    @Test
    func `Exit codes and words are those of the API`() throws {
        let steps: [(String, Int32, String)] = [
            ("monitor", 0, ""), ("status", 0, "Status: ON\n"), ("off", 0, "Success: Powered OFF\n"),
            ("status", 2, "Status: OFF\n"), ("on", 0, "Success: Powered ON\n"), ("reboot", 0, "Success: Rebooted\n"),
            ("diag", 0, "Success: Diagnostic interrupt sent\n"), ("validate-all", 0, ""), ("list", 0, "N/A\n"),
        ]
        for (action, code, output) in steps {
            // No line break at the end.
            let result = try AgentProgram.run(lines + ["action=\(action)"])
            #expect(result.exit == .exited(code: code), "\(action): \(result.errors.text)")
            #expect(result.output.text == output)
        }
        let carriedOut = server.withController { $0.carriedOut }
        #expect(carriedOut == [[2, 0], [2, 1], [2, 0], [2, 1], [2, 4]])
    }

    @Test
    func `A password is taken from standard input, a file or a program, and from no command line`() throws {
        let scratch = try TemporaryDirectory()
        try scratch.write("password", "s3cret\n", mode: 0o600)
        try scratch.write("script", "#!/bin/sh\necho s3cret\n", mode: 0o700)
        let port = try #require(server.endpoint?.port)
        let words = ["-ostatus", "--ip=127.0.0.1", "-u\(port)", "--username", "fence", "-C", "3", "--lanplus", "-v"]
        for source in ["--password-file=\(scratch.path)/password", "-S\(scratch.path)/script"] {
            let result = try AgentProgram.run([], words: words + [source])
            #expect(result.exit == .exited(code: 0), "\(result.errors.text)")
            #expect(result.output.text.contains("00112233445566778899aabbccddeeff, cipher suite 3"))
        }
        for refused in [["-ps3cret"], ["--password=s3cret"], ["--passwd", "s3cret"], ["--hexadecimal-kg=s3cret"]] {
            let result = try AgentProgram.run([], words: words + refused)
            #expect(result.exit == .exited(code: 1))
            #expect(result.errors.text.contains("not accepted on the command line"))
            #expect(!result.errors.text.contains("s3cret"))
        }
    }

    @Test
    func `What cannot work is refused in words`() throws {
        for (line, words) in [
            ("password=wrong", "wrong password"), ("cipher=0", "other cipher suites are insecure"),
            ("lanplus=0", "IPMI 1.5"),
            ("method=cycle", "never confirms that the node is off"), ("action=cycle", "unrecognised action"),
            ("ip=", "ip is missing"),
            ("power_timeout=soon", "number of seconds"),
        ] {
            let result = try AgentProgram.run(lines + ["action=off", line])
            #expect(result.exit == .exited(code: 1), "\(line)")
            #expect(result.errors.text.contains(words), "\(line): \(result.errors.text)")
        }
        #expect(server.withController { $0.carriedOut }.isEmpty)
    }

    @Test
    func `The one for Redfish does the same`() throws {
        let stand = try ServiceStand()
        let port = "\(stand.port)"
        let lines = [
            "ip=127.0.0.1", "ipport=\(port)", "login=fence", "passwd=s3cret", "ssl_ca_file=\(stand.authority)",
        ]
        let steps: [(String, Int32, String)] = [
            ("monitor", 0, ""), ("status", 0, "Status: ON\n"), ("off", 0, "Success: Powered OFF\n"),
            ("status", 2, "Status: OFF\n"), ("reboot", 0, "Success: Rebooted\n"), ("list", 0, "N/A\n"),
        ]
        for (action, code, output) in steps {
            let result = try AgentProgram.run(lines + ["action=\(action)"], by: .redfish)
            #expect(result.exit == .exited(code: code), "\(action): \(result.errors.text)")
            #expect(result.output.text == output)
        }
        #expect(stand.carriedOut == ["1 ForceOff", "1 ForceOff", "1 On"])
        for (line, words) in [
            ("passwd=wrong", "HTTP status 401"), ("ssl_ca_file=", "trust it with ssl_fingerprint="),
            ("uuid=00112233445566778899aabbccddee00", "set uuid=00112233-4455-6677-8899-aabbccddeeff"),
        ] {
            let result = try AgentProgram.run(lines + ["action=off", line], by: .redfish)
            #expect(result.exit == .exited(code: 1), "\(line)")
            #expect(result.errors.text.contains(words), "\(line): \(result.errors.text)")
        }
    }

    private static let schema = "/usr/share/cluster/relaxng/metadata.rng"

    @Test(
        .enabled(
            if: access(schema, R_OK) == 0 && Invocation.find("xmllint") != nil,
            "needs the packages fence-agents and libxml2-utils"
        ),
        arguments: [
            (NativeAgent.ipmi, "/usr/sbin/fence_ipmilan", ["password_file", "guid"]),
            (.redfish, "/usr/sbin/fence_redfish", ["password_file", "uuid", "ssl_fingerprint", "ssl_ca_file"]),
        ]
    )
    func `Metadata is valid, with the names of the distribution's agent`(
        agent: NativeAgent,
        peer: String,
        more: [String]
    ) throws {
        let text = try AgentProgram.run(["action=metadata"], by: agent).output.text
        let own = try AgentMetadata(parsing: Array(text.utf8))
        #expect(own.name == agent.rawValue)
        #expect(own.parameter("action")?.defaultValue == "reboot")
        let xmllint = try #require(Invocation.find("xmllint"))
        let check = try AgentProgram.run(xmllint, [text], words: ["--noout", "--relaxng", Self.schema, "-"])
        #expect(check.isSuccess, "\(check.errors.text)")
        let other = try AgentMetadata(parsing: AgentProgram.run(peer, ["action=metadata"]).output.bytes)
        let names = Set(other.parameters.map(\.name))
        #expect(own.parameters.map(\.name).filter { !names.contains($0) && $0 != "option" } == more)
    }
}

/// Against OpenIPMI's simulator, which knows nothing of suite 17, beside Debian's agent.
@Suite(.enabled(if: isInstalled, "ipmi_sim or fence_ipmilan is not installed"), .timeLimit(.minutes(2)))
struct NativeInteroperationTests {
    @Test
    func `Off, proven, and on again`() throws {
        let scratch = try TemporaryDirectory()
        let controller = try SimulatedController(scratch)
        let address = try #require(Endpoint("127.0.0.1:\(controller.port)"))
        let device = try NativeDevice.ipmi(address)
        var times: [Int64] = []
        for task in [PowerTask.check, .off] {
            let began = Clock.monotonic()
            #expect(try device.perform(task).isOn == (task == .check))
            times.append((Clock.monotonic() - began).milliseconds)
        }
        #expect(scratch.read("power") == "0\n")
        print("ipmi_sim: check \(times[0]) ms, off and proof \(times[1]) ms")
        #expect(try device.perform(.on).isOn == true)
        let old = try NativeDevice.ipmi(address, ["cipher": "17"]).perform(.check)
        #expect(old.reason?.contains("none of the allowed cipher suites") == true)
    }

    @Test(.enabled(if: AgentProgram.areBuilt, AgentProgram.condition))
    func `Exit codes are those of fence_ipmilan`() throws {
        let scratch = try TemporaryDirectory()
        let controller = try SimulatedController(scratch)
        let lines = [
            "ip=127.0.0.1", "ipport=\(controller.port)", "username=fence", "password=s3cret", "lanplus=1", "cipher=3",
            "power_wait=0",
        ]
        for action in ["monitor", "status", "off", "status", "off", "on", "status", "reboot"] {
            let before = scratch.read("power")
            let theirs = try AgentProgram.run("/usr/sbin/fence_ipmilan", lines + ["action=\(action)"])
            let after = scratch.read("power")
            try scratch.write("power", before)
            let ours = try AgentProgram.run(lines + ["action=\(action)"])
            #expect(ours.exit == theirs.exit, "\(action): \(ours.errors.text)")
            #expect(scratch.read("power") == after, "\(action)")
        }
    }
}
