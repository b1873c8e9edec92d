/// Follows the active server of a pool with one server and backups, and decides when the others lose their sessions.
///
/// They do when the cluster has caused the change, by taking the former server out or by bringing the new one back. After a
/// change by health checks or by an operator, sessions stay as in HAProxy.
public struct ActiveServerWatch: Sendable {
    /// One server of the pool.
    public struct Member: Sendable {
        fileprivate let name: String
        fileprivate let candidate: ActiveServers.Candidate
        fileprivate let wasTakenOut: Bool

        /// `wasTakenOut` holds from when the cluster takes the server out, through the update in which it is back.
        public init(_ name: String, _ candidate: ActiveServers.Candidate, wasTakenOut: Bool) {
            (self.name, self.candidate, self.wasTakenOut) = (name, candidate, wasTakenOut)
        }
    }

    /// The server that takes new sessions, or was the last to.
    public private(set) var active: String?

    /// No server has been active yet.
    public init() {}

    /// Takes the pool's present state, and returns the indices of the servers whose sessions must end.
    public mutating func update(_ members: [Member]) -> [Int] {
        guard let index: Int = ActiveServers.weights(members.map(\.candidate)).firstIndex(where: { $0 > 0 }),
            let former: String = exchange(&active, with: members[index].name), former != active,
            members[index].wasTakenOut || members.contains(where: { $0.name == former && $0.wasTakenOut })
        else { return [] }
        return members.indices.filter { $0 != index }
    }
}
