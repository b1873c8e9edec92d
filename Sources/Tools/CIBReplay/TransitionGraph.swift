import XML

/// The agent calls in a transition graph, as `crm_simulate --save-graph` writes it.
public struct TransitionGraph: Sendable {
    /// The calls, each after those that it waits for.
    public private(set) var calls: [AgentCall] = []
    /// For each call, the indices of all calls that it waits for.
    private(set) var predecessors: [Set<Int>] = []
    /// The nodes that are fenced.
    private(set) var fenced: Set<String> = []

    /// The operations that change nothing.
    private static let ignored: Set<String> = ["monitor", "cancel", "delete", "clear_failcount"]

    /// Reads a graph; actions in a cycle never run and are left out.
    public init(_ document: [UInt8]) throws {
        var open: [XMLElement] = try XMLElement(parsing: document, limits: ReplayedCIB.limits).children("synapse")
        func action(_ synapse: XMLElement) -> XMLElement? { synapse.child("action_set")?.children.first }
        let ids: Set<String> = Set(open.compactMap { action($0)?.attributes["id"] })
        // By action id: the calls that have ended when it has.
        var ended: [String: Set<Int>] = [:]
        for stage in 0..<open.count where !open.isEmpty {
            let known: [String: Set<Int>] = ended
            open = open.filter { synapse in
                let triggers: [XMLElement] = synapse.child("inputs")?.children.flatMap(\.children) ?? []
                let inputs: [Set<Int>?] = triggers.compactMap { $0.attributes["id"] }.filter(ids.contains).map {
                    known[$0]
                }
                guard !inputs.contains(nil), let element: XMLElement = action(synapse) else { return true }
                let before: Set<Int> = inputs.reduce(into: []) { $0.formUnion($1 ?? []) }
                ended[element.attributes["id"] ?? ""] = add(element, after: before, stage: stage)
                return false
            }
        }
    }

    private mutating func add(_ action: XMLElement, after before: Set<Int>, stage: Int) -> Set<Int> {
        let (name, node): (String, String) = (action.attributes["operation"] ?? "", action.attributes["on_node"] ?? "")
        let variables: [String: String] = action.child("attributes")?.attributes ?? [:]
        if name == "stonith", variables["CRM_meta_stonith_action"] != "on" { fenced.insert(node) }
        guard action.name == "rsc_op", !Self.ignored.contains(name), let primitive = action.child("primitive"),
            primitive.attributes["class"] != "stonith", let id: String = primitive.attributes["id"]
        else { return before }
        calls.append(AgentCall(name, of: id, on: node, variables, prefix: "CRM_meta_notify_", stage: stage))
        predecessors.append(before)
        return before.union([calls.count - 1])
    }
}
