import ClusterModel
import FenceProtocol
import LinuxIO
import Primitives
import RMCPPlus
import SimulatedBMC
import TestSupport
import Testing

@testable import FenceRunner

extension NativeDevice {
    /// As the agent reads its input.
    static func of(_ agent: NativeAgent, _ parameters: [String: String]) throws(FenceFailure) -> NativeDevice {
        let lines = parameters.map { "\($0)=\($1)" }.joined(separator: "\n")
        return try NativeDevice(agent, agent.interface.values(input: Array(lines.utf8)))
    }

    static func ipmi(_ address: Endpoint, _ more: [String: String] = [:]) throws -> NativeDevice {
        let own = [
            "ip": "\(address.address)", "ipport": "\(address.port)", "username": "fence", "password": "s3cret",
            "login_timeout": "1",
        ]
        return try .of(.ipmi, own.merging(more) { $1 })
    }
}

extension NativeDevice.Outcome {
    var isOn: Bool? { if case .done(let isOn, _) = self { isOn } else { nil } }
    var reason: String? { if case .failed(let failure) = self { failure.reason } else { nil } }
}

/// Our IPMI client over real sockets.
@Suite(.timeLimit(.minutes(1)))
struct NativeDeviceTests {
    private func serve(_ faults: Set<Fault> = [], at address: String = "127.0.0.1") throws -> SimulatedBMCServer {
        try SimulatedBMCServer(SimulatedBMC(faults: faults), at: #require(IPAddress(address)))
    }

    @Test(arguments: ["17", "3"], ["127.0.0.1", "::1"])
    func `Off, on and a check with both suites, over IPv4 and IPv6`(cipher: String, address: String) async throws {
        let server = try serve(at: address)
        let device = try NativeDevice.ipmi(#require(server.endpoint), ["cipher": cipher])
        let off = try device.perform(.off)
        #expect(off.isOn == false, "\(off)")
        #expect(try device.perform(.check).isOn == false)
        #expect(try device.perform(.on).isOn == true)
        #expect(server.withController { $0.carriedOut } == [[2, 0], [2, 1]])
        // The good-bye is not waited for, and arrives.
        #expect(try await eventually { server.withController { $0.sessionCount } == 0 })
    }

    @Test
    func `A closed port, a silent one and a wrong password are told apart`() throws {
        let server = try serve()
        let wrong = try NativeDevice.ipmi(#require(server.endpoint), ["password": "wr0ng-Pw"]).perform(.off)
        #expect(wrong.reason == "wrong password for this BMC user")
        let loopback = try #require(IPAddress("127.0.0.1"))
        let silent = try DatagramSocket(binding: loopback, port: 0)
        let port = try #require(SocketAddress.local(of: silent.descriptor.number)?.endpoint?.port)
        let device = try NativeDevice.ipmi(Endpoint(address: loopback, port: port), ["power_timeout": "0"])
        #expect(try device.perform(.off).reason == "timed out: the BMC did not answer")
        _ = consume silent
        #expect(
            try device.perform(.off).reason
                == "timed out: the BMC did not answer; network error: Connection refused"
        )
    }

    @Test
    func `Answers of a third host are not even heard`() throws {
        let server = try serve([.speaksFromElsewhere])
        let device = try NativeDevice.ipmi(#require(server.endpoint), ["power_timeout": "0"])
        #expect(try device.perform(.off).reason == "timed out: the BMC did not answer")
        #expect(server.withController { $0.heard.count } > 1)
    }

    @Test
    func `Parameters are those of fence_ipmilan, and what is wrong with them is said`() throws {
        let given = [
            "ipaddr": "10.0.0.1", "login": "fence", "passwd": "x", "privlvl": "administrator", "cipher": "3",
            "hexadecimal_kg": "00ff", "guid": "00112233-4455-6677-8899-aabbccddeeff", "power_wait": "4", "lanplus": "1",
        ]
        let device = try NativeDevice.of(.ipmi, given)
        #expect(device.address == Endpoint("10.0.0.1:623"))
        guard case .ipmi(let login) = device.service else { return #expect(Bool(false)) }
        #expect(login.privilege == .administrator)
        #expect(login.suites == .only3)
        #expect(login.guid == Random128("00112233445566778899aabbccddeeff"))
        let wrong = [
            ("ipaddr", "bmc1", "ip=bmc1"), ("ipport", "0", "ipport must be"), ("cipher", "0", "17, 3 or auto"),
            ("privlvl", "callback", "privlvl must be one of"), ("guid", "12", "guid must be"),
            ("login", "", "user name"),
            ("passwd", "", "password must have"), ("hexadecimal_kg", "xyz", "hexadecimal digits"),
            ("ipaddr", "", "ip is missing"), ("delay", "soon", "number of seconds"), ("lanplus", "0", "IPMI 1.5"),
            ("method", "cycle", "never confirms that the node is off"),
        ]
        for (name, value, words) in wrong {
            let error = #expect(throws: FenceFailure.self) {
                try NativeDevice.of(.ipmi, given.merging([name: value]) { $1 })
            }
            #expect(error?.reason.contains(words) == true, "\(name): \(error?.reason ?? "")")
        }
    }
}

/// Devices of our own agents, asked without their programs: there are none where the runner looks.
@Suite(.timeLimit(.minutes(1)))
struct NativeFenceTests {
    private let stand: Stand

    init() throws { stand = try Stand(searchPath: ["/nonexistent"]) }

    private func serve(_ faults: Set<Fault> = [], name: String = "bmc") throws -> (SimulatedBMCServer, FenceDevice) {
        let server = try SimulatedBMCServer(SimulatedBMC(faults: faults), at: #require(IPAddress("127.0.0.1")))
        let device = FenceDevice(
            name: name,
            agent: NativeAgent.ipmi.rawValue,
            parameters: ["ip": "127.0.0.1", "ipport": "\(try #require(server.endpoint?.port))", "username": "fence"],
            secrets: ["password": Secret("s3cret")],
            targets: ["n1": ""]
        )
        return (server, device)
    }

    @Test
    func `One session proves off, and suites 3 and 17 alone, no password and no cycle are sent`() async throws {
        let (server, device) = try serve([.drops(.rakp1, 1), .busy(1)])
        let events = await stand.fence([device], powersOn: true)
        #expect(events.verifiedBy == "bmc", "\(events)")
        #expect(events.last == .poweredOn(order: 1, failure: nil))
        #expect(await stand.power(device) == .on)
        let (heard, carriedOut) = server.withController { ($0.heard, $0.carriedOut) }
        #expect(carriedOut == [[2, 0], [2, 1]])
        // Lost once, then for off, for on, and for the reading.
        let offers = heard.filter { $0[4] == 6 && $0[5] == 0x10 }.map { [$0[28], $0[36], $0[44]] }
        #expect(offers == [[UInt8]](repeating: [3, 4, 1], count: 4))
        #expect(heard.allSatisfy { !$0.contains("s3cret".utf8) })
    }

    @Test
    func `What is wrong is said as the program says it`() async throws {
        let (server, device) = try serve()
        var wrong = device
        wrong.secrets["password"] = Secret("wr0ng-Pw")
        let words = "wrong password for this BMC user"
        #expect(await stand.fence([wrong]).failure == "bmc: \(words)")
        #expect(await stand.check(wrong) == .failure(FenceFailure(words, .refused)))
        wrong = device
        wrong.parameters["cipher"] = "0"
        #expect(
            await stand.power(wrong)
                == .unknown("cipher must be 17, 3 or auto, not \"0\": other cipher suites are insecure")
        )
        // The name service may keep one waiting, so that is the program's business.
        wrong.parameters["ip"] = "bmc1.example.com"
        #expect(await stand.fence([wrong]).failure?.contains("was not found in /nonexistent") == true)
        #expect(server.withController { $0.carriedOut }.isEmpty)
    }

    @Test
    func `A check finds a user out who may look and not switch`() async throws {
        let (server, device) = try serve()
        server.withController { $0.privilege = 2 }
        let result = await stand.check(device)
        guard case .failure(let failure) = result else { return #expect(Bool(false), "\(result)") }
        #expect(failure.reason.contains("unauthorized role or privilege level"), "\(failure)")
    }

    @Test
    func `A fence that is withdrawn at once switches nothing`() async throws {
        let (server, device) = try serve([.drops(.capabilities, 1)])
        let plan = FencingPlan(levels: [[device]])
        stand.runner.fence(FenceOrder(id: 1, node: "n1", plan: plan, timeout: .seconds(30)))
        stand.runner.withdraw(order: 1)
        for await event in stand.events {
            #expect([event].failure?.contains("cancelled: no longer needed") == true, "\(event)")
            break
        }
        #expect(server.withController { $0.carriedOut }.isEmpty)
    }

    @Test
    func `Another machine's controller at the same address fails, and is not switched`() async throws {
        let (server, device) = try serve()
        #expect((try? await stand.check(device).get()) != nil)
        // A placeholder passes, and does not replace the GUID that was seen.
        let guid = server.withController { $0.guid }
        server.withController { $0.guid = Array(1...16) }
        #expect((try? await stand.check(device).get()) != nil)
        server.withController { $0.guid = guid.dropLast() + [0] }
        let expected =
            "a BMC with an unexpected GUID answered; if it is the right one, set "
            + "guid=00112233445566778899aabbccddee00"
        #expect(await stand.check(device) == .failure(FenceFailure(expected, .lasting)))
        #expect(await stand.fence([device]).failure == "bmc: \(expected)")
        #expect(server.withController { $0.carriedOut }.isEmpty)
        var told = device
        told.parameters["guid"] = "00112233445566778899aabbccddee00"
        #expect((try? await stand.check(told).get()) != nil)
        #expect((try? await stand.check(device).get()) != nil)
    }

    @Test
    func `A controller is known again after a restart, unless the device has another address or takes any`()
        async throws
    {
        let scratch = try TemporaryDirectory()
        let file = "\(scratch.path)/controllers"
        let (server, device) = try serve()
        func check(_ device: FenceDevice) async throws -> FenceFailure? {
            let stand = try Stand(searchPath: [], memory: file)
            if case .failure(let failure) = await stand.check(device) { return failure } else { return nil }
        }
        #expect(try await check(device) == nil)
        #expect(try await eventually { !scratch.read("controllers").isEmpty })
        let port = try #require(server.endpoint?.port)
        #expect(scratch.read("controllers") == "bmc 127.0.0.1:\(port) 00112233445566778899aabbccddeeff\n")
        server.withController { $0.guid[15] = 0 }
        #expect(try await check(device)?.reason.hasPrefix("a BMC with an unexpected GUID") == true)
        var any = device
        any.parameters["guid"] = "any"
        #expect(try await check(any) == nil)
        let (other, elsewhere) = try serve()
        #expect(try await check(elsewhere) == nil)
        #expect(other.withController { !$0.heard.isEmpty })
    }

    @Test
    func `Two fences by one device take turns, unless it takes more at a time`() async throws {
        for limit in [nil, FenceDevice.unlimitedActions] {
            let (server, device) = try serve([.slowOff(.milliseconds(300))])
            var shared = device
            shared.targets = ["n1": "", "n2": ""]
            shared.actionLimit = limit
            var plan = FencingPlan(levels: [[shared]])
            plan.fencedNodes = .off
            for (number, node) in [(UInt64(1), "n1"), (2, "n2")] {
                stand.runner.fence(FenceOrder(id: number, node: node, plan: plan, timeout: .seconds(30)))
            }
            var ended = 0
            for await event in stand.events {
                #expect([event].verifiedBy == "bmc", "\(event)")
                ended += 1
                if ended == 2 { break }
            }
            #expect(server.withController { $0.mostSessions } == (limit == nil ? 1 : 2))
        }
    }

    @Test
    func `What validate-all says of a device is said before it is created`() throws {
        let (_, device) = try serve()
        #expect(NativeAgent.ipmi.verdict(on: device) == NativeAgent.Verdict())
        let wrong = [
            ("ip", "", "ip is missing"), ("ip", "10.0.0.256", "ip=10.0.0.256"), ("guid", "12", "guid must be"),
            ("cipher", "0", "one of auto, 17, 3"), ("colour", "red", "no parameter \"colour\""),
        ]
        for (name, value, words) in wrong {
            var changed = device
            changed.parameters[name] = value
            let said = NativeAgent.ipmi.verdict(on: changed).objections.map(\.text)
            #expect(said.count == 1 && said[0].contains(words), "\(said)")
        }
        var long = device
        long.parameters["ip"] = "bmc1.example.com"
        long.secrets["password"] = Secret(String(repeating: "x", count: 17))
        #expect(NativeAgent.ipmi.verdict(on: long).warnings.count == 1)
        #expect(NativeAgent.ipmi.verdict(on: long).objections.isEmpty)
        long.secrets["password"] = Secret(String(repeating: "x", count: 21))
        #expect(NativeAgent.ipmi.verdict(on: long).objections.map(\.text) == ["a BMC password must have 1 to 20 bytes"])
        long.secrets = [:]
        long.parameters["password_file"] = "/etc/haven/password"
        #expect(NativeAgent.ipmi.verdict(on: long) == NativeAgent.Verdict())
    }

    @Test
    func `Thirty-two controllers at a time on the runner's thread`() async throws {
        let all = try (0..<32).map { try serve([.silent], name: "bmc\($0)") }
        let count = await withTaskGroup(of: Duration?.self) { group in
            for (_, device) in all { group.addTask { try? await stand.check(device).get().took } }
            // None answers before all were asked: one after the other they never would be.
            // The bound is as long as the first one waits.
            _ = try? await eventually(within: .seconds(5)) {
                all.allSatisfy { server, _ in server.withController { !$0.heard.isEmpty } }
            }
            for (server, _) in all { server.withController { _ = $0.faults.remove(.silent) } }
            return await group.reduce(into: 0) { count, took in if took != nil { count += 1 } }
        }
        #expect(count == 32)
        let began = Clock.monotonic()
        let times = await withTaskGroup(of: Duration?.self) { group in
            for (_, device) in all { group.addTask { try? await stand.check(device).get().took } }
            return await group.reduce(into: [Duration]()) { times, took in if let took { times.append(took) } }
        }
        let whole = (Clock.monotonic() - began).milliseconds
        print("ipmi: 32 controllers checked in \(whole) ms, the slowest in \(times.max()?.milliseconds ?? 0) ms")
        for (index, (_, device)) in all.enumerated() {
            var plan = FencingPlan(levels: [[device]])
            plan.fencedNodes = .off
            stand.runner.fence(FenceOrder(id: UInt64(index), node: "n1", plan: plan, timeout: .seconds(30)))
        }
        var ended = 0
        for await event in stand.events {
            #expect([event].verifiedBy != nil, "\(event)")
            ended += 1
            if ended == 32 { break }
        }
        print("ipmi: 32 machines off and proven in \((Clock.monotonic() - began).milliseconds - whole) ms")
        #expect(all.allSatisfy { server, _ in server.withController { $0.carriedOut } == [[2, 0]] })
    }
}
