public import LoadBalancerModel

/// When the proxy ends established sessions; `haven plan` forecasts by the same rules.
extension Listener {
    /// Whether sessions end when their server is removed or gets another address, because all clients must share one.
    public var endsSessionsOfReplacedServers: Bool { sticksTogether }

    /// Whether withdrawing a server cuts its connections, because its clients must not be on two servers at once.
    public func cutsOnWithdrawal(_ server: Server) -> Bool {
        hasSingleWriter || (mode == .tcp && server.onMarkedDown == .shutdownSessions)
    }

    /// Whether a server in this condition loses its sessions.
    ///
    /// `on-marked-down shutdown-sessions` asks for that, and so does a listener whose clients all share one server.
    public func endsSessions(of server: Server, _ condition: ServerCondition) -> Bool {
        if condition.node == .draining { return cutsOnWithdrawal(server) }
        return !condition.isUsable && (server.onMarkedDown == .shutdownSessions || sticksTogether)
    }
}

extension Server {
    /// Whether this change of its status ends the sessions of the backup servers.
    ///
    /// Backups take its new clients during a drain, too, and a pool with one writer must not keep two.
    public func endsBackupSessions(from status: ServerStatus, to condition: ServerCondition) -> Bool {
        onMarkedUp == .shutdownBackupSessions && !isBackup && status != .up && condition.isEligible
    }
}
