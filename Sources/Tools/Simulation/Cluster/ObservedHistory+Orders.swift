import ClusterModel
import Primitives
import ReplicatedState

/// When units were last seen running.
struct Sightings: Sendable {
    /// Those that are looked for, by which configuration.
    var wanted: (version: ConfigurationVersion, units: Set<ResourceName>)?
    /// The sum of all machines' `changes` up to which `running` holds; nil when it has to be found anew.
    var changes: Int?
    /// The newest look.
    var lookedAt: TrueTime = 0
    private var running: [ResourceName] = []
    private var ended: [ResourceName: TrueTime] = [:]

    /// The same for a history that parts from this one.
    var handedOn: Sightings {
        var result = self
        (result.wanted, result.changes) = (nil, nil)
        return result
    }

    /// When a unit was last seen; nil for never.
    func last(_ unit: ResourceName) -> TrueTime? { running.contains(unit) ? lookedAt : ended[unit] }

    /// To the cluster, a false "running" is the same as a crash right after a true one.
    mutating func noteFalseReport(of unit: ResourceName, at time: TrueTime) {
        ended[unit] = max(ended[unit] ?? time, time)
    }

    /// From the next look on these run.
    mutating func replace(by units: [ResourceName]) {
        for unit in running where !units.contains(unit) { ended[unit] = lookedAt }
        running = units
    }
}

/// Orders between resources, across machines.
extension ObservedHistory {
    /// Notes what runs of all that others start after.
    mutating func noteRunning(_ hosts: [SimulatedHost], _ history: Int, changes: Int, at time: TrueTime) {
        if sightings.changes != changes {
            sightings.changes = changes
            findRunning(hosts, history)
        }
        sightings.lookedAt = time
    }

    private mutating func findRunning(_ hosts: [SimulatedHost], _ history: Int) {
        if sightings.wanted?.version != state.version {
            sightings.wanted = (state.version, Set(state.configuration.allOrders.flatMap(state.configuration.firsts)))
        }
        var running: [ResourceName] = []
        for first in sightings.wanted?.units ?? [] {
            for time in hosts.compactMap({ $0.falselyRunningAt[first] }) {
                sightings.noteFalseReport(of: first, at: time)
            }
            if countsAsRunning(first, hosts, history) {
                running.append(first)
            } else if sightings.last(first) == nil, hosts.contains(where: { $0.deaths.contains(first) }) {
                // What ended by itself before anything had to start after it may not be known to have ended: it counts once.
                running.append(first)
                sightings.changes = nil
            }
        }
        sightings.replace(by: running)
    }

    private func countsAsRunning(_ unit: ResourceName, _ hosts: [SimulatedHost], _ history: Int) -> Bool {
        if hosts.contains(where: { $0.runs(unit, of: history) }) { return true }
        // Of what is left to the operator nobody learns whether it runs.
        if let node = state.assignments[unit]?.node, !state.configuration.isManaged(unit, on: node) { return true }
        // What was cloned, or is no more, has yet to stop under its former name.
        return hosts.contains { $0.active.keys.contains { UnitName.isFormer($0, of: unit) } }
    }

    /// S6 across machines: under a mandatory order nothing starts while what comes before it runs nowhere.
    ///
    /// As far as the orders of a leader in office go: that may have ended by itself, or with its machine, and nobody knows
    /// it yet.
    mutating func startsAfterOthers(_ resource: ResourceName, on host: SimulatedHost, at time: TrueTime) {
        for order in state.configuration.mandatoryStartOrders
        where state.configuration.seconds(of: order, on: host.id).contains(resource) {
            let last = state.configuration.firsts(of: order, on: host.id).compactMap(sightings.last).max()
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
        (isCopy(name, of: unit) || isCopy(unit, of: name)) && !isPromotion(name) && !isPromotion(unit)
    }
}
