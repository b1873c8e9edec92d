public import Primitives

/// A value that a stick table can `store` for each key, in the order of HAProxy's `show table`.
///
/// Each rate directly follows the count of the same event.
public enum Counter: UInt8, CaseIterable, Hashable, Sendable {
    case tag, general0, general0Rate, connections, connectionRate, currentConnections, sessions, sessionRate
    case requests, requestRate, errors, errorRate, bytesIn, bytesInRate, bytesOut, bytesOutRate
    case general1, general1Rate, failures, failureRate

    private static let names: [String] = [
        "gpt0", "gpc0", "gpc0_rate", "conn_cnt", "conn_rate", "conn_cur", "sess_cnt", "sess_rate", "http_req_cnt",
        "http_req_rate", "http_err_cnt", "http_err_rate", "bytes_in_cnt", "bytes_in_rate", "bytes_out_cnt",
        "bytes_out_rate", "gpc1", "gpc1_rate", "http_fail_cnt", "http_fail_rate",
    ]

    /// The counter with this name in HAProxy.
    public init?(name: String) {
        guard let index: Int = Self.names.firstIndex(of: name) else { return nil }
        self = Self.allCases[index]
    }

    /// Its name in HAProxy.
    public var name: String { Self.names[Int(rawValue)] }

    /// Whether it counts events within a period.
    public var isRate: Bool { name.hasSuffix("_rate") }
}

extension Counter: Codable {
    /// Reads its name.
    public init(from decoder: any Decoder) throws {
        let container: any SingleValueDecodingContainer = try decoder.singleValueContainer()
        guard let counter: Counter = Counter(name: try container.decode(String.self)) else {
            throw DecodingError.dataCorruptedError(in: container, debugDescription: "unknown counter")
        }
        self = counter
    }

    /// Writes its name.
    public func encode(to encoder: any Encoder) throws { try name.encode(to: encoder) }
}

/// A `stick-table` with `store`: counters by key, which each node keeps for its own clients.
public struct CounterTableSettings: Hashable, Codable, Sendable {
    /// `type`.
    public enum KeyType: String, CaseIterable, Hashable, Codable, Sendable {
        case ip, ipv6, integer, string, binary
    }

    /// One item of `store`.
    public struct Column: Hashable, Codable, Sendable {
        /// What is counted.
        public var counter: Counter
        /// The period of a rate; nil for other counters.
        public var period: Milliseconds?

        /// Describes a column.
        public init(_ counter: Counter, period: Milliseconds? = nil) {
            self.counter = counter
            self.period = period
        }
    }

    /// `len` of a string or binary key unless it is given.
    public static let defaultKeyBytes: Int = 32

    /// The type of the keys.
    public var type: KeyType = .ip
    /// `len`: the length to which a string or binary key is cut; nil: `defaultKeyBytes`.
    public var keyBytes: Int?
    /// The most entries.
    public var size: Int
    /// How long an entry lasts after its last update; nil: until its space is needed.
    public var expire: Milliseconds?
    /// `nopurge`: a full table takes no new keys instead of evicting the oldest; nil: no.
    public var keepsEntries: Bool?
    /// `store`.
    public var columns: [Column]

    /// Describes a table.
    public init(size: Int, columns: [Column]) {
        self.size = size
        self.columns = columns
    }
}

extension CounterTableSettings.KeyType {
    /// The bytes to which a key is cut without `len`; nil for a type of fixed size.
    public var defaultLength: Int? { self == .string || self == .binary ? CounterTableSettings.defaultKeyBytes : nil }
}
