import LoadBalancerModel
import Primitives
import ProxyControl
import Statistics
import Testing

@testable import Proxy

/// The idle time, and the TLS counts and rates.
@Suite
struct ProcessMeterTests {
    @Test
    func `Handshakes and TLS connections are counted on both sides`() throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint, tls: true) { $0.reuse = .never }
        var clients: [TestClient] = [try rig.connect(), try rig.connect()]
        for client in clients { #expect(try client.get("/").status == 200) }
        #expect(try rig.proxy.statistics().process[.currentTLSConnections] ?? 0 >= 2)
        clients = []
        let snapshot = try rig.proxy.statistics { $0.process[.currentTLSConnections] == 0 }
        #expect(snapshot.process[.tlsConnections] == 4 && snapshot.process[.maxServerKeyRate] == 1)
        for field: ProcessStatistics.Field in [.maxTLSRate, .maxClientKeyRate] {
            #expect((1...2).contains(snapshot.process[field] ?? 0))
        }
        let counts = snapshot.listeners[0].rows.map { [$0[.fullHandshakes], $0[.resumedHandshakes]] }
        #expect(counts == [[2, 0], [1, 1], [1, 1]])
        withExtendedLifetime(origin) {}
    }

    @Test
    func `The idle time is that of all loops in the last second`() throws {
        let traffic = try #require(TrafficCounters(loops: 2))
        defer { traffic.destroy() }
        traffic.view(ofLoop: 0).noteIteration(from: 5100, to: 5700)
        traffic.view(ofLoop: 1).noteIteration(from: 5500, to: 5700)
        let idle: [Int64?] = [5999, 6500, 7000].map { (now: Int64) in
            var process = ProcessStatistics()
            TrafficReader(traffic: traffic, now: now).addMeters(to: &process)
            return process[.idlePercent]
        }
        #expect(idle == [60, 80, 100])
    }
}
