public import LoadBalancerModel
import Primitives
import RuleLanguage

extension CounterStore {
    /// The most cells that one page visits, which bounds the time for which the table is locked.
    public static let cellsPerPage: Int = 1024

    /// Lists or clears the entries that a query selects on one page.
    public mutating func page(_ query: TableQuery, now: Int64) -> TablePage {
        var page: TablePage = TablePage()
        var filters: [(counter: Counter, test: TableQuery.Filter)] = []
        for filter in query.filters {
            guard let counter: Counter = Counter(name: filter.counter),
                settings.columns.contains(where: { $0.counter == counter })
            else {
                page.problem = "Data type not stored in this table"
                return page
            }
            filters.append((counter, filter))
        }
        let shape: CounterKeyShape = CounterKeyShape(settings)
        let columns: [CounterTableSettings.Column] = settings.columns.sorted {
            $0.counter.rawValue < $1.counter.rawValue
        }
        var cells: Range<Int> = (min(max(0, query.position), span)..<span).prefix(Self.cellsPerPage)
        if let written: String = query.key {
            guard let key: [UInt8] = shape.key(written: written) else {
                page.problem = "Invalid key"
                return page
            }
            cells = find(key.span, now: now).map { Int($0)..<(Int($0) + 1) } ?? 0..<0
        } else if cells.upperBound < span {
            page.next = cells.upperBound
        }
        for entry in cells.map(Entry.init) {
            guard let (trackers, expiresIn): (Int, Int64) = state(of: entry, now: now),
                filters.allSatisfy({ $0.test.selects(perform(.read($0.counter), on: entry, now: now) ?? 0) })
            else { continue }
            if query.clears {
                clear(entry)
            } else {
                let key: String = shape.text(of: key(of: entry))
                let start: String = "0x\(String(entry + 1, radix: 16)): key=\(key) use=\(trackers) exp=\(expiresIn)"
                page.lines.append(start + counts(columns, of: entry, now: now))
            }
        }
        return page
    }

    private mutating func counts(_ columns: [CounterTableSettings.Column], of entry: Entry, now: Int64) -> String {
        columns.map { column in
            let period: String = column.period.map { "(\($0.count))" } ?? ""
            return " \(column.counter.name)\(period)=\(perform(.read(column.counter), on: entry, now: now) ?? 0)"
        }.joined()
    }
}
