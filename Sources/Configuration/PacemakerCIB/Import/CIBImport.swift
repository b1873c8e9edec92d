import Primitives
import ReplicatedState
import XML

/// Turns the configuration of a CIB into ours, and lists what it leaves out.
///
/// Every element and attribute is either read by the code of its part or told by `rest(of:…)`: nothing is lost in
/// silence.
struct CIBImport {
    /// What became of something that constraints name.
    enum Fate {
        /// A resource, or a group by its first and its last member.
        case carried(first: ResourceName, last: ResourceName)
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
    /// Fence devices of which the CIB says which nodes they power off.
    var devicesWithNodes: Set<String> = []
    /// The time that the CIB gives a fence device for a power-off, where that is not `stonith-timeout`.
    var fenceTimeouts: [String: Milliseconds] = [:]
    /// The resources or groups of each bundle whose replicas are imported one by one.
    var replicas: [String: [ResourceName]] = [:]
    /// The group of each resource that is in one.
    var groupOf: [ResourceName: ResourceName] = [:]
    /// Whether the resource that is being read can be promoted.
    var hasRoles = false
    /// Where constraints stand in the result, by the two names that they join.
    var locationPlaces: [[String]: Int] = [:]
    var colocationPlaces: [[String]: Int] = [:]
    var orderPlaces: [[String]: Int] = [:]
    /// How many patterns of names were met.
    var patterns = 0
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
        readDefaults()
        for element in configuration.child("resources")?.children ?? [] { readResource(element) }
        readFencingLevels()
        readConstraints()
        writeDefaults()
        writeFenceTimeout()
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
                let label = Self.label(element)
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

    // MARK: - What all parts need

    /// `rsc_order "order-db-web"`.
    static func label(_ element: XMLElement) -> String {
        element.attributes["id"].map { "\(element.name) \"\($0)\"" } ?? "<\(element.name)>"
    }

    /// Tells of every attribute and every element inside that nobody reads.
    mutating func rest(of element: XMLElement, attributes: Set<String>, children: Set<String> = []) {
        let label = Self.label(element)
        for name in element.attributes.keys.sorted() where !attributes.contains(name) {
            switch name {
            case "id", "description", "__crm_diff_marker__": break
            case "id-ref": findings.missing(element.line, label, Self.reference, Self.referenceRemedy)
            default: findings.missing(element.line, label, "its attribute \(name) is not supported")
            }
        }
        for child in element.children where !children.contains(child.name) {
            findings.missing(child.line, "\(Self.label(child)) in \(label)", "it is not supported")
        }
    }

    static let reference = "it refers to another element by id-ref"
    static let referenceRemedy = "replace the reference with its content, and import again"

    /// One `nvpair` that counts.
    struct Pair {
        var name: String
        var value: String
        var line: Int
    }

    /// The values of an element's sets, and those that count one by one, for telling what becomes of each.
    ///
    /// - Parameters:
    ///   - sets: The elements with `nvpair`s.
    ///   - owner: What they belong to.
    ///   - areNamedFreely: Whether names are anybody's, as those of parameters are.
    /// - Returns: Both; sets that hold under a rule are told and left out.
    mutating func settings(
        _ sets: [XMLElement],
        of owner: String,
        areNamedFreely: Bool = false
    ) -> (options: Options, pairs: [Pair]) {
        var usable: [XMLElement] = []
        for set in sets {
            let label = "\(set.name) of \(owner)"
            if set.child("rule") != nil {
                let remedy = "set the values unconditionally"
                findings.missing(set.line, label, "values that depend on a rule are not supported", remedy)
            } else if set.attributes["id-ref"] != nil {
                findings.missing(set.line, label, Self.reference, Self.referenceRemedy)
            } else {
                rest(of: set, attributes: ["score"], children: ["nvpair"])
                usable.append(set)
            }
        }
        let options = Options(usable, areNodes: areNamedFreely)
        var pairs: [Pair] = []
        var seen: Set<String> = []
        for element in usable.flatMap({ $0.children("nvpair") }) {
            guard let written = element.attributes["name"] else {
                findings.missing(
                    element.line,
                    "\(Self.label(element)) of \(owner)",
                    Self.reference,
                    Self.referenceRemedy
                )
                continue
            }
            let name = areNamedFreely ? written : Options.normal(written)
            guard let value = element.attributes["value"] else {
                findings.note(element.line, "\(name) of \(owner)", "it has no value")
                continue
            }
            guard options.values[name] == value, seen.insert(name).inserted else {
                findings.note(element.line, "\(name) of \(owner)", "it is set twice, and the other value applies")
                continue
            }
            pairs.append(Pair(name: name, value: value, line: element.line))
        }
        return (options, pairs)
    }

    /// `name=value`, where that can be shown.
    static func shown(_ pair: Pair) -> String {
        Secret.isNamed(pair.name) ? pair.name : "\(pair.name)=\(pair.value)"
    }
}
