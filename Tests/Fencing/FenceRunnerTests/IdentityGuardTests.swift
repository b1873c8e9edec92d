import ClusterModel
import FenceProtocol
import Primitives
import SimulatedBMC
import TestSupport
import Testing

@testable import FenceRunner

@Suite(.timeLimit(.minutes(1)))
struct IdentityGuardTests {
    /// What the simulated BMCs report by default.
    private static let uuid: String = "00112233-4455-6677-8899-aabbccddeeff"
    private let stand: Stand

    init() throws {
        stand = try Stand(searchPath: [])
        stand.runner.expect(NodeIdentities(["n1": "", "n2": Self.uuid]))
    }

    private func device(_ agent: String, port: UInt16?) throws -> FenceDevice {
        let parameters: [String: String] = [
            "ip": "127.0.0.1", "ipport": "\(try #require(port))", "username": "fence", "ssl_insecure": "1",
        ]
        return FenceDevice(
            name: "bmc",
            agent: agent,
            parameters: parameters,
            secrets: ["password": Secret("s3cret")],
            targets: ["n1": ""]
        )
    }

    @Test(arguments: ["fence_haven_ipmi", "fence_ipmilan"], [false, true])
    func `Another node's BMC gets no off, even before any check`(agent: String, hasSystemGUID: Bool) async throws {
        var bmc: SimulatedBMC = SimulatedBMC(faults: [])
        if hasSystemGUID { (bmc.systemGUID, bmc.guid) = (bmc.guid.reversed(), Array(1...16)) }
        let server: SimulatedBMCServer = try SimulatedBMCServer(bmc, at: #require(IPAddress("127.0.0.1")))
        let events: [FenceEvent] = await stand.fence([try device(agent, port: server.endpoint?.port)])
        #expect(events.failure?.contains("its system UUID is that of n2") == true, "\(events)")
        #expect(server.withController { $0.carriedOut }.isEmpty)
    }

    @Test
    func `A Redfish service fails its check until the UUID is the node's own`() async throws {
        let service: ServiceStand = try ServiceStand()
        let bmc: FenceDevice = try device("fence_haven_redfish", port: service.port)
        #expect("\(await stand.check(bmc, nodes: ["n1"]))".contains("that of n2"))
        #expect(await stand.fence([bmc]).failure?.contains("that of n2") == true)
        stand.runner.expect(NodeIdentities(["n1": Self.uuid, "n2": ""]))
        #expect(try await stand.check(bmc, nodes: ["n1"]).get().identified == ["n1"])
        #expect(await stand.fence([bmc]).verifiedBy == "bmc")
        #expect(service.heard.count { $0.hasPrefix("POST") } == 1)
    }

    @Test
    func `The wait behind another check does not shorten the reading of the UUID`() async throws {
        let scratch: TemporaryDirectory = try TemporaryDirectory()
        try ScriptedAgent.install(in: scratch)
        let stand: Stand = try Stand(searchPath: [scratch.path])
        stand.runner.expect(NodeIdentities(["n1": Self.uuid, "n2": ""]))
        // Get System GUID is answered after 7 s of retries; the other check takes 10 of the reading's 15.
        let bmc: SimulatedBMC = SimulatedBMC(faults: [.drops(.command(0x37), 7)])
        let server: SimulatedBMCServer = try SimulatedBMCServer(bmc, at: #require(IPAddress("127.0.0.1")))
        var good: FenceDevice = try device("fence_haven_ipmi", port: server.endpoint?.port)
        good.parameters["login_timeout"] = "20"
        let hanging: FenceDevice = ScriptedAgent.device(scratch, name: good.name, fault: "hang")
        // The second check gets its turn between the first one's power reading and its UUID reading.
        let report: Result<DeviceReport, FenceFailure> = await withCheckedContinuation { continuation in
            stand.runner.check(DeviceCheckup(good, nodes: ["n1"])) { continuation.resume(returning: $0) }
            stand.runner.check(DeviceCheckup(hanging, nodes: [], timeout: .seconds(10))) { _ in }
        }
        #expect(try report.get().identified == ["n1"])
        withExtendedLifetime((server, stand, scratch)) {}
    }

    @Test
    func `A BMC without a GUID is used`() async throws {
        var bmc: SimulatedBMC = SimulatedBMC(faults: [])
        bmc.guid = Array(repeating: 0, count: 16)
        let server: SimulatedBMCServer = try SimulatedBMCServer(bmc, at: #require(IPAddress("127.0.0.1")))
        #expect(await stand.fence([try device("fence_haven_ipmi", port: server.endpoint?.port)]).verifiedBy == "bmc")
        #expect(server.withController { $0.carriedOut } == [[2, 0]])
    }
}
