import Primitives
import Statistics

/// The newest snapshot, and the documents that have been rendered from it.
struct StatisticsCache {
    /// A document, with everything that its content depends on.
    struct Key: Hashable {
        enum Format: Hashable {
            case json
            case table(StatisticsFormat, StatisticsFilter, namePart: String?)
            case metrics(MetricsScope)
        }

        let format: Format
        /// `stats-scope`.
        let scope: Set<String>?
        let hidesVersion: Bool
        let hidesAddresses: Bool

        /// Whether the client has chosen a part of the document.
        var isFiltered: Bool {
            switch format {
            case .json: false
            case .table(_, let filter, let namePart): filter != StatisticsFilter() || namePart != nil
            case .metrics(let scope): scope != MetricsScope()
            }
        }
    }

    private let snapshot: ServiceSnapshot
    private let taken: Instant
    private var documents: [Key: [UInt8]] = [:]
    /// The CPU time that the snapshot and its documents have cost so far.
    var cost: Duration

    init(_ snapshot: ServiceSnapshot, cost: Duration, now: Instant) {
        self.snapshot = snapshot
        self.cost = cost
        taken = now
    }

    /// When no request can use it any more.
    var expiry: Instant { taken + ServiceLimits.longestReuse }

    /// Whether the snapshot is recent enough for a request that arrived at this time.
    func isFresh(for format: Key.Format, at arrival: Instant) -> Bool {
        let shortest: Duration = format == .json ? ServiceLimits.shortestAPIReuse : .zero
        return arrival <= min(taken + max(shortest, cost * ServiceLimits.reuseFactor), expiry)
    }

    func contains(_ key: Key) -> Bool { documents[key] != nil }

    /// Nil if too many filtered documents have been rendered.
    mutating func document(_ key: Key) -> [UInt8]? {
        if let known: [UInt8] = documents[key] { return known }
        if key.isFiltered, documents.keys.count(where: \.isFiltered) >= ServiceLimits.filteredDocuments { return nil }
        let rendered: [UInt8] = render(key)
        documents[key] = rendered
        return rendered
    }

    private func render(_ key: Key) -> [UInt8] {
        var shown: ServiceSnapshot = key.scope.map { snapshot.filtered(by: $0.contains) } ?? snapshot
        if key.hidesAddresses { shown.hideAddresses() }
        switch key.format {
        case .json: return LoadBalancerDocument.render(shown)
        case .table(let format, let filter, let part):
            let matching: ServiceSnapshot = shown.filtered { name in part.map(name.lowercased().contains) ?? true }
            return matching.statistics.table(format, filter: filter)
        case .metrics(let scope):
            var writer: MetricsWriter = MetricsWriter()
            shown.statistics.writeMetrics(scope, to: &writer)
            return key.hidesVersion ? writer.bytes.withoutBuildInfo : writer.bytes
        }
    }
}

extension [UInt8] {
    /// Metrics without the families that name the version.
    var withoutBuildInfo: [UInt8] {
        let starts: [[UInt8]] = ["haproxy_process_build_info", "haven_build_info"].flatMap { name in
            [name, "# HELP \(name)", "# TYPE \(name)"].map { Array($0.utf8) }
        }
        var kept: [UInt8] = []
        kept.reserveCapacity(count)
        for line in split(separator: UInt8(ascii: "\n")) where !starts.contains(where: line.starts(with:)) {
            kept += line
            kept.append(UInt8(ascii: "\n"))
        }
        return kept
    }
}
