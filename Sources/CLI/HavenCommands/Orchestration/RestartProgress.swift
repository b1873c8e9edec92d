import AdminAPI
import ClusterModel
import Primitives

/// Tells from successive statuses whether a restart is complete.
struct RestartProgress {
    /// What was named, and the running resources that restart with it.
    private let resources: Set<ResourceName>
    /// How many units of each ran before; clone instances and promoted roles may come back on other nodes.
    private var expected: [ResourceName: Int] = [:]
    /// A running member of the named group that the cluster will not restart.
    private let unmanaged: ResourceName?
    /// The fail counts of the last status, by unit.
    private var failures: [ResourceName: Int] = [:]
    /// How many units had still to be stopped in the last status.
    private(set) var pending: Int = 0

    /// Begins with the status before the restart.
    init(of name: ResourceName, on node: NodeName?, in configuration: ClusterConfiguration, before: StatusView) {
        let members: [ResourceName] = configuration.members(of: name)
        let running: [ResourceView] = Self.units(of: Self.withDependents(members, in: configuration), in: before)
            .filter { $0.state == .started && $0.enabled }
        resources = Set(members + running.map(Self.resource))
        let skipped: [ResourceView] = running.filter { !$0.managed && members.contains(Self.resource($0)) }
        unmanaged = skipped.first { node == nil || $0.node == node }?.name
        // What needs a disabled resource is about to stop for good.
        for unit in running where unit.disabledDependency == nil { expected[Self.resource(unit), default: 0] += 1 }
        let first: ResourceName = configuration.firstMember(of: name)
        if expected[first] == nil { expected[first] = 1 }
        for unit in Self.units(of: resources, in: before) { failures[unit.name] = Self.failCount(unit) }
    }

    /// Whether everything that ran before runs again; throws if it has failed, was disabled or is unmanaged.
    mutating func isComplete(_ status: StatusView) throws(CommandFailure) -> Bool {
        // Only a leader's status is known to include the restart.
        guard status.quorum.leader == status.answeredBy else { return false }
        let units: [ResourceView] = Self.units(of: resources, in: status)
        for unit in units {
            let count: Int = Self.failCount(unit)
            guard count > failures.updateValue(count, forKey: unit.name) ?? 0 else { continue }
            let reasons: String = unit.failures.map { "on \($0.node): \($0.reason)" }.joined(separator: "; ")
            throw CommandFailure(.failed, "\(unit.name) failed \(reasons)\nsee haven status")
        }
        if let name: ResourceName = firstMissing(among: units.filter(\.enabled)) {
            throw CommandFailure(.failed, "\(name) was disabled or deleted during its restart")
        }
        pending = units.count { $0.restarting == true }
        guard pending == 0, firstMissing(among: units.filter({ $0.state == .started })) == nil else { return false }
        if let unmanaged { throw CommandFailure(.failed, "\(unmanaged) was not restarted: it is unmanaged") }
        return true
    }

    /// A resource with fewer units among these than ran before.
    private func firstMissing(among units: [ResourceView]) -> ResourceName? {
        var missing: [ResourceName: Int] = expected
        for unit in units { missing[Self.resource(unit), default: 0] -= 1 }
        return missing.filter { $0.value > 0 }.keys.min()
    }

    /// Adds what stops when these resources do: later group members, and what is ordered after them.
    private static func withDependents(
        _ members: [ResourceName],
        in configuration: ClusterConfiguration
    ) -> Set<ResourceName> {
        var dependents: [ResourceName: [ResourceName]] = [:]
        for name in configuration.resources.map(\.name) {
            if let earlier: ResourceName = configuration.member(before: name) {
                dependents[earlier, default: []].append(name)
            }
        }
        for order in configuration.mandatoryStartOrders where order.symmetrical {
            for first in order.firsts.flatMap({ configuration.members(of: $0) }) {
                dependents[first, default: []] += configuration.members(of: order.then)
            }
        }
        var (found, queue): (Set<ResourceName>, [ResourceName]) = ([], members)
        while let name: ResourceName = queue.popLast() {
            if found.insert(name).inserted { queue += dependents[name] ?? [] }
        }
        return found
    }

    private static func resource(_ unit: ResourceView) -> ResourceName { unit.copy?.resource ?? unit.name }

    private static func units(of members: Set<ResourceName>, in status: StatusView) -> [ResourceView] {
        status.resources.filter { members.contains(resource($0)) }
    }

    private static func failCount(_ unit: ResourceView) -> Int { unit.failures.reduce(0) { $0 + $1.count } }
}
