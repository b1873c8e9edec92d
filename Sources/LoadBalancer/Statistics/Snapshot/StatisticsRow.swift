public import Balancing
public import LoadBalancerModel

/// One line of HAProxy's statistics: a frontend, a backend or a server.
///
/// A field that Haven does not measure, or that does not apply, is nil and never zero.
public struct StatisticsRow: Hashable, Sendable {
    /// What a row describes, with HAProxy's numbers.
    public enum Kind: UInt8, Sendable {
        case frontend = 0
        case backend = 1
        case server = 2
    }

    /// What it describes.
    public let kind: Kind
    /// The server's name, or `FRONTEND` or `BACKEND`.
    public let name: String
    /// The state; a frontend or backend is `up` or `down`.
    public var state: ServerStatus = .up
    /// What `show servers state` needs beyond the fields; nil unless it is a server.
    public var details: ServerDetails?
    private var numbers: [Int64] = [Int64](repeating: Self.absent, count: Self.positions)
    private var texts: [Text] = []

    private struct Text: Hashable {
        let field: StatisticsField
        let value: String
    }

    private static let absent: Int64 = .min
    private static let positions: Int = StatisticsField.failedHandshakes.rawValue + 1

    /// A row without values.
    public init(_ kind: Kind, name: String) {
        self.kind = kind
        self.name = name
    }

    /// The value of a numeric field.
    public subscript(field: StatisticsField) -> Int64? {
        get { numbers[field.rawValue] == Self.absent ? nil : numbers[field.rawValue] }
        set { numbers[field.rawValue] = newValue ?? Self.absent }
    }

    /// The value of a text field.
    public subscript(text field: StatisticsField) -> String? {
        get { texts.first { $0.field == field }?.value }
        set {
            texts.removeAll { $0.field == field }
            guard let newValue else { return }
            let index: Int = texts.firstIndex { $0.field.rawValue > field.rawValue } ?? texts.count
            texts.insert(Text(field: field, value: newValue), at: index)
        }
    }

    /// Adds the counters of the same row in an earlier process, and keeps the higher of the maxima.
    ///
    /// `age` is the number of seconds since the earlier row was gathered.
    public mutating func continueCounting(from earlier: StatisticsRow, age: Int64) {
        if self[.lastSession] == -1, let last: Int64 = earlier[.lastSession], last >= 0 {
            self[.lastSession] = last &+ age
        }
        details?.latencySum &+= earlier.details?.latencySum ?? 0
        details?.latencyCount &+= earlier.details?.latencyCount ?? 0
        for field in StatisticsField.counters {
            if let own: Int64 = self[field], let other: Int64 = earlier[field] { self[field] = own &+ other }
        }
        for field in StatisticsField.maxima {
            if let own: Int64 = self[field], let other: Int64 = earlier[field] { self[field] = max(own, other) }
        }
    }
}

/// What is known of a server and has no column in the statistics.
public struct ServerDetails: Hashable, Sendable {
    /// The IP address; nil for a Unix socket or an unresolved name.
    public var address: String?
    /// The port; 0 for a Unix socket.
    public var port: UInt16 = 0
    /// The DNS name that the address comes from.
    public var host: String?
    /// The configured state, whatever checks or the cluster add to it.
    public var configuredState: ServerAdminState = .ready
    /// The configured weight, likewise.
    public var configuredWeight: UInt16 = 0
    /// The weight that a percentage refers to.
    public var initialWeight: UInt16 = 0
    /// Whether connections to it use TLS.
    public var usesTLS: Bool = false
    /// Whether it has health checks.
    public var isChecked: Bool = false
    /// Whether its health checks are paused.
    public var isCheckPaused: Bool = false
    /// Whether its agent checks are paused.
    public var isAgentPaused: Bool = false
    /// Whether it is set to drain, even if it is down.
    public var isDraining: Bool = false
    /// The address of its checks, if that is another one.
    public var checkAddress: String?
    /// The port of its checks; 0 for its own.
    public var checkPort: UInt16 = 0
    /// The port of its agent check; 0 for none.
    public var agentPort: UInt16 = 0
    /// The sum of its response times in milliseconds; in TCP mode, of its connect times.
    public var latencySum: UInt64 = 0
    /// The number of times in `latencySum`.
    public var latencyCount: UInt64 = 0

    /// A server without any of these.
    public init() {}
}
