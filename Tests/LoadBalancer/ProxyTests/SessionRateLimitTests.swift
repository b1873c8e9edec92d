import LoadBalancerModel
import ProxyControl
import Testing

/// `rate-limit-sessions`.
@Suite
struct SessionRateLimitTests {
    @Test
    func `Connections above the limit wait, and are then served`() throws {
        let origin: Origin = try Origin("s")
        let rig: SingleServerRig = try SingleServerRig(origin.endpoint) { $0.sessionRateLimit = 2 }
        let clients: [TestClient] = try (0..<200).map { _ in try rig.connect() }
        // The third is past the limit.
        for client in clients.prefix(3) { #expect(try client.get("/").status == 200) }
        #expect(try rig.proxy.listener().accepted < clients.count)
        try rig.apply { $0.sessionRateLimit = nil }
        #expect(try clients.allSatisfy { try $0.get("/").status == 200 })
    }
}
