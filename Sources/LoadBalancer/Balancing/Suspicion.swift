/// The time in which nothing is sent to a server, because the cluster is about to give its node up.
///
/// Word of a loss takes some milliseconds from the agent to the proxy's loops, so it would always come too late for some
/// requests, and of those only the ones that may be sent twice can be saved. The agent therefore says in advance when it will
/// give a silent node up. That is no verdict: who is bound to the server waits, and nobody's connection is ended.
public struct Suspicion: Hashable, Sendable {
    /// How long before the loss it begins, in milliseconds, however long the cluster's times are.
    static let lead: Int64 = 300
    /// How long the verdict is waited for, in milliseconds: an agent that has ended or hangs gives none.
    static let patience: Int64 = 700

    @usableFromInline let start: Int64
    /// When it is over by itself.
    public let end: Int64

    /// Describes it.
    ///
    /// - Parameter lossDue: When the node is lost unless it is heard, in milliseconds of any clock; nil where it is heard.
    public init(lossDue: Int64?) {
        guard let lossDue, (Self.lead...(.max - Self.patience)).contains(lossDue) else {
            (start, end) = (0, 0)
            return
        }
        (start, end) = (lossDue - Self.lead, lossDue + Self.patience)
    }

    /// Whether it holds at a time of that clock.
    @inlinable
    public func holds(at now: Int64) -> Bool { now < end && now >= start }
}
