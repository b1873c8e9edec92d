import ClusterModel
import ReplicatedState

extension ClusterState {
    /// Whether a majority can be without a quorum, and could fence the rest.
    var permitsBypass: Bool { holdsBackAfterBoot && configuration.voters.count > 2 }
}
