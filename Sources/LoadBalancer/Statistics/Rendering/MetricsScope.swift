/// Which metrics a scrape asks for, by the query parameters of HAProxy's exporter.
public struct MetricsScope: Hashable, Sendable {
    /// A value of `scope`.
    public enum Part: String, CaseIterable, Sendable {
        case global, frontend, listener, backend, server, sticktable
    }

    /// The parts to write; `global` also stands for the cluster's own metrics.
    public var parts: Set<Part> = Set(Part.allCases)
    /// `no-maint`: leaves out servers in maintenance.
    public var hidesMaintenance: Bool = false

    /// All metrics.
    public init() {}

    /// Reads a query without its `?`; nil for an invalid `scope`, which HAProxy answers with 400.
    ///
    /// The first `scope` replaces the default and later ones add to it. `*` is every part and an empty value none.
    public init?(query: some StringProtocol) {
        var chosen: Set<Part>?
        for parameter in query.split(separator: "&") {
            let halves: [String] = parameter.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                .map { Self.decoded($0) }
            if halves[0] == "no-maint" { hidesMaintenance = true }
            guard halves[0] == "scope" else { continue }
            guard halves.count == 2 else { return nil }
            switch halves[1] {
            case "": chosen = []
            case "*": chosen = Set(Part.allCases)
            default:
                guard let part: Part = Part(rawValue: halves[1]) else { return nil }
                chosen = (chosen ?? []).union([part])
            }
        }
        parts = chosen ?? parts
    }

    /// Undoes percent-encoding: Prometheus sends `*` as `%2A`.
    private static func decoded(_ text: some StringProtocol) -> String {
        var bytes: [UInt8] = []
        var rest: ArraySlice<UInt8> = ArraySlice(text.utf8)
        while let byte: UInt8 = rest.popFirst() {
            if byte == UInt8(ascii: "%"), rest.count >= 2,
                let value: UInt8 = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
            {
                bytes.append(value)
                rest = rest.dropFirst(2)
            } else {
                bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
