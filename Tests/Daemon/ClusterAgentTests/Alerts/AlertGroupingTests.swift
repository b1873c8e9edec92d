import Alerting
import Balancing
import ClusterModel
import Primitives
import ReplicatedState
import Testing
import Timeline

@testable import ClusterAgent

@Suite
struct AlertGroupingTests {
    /// The proxy and a start are ahead of the leader's event.
    private func afterLoss(level: UInt8 = 4) -> AlertSite {
        var site = AlertSite(level: level)
        let loss = site.member(.lost)
        site.third = (.down, .lost)
        site.put(.observed([loss]))
        site.start("db")
        site.run(seconds: 1)
        site.happen(.members([loss]))
        site.run(seconds: 2)
        return site
    }

    @Test
    func `The loss of a node stands for its consequences, except for recipients that need them`() {
        var site = afterLoss()
        #expect(site.texts("hook") == ["[WARNING] c: ctl3 was lost; this affects 40 servers"])
        #expect(site.take("agent").map(\.event.kind) == [.resourceStarted, .nodeLost])
        #expect(site.take("servers").map(\.count) == [40])
        #expect(site.take("each").count == 42)
        let events = site.replica.recent.events
        let loss = events.first { $0.kind == .nodeLost }
        #expect(events.count { $0.cause == loss?.id } == 41)
    }

    @Test
    func `Below protocol level 4 nothing new is recorded or grouped`() {
        var site = afterLoss(level: 3)
        site.findings = [Finding(.resourceDown, .critical, subject: "db", "down")]
        site.run(seconds: 10)
        #expect(site.take("hook").count == 42)
        #expect(site.replica.recent.events.allSatisfy { $0.cause == nil && $0.problem == nil })
    }

    @Test
    func `A return is one alert, and a server that stays down is another`() {
        var site = afterLoss()
        _ = site.take("hook")
        site.happen(.members([site.member(.online)]))
        (site.third, site.broken) = ((.down, .available), ["api7"])
        site.start("clone")
        site.run(seconds: 20)
        site.third = (.up, .available)
        site.run(seconds: 2)
        #expect(site.texts("hook") == ["[RECOVERED] c: ctl3 is online"])
        site.changeLeader()
        site.run(seconds: 130)
        #expect(site.texts("hook") == ["[WARNING] c: server api7/ctl3 is still down"])
        site.broken = []
        site.run(seconds: 1)
        #expect(site.texts("hook") == ["[RECOVERED] c: server api7/ctl3 is up"])
    }

    @Test(arguments: [false, true])
    func `A standby raises no warning`(stopsServices: Bool) {
        var site = AlertSite()
        site.configure { $0.nodes[2].standby = true }
        site.third = (.drain, .draining)
        site.run(seconds: 1)
        site.third = (.down, .standby)
        site.run(seconds: 2)
        if !stopsServices { site.third = (.drain, .standby) }
        site.run(seconds: 70)
        site.configure { $0.nodes[2].standby = false }
        site.third = (.down, .available)
        site.run(seconds: 3)
        site.third = (.up, .available)
        site.run(seconds: 2)
        #expect(site.texts("chat") == [])
        #expect(site.take("hook").count == (stopsServices ? 2 : 0))
        #expect(site.replica.recent.events.allSatisfy { $0.server == nil || $0.cause != nil })
    }

    @Test
    func `A start that an operator asks for is no consequence of an earlier loss`() {
        var site = afterLoss()
        site.configure { $0.listeners.removeLast() }
        site.start("new")
        #expect(site.take("hook").last?.service == "new")
    }

    @Test
    func `Findings that last are one alert per code, and another leader reports their end`() {
        var site = AlertSite()
        let outages = ["a", "b", "c"].map { (name: String) in
            Finding(.noServerUp, .critical, subject: name, "\(name) is out", cause: "why")
        }
        for (count, seconds) in [(3, 3), (0, 3), (1, 2)] {
            site.findings = Array(outages.prefix(count))
            site.run(seconds: seconds)
        }
        #expect(site.texts("hook") == [])
        site.findings = outages + [Finding(.nodeOffline, subject: "ctl3", "offline")]
        site.run(seconds: 10)
        #expect(site.texts("pager") == ["[CRITICAL] c: a is out (likewise b, c): why; see haven lb status a"])
        site.changeLeader()
        site.run(seconds: 10)
        site.findings = []
        site.run(seconds: 10)
        #expect(site.texts("pager") == ["[RECOVERED] c: resolved: a is out (likewise b, c)"])
        #expect(site.take("hook").count == 2)
        #expect(site.replica.recent.events.count { $0.problem != nil } == 6)
    }

    @Test
    func `A warning that becomes critical is raised again`() {
        var site = AlertSite()
        for level in [Finding.Level.warning, .critical] {
            site.findings = [Finding(.certificateExpiring, level, subject: "a#1", "expiry")]
            site.run(seconds: 20)
        }
        #expect(site.take("hook").map(\.severity) == [.warning, .critical])
    }
}
