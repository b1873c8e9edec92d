import AdminAPI
import Primitives

/// What is wrong with a listener or pool on the holder of its virtual IP, whose proxy decides its health.
///
/// It names only the servers that are not simply up, so a healthy cluster has nothing to send.
struct ListenerCondition: Hashable, Codable, Sendable {
    struct Server: Hashable, Codable, Sendable {
        let health: ServerView.Health
        let isWithdrawn: Bool?
        let isGoingDown: Bool?

        init(_ view: ServerView) {
            (health, isWithdrawn, isGoingDown) = (view.health, view.isWithdrawn, view.isGoingDown)
        }
    }

    let name: String
    let failure: String?
    let servers: [String: Server]

    /// Nil if nothing is wrong.
    init?(_ view: ListenerView) {
        let impaired: [ServerView] = view.servers.filter {
            $0.health == .down || $0.health == .stopping || $0.isWithdrawn == true || $0.isGoingDown == true
        }
        guard view.failure != nil || !impaired.isEmpty else { return nil }
        name = view.name
        failure = view.failure
        servers = Dictionary(impaired.map { ($0.name, Server($0)) }) { $1 }
    }
}

extension ListenerView {
    /// This node's view, changed to the health that the holders of its virtual IPs see; the worst of them decides.
    ///
    /// - Parameters:
    ///   - own: This node's name.
    ///   - leader: The node that judges a listener without a holder.
    ///   - reports: The conditions that other holders have sent, by listener.
    /// - Returns: The view unchanged if no holder is known.
    func asClientsSeeIt(
        own: NodeName,
        leader: NodeName? = nil,
        reports: [NodeName: [String: ListenerCondition]]
    ) -> ListenerView {
        let judges: [NodeName] = holders.isEmpty ? [leader ?? own] : holders
        let views: [ListenerView] = judges.compactMap { $0 == own ? self : reports[$0].map { applying($0[name]) } }
        return Self.worst(of: views) ?? self
    }

    private func applying(_ condition: ListenerCondition?) -> ListenerView {
        var view: ListenerView = self
        view.failure = condition?.failure
        for index in servers.indices {
            let server: ListenerCondition.Server? = condition?.servers[servers[index].name]
            if servers[index].health != server?.health ?? .up || servers[index].isGoingDown != server?.isGoingDown {
                view.servers[index].reason = ""
            }
            view.servers[index].health = server?.health ?? .up
            view.servers[index].isWithdrawn = server?.isWithdrawn
            view.servers[index].isGoingDown = server?.isGoingDown
        }
        return view
    }
}
