import CLinux
import LoadBalancerModel
import ProxyControl
import Rules
import Synchronization

/// The stick tables with counters, for the stats socket and the metrics.
extension Supervisor {
    /// The clock of the loops.
    private static var now: Int64 { haven_clock(CLOCK_BOOTTIME) / 1_000_000 }

    var tableUsage: [TableUsage] {
        listeners.compactMap { $0.counters?.usage(name: $0.planned.listener.name, now: Self.now) }
    }

    func page(_ query: TableQuery) -> TablePage {
        var page: TablePage = TablePage()
        guard let name: String = query.table else {
            page.tables = tableUsage
            return page
        }
        guard let table: CounterTable = listeners.first(where: { $0.planned.listener.name == name })?.counters else {
            return page
        }
        let usage: TableUsage = table.usage(name: name, now: Self.now)
        page = table.store.withLock { $0.page(query, now: Self.now) }
        page.tables = [usage]
        return page
    }
}
