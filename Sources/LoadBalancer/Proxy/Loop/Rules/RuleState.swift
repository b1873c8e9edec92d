import RuleLanguage
import Rules
import Synchronization

/// What rules keep for one stream or one client connection: tracked entries and variables.
final class RuleState {
    /// An entry that `track-sc` has chosen.
    struct Tracker {
        let table: CounterTable
        let entry: CounterStore.Entry

        func add(_ amount: Int64, to counter: Counter, now: Int64) {
            guard table.counts(counter) else { return }
            table.store.withLock { $0.add(amount, to: counter, of: entry, now: now) }
        }
    }

    var trackers: InlineArray<3, Tracker?> = InlineArray(repeating: nil)
    let variables: Variables = Variables()
    /// For a stream: a bit for each tracker, its own or else its connection's, that has counted the request.
    var countedRequests: UInt8 = 0
    /// For a stream: the value of `server-sni` with a zero byte; empty for none.
    var serverName: [CChar] = []
    /// For a stream: the client's address before `set-src`.
    var connectionSource: ClientAddress?
    /// For a stream: what the `stick` rules have computed from the request.
    var stickKeys: StickKeys = StickKeys()

    /// Releases the entries, and makes it ready for reuse.
    func reset(now: Int64) {
        for index in trackers.indices {
            guard let tracker: Tracker = trackers[index].take() else { continue }
            tracker.table.store.withLock { $0.release(tracker.entry, now: now) }
        }
        variables.removeAll()
        if !serverName.isEmpty { serverName.removeAll(keepingCapacity: true) }
        stickKeys.removeAll()
        countedRequests = 0
    }
}

extension UnsafeMutablePointer<Slot> {
    /// The entry of a tracker: that of the client's stream, or else that of its connection.
    func tracker(_ index: Int) -> RuleState.Tracker? {
        pointee.stream?.pointee.ruleState?.takeUnretainedValue().trackers[index]
            ?? socket.pointee.ruleState?.takeUnretainedValue().trackers[index]
    }

    /// Adds to a counter of each entry that is tracked for the client.
    func addToTrackers(_ amount: Int64 = 1, to counter: Counter, now: Int64) {
        for index in 0..<RuleLimits.trackers { tracker(index)?.add(amount, to: counter, now: now) }
    }
}
