/// Counts the transitions of resources by how Haven's compare with Pacemaker's.
public struct TransitionTally: Sendable {
    /// How many are the same in actions, order, notifications and variables.
    public private(set) var equal: Int = 0
    /// How many of those have notifications.
    public private(set) var equalWithNotifications: Int = 0
    /// How many differ for each known reason.
    public private(set) var explained: [TransitionDifference: Int] = [:]
    /// The descriptions of the rest.
    public private(set) var unexplained: [String] = []
    /// How many decisions were not compared, by reason.
    public var skipped: [String: Int] = [:]

    /// Nothing is counted yet.
    public init() {}

    /// Compares each resource on which either side acts.
    public mutating func add(
        _ graph: TransitionGraph,
        _ outcome: ReplayOutcome,
        of cib: ReplayedCIB,
        title: @autoclosure () -> String
    ) {
        guard let causes: TransitionCauses = TransitionCauses(cib, graph, outcome) else { return }
        var heading: String? = nil
        for resource in Set((graph.calls + outcome.calls).map(\.resource)).sorted() {
            var transition: ResourceTransition = ResourceTransition(of: resource, graph, outcome.calls)
            if transition.mismatch == nil {
                equal += 1
                if transition.actual.contains(where: \.isNotification) { equalWithNotifications += 1 }
            } else if let cause: TransitionDifference = causes.cause(of: &transition) {
                explained[cause, default: 0] += 1
            } else {
                heading = heading == nil ? "\n\(title())\n" : ""
                unexplained.append((heading ?? "") + transition.text)
            }
        }
    }

    /// Adds another tally.
    public mutating func merge(_ other: TransitionTally) {
        equal += other.equal
        equalWithNotifications += other.equalWithNotifications
        explained.merge(other.explained, uniquingKeysWith: +)
        skipped.merge(other.skipped, uniquingKeysWith: +)
        unexplained += other.unexplained
    }

    /// The unexplained differences and the counts.
    public var text: String {
        let total: Int = equal + explained.values.reduce(0, +) + unexplained.count
        var lines: [String] = unexplained
        lines.append("\(total) transitions of resources, \(unexplained.count) unexplained differences")
        lines.append("\(equal) equal, \(equalWithNotifications) of them with notifications")
        lines += TransitionDifference.allCases.compactMap { cause in
            explained[cause].map { "\($0) differ: \(cause.rawValue)" }
        }
        lines += skipped.sorted { $0.key < $1.key }.map { "\($1) decisions not compared: \($0)" }
        return lines.joined(separator: "\n")
    }
}
