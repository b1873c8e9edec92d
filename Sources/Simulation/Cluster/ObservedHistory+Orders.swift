import ClusterModel

/// Orders between resources, across machines.
extension ObservedHistory {
    /// Notes what runs of all that others start after.
    mutating func noteRunning(_ hosts: [SimulatedHost], _ history: Int, at time: TrueTime) {
        for first in state.configuration.allOrders.flatMap(state.configuration.firsts) {
            let place = state.assignments[first]?.node
            // Of what is left to the operator nobody learns whether it runs.
            let isLeftAlone = place.map { !state.configuration.isManaged(first, on: $0) } ?? false
            // What ended by itself before anything had to start after it may not be known to have ended, either, and what was
            // cloned, or is no more, has yet to stop under its former name.
            let isNew = lastRan[first] == nil
            let counts = hosts.contains { host in
                host.runs(first, of: history) || isNew && host.deaths.contains(first)
                    || host.active.keys.contains { UnitName.isFormer($0, of: first) }
            }
            if isLeftAlone || counts { lastRan[first] = time }
        }
    }

    /// S6 across machines: under a mandatory order nothing starts while what comes before it runs nowhere.
    ///
    /// As far as the orders of a leader in office go: that may have ended by itself, or with its machine, and nobody knows
    /// it yet.
    mutating func startsAfterOthers(_ resource: ResourceName, on host: SimulatedHost, at time: TrueTime) {
        for order in state.configuration.mandatoryStartOrders
        where state.configuration.seconds(of: order, on: host.id).contains(resource) {
            let last = state.configuration.firsts(of: order, on: host.id).compactMap { lastRan[$0] }.max()
            if let last, time - last <= Self.slowestNews { continue }
            fail("S6: \(resource) starts on \(host.id), and \(order.first) runs nowhere")
        }
    }

    /// How long it may take until a leader has learned of the end of a resource: a monitor's interval and its time-out, and
    /// an election or two.
    private static let slowestNews: TrueTime = 40_000_000_000
}

extension UnitName {
    /// Whether a resource had that name before it was cloned, or while it was.
    fileprivate static func isFormer(_ name: ResourceName, of unit: ResourceName) -> Bool {
        if isPromotion(name) || isPromotion(unit) { return false }
        return resource(ofCopy: name) == unit || resource(ofCopy: unit) == name
    }
}
