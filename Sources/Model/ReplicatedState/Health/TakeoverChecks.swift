public import Primitives

/// What a node has found out about the resources and listeners that other nodes serve.
///
/// Forecasts and the verdict read it. Placement does not, so it never forbids a start.
public struct TakeoverChecks: Hashable, Codable, Sendable {
    /// The protocol level from which nodes check and report this.
    public static let protocolLevel: UInt8 = 6
    /// The most entries of each list.
    public static let mostEntries: Int = 32

    /// What a start on this node would lack.
    public var missing: [ResourceName: String] = [:]
    /// What cannot be told before the start, such as a file on a disk that another node has mounted.
    public var unverified: [ResourceName: String] = [:]
    /// The ports that this node probes and has never reached, by listener.
    public var unreached: [String: Endpoint] = [:]
    /// The ports that it has reached and that the log lacks; nil for none.
    public var reached: [ReachedPort]?

    /// Nothing is in doubt.
    public init() {}
}
