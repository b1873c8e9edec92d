public import Primitives

/// A damper's decision to delay a move to or from a node.
public struct Hold: Hashable, Codable, Sendable {
    /// The first four come from the leader, and the others from the node.
    public enum Cause: String, Codable, Sendable {
        case flapping, carrierReturned, unconfirmed, demotion, recentFailure, resigned, firewallReload, recheck
    }

    /// Which damper has decided.
    public let cause: Cause
    /// The node whose fault or recovery does not count yet.
    public let node: NodeID
    /// A resource or a node check; nil for all resources.
    public let subject: String?
    /// In seconds since 1970, for display only; nil if an event ends it.
    public var end: Int64?

    /// `wallClock` is in milliseconds since 1970.
    public init(_ cause: Cause, on node: NodeID, _ subject: String?, for time: Duration? = nil, wallClock: Int64 = 0) {
        (self.cause, self.node, self.subject) = (cause, node, subject)
        end = time.map { (wallClock + $0.milliseconds + 999) / 1000 }
    }

    /// The text for `haven why`.
    public var reason: String {
        switch cause {
        case .flapping: "the node is flapping, and has not been steady for 30s yet"
        case .carrierReturned: "its network has just returned, and that of the holder may follow"
        case .unconfirmed: "its fault counts once another node has reported, because all may share it"
        case .demotion: "it is cut off, but a demotion would take longer than a short network fault"
        case .recentFailure: "it has failed recently, so nothing returns to it without need"
        case .resigned: "its check tried to stop keepalived (haven resource move fails back)"
        case .firewallReload: "its firewall is reloading, so new failures do not count"
        case .recheck: "its servers have not been checked since its network returned"
        }
    }
}
