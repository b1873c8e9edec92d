public import ClusterModel
public import Primitives
import Timing

/// A request to read the power state of a lost node.
public struct PowerQuery: Hashable, Sendable {
    /// The node.
    public let node: NodeID
    /// Identifies the request, so that a late answer does not count for a later loss.
    public let sentAt: Instant

    /// Creates a query.
    public init(node: NodeID, sentAt: Instant) { (self.node, self.sentAt) = (node, sentAt) }
}

/// The waits of lost nodes before they are fenced, during which their BMCs are polled.
///
/// A reading of "off" only ends the wait. The proof still comes from the fence.
public struct FenceGrace: Sendable {
    /// What to do about a node.
    public enum Verdict: Hashable, Sendable {
        /// Fence it now, without a further delay.
        case fence
        /// Send the query, if any, and review the node again by that time.
        case wait(until: Instant, PowerQuery?)
    }

    private enum Power: Hashable {
        case due(Instant)
        case asked(PowerQuery)
        case off
        /// Not asked again, because BMCs lock accounts after failed logins.
        case unreadable
    }

    private struct Wait {
        let since: Instant
        let delay: Duration
        var power: Power
    }

    private var waits: [NodeID: Wait] = [:]

    /// Begins without waits.
    public init() {}

    /// The nodes whose wait has begun.
    public var nodes: [NodeID] { Array(waits.keys) }

    /// Begins or continues the wait of a node; `deadline` gets its beginning and the delay of the fence devices.
    public mutating func review(
        _ node: NodeID,
        plan: FencingPlan,
        now: Instant,
        deadline: (_ since: Instant, _ delay: Duration) -> Instant
    ) -> Verdict {
        var wait: Wait = waits[node] ?? Wait(since: now, delay: Self.drawDelay(plan, now: now), power: .due(now))
        defer { waits[node] = wait }
        let end: Instant = deadline(wait.since, wait.delay)
        if now >= end || wait.power == .off { return .fence }
        guard case .due(let due) = wait.power, !plan.isEmpty else { return .wait(until: end, nil) }
        if now < due { return .wait(until: min(due, end), nil) }
        let query: PowerQuery = PowerQuery(node: node, sentAt: now)
        wait.power = .asked(query)
        return .wait(until: end, query)
    }

    /// Takes the answer to a query; nil if the power could not be read.
    ///
    /// - Returns: Whether the query belongs to a wait.
    @discardableResult
    public mutating func answered(_ query: PowerQuery, isOff: Bool?, now: Instant) -> Bool {
        guard waits[query.node]?.power == .asked(query) else { return false }
        waits[query.node]?.power = isOff.map { $0 ? .off : .due(now + CoreTimes.powerPollInterval) } ?? .unreadable
        return true
    }

    /// Reads the power of a node again, after its devices have passed a check.
    public mutating func resumePolling(of node: NodeID, now: Instant) {
        if waits[node]?.power == .unreadable { waits[node]?.power = .due(now) }
    }

    /// Whether a node has been read as off.
    public func readsOff(_ node: NodeID) -> Bool { waits[node]?.power == .off }

    /// Ends the wait of a node, so that its next loss gets a whole grace.
    public mutating func reset(_ node: NodeID) { waits[node] = nil }

    /// The clocks of two nodes never agree to the nanosecond, which is enough to separate their draws.
    private static func drawDelay(_ plan: FencingPlan, now: Instant) -> Duration {
        var random: SeededGenerator = SeededGenerator(seed: UInt64(truncatingIfNeeded: now.nanoseconds))
        return .milliseconds(Int64.random(in: plan.delayRange, using: &random))
    }
}
