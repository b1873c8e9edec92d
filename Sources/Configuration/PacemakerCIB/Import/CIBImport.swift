import ClusterModel
import Primitives
import ReplicatedState
import XML

/// Turns the configuration of a CIB into ours, and lists what it leaves out.
///
/// Every element and attribute is either read by the code of its part or told by `ImportFindings.rest(of:…)`: nothing is lost in
/// silence.
struct CIBImport {
    /// What became of something that constraints name.
    enum Fate {
        /// A resource, or a group by its first and its last member.
        case carried(SubjectResolver.Subject)
        /// A fence device.
        case fenceDevice
        /// A load balancer on every node, which this product has in itself.
        case balancer
        /// It was not carried over.
        case left
    }

    let configuration: XMLElement
    var draft = ImportDraft(name: "cluster")
    var findings = ImportFindings(.cib)
    /// Whether the listeners of haproxy.cfg are imported too.
    var replacesHAProxy: Bool = false
    /// By the id in the CIB.
    var fates: [String: Fate] = [:]
    /// Names of nodes by their names and by their numbers.
    var nodeNames: [String: NodeName] = [:]
    /// Attributes of nodes that operators set, by the node's name.
    var nodeAttributes: [NodeName: Options] = [:]
    var fencing: FencingImport = FencingImport()
    /// The resources or groups of each bundle whose replicas are imported one by one.
    var replicas: [String: [ResourceName]] = [:]
    /// The group of each resource that is in one.
    var groupOf: [ResourceName: ResourceName] = [:]
    /// Whether the resource that is being read can be promoted.
    var hasRoles = false
    /// Where constraints stand in the result, by the two names that they join.
    var colocationPlaces: [[String]: Int] = [:]
    var orderPlaces: [[String]: Int] = [:]
    var properties = Options()
    var resourceDefaults = Options()
    var operationDefaults = Options()
    var agentState: AgentState = AgentState()
    let ocfResources: [ResourceName]

    init(_ configuration: XMLElement) {
        self.configuration = configuration
        ocfResources = configuration.child("resources").map(Self.ocfResources) ?? []
    }

    /// Reads everything.
    ///
    /// - Parameters:
    ///   - members: The nodes as corosync.conf has them.
    ///   - name: The cluster's name there.
    mutating func read(_ members: [CorosyncMember], name: String?) {
        readProperties(clusterName: name)
        readNodes(members)
        fencing = FencingImport(
            nodes: draft.configuration.nodes.map(\.name),
            names: nodeNames,
            attributes: nodeAttributes
        )
        readDefaults()
        for element in configuration.child("resources")?.children ?? [] { readResource(element) }
        if let part: XMLElement = configuration.child("fencing-topology") { fencing.readLevels(part, &findings) }
        fencing.write(to: &draft, &findings)
        readConstraints()
        writeDefaults()
        fencing.raiseTimeout(in: &draft, &findings)
        listDifferences()
        readOthers()
    }

    /// Alerts, and the parts of a CIB that this product has nothing for.
    private mutating func readOthers() {
        let known: Set = [
            "crm_config", "nodes", "resources", "constraints", "rsc_defaults", "op_defaults", "fencing-topology",
        ]
        for part in configuration.children where !known.contains(part.name) {
            for element in part.children {
                let label = element.label
                switch part.name {
                case "alerts": readAlert(element)
                case "acls":
                    let reason = "ACLs are not supported: members of the group haven have full access"
                    findings.missing(element.line, label, reason, "see docs/guide/security.md")
                case "tags": findings.note(element.line, label, "tags do not affect placement")
                default: findings.missing(element.line, label, "<\(part.name)> is not supported")
                }
            }
        }
    }
}
