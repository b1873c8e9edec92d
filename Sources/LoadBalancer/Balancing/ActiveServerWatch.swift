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
        fileprivate let wasTakenOut: Bool
        fileprivate let hasBeenUp: Bool

        /// `wasTakenOut` holds from when the cluster takes the server out, through the update in which it is back.
        public init(_ name: String, _ candidate: ActiveServers.Candidate, wasTakenOut: Bool, hasBeenUp: Bool = true) {
            (self.name, self.candidate, self.wasTakenOut, self.hasBeenUp) = (name, candidate, wasTakenOut, hasBeenUp)
        }
    }

    /// The server that takes new sessions, or was the last to.
    public private(set) var active: String?
    /// The servers that have been down since the cluster moved the sessions or the proxy started.
    private var awaited: Set<String> = []

    /// No server has been active yet.
    public init() {}

    /// Takes the pool's present state, and returns the indices of the servers whose sessions must end.
    public mutating func update(_ members: [Member]) -> [Int] {
        let down: [Member] = members.filter { $0.candidate.condition.status == .down }
        let returning: Set<String> = awaited
        awaited = Set(down.filter { !$0.hasBeenUp || returning.contains($0.name) }.map(\.name))
        guard let index: Int = ActiveServers.weights(members.map(\.candidate)).firstIndex(where: { $0 > 0 }),
            let former: String = exchange(&active, with: members[index].name), former != active,
            members[index].wasTakenOut || returning.contains(members[index].name)
                || members.contains(where: { $0.name == former && $0.wasTakenOut })
        else { return [] }
        awaited = Set(down.map(\.name))
        return members.indices.filter { $0 != index }
    }
}
