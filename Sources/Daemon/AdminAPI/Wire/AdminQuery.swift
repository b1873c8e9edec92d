public import ClusterModel
public import LoadBalancerModel
public import Primitives

/// An admin request together with the type of its reply.
///
/// A request that has no entry here is answered by `AdminResponse.done`.
public struct AdminQuery<Reply>: Sendable {
    /// The request to send.
    public let request: AdminRequest
    /// Extracts the reply; nil for a failure or for the response to another request.
    public let reply: @Sendable (AdminResponse) -> Reply?

    private init(_ request: AdminRequest, reply: @escaping @Sendable (AdminResponse) -> Reply?) {
        self.request = request
        self.reply = reply
    }

    /// The same query, answered by the named node; nil unless it is a `NodeQuery`.
    public func on(_ node: NodeName) -> AdminQuery<Reply>? {
        NodeQuery(request).map { AdminQuery(.onNode(node, $0), reply: reply) }
    }

    /// The status of the cluster.
    public static var status: AdminQuery<StatusView> {
        .init(.status) { if case .status(let view) = $0 { view } else { nil } }
    }

    /// The configuration and its version, with secrets masked.
    public static var configuration: AdminQuery<(ClusterConfiguration, ConfigurationVersion)> {
        .init(.configuration) { if case .configuration(let value, let version) = $0 { (value, version) } else { nil } }
    }

    /// The voters and the quorum.
    public static var quorumStatus: AdminQuery<QuorumView> {
        .init(.quorumStatus) { if case .quorum(let view) = $0 { view } else { nil } }
    }

    /// The timers of the timing profile.
    public static var timing: AdminQuery<TimingView> {
        .init(.timing) { if case .timing(let view) = $0 { view } else { nil } }
    }

    /// The links of this node.
    public static var linkStatus: AdminQuery<[LinkView]> {
        .init(.linkStatus) { if case .links(let views) = $0 { views } else { nil } }
    }

    /// The stored certificates, and this node's certificate files.
    public static var certificates: AdminQuery<[CertificateView]> {
        .init(.certificates) { if case .certificates(let views) = $0 { views } else { nil } }
    }

    /// The progress of key rotation.
    public static var keyStatus: AdminQuery<KeyView> {
        .init(.keyStatus) { if case .keys(let view) = $0 { view } else { nil } }
    }

    /// Node attributes and cluster properties, as resource agents see them.
    public static var facts: AdminQuery<ClusterFacts> {
        .init(.facts) { if case .facts(let facts) = $0 { facts } else { nil } }
    }

    /// What the leader has still to do.
    public static var settlement: AdminQuery<SettlementView> {
        .init(.settlement) { if case .settlement(let view) = $0 { view } else { nil } }
    }

    /// What this node has still to do.
    public static var nodeProgress: AdminQuery<NodeProgress> {
        .init(.nodeProgress) { if case .nodeProgress(let view) = $0 { view } else { nil } }
    }

    /// The scheduler's decisions on all nodes.
    public static var history: AdminQuery<HistoryView> {
        .init(.history(everyNode: true)) { if case .history(let view) = $0 { view } else { nil } }
    }

    /// The fence agents installed on this node.
    public static var fenceAgents: AdminQuery<[String]> {
        .init(.fencing(.agents)) { if case .fencing(.agents(let names)) = $0 { names } else { nil } }
    }

    /// The OCF agents installed on this node.
    public static var resourceAgents: AdminQuery<[String]> {
        .init(.resourceAgents(.agents)) { if case .resourceAgents(.agents(let names)) = $0 { names } else { nil } }
    }

    /// A new join token for a node.
    public static func token(node: NodeName) -> AdminQuery<String> {
        .init(.token(node: node)) { if case .token(let token) = $0 { token } else { nil } }
    }

    /// What a failover of a node would move.
    public static func failoverCheck(node: NodeName?) -> AdminQuery<FailoverView> {
        .init(.failoverCheck(node: node)) { if case .failover(let view) = $0 { view } else { nil } }
    }

    /// Why a resource runs where it does.
    public static func placement(_ resource: ResourceName) -> AdminQuery<PlacementView> {
        .init(.placement(resource)) { if case .placement(let view) = $0 { view } else { nil } }
    }

    /// The placement after a hypothetical change.
    public static func forecast(_ supposition: Supposition) -> AdminQuery<Forecast> {
        .init(.forecast(supposition)) { if case .forecast(let view) = $0 { view } else { nil } }
    }

    /// Events and failovers from this node's copy of the timeline.
    public static func timeline(_ query: TimelineQuery) -> AdminQuery<TimelineView> {
        .init(.timeline(query)) { if case .timeline(let view) = $0 { view } else { nil } }
    }

    /// One decision with its input, from whichever node has it.
    public static func decision(_ number: DecisionNumber) -> AdminQuery<DecisionFile> {
        .init(.decision(number, everyNode: true)) { if case .decision(let file) = $0 { file } else { nil } }
    }

    /// The state of listeners and servers.
    public static func loadBalancerStatus(listener: String?, everyNode: Bool) -> AdminQuery<LoadBalancerReport> {
        .init(.loadBalancerStatus(listener: listener, everyNode: everyNode)) { response in
            guard case .loadBalancer(let report) = response else { return nil }
            return report
        }
    }

    /// Recent access log lines.
    public static func accessLog(_ request: LogLineQuery) -> AdminQuery<AccessLogView> {
        .init(.accessLog(request)) { if case .accessLog(let view) = $0 { view } else { nil } }
    }

    /// The latest exchanges of this node's proxy.
    public static func exchanges(listener: String?, last: Int) -> AdminQuery<ExchangesView> {
        .init(.exchanges(listener: listener, last: last)) { if case .exchanges(let view) = $0 { view } else { nil } }
    }

    /// The newest entries of a stick table.
    public static func stickTable(listener: String, last: Int) -> AdminQuery<StickTableView> {
        .init(.stickTable(listener: listener, last: last)) { if case .stickTable(let view) = $0 { view } else { nil } }
    }

    /// Past fencing of one node or of all, newest first.
    public static func fenceHistory(node: NodeName?) -> AdminQuery<[FenceView]> {
        .init(.fencing(.history(node: node))) { if case .fencing(.history(let views)) = $0 { views } else { nil } }
    }

    /// The metadata of a fence agent.
    public static func fenceAgent(_ name: String) -> AdminQuery<AgentDescription> {
        .init(.fencing(.agent(name))) { if case .fencing(.agent(let view)) = $0 { view } else { nil } }
    }

    /// Logs in to the named fence devices, or to all, and reads the power states.
    public static func checkFenceDevices(_ names: [String]) -> AdminQuery<[FenceCheckView]> {
        .init(.fencing(.check(devices: names))) { if case .fencing(.checks(let views)) = $0 { views } else { nil } }
    }

    /// The errors and warnings about a fence device's parameters.
    public static func validateFenceDevice(_ device: FenceDevice) -> AdminQuery<ValidationReport> {
        .init(.fencing(.validate(device))) { response in
            guard case .fencing(.objections(let errors, let warnings, let subjects)) = response else { return nil }
            let objections: [AgentObjection] = AgentObjection.decode(errors, subjects: subjects)
            return ValidationReport(errors: objections, warnings: warnings ?? [], advised: nil)
        }
    }

    /// Delivers a test alert to the named alerts or recipients, or to all.
    public static func testAlerts(
        _ names: [String],
        version: ConfigurationVersion,
        everyNode: Bool
    ) -> AdminQuery<AlertTestReport> {
        .init(.testAlerts(names: names, version: version, everyNode: everyNode)) { response in
            guard case .alertTest(let report) = response else { return nil }
            return report
        }
    }

    /// The metadata of an OCF agent.
    public static func resourceAgent(_ agent: OCFSpecification) -> AdminQuery<AgentDescription> {
        .init(.resourceAgents(.agent(agent))) { if case .resourceAgents(.agent(let view)) = $0 { view } else { nil } }
    }

    /// The errors and warnings about a resource's parameters.
    public static func validateResource(_ resource: Resource) -> AdminQuery<ValidationReport> {
        .init(.resourceAgents(.validate(resource))) { response in
            guard case .resourceAgents(.objections(let errors, let advised, let warnings, let subjects)) = response
            else {
                return nil
            }
            let objections: [AgentObjection] = AgentObjection.decode(errors, subjects: subjects)
            return ValidationReport(errors: objections, warnings: warnings ?? [], advised: advised)
        }
    }

    /// Whether an OCF agent can reload the parameters that differ.
    public static func reloads(from old: OCFSpecification, to new: OCFSpecification) -> AdminQuery<Bool> {
        .init(.resourceAgents(.reloads(from: old, to: new))) { response in
            guard case .resourceAgents(.reloads(let canReload)) = response else { return nil }
            return canReload
        }
    }

    /// A piece of one node's part of a report.
    public static func reportPiece(_ query: ReportQuery) -> AdminQuery<ReportPiece> {
        .init(.reportPiece(query)) { if case .reportPiece(let piece) = $0 { piece } else { nil } }
    }

    /// Starts a resource on this node, outside the cluster's control.
    public static func debugStart(_ resource: ResourceName) -> AdminQuery<AgentRunView> {
        .init(.debugStart(resource)) { if case .agentRun(let view) = $0 { view } else { nil } }
    }
}

/// The result of checking a resource or a fence device against its agent.
public struct ValidationReport: Hashable, Sendable {
    /// One sentence for each problem that prevents its use.
    public let errors: [AgentObjection]
    /// One sentence for each problem that does not.
    public let warnings: [String]
    /// The operation settings that a resource agent advises.
    public let advised: OperationSettings?
}
