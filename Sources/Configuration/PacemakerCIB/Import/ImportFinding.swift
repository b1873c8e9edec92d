/// One thing that an import has to say about what it read.
public struct ImportFinding: Hashable, Sendable, CustomStringConvertible {
    /// What it means for the operator.
    public enum Kind: String, Hashable, Sendable {
        /// It is so without being configured, or has another form; nothing has to be done.
        case note = "note"
        /// It was configured, and is missing or different now.
        case missing = "not carried over"
        /// It was carried over and cannot be: the configuration is refused until it is corrected.
        case fault = "to be corrected"
    }

    /// What was read.
    public enum Source: Int, Hashable, Sendable {
        /// The CIB.
        case cib
        /// corosync.conf.
        case corosync
    }

    /// What it means.
    public var kind: Kind
    /// Which document it is about.
    public var source: Source
    /// The lines on which that stands, from 1; never empty.
    public var lines: [Int]
    /// What stands there, such as `rsc_order "order-db-web"`; without values that may be secrets.
    public var element: String
    /// Why it is not carried over, or what became of it.
    public var reason: String
    /// What to do; empty where that is nothing.
    public var remedy: String

    /// One line of text, whatever is in the document: control characters could speak to a terminal.
    public var description: String {
        let places = lines.count > 1 ? " (lines \(lines.map(String.init).joined(separator: ", ")))" : ""
        let end = remedy.isEmpty ? "" : "; \(remedy)"
        var text = ""
        for scalar in "\(kind.rawValue): \(element)\(places): \(reason)\(end)".unicodeScalars.prefix(Self.longest) {
            let isControl = scalar.value < 0x20 || (0x7F...0x9F).contains(scalar.value)
            text.unicodeScalars.append(isControl ? "?" : scalar)
        }
        return text
    }

    /// Of a longer line the end is left out; names in a document may be of any length.
    private static let longest = 2000
}

/// The findings of one document.
struct ImportFindings {
    let source: ImportFinding.Source
    private(set) var list: [ImportFinding] = []

    init(_ source: ImportFinding.Source) { self.source = source }

    mutating func note(_ line: Int, _ element: String, _ reason: String, _ remedy: String = "") {
        add(.note, [line], element, reason, remedy)
    }

    mutating func missing(_ line: Int, _ element: String, _ reason: String, _ remedy: String = "") {
        add(.missing, [line], element, reason, remedy)
    }

    mutating func fault(_ line: Int, _ element: String, _ reason: String, _ remedy: String = "") {
        add(.fault, [line], element, reason, remedy)
    }

    /// One note about several things of a kind; none where there are none.
    mutating func note(about things: [(name: String, line: Int)], _ reason: String, _ remedy: String = "") {
        if things.isEmpty { return }
        add(.note, things.map(\.line), things.map(\.name).joined(separator: ", "), reason, remedy)
    }

    private mutating func add(
        _ kind: ImportFinding.Kind,
        _ lines: [Int],
        _ element: String,
        _ reason: String,
        _ remedy: String
    ) {
        let finding = ImportFinding(
            kind: kind,
            source: source,
            lines: lines,
            element: element,
            reason: reason,
            remedy: remedy
        )
        list.append(finding)
    }
}
