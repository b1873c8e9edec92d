import AdminAPI
import ClusterSetup
import Primitives

/// Follows nodes that were asked to stop until each agent has ended.
///
/// An agent that has left says so in its heartbeats, and sends them until its proxy and guard are gone. Silence after
/// that announcement therefore means that nothing of Haven runs there. An agent that is still heard when those must be
/// gone is itself waiting for other nodes, perhaps for this one, and counts as stopped too.
struct StopWatch {
    /// What became of a node.
    enum Outcome: Equatable {
        /// It left and its agent ended.
        case stopped
        /// It never acknowledged the request.
        case unreachable
        /// It fell silent without leaving: it crashed, was fenced or is cut off.
        case vanished
        /// It still runs at the deadline.
        case running
    }

    /// What is known of a node now.
    struct Observation {
        var incarnation: Incarnation
        var hasLeft: Bool
        /// How long nothing has come from it on any link.
        var silence: Duration
    }

    /// The least silence after which an agent that has left counts as ended; it covers the exit of the process.
    static let shortestSilence: Duration = .seconds(1)
    /// A node that has not left counts as vanished after this many times that silence.
    static let vanishFactor: Int = 10

    private var pending: [NodeID: Incarnation]
    private var leftSince: [NodeID: Instant] = [:]
    private let silence: Duration
    private let deadline: Instant
    private(set) var outcomes: [NodeID: Outcome] = [:]

    /// Whether every node has an outcome.
    var isOver: Bool { pending.isEmpty }

    init(_ nodes: [NodeID: Incarnation], unreachable: Set<NodeID>, lostAfter: Duration, deadline: Instant) {
        pending = nodes.filter { !unreachable.contains($0.key) }
        for node in unreachable { outcomes[node] = .unreachable }
        silence = max(lostAfter, Self.shortestSilence)
        self.deadline = deadline
    }

    /// Settles the nodes whose outcome is known by now.
    mutating func advance(now: Instant, observe: (NodeID) -> Observation) {
        for (node, incarnation) in pending {
            let seen: Observation = observe(node)
            if seen.hasLeft, leftSince[node] == nil { leftSince[node] = now }
            let hasWoundDown: Bool = leftSince[node].map { now >= $0 + AgentService.helperTimeout + silence } ?? false
            if seen.incarnation > incarnation {
                // An agent that crashed while leaving is back, or an operator has started it again.
                settle(node, .running)
            } else if seen.hasLeft, seen.silence >= silence || hasWoundDown {
                settle(node, .stopped)
            } else if seen.silence >= silence * Self.vanishFactor {
                settle(node, .vanished)
            } else if now >= deadline {
                settle(node, .running)
            }
        }
    }

    /// Stops waiting: the remaining nodes count as running.
    mutating func abandon() {
        for node in pending.keys { settle(node, .running) }
    }

    /// The answer for the operator, with a note for each node that stopped.
    func response(version: ConfigurationVersion, name: (NodeID) -> NodeName) -> AdminResponse {
        func names(_ outcome: Outcome) -> [NodeName] { outcomes.filter { $0.value == outcome }.keys.sorted().map(name) }
        let notes: [String] = names(.stopped).map { "\($0): stopped" }
        let problems: [String] =
            names(.unreachable).map { "no answer from \($0)" }
            + names(.vanished).map { "\($0) became unreachable before it had left, and its resources may still run" }
            + names(.running).map { "\($0) is still running" }
        if problems.isEmpty { return .done(version: version, notes: notes) }
        var failure: AdminFailure = AdminFailure(
            .failed,
            problems.joined(separator: "; "),
            remedy: "if the agent is running there, run on that node: haven cluster stop"
        )
        failure.notes = notes
        return .failed(failure)
    }

    private mutating func settle(_ node: NodeID, _ outcome: Outcome) {
        pending[node] = nil
        outcomes[node] = outcome
    }
}
