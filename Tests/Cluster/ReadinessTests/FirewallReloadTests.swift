import ClusterModel
import LoadBalancerModel
import Primitives
import ReplicatedState
import Testing

@testable import Readiness

@Suite
struct FirewallReloadTests {
    /// The first second in which a pool and a node check count as failed.
    private func firstFailure(reloading: (Int) -> Bool, failing: Range<Int>) -> Int? {
        var core = ReadinessCore()
        var state = ClusterState(configuration: ClusterConfiguration(name: "site", nodes: []), level: 6)
        let web = Listener(name: "web", binds: [Endpoint(address: .unspecified, port: 80)], mode: .http)
        let address = VirtualIP(address: IPAddress("10.0.0.1") ?? .unspecified, prefixLength: 24)
        state.configuration.resources = [Resource(name: "vip", kind: .virtualIP(address))]
        // It recovers in 4 s, from the first observation without the reload.
        state.configuration.checks = [NodeCheck(name: "ping", resources: ["vip"])]
        state.configuration.checks?[0].interval = 1000
        return (1...200).first { second in
            var seen = ReadinessCore.Observations()
            seen.proxy = .running(failing.contains(second) ? ["web": .noServer("unreachable")] : [:], version: 1)
            seen.checks = failing.contains(second) ? ["ping": .failed("timeout")] : [:]
            seen.isFirewallReloading = reloading(second)
            let now = Instant.zero + .seconds(second)
            let report = core.report(
                seen,
                listeners: [(web, ["web"], false)],
                state: state,
                on: NodeID(1),
                now: now,
                wallClock: 0
            )
            let hasFailed = report.readiness.checks.failed == ["ping"]
            #expect((report.readiness.listeners["vip"]?.failed == ["web"]) == hasFailed)
            if failing.contains(second), !hasFailed { #expect(report.holds?.map(\.cause) == [.firewallReload]) }
            #expect((core.faults["web"]?.reason != nil) == hasFailed && core.failedChecks.isEmpty != hasFailed)
            return hasFailed && second >= 10
        }
    }

    @Test
    func `Checks that fail because of a reload do not count`() {
        #expect(firstFailure(reloading: (10...40).contains, failing: 15..<44) == nil)
    }

    @Test
    func `Other failures count, and so does a reload that never ends`() {
        #expect(firstFailure(reloading: { _ in false }, failing: 15..<44) == 15)
        #expect(firstFailure(reloading: (10...40).contains, failing: 5..<44) == 10)
        #expect(firstFailure(reloading: (10...40).contains, failing: 15..<200) == 45)
        #expect(firstFailure(reloading: { $0 >= 10 }, failing: 15..<200) == 73)
        #expect(firstFailure(reloading: { $0 >= 10 && $0 % 2 == 0 }, failing: 15..<200) == 73)
    }
}
