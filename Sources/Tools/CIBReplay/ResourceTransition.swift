/// What Pacemaker and Haven ask of one resource's agents, from the same status.
struct ResourceTransition {
    /// The first respect in which the two differ.
    enum Mismatch: Hashable {
        /// Starts, stops, promotions or demotions on some node.
        case actions
        case notifications
        /// Haven does not wait for a call on another node.
        case order(first: AgentCall, then: AgentCall)
        case variables(Set<String>)
    }

    let resource: String
    /// Pacemaker's calls.
    var expected: [AgentCall]
    /// Haven's calls.
    var actual: [AgentCall]
    /// Which of Pacemaker's calls wait for which on other nodes.
    private var order: [(first: AgentCall, then: AgentCall)] = []

    init(of resource: String, _ graph: TransitionGraph, _ calls: [AgentCall]) {
        self.resource = resource
        expected = graph.calls.filter { $0.resource == resource }
        actual = calls.filter { $0.resource == resource }
        for (call, before) in zip(graph.calls, graph.predecessors) where call.resource == resource {
            order += before.sorted().map { graph.calls[$0] }.filter { $0.resource == resource && $0.node != call.node }
                .map { ($0, call) }
        }
    }

    mutating func forgetOrder(where fits: (_ first: AgentCall, _ then: AgentCall) -> Bool) {
        order.removeAll { fits($0.first, $0.then) }
    }

    /// Leaves out a node's actions, and the notifications, which list them.
    mutating func forgetActions(on node: String) {
        expected.removeAll { $0.node == node }
        actual.removeAll { $0.node == node }
        forgetNotifications()
    }

    mutating func forgetNotifications() {
        expected.removeAll(where: \.isNotification)
        actual.removeAll(where: \.isNotification)
        for index in expected.indices { expected[index].variables = [:] }
        for index in actual.indices { actual[index].variables = [:] }
    }

    var nodes: [String] { Set((expected + actual).map(\.node)).sorted() }

    /// The actions on a node without their notifications.
    func actions(on node: String) -> (expected: [String], actual: [String]) {
        func names(_ calls: [AgentCall]) -> [String] {
            calls.filter { $0.node == node && !$0.isNotification }.map(\.action)
        }
        return (names(expected), names(actual))
    }

    /// The calls that correspond to each other, provided that each node has the same ones.
    private var pairs: [(expected: AgentCall, actual: AgentCall)] {
        nodes.flatMap { node in
            zip(expected.filter { $0.node == node }, actual.filter { $0.node == node }).map { ($0, $1) }
        }
    }

    /// Nil if the agents see the same.
    var mismatch: Mismatch? {
        if nodes.map(actions).contains(where: { $0.expected != $0.actual }) { return .actions }
        let pairs: [(expected: AgentCall, actual: AgentCall)] = pairs
        guard pairs.count == max(expected.count, actual.count), pairs.allSatisfy({ $0.action == $1.action }) else {
            return .notifications
        }
        func counterpart(_ call: AgentCall) -> AgentCall? {
            pairs.first { $0.expected.stage == call.stage && $0.expected.text == call.text }?.actual
        }
        for edge in order {
            guard let first = counterpart(edge.first), let then = counterpart(edge.then) else { continue }
            if first.stage >= then.stage { return .order(first: first, then: then) }
        }
        let names: Set<String> = Set(pairs.flatMap(Self.differingVariables))
        return names.isEmpty ? nil : .variables(names)
    }

    private static func differingVariables(_ one: AgentCall, _ other: AgentCall) -> [String] {
        Set(one.variables.keys).union(other.variables.keys).filter { one.variables[$0] != other.variables[$0] }.sorted()
    }

    /// Both sequences and their first difference, for a person.
    var text: String {
        var detail: String = mismatch == .actions ? "actions" : "notifications"
        if case .order(let first, let then)? = mismatch { detail = "\(then.text) does not wait for \(first.text)" }
        if case .variables? = mismatch, let (one, other) = pairs.first(where: { $0.variables != $1.variables }) {
            let values: [String] = Self.differingVariables(one, other).map {
                "\($0)='\(other.variables[$0] ?? "unset")' for '\(one.variables[$0] ?? "unset")'"
            }
            detail = "\(one.text) has \(values.joined(separator: ", "))"
        }
        return """
            \(resource): \(detail)
              Pacemaker: \(expected.map(\.text).joined(separator: " "))
              Haven:     \(actual.map(\.text).joined(separator: " "))
            """
    }
}
