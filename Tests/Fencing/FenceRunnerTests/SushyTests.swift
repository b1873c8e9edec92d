import CLinux
import FenceProtocol
import LinuxIO
import Primitives
import Processes
import TestSupport
import Testing

@testable import FenceRunner

/// The emulator of sushy-tools with a machine that takes one to eleven seconds for each change of its power.
final class SushyEmulator {
    static let machine = "11111111-2222-3333-4444-555555555501"

    /// Where it is; it comes by `pip install sushy-tools bcrypt`.
    static let program =
        Invocation.currentEnvironment()["HAVEN_SUSHY_EMULATOR"].flatMap { access($0, X_OK) == 0 ? $0 : nil }
        ?? Invocation.find("sushy-emulator")

    let port: UInt16
    let scratch: TemporaryDirectory
    private let process: ChildProcess

    init() throws {
        scratch = try TemporaryDirectory()
        try scratch.makeIdentity(for: "IP:127.0.0.1")
        let loopback = try #require(IPAddress("127.0.0.1"))
        let free = try StreamSocket.listen(on: Endpoint(address: loopback, port: 0), StreamSocket.ListenOptions())
        port = try #require(SocketAddress.local(of: free.number)?.endpoint?.port)
        _ = consume free
        // s3cret
        try scratch.write("htpasswd", "fence:$2b$04$v4Ww9VAvhV8nI4LMWWbnVOBLbVZrtsMG3azo2J6QHieLwIUWkKcDq\n")
        let machine =
            "{'uuid': '\(Self.machine)', 'name': 'n1', 'power_state': 'On', 'external_notifier': False, 'nics': []}"
        let settings = [
            "LISTEN_IP = '127.0.0.1'", "LISTEN_PORT = \(port)", "SSL_CERT = '\(scratch.path)/certificate'",
            "SSL_KEY = '\(scratch.path)/key'", "AUTH_FILE = '\(scratch.path)/htpasswd'", "FAKE_DRIVER = True",
            "STATE_DIR = '\(scratch.path)'", "FAKE_SYSTEMS = [\(machine)]",
        ]
        try scratch.write("conf", settings.map { "SUSHY_EMULATOR_\($0)\n" }.joined())
        var call = Invocation(try #require(Self.program), ["--config", "\(scratch.path)/conf"])
        call.leftovers = .kill
        process = try ChildProcess(call)
    }

    deinit { _ = try? process.stop(.kill) }

    func perform(_ task: PowerTask, password: String = "s3cret") throws -> NativeDevice.Outcome {
        let parameters = [
            "ip": "127.0.0.1", "ipport": "\(port)", "username": "fence", "password": password,
            "ssl_ca_file": "\(scratch.path)/certificate", "power_timeout": "30",
        ]
        return try NativeDevice.of(.redfish, parameters).perform(task)
    }
}

@Suite(
    .enabled(if: SushyEmulator.program != nil, "sushy-emulator is neither installed nor named by HAVEN_SUSHY_EMULATOR"),
    .timeLimit(.minutes(2))
)
struct SushyTests {
    @Test
    func `Off, proven, and on again`() throws {
        let emulator = try SushyEmulator()
        // It is not up yet: until it is, connections are refused.
        let check = try emulator.perform(.check)
        #expect(check.isOn == true, "\(check)")
        #expect(try emulator.perform(.off).isOn == false)
        #expect(try emulator.perform(.check).isOn == false)
        #expect(try emulator.perform(.on).isOn == true)
        #expect(try emulator.perform(.off, password: "wrong").reason?.contains("HTTP status 401") == true)
    }
}
