import Consensus
import Primitives

/// Whether the disk takes writes soon enough for the node to take part.
///
/// A node that cannot write steps aside: it does not vote, acknowledges nothing and gets no lease, so that the others decide
/// without it. It returns with the next write that succeeds.
struct DiskWatch: Sendable {
    /// How long a write may take: far longer than the sync of a healthy disk, and than an election.
    static let timeout: Duration = .seconds(3)

    /// Why the node steps aside; nil while it takes part.
    private(set) var fault: String?
    /// The batches that are not written yet, oldest first.
    ///
    /// Consensus bounds their number.
    private var pending: [(id: PersistID, since: Instant)] = []

    /// When the oldest write times out.
    var deadline: Instant? { fault == nil ? pending.first.map { $0.since + Self.timeout } : nil }

    mutating func began(_ id: PersistID, now: Instant) { pending.append((id, now)) }

    mutating func written(through id: PersistID, now: Instant) {
        pending.removeAll { $0.id <= id }
        guard fault != nil else { return }
        fault = nil
        // The remaining batches only waited behind the one that was held up.
        for index in pending.indices { pending[index].since = now }
    }

    mutating func failed(_ reason: String) { fault = reason }

    mutating func timedOut() { fault = "the disk has not completed a write for \(Self.timeout.components.seconds) s" }
}
