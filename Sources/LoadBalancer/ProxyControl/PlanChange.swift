import LoadBalancerModel
public import Primitives

/// What is new in a plan, for a proxy that runs the one before it: most changes are about one of many listeners.
public struct PlanChange: Hashable, Codable, Sendable {
    /// The plan before it, as the proxy counts them (`PlanResult.count`).
    public var base: UInt64
    /// That of the new plan.
    public var generation: UInt64
    /// Its listeners.
    public var listeners: ListDifference<PlannedListener>

    /// Compares two plans.
    ///
    /// - Parameters:
    ///   - earlier: The listeners of the plan that the proxy runs.
    ///   - base: The proxy's number of that plan.
    ///   - later: The new plan.
    public init(from earlier: [PlannedListener], base: UInt64, to later: ProxyPlan) {
        self.base = base
        generation = later.generation
        listeners = ListDifference(from: earlier, to: later.listeners, name: \.listener.name)
    }

    /// The new plan; nil if this was made for other listeners.
    public func applied(to earlier: [PlannedListener]) -> ProxyPlan? {
        listeners.applied(to: earlier, most: PlanLimits.listeners).map {
            ProxyPlan(generation: generation, listeners: $0)
        }
    }
}
