/// Follows the active server of a pool with one server and backups, and decides when the others lose their sessions.
///
/// They do when the cluster has caused the change, by taking the former server out or by bringing the new one back. After a
/// change by health checks or by an operator, sessions stay as in HAProxy, unless they are on a backup only because a
/// better server was down when the cluster moved them or the proxy started.
public struct ActiveServerWatch: Sendable {
    /// One server of the pool.
    public struct Member: Sendable {
        fileprivate let name: String
        fileprivate let candidate: ActiveServers.Candidate
        /// Whether the cluster, not a health check, accounts for its absence; it holds until the server is back.
        public fileprivate(set) var isAwaited: Bool

        /// `isAwaited` is the value from the last update, or true while the cluster keeps the server out.
        public init(_ name: String, _ candidate: ActiveServers.Candidate, isAwaited: Bool) {
            (self.name, self.candidate, self.isAwaited) = (name, candidate, isAwaited)
        }
    }

    /// The server that takes new sessions, or was the last to.
    public private(set) var active: String?

    /// No server has been active yet.
    public init() {}

    /// Takes the pool's present state, and returns the indices of the servers whose sessions must end.
    public mutating func update(_ members: inout [Member]) -> [Int] {
        let first: Int? = ActiveServers.weights(members.map(\.candidate)).firstIndex { $0 > 0 }
        let former: String? = first.flatMap { exchange(&active, with: members[$0].name) }
        let movesSessions: Bool =
            former != nil && former != active
            && members.contains { $0.isAwaited && [former, active].contains($0.name) }
        for (index, member) in members.enumerated() {
            let condition: ServerCondition = member.candidate.condition
            members[index].isAwaited =
                member.isAwaited && !condition.isEligible || movesSessions && condition.status == .down
        }
        return movesSessions ? members.indices.filter { $0 != first } : []
    }
}
