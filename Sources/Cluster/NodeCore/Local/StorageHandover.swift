import Primitives
import Timing

/// Decides when one of two voters stops its agent, because it can neither write its log nor serve.
///
/// While such a node is heard, its peer has no quorum and cannot take over.
struct StorageHandover: Sendable {
    /// Something that keeps this node from serving a resource.
    enum Fault: Hashable, Sendable {
        case resource(ResourceName)
        case network(ResourceName)
        case listener(String)
        case check(String)
    }

    /// When each present fault began.
    private var onsets: [Fault: Instant] = [:]
    private(set) var observedAt: Instant = .zero
    /// The first write that failed; nil while the disk works.
    private(set) var failure: (reason: String, at: Instant)?
    private var since: Instant?

    mutating func written() { (failure, since) = (nil, nil) }

    mutating func writeFailed(_ reason: String, now: Instant) { failure = failure ?? (reason, now) }

    /// Takes the faults periodically, to know those for which the leader has moved nothing.
    mutating func observe(_ faults: Set<Fault>, now: Instant) {
        (onsets, observedAt) = (Dictionary(uniqueKeysWithValues: faults.map { ($0, onsets[$0] ?? now) }), now)
    }

    mutating func isDue(isPeerFit: Bool, now: Instant) -> Bool {
        guard let began: Instant = failure?.at else { return false }
        since = isPeerFit && onsets.values.contains { $0 + CoreTimes.leaderReactionTime > began } ? since ?? now : nil
        return now - (since ?? now) >= CoreTimes.storageHandoverDelay
    }
}
