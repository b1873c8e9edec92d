import CLinux
import FenceProtocol
import LinuxIO
import Primitives
import Processes
import Redfish
import SimulatedRedfish
import Supervision
import TestSupport
import Testing

@testable import FenceRunner

extension TemporaryDirectory {
    /// Makes a certificate that signs itself, and its key; the file `identity` holds both.
    func makeIdentity(for names: String) throws {
        let words =
            ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"]
            + ["-subj", "/CN=bmc", "-addext", "subjectAltName=\(names)"]
            + ["-keyout", "\(path)/key", "-out", "\(path)/certificate"]
        let made = try ChildProcess.run(Invocation("/usr/bin/openssl", words), timeout: .seconds(20))
        try #require(made.isSuccess, "\(made.errors.text)")
        try write("identity", read("certificate") + read("key"))
    }
}

/// A simulated service with a certificate of its own, at a port of HTTPS.
final class ServiceStand: Sendable {
    let server: SimulatedRedfishServer
    let port: UInt16
    let address: String
    private let scratch: TemporaryDirectory

    /// Starts it; its certificate is made for that name, or for the address.
    init(_ faults: Set<ServiceFault> = [], at address: String = "127.0.0.1", name: String? = nil) throws {
        scratch = try TemporaryDirectory()
        self.address = address
        try scratch.makeIdentity(for: name ?? "IP:\(address)")
        server = try SimulatedRedfishServer(
            SimulatedRedfish(faults: faults),
            at: #require(IPAddress(address)),
            identity: "\(scratch.path)/identity"
        )
        port = try #require(server.endpoint?.port)
    }

    /// A file with its certificate.
    var authority: String { "\(scratch.path)/certificate" }
    /// What it was asked.
    var heard: [String] { server.withService { $0.heard } }
    var carriedOut: [String] { server.withService { $0.carriedOut } }

    /// The parameters that reach it.
    func parameters(_ more: [String: String] = ["ssl_insecure": "1"]) -> [String: String] {
        let own = ["ip": address, "ipport": "\(port)", "username": "fence", "password": "s3cret"]
        return own.merging(more) { $1 }
    }

    func perform(
        _ task: PowerTask,
        _ more: [String: String] = ["ssl_insecure": "1"]
    ) throws -> NativeDevice.Outcome {
        try NativeDevice.of(.redfish, parameters(more)).perform(task)
    }
}

@Suite(.timeLimit(.minutes(2)))
struct RedfishClientTests {
    @Test(arguments: ["127.0.0.1", "::1"])
    func `Off, on and a check, by an authority and without, over IPv4 and IPv6`(address: String) throws {
        let stand = try ServiceStand(at: address)
        for trust in [["ssl_insecure": "1"], ["ssl_ca_file": stand.authority]] {
            #expect(try stand.perform(.off, trust).isOn == false)
            #expect(try stand.perform(.check, trust).isOn == false)
            #expect(try stand.perform(.on, trust).isOn == true)
        }
        #expect(stand.carriedOut == ["1 ForceOff", "1 On", "1 ForceOff", "1 On"])
    }

    @Test
    func `An unknown certificate is told nothing, and the error says how to trust it`() throws {
        let stand = try ServiceStand()
        let text = try stand.perform(.off, [:]).reason ?? ""
        #expect(text.contains("not trusted (self-signed certificate)"), "\(text)")
        #expect(stand.heard.isEmpty)
        let digest = String(text.split(separator: "=").last ?? "")
        #expect(digest.count == 64)
        #expect(try stand.perform(.off, ["ssl_fingerprint": digest]).isOn == false)
        let other = try ServiceStand()
        let refusal = try other.perform(.off, ["ssl_fingerprint": digest]).reason
        #expect(refusal?.contains("does not match the expected fingerprint") == true)
        #expect(other.heard.isEmpty)
    }

    @Test
    func `A certificate for another name does not do`() throws {
        let stand = try ServiceStand(name: "DNS:bmc2.example.com,IP:127.0.0.2")
        let text = try stand.perform(.off, ["ssl_ca_file": stand.authority]).reason
        #expect(text?.contains("IP address mismatch") == true, "\(text ?? "")")
        #expect(stand.heard.isEmpty)
        // A name is asked for as it is written, wherever it leads.
        func named(_ host: String) throws -> NativeDevice.Outcome {
            let times = ["login_timeout": "10", "power_timeout": "0", "delay": "0"]
            let values = stand.parameters(["ip": host, "ssl_ca_file": stand.authority]).merging(times) { $1 }
            return try NativeDevice(.redfish, values) { _ in IPAddress("127.0.0.1") }.perform(.check)
        }
        #expect(try named("bmc2.example.com").isOn == true)
        #expect(try named("bmc1.example.com").reason?.contains("hostname mismatch") == true)
    }

    @Test(arguments: [
        Set<ServiceFault>([.closes]), [.closesUnsaid, .chunks], [.talks(900_000)], [.hangsUp(.any, times: 2)],
        [.answers(.any, 503, times: 1), .tasks], [.wantsSlashes()],
    ])
    func `Connections that come and go`(faults: Set<ServiceFault>) throws {
        let stand = try ServiceStand(faults)
        let outcome = try stand.perform(.off)
        #expect(outcome.isOn == false, "\(outcome)")
    }

    @Test
    func `A closed port, a silent one and one without encryption are told apart`() throws {
        let loopback = try #require(IPAddress("127.0.0.1"))
        func outcome(_ port: UInt16) throws -> String {
            let parameters = [
                "ip": "127.0.0.1", "ipport": "\(port)", "username": "a", "password": "b", "login_timeout": "1",
                "power_timeout": "0",
            ]
            return try NativeDevice.of(.redfish, parameters).perform(.off).reason ?? ""
        }
        let silent = try StreamSocket.listen(on: Endpoint(address: loopback, port: 0), StreamSocket.ListenOptions())
        let port = try #require(SocketAddress.local(of: silent.number)?.endpoint?.port)
        #expect(try outcome(port) == "timed out: the service did not answer")
        let chatty = try Worker<Void>(name: "chatty", limit: 1) { loop in
            _ = try? loop.watch(silent.number, .read) { _ in
                while let (number, _) = try? StreamSocket.accept(from: silent.number) {
                    _ = try? Descriptor(owning: number).write(Array("220 mail.example.com ESMTP\r\n".utf8))
                }
            }
            return { _ in loop.stop() }
        }
        #expect(try outcome(port).contains("TLS connection failed: "))
        _ = chatty.post(())
        let free = try StreamSocket.listen(on: Endpoint(address: loopback, port: 0), StreamSocket.ListenOptions())
        let closed = try #require(SocketAddress.local(of: free.number)?.endpoint?.port)
        _ = consume free
        #expect(try outcome(closed) == "timed out: Connection refused")
    }

    @Test
    func `Thirty-two services at a time on one loop`() throws {
        let stand = try ServiceStand()
        stand.server.withService { service in
            service.machines = (0..<32).map { SimulatedRedfish.Machine("m\($0)") }
        }
        let loop = try EventLoop()
        var ends: [NativeDevice.Outcome] = []
        let began = Clock.monotonic()
        for number in 0..<32 {
            let more = ["ssl_insecure": "1", "plug": "m\(number)", "power_timeout": "60"]
            _ = try NativeDevice.of(.redfish, stand.parameters(more)).begin(.off, on: loop) { outcome in
                ends.append(outcome)
                if ends.count == 32 { loop.stop() }
            }
        }
        try loop.run()
        print("redfish: 32 machines off and proven in \((Clock.monotonic() - began).milliseconds) ms")
        #expect(ends.allSatisfy { $0.isOn == false })
        #expect(Set(stand.carriedOut) == Set((0..<32).map { "m\($0) ForceOff" }))
    }

    @Test
    func `Parameters are those of fence_redfish, and what is wrong with them is said`() throws {
        let digest = String(repeating: "AB:", count: 31) + "AB"
        let given = [
            "ipaddr": "10.0.0.1:8443", "login": "fence", "passwd": "x", "redfish-uri": "/redfish/v1", "port": "ctl1",
            "ssl_fingerprint": digest, "uuid": "00112233-4455-6677-8899-aabbccddeeff", "power_wait": "4",
        ]
        let device = try NativeDevice.of(.redfish, given)
        #expect(device.address == Endpoint("10.0.0.1:8443"))
        guard case .redfish(let login, let trust, _) = device.service else { return #expect(Bool(false)) }
        #expect(login.host == "10.0.0.1:8443")
        #expect(login.system == .preferring("ctl1"))
        #expect(trust == .certificate([UInt8](repeating: 0xAB, count: 32)))
        let wrong = [
            ("ipaddr", "bmc1", "ip=bmc1"), ("ipaddr", "10.0.0.1:0", "ipport must be"),
            ("login", "a:b", "without colons"),
            ("passwd", "", "password must have"), ("uuid", "12", "uuid must be"),
            ("ssl_fingerprint", "AB:CD", "64 hexadecimal"),
            ("ssl_insecure", "1", "cannot be combined with"),
            ("systems_uri", "Systems/1", "systems_uri must be a path"),
        ]
        for (name, value, words) in wrong {
            let error = #expect(throws: FenceFailure.self) {
                try NativeDevice.of(.redfish, given.merging([name: value]) { $1 })
            }
            #expect(error?.reason.contains(words) == true, "\(name): \(error?.reason ?? "")")
        }
    }
}
