import Alerting
import Balancing
import ProxyControl
import ReplicatedState
import Testing
import Timeline

@Suite
struct OutageAlertTests {
    @Test
    func `Servers whose checks fail one after the other are one alert`() {
        var site = AlertSite()
        let start = site.time
        site.servers = { time in
            (1...3).map { (number: Int64) in
                let end = start + 1000 * number
                return ServerReport(
                    name: "ctl\(number)",
                    status: time >= end ? .down : .up,
                    node: .available,
                    since: time >= end ? end : 1,
                    lastCheck: CheckReport(result: .refused, milliseconds: 1)
                )
            }
        }
        site.run(seconds: 10)
        #expect(site.texts("hook").map { $0.contains("120 servers are down") } == [true])
    }

    private func set(_ states: [ServerStatus], _ site: inout AlertSite, seconds: Int, raises: Bool = true) {
        site.servers = { [since = site.time] _ in
            states.enumerated().map {
                ServerReport(name: "ctl\($0 + 1)", status: $1, node: .available, since: since, lastCheck: nil)
            }
        }
        let outages = (1...40).map { Finding(.noServerUp, .critical, subject: "api\($0)", "out") }
        site.findings = raises && !states.contains(.up) ? outages : []
        site.run(seconds: seconds)
    }

    @Test
    func `By default a webhook gets the servers' events beside the outage`() {
        var site = AlertSite(level: 6)
        set([.down, .down, .down], &site, seconds: 80)
        #expect(site.take("chat").map(\.event.kind) == [.serverDown, .problemRaised])
        set([.up, .up, .up], &site, seconds: 80)
        #expect(site.take("chat").map(\.event.kind) == [.serverUp, .problemCleared])
    }

    @Test
    func `An outage and its end are one alert each, and a server that stays down is another`() {
        var site = AlertSite(level: 6)
        set([.down, .down, .down], &site, seconds: 80)
        #expect(site.take("short").map(\.event.kind) == [.problemRaised])
        #expect(site.take("each").count == 160 && site.take("agent").count == 160)
        set([.up, .up, .down], &site, seconds: 10)
        #expect(site.take("short").map(\.event.kind) == [.problemCleared])
        site.run(seconds: 60)
        #expect(site.texts("short").map { $0.contains("40 servers on ctl3 are down") } == [true])
    }

    @Test
    func `An outage that becomes no problem is still reported`() {
        var site = AlertSite(level: 6)
        set([.down, .down, .down], &site, seconds: 3)
        set([.up, .up, .up], &site, seconds: 10)
        #expect(site.take("short").map(\.event.kind) == [.serverUp])
        set([.down, .down, .down], &site, seconds: 75, raises: false)
        #expect(site.take("short").map(\.event.kind) == [.serverDown])
    }

    @Test
    func `With mixed versions a server's failure does not name the outage`() {
        var site = AlertSite(level: 5)
        set([.down, .down, .down], &site, seconds: 80)
        let failures = site.take("each").map(\.event).filter { $0.kind == .serverDown }
        #expect(failures.count == 120 && failures.allSatisfy { $0.cause == nil })
    }
}
