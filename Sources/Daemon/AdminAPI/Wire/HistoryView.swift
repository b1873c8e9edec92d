public import Placement
public import Primitives

/// Which decision: the term of its leader, and its place among that one's decisions, as in `7.3`.
///
/// A later decision has a higher number, whoever led.
public struct DecisionNumber: Hashable, Comparable, Codable, Sendable, CustomStringConvertible {
    /// The leader's term.
    public var term: Term
    /// From 1 on.
    public var place: UInt64

    /// States both.
    public init(term: Term, place: UInt64) {
        self.term = term
        self.place = place
    }

    /// Reads `7.3`; nil for anything else.
    public init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 2, let term = Term(parts[0]), let place = UInt64(parts[1]) else { return nil }
        self.init(term: term, place: place)
        // One spelling each, for files have such names.
        guard description == text else { return nil }
    }

    /// Reads the text form.
    public init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        let text = try container.decode(String.self)
        guard let number = DecisionNumber(text) else {
            throw DecodingError.dataCorruptedError(
                in: container,
                debugDescription: "\"\(text)\" is not a decision number"
            )
        }
        self = number
    }

    /// Writes the text form.
    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(description)
    }

    /// Orders by time.
    public static func < (left: DecisionNumber, right: DecisionNumber) -> Bool {
        (left.term, left.place) < (right.term, right.place)
    }

    /// The text form.
    public var description: String { "\(term).\(place)" }
}

/// What a leader decided at one moment.
public struct HistoryEntry: Hashable, Codable, Sendable {
    /// Its number.
    public var number: DecisionNumber
    /// When, in milliseconds since 1970 by the leader's clock.
    public var decidedAt: Int64
    /// The leader.
    public var leader: NodeName
    /// What it changed; never empty.
    public var changes: [PlacementChange]

    /// States a decision.
    public init(number: DecisionNumber, decidedAt: Int64, leader: NodeName, changes: [PlacementChange]) {
        self.number = number
        self.decidedAt = decidedAt
        self.leader = leader
        self.changes = changes
    }
}

/// What the leaders of a cluster decided.
public struct HistoryView: Hashable, Codable, Sendable {
    /// The newest last.
    public var entries: [HistoryEntry]
    /// Nodes that did not say what they decided when they led.
    public var silent: [NodeName] = []

    /// After so many changes, the newest first, older decisions are left out.
    public static let changesShown = 10_000

    /// Shows decisions in their order, each once.
    public init(_ entries: [HistoryEntry]) {
        var chosen: [HistoryEntry] = []
        var left = Self.changesShown
        for entry in entries.sorted(by: { $0.number > $1.number }) where left > 0 && entry != chosen.last {
            chosen.append(entry)
            left -= entry.changes.count
        }
        self.entries = chosen.reversed()
    }
}
