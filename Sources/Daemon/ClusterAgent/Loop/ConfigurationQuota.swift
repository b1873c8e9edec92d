import Synchronization

/// Bounds the configurations that wait for a worker.
///
/// A mailbox's limit is meant for small messages: as many configurations could take gigabytes. A worker that is behind
/// skips versions instead, and gets the newest once it has room.
final class ConfigurationQuota: Sendable {
    static let mostWaiting: Int = 16

    private let waiting: Atomic<Int> = Atomic(0)

    /// Calls `post` unless too many wait; returns whether the configuration was queued.
    func admit(_ post: () -> Bool) -> Bool {
        if waiting.add(1, ordering: .relaxed).newValue <= Self.mostWaiting, post() { return true }
        release()
        return false
    }

    /// The worker has taken a configuration.
    func release() { waiting.subtract(1, ordering: .relaxed) }
}
