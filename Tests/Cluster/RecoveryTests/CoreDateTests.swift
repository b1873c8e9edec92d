import ClusterModel
import Placement
import Primitives
import Recovery
import Testing

/// How a leader follows rules that ask for the time.
@Suite
struct CoreDateTests {
    private static func script(_ expression: String, at time: WallTime) throws -> CoreScript {
        var configuration = Clusters.three().with(Clusters.process("app"))
        let rule = try NodeRule(expression: expression)
        configuration.locationRules = [LocationRule(id: "r", resource: "app", rule: rule, score: .infinity)]
        var script = CoreScript(configuration, after: .give("app", to: 2))
        script.core.wallTime = time
        script.report(1)
        script.report(3)
        script.report(2, [.running("app", 1)])
        script.report(2, [.running("app", 1)])
        return script
    }

    @Test
    func `A resource moves at the moment at which its rule begins to fit`() throws {
        let time = WallTime(seconds: 3 * 3600 - 10)
        var script = try Self.script("date-spec hours=3 and #uname eq n3", at: time)
        #expect(script.orders(2) == ["app@1"])
        #expect(script.core.nextDeadline == script.now + .seconds(10))
        script.core.wallTime.seconds += 9
        script.wait(9000)
        #expect(script.orders(2) == ["app@1"])
        script.core.wallTime.seconds += 1
        script.wait(1000)
        #expect(script.orders(2).isEmpty && script.core.plan?.node(of: "app") == NodeID(3))
    }

    @Test
    func `A clock that is set is noticed within a minute`() throws {
        let script = try Self.script("date gt 2026-01-01", at: WallTime(seconds: 1_000_000_000))
        #expect(script.core.nextDeadline == script.now + .seconds(60))
    }
}
