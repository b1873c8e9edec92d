import Alerting
import Balancing
import ClusterModel
import Foundation
import LinuxIO
import Primitives
import Processes
import ReplicatedState
import Supervision
import TestSupport
import Testing
import Timeline

@testable import ClusterAgent

@Suite
struct AlertmanagerTests {
    private struct Active: Decodable {
        let labels: [String: String]
        let annotations: [String: String]
    }

    private static let offline = Finding(.nodeOffline, subject: "ctl3", "node \"ctl3\" is OFFLINE")

    @Test
    func `An alert is repeated while its problem lasts, and resolved by any leader after failures`() {
        var site = AlertSite()
        site.findings = [Self.offline]
        site.run(seconds: 130)
        #expect(site.published.map { $0.map(\.isResolved) } == [[false], [false], [false]])
        (site.findings, site.published, site.outcome) = ([], [], .refused("no"))
        site.changeLeader()
        site.run(seconds: 10)
        site.outcome = .delivered
        site.run(seconds: 80)
        #expect(site.published.map { $0.map(\.isResolved) } == [[true]])
        #expect(site.texts("manager") == [])
    }

    @Test
    func `Maintenance delays an alert, and does not resolve one`() {
        var site = AlertSite()
        site.findings = [Self.offline]
        for (isOn, requests) in [(true, 0), (false, 1), (true, 1)] {
            site.configure { $0.properties.maintenanceMode = isOn }
            site.run(seconds: 10)
            #expect(site.published.count == requests)
        }
    }

    @Test(.enabled(if: Invocation.find("prometheus-alertmanager") != nil, "needs prometheus-alertmanager"))
    func `Alertmanager fires and resolves what it is sent`() throws {
        let directory = try TemporaryDirectory()
        try directory.write("config", "{route: {receiver: none}, receivers: [{name: none}]}")
        let arguments = [
            "--config.file=\(directory)/config", "--storage.path=\(directory)", "--cluster.listen-address=",
            "--web.listen-address=127.0.0.1:0",
        ]
        let server = try ChildProcess(Invocation(try #require(Invocation.find("prometheus-alertmanager")), arguments))
        defer { _ = try? server.stop(.kill) }
        let address = /address=(127\.0\.0\.1:[1-9]\d*)\s/
        try server.wait(until: Clock.monotonic() + .seconds(60)) { $0.errors.text.contains(address) }
        let url = "http://\(try #require(server.errors.text.firstMatch(of: address)).1)/"

        var site = AlertSite()
        site.findings = [Self.offline] + (1...300).map { Finding(.noServerUp, .critical, subject: "p\($0)", "out") }
        site.run(seconds: 7)
        #expect(try post(&site, to: url).count == 301)
        site.findings = [Self.offline]
        site.run(seconds: 7)
        let active = try post(&site, to: url)
        let labels = [
            "alertname": "HavenNodeOffline", "cluster": "c", "code": "node-offline", "kind": "node", "node": "ctl3",
            "severity": "warning", "subject": "ctl3",
        ]
        #expect(active.map(\.labels) == [labels])
        #expect(active.first?.annotations["summary"] == Self.offline.message)
    }

    /// Sends the site's requests, and returns what fires then.
    private func post(_ site: inout AlertSite, to url: String) throws -> [Active] {
        var alert = Alert(name: "manager", path: nil)
        (alert.settings.options, alert.settings.secrets) = (["format": "alertmanager"], ["url": Secret(url)])
        let loop = try EventLoop()
        let courier = AlertCourier(loop: loop, tools: nil)
        for batch in exchange(&site.published, with: []) {
            var outcome: DeliveryOutcome?
            courier.publish(batch, to: AlertRoute.all(of: [alert])[0], cluster: "c", timeout: .seconds(60)) {
                outcome = $0
            }
            while outcome == nil { try loop.pass(until: nil) }
            #expect(outcome == .delivered)
        }
        var query = Invocation(try #require(Invocation.find("curl")), ["-s", url + "api/v2/alerts"])
        (query.environment, query.output) = ([:], .capture(limit: 1 << 20))
        return try JSONDecoder().decode(
            [Active].self,
            from: Data(ChildProcess.run(query, timeout: .seconds(60)).output.bytes)
        )
    }
}
