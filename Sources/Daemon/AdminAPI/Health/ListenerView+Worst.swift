extension ListenerView {
    /// Of the views that the holders of its virtual IPs have of one listener, the one that decides its health.
    public static func worst(of views: [ListenerView]) -> ListenerView? { views.min { $0.capacity < $1.capacity } }

    /// The servers that get new clients, if all of them have failed their latest check.
    var failingActiveServers: [ServerView] {
        let serving: [ServerView] = servers.filter(\.isServing)
        let choices: [[ServerView]] = [
            serving.filter { $0.isWriter == true }, serving.filter { !$0.isBackup }, Array(serving.prefix(1)),
        ]
        let active: [ServerView] = choices.first { !$0.isEmpty } ?? []
        return active.allSatisfy { $0.isGoingDown == true } ? active : []
    }

    private var capacity: (Int, Int) {
        (failure == nil ? servers.count(where: \.isServing) : -1, -failingActiveServers.count)
    }
}
