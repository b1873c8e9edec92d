import AdminAPI
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Primitives
import RuntimeAPI

/// Runs `show table` and `clear table`.
///
/// Counters are in this node's proxy. The entries of `stick` are in the agent, which shares them with all nodes.
struct TableCommandRunner {
    /// The most entries that one command lists.
    static let listedEntries: Int = 65_536

    let askProxy: (TableQuery) throws(RuntimeError) -> TablePage
    let askAgent: (AdminRequest, @escaping (AdminResponse) -> Void) -> Void
    /// Takes the lines of the reply.
    let done: ([String]) -> Void

    func run(_ query: TableQuery) throws(RuntimeError) {
        let counters: TablePage = try allPages(query)
        askAgent(.configuration) { response in
            guard case .configuration(let configuration, _) = response else { return done([Self.text(of: response)]) }
            let persistent: [Listener] = configuration.listeners.filter {
                $0.stick != nil && (query.table ?? $0.name) == $0.name
            }
            guard query.table != nil else {
                let counted: Set<String> = Set(counters.tables.map(\.name))
                return list(
                    persistent.filter { !counted.contains($0.name) }[...],
                    after: counters.tables.map(\.heading)
                )
            }
            guard let listener: Listener = persistent.first, query.filters.isEmpty else {
                let problem: String = persistent.isEmpty ? "No such table" : "Data type not stored in this table"
                guard let table: TableUsage = counters.tables.first else { return done([problem]) }
                return done(query.clears ? [] : [table.heading] + counters.lines)
            }
            let client: IPAddress? = query.key.flatMap { IPAddress($0) }
            guard client != nil || query.key == nil else { return done(["Invalid key"]) }
            if query.clears {
                clear(listener, client: client)
            } else {
                show(listener, client: client, beside: counters)
            }
        }
    }

    private func allPages(_ first: TableQuery) throws(RuntimeError) -> TablePage {
        var all: TablePage = try askProxy(first)
        if let problem: String = all.problem { throw RuntimeError(problem) }
        var query: TableQuery = first
        while let position: Int = all.next {
            guard all.lines.count < Self.listedEntries else {
                all.lines.append("# more entries are not listed; select them with key or data.<type>")
                break
            }
            query.position = position
            let page: TablePage = try askProxy(query)
            (all.lines, all.next) = (all.lines + page.lines, page.next)
        }
        return all
    }

    private func list(_ listeners: ArraySlice<Listener>, after headings: [String]) {
        guard let listener: Listener = listeners.first else { return done(headings) }
        askAgent(.stickTable(listener: listener.name, last: 0)) { response in
            guard case .stickTable(let table) = response else { return done([Self.text(of: response)]) }
            list(listeners.dropFirst(), after: headings + [Self.usage(of: table).heading])
        }
    }

    private func show(_ listener: Listener, client: IPAddress?, beside counters: TablePage) {
        askAgent(.stickTable(listener: listener.name, last: Self.listedEntries)) { response in
            guard case .stickTable(let table) = response else { return done([Self.text(of: response)]) }
            let now: Int64 = Clock.wallMilliseconds()
            let entries: [StickEntryView] = table.entries.filter { client == nil || $0.client == client }
            let lines: [String] = entries.enumerated().compactMap { index, entry in
                guard let row: Int = listener.servers.firstIndex(where: { $0.name == entry.server }) else { return nil }
                let shared: IPAddress? = listener.sticksTogether ? listener.binds.first?.address ?? .unspecified : nil
                let key: String = (entry.client ?? shared)?.description ?? "(hidden)"
                let left: Int64 = table.settings.lifetime.map { max(0, entry.usedAt + $0.count - now) } ?? 0
                return "0x\(String(index + 1, radix: 16)): key=\(key) use=0 exp=\(left) server_id=\(row + 1) "
                    + "server_key=\(listener.servers[row].name)"
            }
            done([(counters.tables.first ?? Self.usage(of: table)).heading] + counters.lines + lines)
        }
    }

    private func clear(_ listener: Listener, client: IPAddress?) {
        askAgent(.clearSticks(listener: listener.name, client: client)) { response in
            // As in HAProxy, a key that has no entry is no error.
            guard case .failed(let failure) = response, listener.sticksTogether || failure.kind != .refused else {
                return done([])
            }
            done([Self.text(of: response)])
        }
    }

    private static func usage(of table: StickTableView) -> TableUsage {
        TableUsage(
            name: table.listener,
            type: "ip",
            size: table.settings.size ?? Stickiness.usualSize,
            used: table.count
        )
    }

    private static func text(of response: AdminResponse) -> String {
        guard case .failed(let failure) = response else { return "The agent gave an unexpected response." }
        return "The command failed: \(failure.message)\(failure.remedy.isEmpty ? "" : "; \(failure.remedy)")."
    }
}
