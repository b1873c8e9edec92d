public import Primitives

// An indirect property is compared and encoded as its value, so that the wrapper is no part of any format.

extension Indirect: Equatable where Value: Equatable {
    /// Compares the values, without reading one that both share.
    public static func == (left: Indirect, right: Indirect) -> Bool {
        left.sharesStorage(with: right) || left.wrappedValue == right.wrappedValue
    }
}

extension Indirect: Hashable where Value: Hashable {
    /// Hashes the value.
    public func hash(into hasher: inout Hasher) { wrappedValue.hash(into: &hasher) }
}

extension Indirect: Codable where Value: Codable {
    /// Decodes the value.
    public init(from decoder: any Decoder) throws { self.init(wrappedValue: try Value(from: decoder)) }

    /// Encodes the value.
    public func encode(to encoder: any Encoder) throws { try wrappedValue.encode(to: encoder) }
}

extension Indirect: CustomStringConvertible {
    /// Describes the value.
    public var description: String { String(describing: wrappedValue) }
}
