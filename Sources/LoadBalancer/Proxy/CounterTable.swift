import LoadBalancerModel
import RuleLanguage
import Rules
import Synchronization

/// A stick table with counters, shared by all loops.
///
/// Trackers hold a reference, so a table that a configuration change replaces lasts until their requests end.
final class CounterTable: Sendable {
    let settings: CounterTableSettings
    let shape: CounterKeyShape
    let store: Mutex<CounterStore>
    /// A bit for each stored counter.
    private let stored: UInt32

    init(_ settings: CounterTableSettings) {
        self.settings = settings
        shape = CounterKeyShape(settings)
        stored = settings.columns.reduce(0) { $0 | 1 << $1.counter.rawValue }
        store = Mutex(CounterStore(settings, seed: UInt64.random(in: .min ... .max)))
    }

    /// Whether it stores a count or its rate, so that other events take no lock.
    func counts(_ counter: Counter) -> Bool { stored >> counter.rawValue & 3 != 0 }

    /// Removes expired entries first, in steps that keep the lock short.
    func usage(name: String, now: Int64) -> TableUsage {
        while !store.withLock({ $0.removeExpired(upTo: CounterStore.cellsPerPage, now: now) }) {}
        return TableUsage(
            name: name,
            type: settings.type.rawValue,
            size: settings.size,
            used: store.withLock { $0.count }
        )
    }
}
