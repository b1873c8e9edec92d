import AdminAPI
import ClusterModel
import LinuxIO
import Primitives
import XML

/// `crm_node`, `crm_resource` and `crm_mon`.
extension ToolCall {
    /// `crm_node`.
    func node(_ words: [String]) throws(ToolFailure) {
        let options = try ToolOptions(
            words,
            [
                .init("number", "-i --cluster-id"), .init("list", "-l --list"), .init("name", "-n --name"),
                .init("partition", "-p --partition"), .init("quorum", "-q --quorum"),
                .init("of", "-N --name-for-id", .required), .init("quiet", "-Q --quiet"),
                .init("verbose", "-V --verbose"),
            ],
            of: tool
        )
        let command = options.last(of: ["number", "list", "name", "partition", "quorum", "of"])
        guard let command else { throw tool.unsupported("without a command") }
        let facts = try facts()
        let own = try node(nil, in: facts)
        switch command {
        case "number": session.print("\(own.id.rawValue)")
        case "name": session.print(own.name)
        case "quorum": session.print(facts.isQuorate ? "1" : "0")
        case "partition": session.print(facts.nodes.filter(\.isHeard).map { "\($0.name) " }.joined())
        case "of":
            let number = options.value("of") ?? ""
            guard let known = facts.nodes.first(where: { "\($0.id.rawValue)" == number }) else {
                throw ToolFailure(.missing, "there is no node with the ID \(number)")
            }
            session.print(known.name)
        default:
            for known in facts.nodes {
                session.print("\(known.id.rawValue) \(known.name) \(known.isHeard ? "member" : "lost")")
            }
        }
    }

    /// `crm_resource --locate` and `--list-raw`.
    func locate(_ words: [String]) throws(ToolFailure) {
        let options = try ToolOptions(
            words,
            [
                .init("locate", "-W --locate"), .init("list", "-l --list-raw"),
                .init("resource", "-r --resource", .required), .init("quiet", "-Q --quiet"),
                .init("verbose", "-V --verbose"), .init("ban", "-B --ban"), .init("node", "-N --node", .required),
                .init("utilization", "-z --utilization"), .init("get", "-g --get-parameter", .required),
                .init("set", "-p --set-parameter", .required), .init("value", "-v --parameter-value", .required),
                .init("delete-parameter", "-d --delete-parameter", .required), .init("meta", "-m --meta"),
            ],
            of: tool
        )
        if options.has("ban") { return try ban(options) }
        if options.has("utilization") { return try utilization(options) }
        if let name = options.value("get") { return try parameter(name, options) }
        let status = try status()
        switch options.last(of: ["locate", "list"]) {
        case "list": for known in status.resources where known.copy?.isRole != true { session.print(known.name) }
        case "locate":
            guard let name = options.value("resource") else {
                throw ToolFailure(.usage, "--locate requires -r/--resource")
            }
            let known = status.resources.filter { $0.isKnown(as: name) }
            if known.isEmpty { throw ToolFailure(.missing, "Resource '\(name)' not found") }
            let places = known.compactMap { resource in resource.activeNode.map { (resource, $0) } }
            var told: Set<NodeName> = []
            // Of a cloned group there are several copies on a node.
            for (resource, node) in places where told.insert(node).inserted {
                let role = status.role(of: resource) == "Promoted" ? " Promoted" : ""
                session.print(options.has("quiet") ? node : "resource \(name) is running on: \(node)\(role)")
            }
            if places.isEmpty, !options.has("quiet") { session.printError("resource \(name) is NOT running") }
        default: throw tool.unsupported("without --locate, --list-raw, --ban, --get-parameter and --utilization")
        }
    }

    func status() throws(ToolFailure) -> StatusView {
        let view: StatusView = try query(.status)
        return view
    }

    /// `crm_mon`, as XML alone: for people there is `haven status`.
    func monitor(_ words: [String]) throws(ToolFailure) {
        let options = try ToolOptions(
            words,
            [
                // XML is written once and holds everything anyway.
                .init("once", "-1 --one-shot"), .init("all", "-r --inactive"), .init("plain", "-N --disable-ncurses"),
                .init("xml", "-X --as-xml"), .init("format", "--output-as", .required),
            ],
            of: tool
        )
        let isResult = options.value("format") == "xml"
        guard isResult || options.has("xml") else {
            let form = options.value("format").map { "--output-as=\($0)" } ?? "without --output-as=xml"
            throw tool.unsupported(form)
        }
        let document: MonitorXML = MonitorXML(status: try status(), facts: try facts())
        if isResult {
            session.print(document.result(of: "crm_mon \(words.joined(separator: " "))"))
        } else {
            session.print("<crm_mon version=\"\(AgentTool.version)\">\n\(document.body)</crm_mon>")
        }
    }
}

extension ToolCall {
    /// What stands before an attribute's name in the two paths that agents ask for, and whether only nodes that are heard are
    /// meant.
    private static let paths = [
        ("//node_state[@crmd='online']//nvpair[@name='", true), ("//node_state//nvpair[@name='", false),
    ]

    /// How long an agent that starts anew is waited for.
    private static let patience = Duration.seconds(60)

    /// RabbitMQ's agent takes no answer for "there are no others", and begins anew without its data.
    private func patientFacts() throws(ToolFailure) -> ClusterFacts {
        let deadline = Clock.monotonic() + Self.patience
        while true {
            do throws(ToolFailure) {
                return try facts()
            } catch {
                guard error.code == .disconnected, Clock.monotonic() < deadline else { throw error }
                Pause.until(Clock.monotonic() + .milliseconds(500))
            }
        }
    }

    /// `cibadmin --query --xpath` for an attribute that lasts until a machine starts again.
    func search(_ words: [String]) throws(ToolFailure) {
        let options = try ToolOptions(
            words,
            [.init("query", "-Q --query"), .init("path", "-A --xpath", .required), .init("verbose", "-V --verbose")],
            of: tool
        )
        guard options.has("query") else { throw tool.unsupported("without --query") }
        guard let path = options.value("path") else { return session.print(NodeCIB(facts: try facts()).text) }
        guard let (start, isHeard) = Self.paths.first(where: { path.hasPrefix($0.0) }), path.hasSuffix("']") else {
            throw tool.unsupported("--xpath \(path)")
        }
        let name = String(path.dropFirst(start.count).dropLast(2))
        var found: [String] = []
        for node in try patientFacts().nodes where node.isHeard || !isHeard {
            guard let value = node.transient[name] else { continue }
            let id = "status-\(node.id.rawValue)-\(name)"
            found.append(MonitorXML.element("nvpair", [("id", id), ("name", name), ("value", value)]))
        }
        if found.isEmpty { throw ToolFailure(.missing, "Call cib_query failed (-6): No such device or address") }
        let isOne = found.count == 1
        session.print(isOne ? found[0] : "<xpath-query>\n  \(found.joined(separator: "\n  "))\n</xpath-query>")
    }
}

extension ResourceView {
    /// The node where it is active, or may be.
    fileprivate var activeNode: NodeName? { state == .stopped ? nil : node }

    /// Whether an agent that asks for a name means this one: also by the name of a clone or of what is cloned.
    fileprivate func isKnown(as name: ResourceName) -> Bool {
        guard let copy else { return self.name == name }
        return !copy.isRole && (copy.resource == name || copy.clone == name)
    }
}

extension StatusView {
    /// What a resource is where it runs, in Pacemaker's words.
    fileprivate func role(of resource: ResourceView) -> String {
        guard resource.activeNode != nil else { return "Stopped" }
        guard let copy = resource.copy else { return "Started" }
        let roles = resources.filter { $0.copy?.isRole == true && $0.copy?.clone == copy.clone }
        if roles.isEmpty { return "Started" }
        // pgsql's standby claims the promotion when it sees no primary, so one that may still run keeps its role.
        let held: [ResourceView] = roles.filter { $0.state == .started || $0.isUnconfirmed == true }
        return held.contains { $0.node == copy.home } ? "Promoted" : "Unpromoted"
    }
}

/// The parts of crm_mon's XML that agents look at, with the names and values of Pacemaker 2.1.
struct MonitorXML {
    let status: StatusView
    let facts: ClusterFacts

    /// The elements below the root, indented.
    var body: String { lines.map { "  \($0)\n" }.joined() }

    /// The document of `--output-as=xml` for that command line.
    func result(of request: String) -> String {
        let head: String = "<pacemaker-result api-version=\"2.25\" request=\"\(request)\">"
        return "\(head)\n\(body)  <status code=\"0\" message=\"OK\"/>\n</pacemaker-result>"
    }

    var lines: [String] {
        var lines = summary
        lines.append("<nodes>")
        for known in status.nodes where known.role?.runsResources != false { lines.append(node(known)) }
        lines += ["</nodes>", "<resources>"]
        for known in status.resources {
            guard let copy = known.copy else {
                lines += resource(known)
                continue
            }
            // A clone is shown once, with its copies inside.
            let all = status.resources.filter { $0.copy?.clone == copy.clone }
            if known == all.first { lines += clone(copy.clone, all) }
        }
        lines.append("</resources>")
        return lines + attributes
    }

    private var summary: [String] {
        let leader = status.nodes.first { $0.name == status.quorum.leader }
        var facts = [("present", "\(leader != nil)")]
        if let leader { facts += [("name", leader.name), ("id", "\(leader.id.rawValue)")] }
        facts.append(("with_quorum", "\(status.quorum.isQuorate)"))
        return ["<summary>", "  \(Self.element("current_dc", facts))", "</summary>"]
    }

    private func node(_ node: NodeView) -> String {
        let isOnline = node.state == .online || node.state == .suspect
        let count = status.resources.count { $0.activeNode == node.name && $0.copy?.isRole != true }
        let element = Self.element(
            "node",
            [
                ("name", node.name), ("id", "\(node.id.rawValue)"), ("online", "\(isOnline)"),
                ("standby", "\(node.standby)"), ("standby_onfail", "false"), ("maintenance", "\(node.maintenance)"),
                ("pending", "\(node.state == .pending)"),
                ("unclean", "\(node.isUnclean ?? (node.state == .lost || node.state == .fencing))"),
                ("shutdown", "false"),
                ("expected_up", "\(isOnline)"), ("is_dc", "\(node.name == status.quorum.leader)"),
                ("resources_running", "\(count)"), ("type", "member"),
            ]
        )
        return "  \(element)"
    }

    private func clone(_ name: ResourceName, _ copies: [ResourceView]) -> [String] {
        let facts = [
            ("id", name), ("multi_state", "\(copies.contains { $0.copy?.isRole == true })"),
            ("unique", "\(copies.contains { $0.copy?.number != nil })"),
            ("managed", "\(copies.allSatisfy(\.managed))"), ("failed", "false"), ("failure_ignored", "false"),
        ]
        let inner = copies.filter { $0.copy?.isRole != true }.flatMap(resource).map { "  \($0)" }
        return ["  \(Self.element("clone", facts, isOpen: true))"] + inner + ["  </clone>"]
    }

    private func resource(_ resource: ResourceView) -> [String] {
        let node = status.nodes.first { $0.name == resource.activeNode }
        let isActive = node != nil
        let role: String = status.role(of: resource)
        // The agents of Redis and Galera would wait for a connection to a primary that has not failed.
        let isFailed: Bool = resource.state == .failed || role == "Promoted" && resource.isUnconfirmed == true
        let facts = [
            // Agents know a copy by the name of what is cloned.
            ("id", resource.copy?.resource ?? resource.name),
            ("resource_agent", resource.agentName.split(separator: ":").joined(separator: ":")),
            ("role", role), ("active", "\(isActive)"), ("orphaned", "false"),
            ("blocked", "\(resource.state == .blocked)"), ("managed", "\(resource.managed)"),
            ("failed", "\(isFailed)"), ("failure_ignored", "false"),
            ("nodes_running_on", isActive ? "1" : "0"),
        ]
        guard let node else { return ["  \(Self.element("resource", facts))"] }
        let place = Self.element("node", [("name", node.name), ("id", "\(node.id.rawValue)"), ("cached", "true")])
        return ["  \(Self.element("resource", facts, isOpen: true))", "    \(place)", "  </resource>"]
    }

    private var attributes: [String] {
        var lines = ["<node_attributes>"]
        for node in facts.nodes {
            lines.append("  \(Self.element("node", [("name", node.name)], isOpen: true))")
            for (name, value) in node.attributes.sorted(by: { $0.key < $1.key }) {
                lines.append("    \(Self.element("attribute", [("name", name), ("value", value)]))")
            }
            lines.append("  </node>")
        }
        return lines + ["</node_attributes>"]
    }

    static func element(_ name: String, _ attributes: [(String, String)], isOpen: Bool = false) -> String {
        let words = attributes.map { " \($0.0)=\"\(XMLText.escaped($0.1))\"" }.joined()
        return "<\(name)\(words)\(isOpen ? "" : "/")>"
    }
}
