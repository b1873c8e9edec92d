import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState

/// Decides when the core thread takes a sample for the feed: soon after a change, and once a second otherwise.
struct FeedSampler {
    static let interval: Duration = .seconds(1)
    static let shortestInterval: Duration = .milliseconds(50)

    /// Whether there are alerts or a listener with a service, or may be in a log that is not applied yet.
    ///
    /// If not, no sample is due.
    private(set) var isWanted: Bool = false
    private var hasService: Bool = false
    /// The number of changes so far.
    private(set) var revision: UInt64 = 0
    private var checkedVersion: ConfigurationVersion?
    private var last: (time: Instant, revision: UInt64)?

    /// When the next sample is due.
    var nextDeadline: Instant? {
        guard isWanted else { return nil }
        guard let last else { return .zero }
        return last.time + (last.revision == revision ? Self.interval : Self.shortestInterval)
    }

    /// Notes that something may have changed.
    mutating func follow(_ core: NodeCore) {
        revision += 1
        if core.state.version != checkedVersion {
            checkedVersion = core.state.version
            hasService = core.state.configuration.listeners.contains(where: \.hasService)
        }
        isWanted = hasService || core.state.configuration.alerts != nil || core.awaitsLogReplay
    }

    /// Whether a sample is due; if so, it counts as taken.
    mutating func takeIfDue(now: Instant) -> Bool {
        guard let deadline = nextDeadline, deadline <= now else { return false }
        last = (now, revision)
        return true
    }
}
