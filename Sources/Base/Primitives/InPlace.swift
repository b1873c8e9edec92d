/// Makes a large value that holds one be passed by its address.
///
/// Swift 6.3 copies all bytes of a struct whenever one of its mutating methods calls one that is not: kilobytes, several times
/// for each heartbeat. It does not with a struct that it could not hold in registers anyway, as one with an existential.
///
/// Measure before using it elsewhere: where such a value is copied all the same, as by `!= nil` of an optional one, every
/// reference in it is counted.
public struct InPlace: Sendable {
    private let existential: (any Sendable)? = nil

    /// The only value.
    public init() {}
}
