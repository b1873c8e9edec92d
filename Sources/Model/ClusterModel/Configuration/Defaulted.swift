public import Primitives

/// The value of a stored field that an older version did not write.
public protocol StoredDefault {
    /// The type of the field.
    associatedtype Value: Hashable, Codable, Sendable
    /// The value.
    static var value: Value { get }
}

/// A field that is always written, and has a default if it is missing on reading.
///
/// It keeps the `Codable` conformance of its struct synthesized, so that a new field cannot be left out of a decoder.
@propertyWrapper
public struct Defaulted<Default: StoredDefault>: Hashable, Codable, Sendable {
    /// The value of the field.
    public var wrappedValue: Default.Value

    /// Starts with the default.
    public init() { wrappedValue = Default.value }

    /// Decodes the bare value.
    public init(from decoder: any Decoder) throws { wrappedValue = try Default.Value(from: decoder) }

    /// Encodes the bare value.
    public func encode(to encoder: any Encoder) throws { try wrappedValue.encode(to: encoder) }
}

extension KeyedDecodingContainer {
    /// The overload that a synthesized decoder selects for a ``Defaulted`` field.
    func decode<Default>(_ type: Defaulted<Default>.Type, forKey key: Key) throws -> Defaulted<Default> {
        try decodeIfPresent(type, forKey: key) ?? Defaulted()
    }
}

/// The defaults of the ``Defaulted`` fields of the configuration.
public enum StoredDefaults {
    /// True.
    public enum True: StoredDefault {
        /// The value.
        public static var value: Bool { true }
    }

    /// False.
    public enum False: StoredDefault {
        /// The value.
        public static var value: Bool { false }
    }

    /// The default of `stonith-timeout`.
    public enum StonithTimeout: StoredDefault {
        /// The value.
        public static var value: Milliseconds { 60_000 }
    }

    /// The default of `resource-stickiness`.
    public enum Stickiness: StoredDefault {
        /// The value.
        public static var value: Score { Score(100) }
    }

    /// The default of `profile`.
    public enum Profile: StoredDefault {
        /// The value.
        public static var value: TimingProfile { .lan }
    }
}
