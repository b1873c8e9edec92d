import ClusterModel
import Primitives
import ReplicatedState
import XML

/// The attributes that resource agents keep in the CIB.
extension CIBImport {
    /// The transient attributes that Pacemaker sets for itself.
    private static let internalNames: Set<String> = ["probe_complete", "shutdown", "terminate"]
    private static let internalPrefixes: [String] = ["fail-count-", "last-failure-"]

    /// Carries over a cluster property that Pacemaker does not define, if an agent has set it.
    ///
    /// Agents name such a property after their resource, or keep it in a property set of their own.
    mutating func readClusterAttribute(_ pair: Pair) -> Bool {
        let sets: [XMLElement] = configuration.child("crm_config")?.children ?? []
        let main: Int = sets.firstIndex { $0.attributes["id"] == "cib-bootstrap-options" } ?? 0
        for (index, set) in sets.enumerated() {
            // The name of the pair is normalized, and the agent asks for its own spelling.
            let names: [String] = set.children("nvpair").compactMap { $0.attributes["name"] }
            guard let name: String = names.first(where: { Options.normal($0) == pair.name }) else { continue }
            guard index != main && !ocfResources.isEmpty || AgentState.owner(of: name, among: ocfResources) != nil
            else {
                continue
            }
            carry(Pair(name: name, value: pair.value, line: pair.line), of: "the cluster", to: \.cluster)
            return true
        }
        return false
    }

    /// Whether a permanent node attribute is an agent's: a promotion score, or the state of a database.
    func isAgentAttribute(_ name: String) -> Bool {
        let suffixes: [String] = ["-status", "-last-committed", "-safe-to-bootstrap", "-no-grastate"]
        return ["master-", "rmq-node-attr-"].contains(where: name.hasPrefix) || suffixes.contains(where: name.hasSuffix)
    }

    mutating func readTransientAttributes(_ status: XMLElement) {
        for state in status.children("node_state") where !ocfResources.isEmpty {
            guard let node: NodeName = nodeNames[state.attributes["uname"] ?? state.attributes["id"] ?? ""],
                !["offline", "0"].contains(state.attributes["crmd"])
            else { continue }
            let sets: [XMLElement] = state.child("transient_attributes")?.children("instance_attributes") ?? []
            for element in sets.flatMap({ $0.children("nvpair") }) {
                guard let name: String = element.attributes["name"], let value: String = element.attributes["value"],
                    !Self.internalNames.contains(name), !Self.internalPrefixes.contains(where: name.hasPrefix),
                    AttributeRule.reservation(of: name) == nil
                else { continue }
                let pair: Pair = Pair(name: name, value: value, line: element.line)
                carry(pair, of: "node \"\(node)\"", to: \.transient[of: node])
            }
        }
    }

    mutating func carry(_ pair: Pair, of owner: String, to list: WritableKeyPath<AgentState, [String: String]>) {
        // Pacemaker 1.1 appends the instance number to a promotion score.
        let name: String = pair.name.hasPrefix("master-") ? String(pair.name.prefix { $0 != ":" }) : pair.name
        var known: RecordedAttributes = RecordedAttributes()
        known.cluster = agentState[keyPath: list]
        if let reason: String = known.objection(to: AttributeChange(.cluster, name, pair.value))
            ?? AttributeRule.reservation(of: name)
        {
            return findings.missing(pair.line, "attribute \(name) of \(owner)", reason)
        }
        guard !Secret.isNamed(name) else {
            let remedy: String = "add it to agent-state if an agent needs it"
            return findings.missing(pair.line, "attribute \(name) of \(owner)", "it may be a secret", remedy)
        }
        agentState[keyPath: list][name] = pair.value
    }

    /// The ids of the OCF resources below an element.
    static func ocfResources(in element: XMLElement) -> [ResourceName] {
        guard element.name == "primitive" else { return element.children.flatMap(ocfResources) }
        return element.attributes["class"] == "ocf" ? [element.attributes["id"]].compactMap { $0 } : []
    }
}

extension [NodeName: [String: String]] {
    /// The attributes of a node, in a form that a key path can write to.
    subscript(of node: NodeName) -> [String: String] {
        get { self[node] ?? [:] }
        set { self[node] = newValue }
    }
}
