import ClusterConfig
public import ClusterModel
public import ImportReport
public import PacemakerCIB
public import Placement
import Primitives
import Recovery
import ReplicatedState
import XML

/// A CIB that has been imported and read back as `haven apply` would read it, with its status.
public struct ReplayedCIB: Sendable {
    /// The import's list.
    public let findings: [ImportFinding]
    /// Nil if `haven apply` refuses the imported file.
    public let configuration: ClusterConfiguration?
    let status: CIBStatus

    static let limits: XMLLimits = XMLLimits(
        longest: 64 << 20,
        deepest: 64,
        mostElements: 2_000_000,
        isStrict: true
    )

    /// Imports a CIB, with a corosync.conf that lists its nodes by name.
    ///
    /// - Parameter cib: The document.
    /// - Throws: If it is no CIB, or if the imported file is refused although the import lists no fault.
    public init(_ cib: [UInt8]) throws {
        status = CIBStatus(try XMLElement(parsing: cib, limits: Self.limits))
        let members: [String] = status.nodes.enumerated().map { index, node in
            "node {\nname: \(node.name)\nring0_addr: 172.31.\(index / 250).\(index % 250 + 1)\n}\n"
        }
        let corosync: String = "totem {\ncluster_name: replay\n}\nnodelist {\n\(members.joined())}\n"
        // Fences are only simulated here, so Pacemaker's test agent stands for one that switches power.
        let fenced: [UInt8] = cib.replacing(#"type="fence_dummy""#.utf8, with: #"type="fence_xvm""#.utf8)
        let imported: ImportedCluster = try ImportedCluster(cib: fenced, corosync: corosync)
        findings = imported.findings
        guard !findings.contains(where: { $0.kind == .fault }) else {
            configuration = nil
            return
        }
        var files: [String: [String: String]] = [:]
        for device in imported.configuration.fenceDevices {
            files[device.name] = device.secrets.mapValues { _ in "/secret" }
        }
        configuration = try ClusterDocument(yaml: ClusterYAML.text(imported.configuration, secretFiles: files))
            .resolved { _, _, _ in Secret("secret") }
    }

    /// Whether the import lists nothing as not carried over or to be corrected.
    public var isLossless: Bool { !findings.contains { $0.kind == .missing || $0.kind == .fault } }

    /// Whether the import lists a difference in behaviour.
    public func lists(_ difference: KnownDifference) -> Bool { findings.contains { $0.reason == difference.reason } }

    /// The names of the fence devices, which are resources only in Pacemaker.
    public var fenceDevices: Set<String> { status.fenceDevices }

    /// Runs the cores from the CIB's status until they are at rest; nil if the file is refused.
    public func run() -> ReplayOutcome? { configuration.map { run($0) } }

    /// The same with another configuration.
    public func run(_ configuration: ClusterConfiguration) -> ReplayOutcome {
        var cluster: ReplayCluster = ReplayCluster(configuration, status: status)
        let present: [NodeID] = cluster.hosts.filter { $0.executor != nil }.map(\.id)
        let leader: NodeID? = status.nodes.first(where: \.isLeader).flatMap { configuration.node(named: $0.name)?.id }
        cluster.run(leader: status.hasQuorum ? present.first { $0 == leader } ?? present.first : nil)
        var outcome: ReplayOutcome = ReplayOutcome(hasSettled: cluster.hasSettled, plan: cluster.core?.plan)
        outcome.stale = cluster.stale
        for (host, node) in zip(cluster.hosts, configuration.nodes) {
            if cluster.fenced.contains(host.id) { outcome.fenced.append(node.name) }
            outcome.calls += host.begun.flatMap { AgentCall.calls(for: $0.operation, on: node.name, stage: $0.stage) }
            for unit in host.active.sorted() where !UnitName.isPromotion(unit) {
                let resource: ResourceName = UnitName.resource(ofCopy: unit) ?? unit
                let isPromoted: Bool = host.active.contains {
                    UnitName.isPromotion($0) && UnitName.isCopy($0, of: resource)
                }
                outcome.places.append((unit, node.name, isPromoted))
            }
        }
        outcome.calls.sort { $0.stage < $1.stage }
        return outcome
    }
}

/// What runs where once a cluster is at rest.
public struct ReplayOutcome: Sendable {
    /// The units that run.
    public var places: [(name: String, node: String, isPromoted: Bool)] = []
    /// The nodes that were fenced.
    public var fenced: [String] = []
    /// The resources whose promotion has waited for a node with newer data.
    public var stale: Set<String> = []
    /// What agents were asked to do on the way, in order.
    public var calls: [AgentCall] = []
    /// False if resources kept moving.
    public var hasSettled: Bool
    /// The leader's last plan; nil without quorum.
    public var plan: PlacementPlan?

    /// Every score of the last plan, for a person.
    public var explanation: String {
        guard let plan else { return "no quorum" }
        return plan.decisions.flatMap { decision in
            ["\(decision.resource): \(decision.node.map(plan.name) ?? "nowhere"), \(decision.verdict.text)"]
                + plan.candidates(for: decision.resource).map { candidate in
                    "    \(plan.name(of: candidate.node)) \(candidate.score): "
                        + candidate.reasons.map(\.text).joined(separator: "; ")
                }
        }
        .joined(separator: "\n")
    }
}
