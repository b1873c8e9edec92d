public import Primitives

/// An order with a stop or a demotion in it, as it is about the start or the stop of one unit: what has to be over before.
///
/// Unlike a `UnitOrder` it says when something is done, and nothing about what may run beside what.
public struct StepOrder: Hashable, Sendable {
    /// The id of the constraint.
    public let id: String
    /// What the constraint names, in words.
    public let first: String
    /// The units of that.
    public let firsts: [ResourceName]
    /// Whether those of them that are to stop come first; otherwise the start of one does.
    public let awaitsStop: Bool
    /// Whether what fails, or is on a lost node, is waited for too.
    public let isMandatory: Bool
}

/// All such orders of a configuration, by what waits.
public struct StepOrders: Sendable {
    private var starts: [ResourceName: [StepOrder]] = [:]
    private var stops: [ResourceName: [StepOrder]] = [:]

    init(_ orders: [OrderConstraint], _ configuration: ClusterConfiguration) {
        for order in orders + orders.filter(\.symmetrical).map(\.reversed) {
            let step = StepOrder(
                id: order.id,
                first: order.firstText,
                firsts: configuration.firsts(of: order),
                awaitsStop: order.firstAction.ends,
                isMandatory: order.kind == .mandatory
            )
            for unit in configuration.orderedUnits(of: order.then, as: order.thenRole) {
                if order.thenAction.ends {
                    stops[unit, default: []].append(step)
                } else {
                    starts[unit, default: []].append(step)
                }
            }
        }
    }

    /// Whether any start waits for a stop.
    public var delaysStarts: Bool { !starts.isEmpty }

    /// The stops that the start of a unit waits for.
    public func before(starting unit: ResourceName) -> [StepOrder] { starts[unit] ?? [] }

    /// The starts and stops that the stop of a unit waits for.
    public func before(stopping unit: ResourceName) -> [StepOrder] { stops[unit] ?? [] }
}
