import ClusterModel
import Primitives
import Testing

@testable import Readiness

@Suite
struct FirewallReloadTests {
    /// The first second in which a pool and a node check count as failed.
    private func firstFailure(reloading: (Int) -> Bool, failing: Range<Int>) -> Int? {
        var reload = FirewallReload()
        return (1...200).first { second in
            let now = Instant.zero + .seconds(second)
            let failed = ProxyCondition.running(["web": .noServer("unreachable")], version: 1)
            var proxy = failing.contains(second) ? failed : .running([:], version: 1)
            var checks: [String: NodeCheckState] = failing.contains(second) ? ["ping": .failed("timeout")] : [:]
            reload.observe(isReloading: reloading(second), recoveryTime: .seconds(5), now: now)
            reload.excuse(&proxy, &checks, now: now)
            #expect((proxy == failed) == (checks["ping"] == .failed("timeout")))
            return proxy == failed && second >= 10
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
        #expect(firstFailure(reloading: { $0 >= 10 }, failing: 15..<200) == 74)
        #expect(firstFailure(reloading: { $0 >= 10 && $0 % 2 == 0 }, failing: 15..<200) == 73)
    }
}
