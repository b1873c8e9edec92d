import Balancing
import LoadBalancerModel

extension ListenerView {
    /// Of the views that the holders of its virtual IPs have of one listener, the one that decides its health.
    public static func worst(of views: [ListenerView]) -> ListenerView? { views.min { $0.capacity < $1.capacity } }

    /// The servers that get new clients, if all of them have failed their latest check.
    var failingActiveServers: [ServerView] {
        let candidates: [ActiveServers.Candidate] = servers.map {
            .init(.init(admin: .ready, isHealthy: $0.isServing), isBackup: $0.isBackup)
        }
        let shares: [Int] = ActiveServers.weights(candidates, allBackups: allBackups == true)
        let writers: [ServerView] = servers.filter { $0.isServing && $0.isWriter == true }
        let active: [ServerView] = writers.isEmpty ? zip(servers, shares).filter { $1 > 0 }.map(\.0) : writers
        return active.allSatisfy { $0.isGoingDown == true } ? active : []
    }

    private var capacity: (Int, Int) {
        (failure == nil ? servers.count(where: \.isServing) : -1, -failingActiveServers.count)
    }
}
