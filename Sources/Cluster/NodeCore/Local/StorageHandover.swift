public import Primitives
import Timing

/// Decides when one of two voters stops its agent, because it can neither write its log nor serve.
///
/// While such a node is heard, its peer has no quorum and cannot take over.
public struct StorageHandover: Sendable {
    /// Something that keeps this node from serving a resource.
    public enum Fault: Hashable, Sendable {
        case resource(ResourceName)
        case network(ResourceName)
        case listener(String)
        case check(String)
    }

    /// When each present fault began.
    private var onsets: [Fault: Instant] = [:]
    /// When the first write failed; nil while the disk works.
    private var failedAt: Instant?
    private var since: Instant?

    /// For a disk that works.
    public init() {}

    /// A write has succeeded.
    public mutating func written() { (failedAt, since) = (nil, nil) }

    /// Takes the faults periodically, to know those for which the leader has moved nothing.
    public mutating func observe(_ faults: Set<Fault>, now: Instant) {
        onsets = Dictionary(uniqueKeysWithValues: faults.map { ($0, onsets[$0] ?? now) })
    }

    /// Takes the faults after a failed write.
    public mutating func isDue(_ faults: Set<Fault>, isPeerFit: Bool, now: Instant) -> Bool {
        observe(faults, now: now)
        let failure: Instant = failedAt ?? now
        failedAt = failure
        since = isPeerFit && onsets.values.contains { $0 + CoreTimes.leaderReactionTime > failure } ? since ?? now : nil
        return now - (since ?? now) >= CoreTimes.storageHandoverDelay
    }
}
