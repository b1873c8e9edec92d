import Bytes
import LoadBalancerModel
import ProxyControl
import Rules

/// The compiled rules of a plan, and the names by which they refer to pools and servers.
///
/// It never changes. The control thread builds one for each plan that has rules, and tables share it.
final class RuleBook: Sendable {
    /// A listener or pool.
    struct Entry: Sendable {
        let owner: RuleOwner
        let name: [UInt8]
        let isHTTP: Bool
        /// Whether `use_backend` may name it.
        let isRoutable: Bool
        let hasService: Bool

        init(_ listener: Listener, number: Int32, rules: CompiledRules?, isRemoved: Bool = false) {
            isHTTP = listener.mode == .http
            owner = RuleOwner(
                number: number,
                rules: rules,
                forwardsFor: isHTTP && listener.forwardFor,
                hasServers: !listener.servers.isEmpty
            )
            name = Array(listener.name.utf8)
            isRoutable = !isRemoved && listener.takesRoutedRequests
            hasService = listener.hasService
        }
    }

    /// By listener number.
    private let entries: [Entry?]
    /// The numbers of those in the plan, by the checksum of their names, which needs no allocation to compute.
    private let numbers: [UInt32: [Int32]]
    let serverNames: [Int32: String]
    /// By listener number.
    private let tables: [CounterTable?]

    /// - Parameters:
    ///   - listeners: Those of the plan.
    ///   - removed: Those that still finish requests. Their responses keep their rules.
    ///   - former: The book of the plan before.
    init?(_ listeners: [LiveListener], removed: [Int32: Listener], former: RuleBook?) {
        let kept: [Entry] = removed.map { number, listener in
            Entry(listener, number: number, rules: former?.entry(number)?.owner.rules, isRemoved: true)
        }
        guard listeners.contains(where: { $0.rules != nil }) || kept.contains(where: { $0.owner.rules != nil }) else {
            return nil
        }
        let current: [Entry] = listeners.map { Entry($0.planned.listener, number: $0.id, rules: $0.rules) }
        let all: [Entry] = kept + current
        var entries: [Entry?] = Array(repeating: nil, count: Int(all.map(\.owner.number).max() ?? 0) + 1)
        for entry in all { entries[Int(entry.owner.number)] = entry }
        self.entries = entries
        var tables: [CounterTable?] = Array(repeating: nil, count: entries.count)
        for live in listeners { tables[Int(live.id)] = live.counters }
        self.tables = tables
        numbers = Dictionary(grouping: current) { CRC32C.checksum($0.name) }.mapValues { $0.map(\.owner.number) }
        serverNames = Dictionary(
            uniqueKeysWithValues: listeners.lazy.flatMap { $0.servers.map { ($0.id, $0.configuration.name) } }
        )
    }

    func entry(_ number: Int32) -> Entry? { entries.indices.contains(Int(number)) ? entries[Int(number)] : nil }

    func counterTable(_ number: Int32) -> CounterTable? {
        tables.indices.contains(Int(number)) ? tables[Int(number)] : nil
    }

    func owner(_ number: Int32) -> RuleOwner {
        entry(number)?.owner ?? RuleOwner(number: number, rules: nil, forwardsFor: false)
    }

    func entry(named name: Span<UInt8>) -> Entry? {
        candidates: for number in numbers[CRC32C.checksum(name)] ?? [] {
            guard let entry: Entry = entry(number), entry.name.count == name.count else { continue }
            for index in name.indices where entry.name[index] != name[index] { continue candidates }
            return entry
        }
        return nil
    }

    func entry(named name: String) -> Entry? {
        let bytes: [UInt8] = Array(name.utf8)
        return entry(named: bytes.span)
    }

    /// A rule with its owner, for `haven lb why`.
    func describe(_ id: RuleID, among numbers: [Int32]) -> String? {
        for rules in numbers.compactMap({ entry($0)?.owner.rules }) {
            if let text: String = rules.text(of: id) { return "\(rules.owner): \(text)" }
        }
        return nil
    }
}
