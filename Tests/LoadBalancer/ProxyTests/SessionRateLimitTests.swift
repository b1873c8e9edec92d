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
        let start: ContinuousClock.Instant = .now
        let clients: [TestClient] = try (0..<6).map { _ in try rig.connect() }
        #expect(try clients.map { try $0.get("/").status } == Array(repeating: 200, count: 6))
        // Two in each second of the clock means that six reach into a third one. A busy host only adds to this.
        #expect(start.duration(to: .now) > .seconds(1))
    }
}
