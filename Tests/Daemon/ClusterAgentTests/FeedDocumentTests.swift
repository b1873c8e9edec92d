import AdminAPI
import ClusterModel
import Foundation
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import ReplicatedState
import TestSupport
import Testing
import Timeline

@testable import ClusterAgent

/// The documents of a cluster in which everything has gone wrong, and every reason quotes every parameter.
@Suite
struct FeedDocumentTests {
    private static let planted = [
        "PLANTED-ocf", "PLANTED-password", "PLANTED-argument", "PLANTED-variable", "PLANTED-directory",
        "PLANTED-user", "PLANTED-bmc", "PLANTED-secret", "PLANTED-plug", "PLANTED-nic", "192.0.2.77",
    ]
    private static let reason = "cannot use " + planted.joined(separator: ", ")
    // swift-format-ignore: NeverForceUnwrap
    private static let address = IPAddress("192.0.2.77")!

    private static var configuration: ClusterConfiguration {
        var configuration = LoneLeader.configuration
        let process = ProcessSpecification(
            command: ["/bin/app", "--token=PLANTED-argument"],
            directory: "PLANTED-directory",
            user: "PLANTED-user",
            environment: ["A": "PLANTED-variable"]
        )
        let parameters = ["path": "PLANTED-ocf", "password": "PLANTED-password"]
        configuration.resources = [
            Resource(name: "db", kind: .ocf(OCFSpecification(provider: "p", type: "t", parameters: parameters))),
            Resource(name: "app", kind: .process(process)),
            Resource(
                name: "vip",
                kind: .virtualIP(.init(address: address, prefixLength: 24, interface: "PLANTED-nic"))
            ),
        ]
        configuration.fenceDevices = [
            FenceDevice(
                name: "ipmi",
                agent: "fence_x",
                parameters: ["ip": "PLANTED-bmc"],
                secrets: ["password": Secret("PLANTED-secret")],
                targets: ["ctl2": "PLANTED-plug"]
            )
        ]
        return configuration
    }

    private static var resources: [ResourceView] {
        var vip = ResourceView(name: "vip", agentName: "IPaddr2", enabled: true, state: .failed, reason: reason)
        vip.address = address
        vip.failures = [.init(node: "ctl1", count: 2, reason: reason)]
        let units = [("db:ctl1", "ctl1", "ctl1"), ("db:ctl2", "ctl2", "ctl2"), ("db:promoted", "ctl1", nil)]
        return [vip]
            + units.map { name, node, home in
                var view = ResourceView(name: name, agentName: "a\"b\\", enabled: true, state: .started, node: node)
                view.copy = .init(clone: "db-clone", resource: "db", home: home)
                view.failures = node == "ctl1" ? [.init(node: node, count: 1, reason: "")] : []
                return view
            }
    }

    private static var status: StatusView {
        let quorum = QuorumView(isQuorate: true, leader: "ctl1", term: 4, needed: 2, voters: [])
        var status = StatusView(cluster: "lone", answeredBy: "ctl1", version: 1, digest: "", quorum: quorum)
        status.level = 3
        status.nodes = [("ctl1", .online), ("ctl2", .fencing), ("ctl3", NodeView.State.fenced)].map {
            NodeView(name: $0, id: NodeID(1), addresses: [], state: $1)
        }
        status.resources = resources
        status.fenceDevices = [FenceDeviceView(name: "ipmi", agent: "fence_x", targets: ["ctl2"], failure: reason)]
        status.fenceDevices[0].checks = [.init(node: "ctl1", ago: 1500, failure: reason)]
        status.fences = [("ctl2", .failed(reason)), ("ctl3", FenceOutcome.verified)].map { node, outcome in
            var record = FenceRecord(incarnation: 1, reason: reason, orderedAt: 2000)
            (record.outcome, record.endedAt) = (outcome, 3000)
            return FenceView(node: node, record: record)
        }
        status.listeners = [ListenerView(name: "nova", binds: [Endpoint(address: address, port: 80)], mode: .http)]
        status.faults = [reason]
        return status
    }

    private static var timeline: TimelineExcerpt {
        var event = TimelineEvent(
            id: "f",
            time: 3000,
            kind: .fenceFailed,
            severity: .critical,
            origin: "a",
            message: reason
        )
        event.reason = "PLANTED-in-a-deleted-resource"
        var failover = FailoverSummary(id: "l", trigger: .nodeLost, cause: reason, node: "ctl3", detectedAt: 1600)
        (failover.lastHeardAt, failover.vipAnsweringAt, failover.reason) = (1000, 1900, event.reason)
        return TimelineExcerpt(events: [event], failovers: [failover])
    }

    private var renderer = FeedRenderer(startedAt: 500)

    private mutating func render(_ timeline: TimelineExcerpt = timeline) -> (json: String, metrics: String) {
        renderer.follow(Self.configuration, version: 1)
        // swift-format-ignore: NeverForceUnwrap
        let node = IPAddress("10.0.0.1")!
        var link = LinkView(node: "ctl2", link: 0, local: node, remote: node, state: .up)
        (link.roundTripMicroseconds, link.lossInPerMille) = (180, 125)
        let agent = AgentView(node: "ctl1", incarnation: 1, uptime: 0, isRealtime: true)
        let candidate = PlacementView.Candidate(node: "ctl1", score: Score(0), terms: [Self.reason])
        let why = PlacementView(resource: "vip", node: nil, reason: "no node can run it", candidates: [candidate])
        let report = ClusterReport(
            summary: LeaderSummary(status: Self.status, placements: [why]),
            own: Self.status,
            local: LocalStatus(
                agent: agent,
                links: [link],
                offline: [],
                warnings: [],
                faults: [Finding(.proxyDown, Self.reason + ".")]
            ),
            mask: renderer.mask,
            time: 10_000
        )
        let certificates = [9000, 8000].map { CertificateExpiry(path: "/a.pem", commonName: "a\n", notAfter: $0) }
        let recipients = ["one", "two"].map { name in
            var view = AlertRecipientView(alert: "pager", recipient: name)
            (view.delivered, view.error) = (3, Self.reason)
            return view
        }
        let feed = renderer.render(report, timeline: timeline, certificates: certificates, recipients: recipients)
        return (
            String(decoding: feed.cluster + feed.timeline, as: UTF8.self), String(decoding: feed.metrics, as: UTF8.self)
        )
    }

    private func missing(_ lines: String, in metrics: String) -> [Substring] {
        lines.split(separator: "\n").filter { !metrics.contains("\n\($0)\n") }
    }

    @Test
    mutating func `No parameter or secret appears, not even in a reason`() {
        let (json, metrics) = render()
        #expect(["PLANTED", "192.0.2.77"].filter((json + metrics).contains) == [], "\(json)")
        // A resource, its failure, a score, a device, a problem, the summary, an event and a failover.
        #expect(json.ranges(of: "cannot use ****").count >= 7)
    }

    @Test
    mutating func `The metrics have the values of the status`() {
        let expected = #"""
            haven_health_status 2
            haven_health_problems{kind="node",level="warning"} 2
            haven_listener_health_status{proxy="nova"} 2
            haven_leader 1
            haven_node_online{node="ctl3"} 0
            haven_node_state{node="ctl3",state="fenced"} 1
            haven_link_round_trip_seconds{node="ctl2",link="0"} 0.00018
            haven_link_loss_ratio{node="ctl2",link="0",direction="in"} 0.125
            haven_resource_health_status{resource="vip"} 2
            haven_resource_health_status{resource="db"} 1
            haven_resource_instances{resource="db",state="started"} 2
            haven_resource_promoted{resource="db",node="ctl1"} 1
            haven_resource_failures{resource="db",node="ctl1"} 2
            haven_fence_failing{node="ctl2"} 1
            haven_fence_failing{node="ctl3"} 0
            haven_fence_device_failing{device="ipmi"} 1
            haven_fence_device_last_check_timestamp_seconds{device="ipmi"} 8.5
            haven_last_failover_duration_seconds{phase="detected"} 0.6
            haven_last_failover_duration_seconds{phase="vip_answering"} 0.9
            haven_certificate_expiry_timestamp_seconds{path="/a.pem",common_name="a\n"} 8000
            haven_alert_deliveries_total{alert="pager"} 6
            """#
        let metrics = render().metrics
        #expect(missing(expected, in: metrics) == [], "\(metrics)")
        let series = metrics.split(separator: "\n").filter { $0.first != "#" }.map {
            $0.split(separator: " ").dropLast()
        }
        #expect(Set(series).count == series.count)
    }

    @Test
    mutating func `A failover counts once while it progresses and after the timeline has dropped it`() {
        var timeline = Self.timeline
        let earlier = FailoverSummary(id: "old", trigger: .nodeLost, cause: "", node: "ctl3", detectedAt: 499)
        timeline.failovers.insert(earlier, at: 0)
        _ = render(timeline)
        timeline.failovers[1].completedAt = 8000
        _ = render(timeline)
        let expected = """
            haven_failovers_total 1
            haven_fences_total{result="failed"} 1
            haven_failover_duration_seconds_count{phase="vip_answering"} 1
            haven_failover_duration_seconds_bucket{phase="recovered",le="5"} 0
            haven_failover_duration_seconds_bucket{phase="recovered",le="10"} 1
            haven_failover_duration_seconds_sum{phase="recovered"} 7
            """
        let metrics = render(TimelineExcerpt()).metrics
        #expect(missing(expected, in: metrics) == [], "\(metrics)")
    }

    @Test
    mutating func `The reference lists exactly the metrics that exist, and the shipped files use no others`() throws {
        let families = Set(render().metrics.matches(of: /# TYPE (\w+)/).map { String($0.1) })
        let page = try String(contentsOfFile: Checkout.root + "/docs/reference/metrics.md", encoding: .utf8)
        let listed = page.matches(of: /\n\| `(haven_\w+)`/).map { String($0.1) }
        #expect(families.symmetricDifference(listed).filter { !MonitoringFiles.isFromProxy($0) } == [])
        #expect(
            try MonitoringFiles.metricNames().subtracting(families).filter { !MonitoringFiles.isFromProxy($0) } == []
        )
    }

    @Test(.enabled(if: Invocation.find("promtool") != nil, "needs promtool"))
    mutating func `promtool finds nothing to criticize`() throws {
        var call = Invocation(try #require(Invocation.find("promtool")), ["check", "metrics"])
        call.input = .bytes(Array(render().metrics.utf8))
        let result = try ChildProcess.run(call, timeout: .seconds(120))
        let isAccepted = result.isSuccess
        #expect(isAccepted, "\(result.output.text)\(result.errors.text)")
    }
}
