import AdminAPI
import ClusterModel
import Primitives
import ProxyControl
import Statistics
import Timeline

/// Renders the feed's documents, and keeps the large parts for as long as they do not change.
struct FeedRenderer {
    private(set) var mask: ParameterMask
    private var maskedVersion: ConfigurationVersion?
    /// When the agent started, in milliseconds since 1970.
    private let startedAt: Int64
    private var failovers: FailoverMetrics
    private var resources: (views: [ResourceView], placements: [PlacementView], json: [UInt8])?
    private var timeline: (excerpt: TimelineExcerpt, json: [UInt8])?

    init(startedAt: Int64) {
        self.startedAt = startedAt
        mask = ParameterMask(ClusterConfiguration(name: "", nodes: []))
        failovers = FailoverMetrics(start: startedAt)
    }

    /// Masks the parameters of this configuration from now on.
    mutating func follow(_ configuration: ClusterConfiguration, version: ConfigurationVersion) {
        guard version != maskedVersion else { return }
        mask = ParameterMask(configuration, after: mask)
        (maskedVersion, resources, timeline) = (version, nil, nil)
    }

    mutating func render(
        _ report: ClusterReport,
        timeline excerpt: TimelineExcerpt,
        certificates: [CertificateExpiry],
        recipients: [AlertRecipientView]
    ) -> ClusterFeed {
        let timelineJSON: [UInt8] = json(of: excerpt)
        var writer: MetricsWriter = MetricsWriter()
        if let agent = report.status.agent {
            AgentMetrics(
                cluster: report.status.cluster,
                agent: agent,
                load: report.load,
                startedAt: startedAt,
                certificates: certificates,
                recipients: recipients
            ).write(to: &writer)
        }
        ClusterMetrics(report: report).write(to: &writer)
        ResourceMetrics(report: report).write(to: &writer)
        failovers.write(to: &writer)
        var cluster: [UInt8] = WireCodec.encode(ClusterStateDocument(report, mask: mask))
        cluster.insert(contentsOf: Array(#","resources":"#.utf8) + resourcesJSON(of: report), at: cluster.count - 1)
        return ClusterFeed(generatedAt: report.time, cluster: cluster, timeline: timelineJSON, metrics: writer.bytes)
    }

    private mutating func json(of excerpt: TimelineExcerpt) -> [UInt8] {
        if let timeline, timeline.excerpt == excerpt { return timeline.json }
        failovers.take(excerpt)
        let json: [UInt8] = WireCodec.encode(TimelineDocument(excerpt, mask: mask))
        timeline = (excerpt, json)
        return json
    }

    private mutating func resourcesJSON(of report: ClusterReport) -> [UInt8] {
        let views: [ResourceView] = report.status.resources
        if let resources, resources.views == views, resources.placements == report.placements { return resources.json }
        let placements: [ResourceName: PlacementView] = Dictionary(report.placements.map { ($0.resource, $0) }) { $1 }
        var json: [UInt8] = WireCodec.encode(
            views.map { ResourceDocument($0, placement: placements[$0.name], mask: mask) }
        )
        // A document beyond the limit could not be sent at all; the states matter more than the reasons.
        if json.count > ClusterFeed.documentBytes / 2 {
            json = WireCodec.encode(views.map { ResourceDocument($0, placement: nil, mask: mask) })
        }
        resources = (views, report.placements, json)
        return json
    }
}
