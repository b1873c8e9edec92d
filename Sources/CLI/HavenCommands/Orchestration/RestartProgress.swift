import AdminAPI
import Primitives

/// Tells from successive statuses whether a restart is complete.
struct RestartProgress {
    private let members: Set<ResourceName>
    /// How many units ran before; clone instances and promoted roles may come back on other nodes.
    private let expected: Int
    /// The fail counts of the last status, by unit.
    private var failures: [ResourceName: Int] = [:]
    /// How many units had still to be stopped in the last status.
    private(set) var pending: Int = 0

    /// Begins with the status before the restart.
    init(of members: [ResourceName], before: StatusView) {
        self.members = Set(members)
        let units: [ResourceView] = Self.units(of: self.members, in: before)
        expected = max(1, units.count { $0.state == .started })
        for unit in units { failures[unit.name] = Self.failCount(unit) }
    }

    /// Whether everything that ran before runs again; throws if it has failed or was disabled.
    mutating func isComplete(_ status: StatusView) throws(CommandFailure) -> Bool {
        // Only a leader's status is known to include the restart.
        guard status.quorum.leader == status.answeredBy else { return false }
        let units: [ResourceView] = Self.units(of: members, in: status)
        for unit in units {
            let count: Int = Self.failCount(unit)
            guard count > failures.updateValue(count, forKey: unit.name) ?? 0 else { continue }
            let reasons: String = unit.failures.map { "on \($0.node): \($0.reason)" }.joined(separator: "; ")
            throw CommandFailure(.failed, "\(unit.name) failed \(reasons)\nsee haven status")
        }
        guard units.count(where: \.enabled) >= expected else {
            throw CommandFailure(.failed, "the resource was disabled or deleted during its restart")
        }
        pending = units.count { $0.restarting == true }
        return pending == 0 && units.count { $0.state == .started } >= expected
    }

    private static func units(of members: Set<ResourceName>, in status: StatusView) -> [ResourceView] {
        status.resources.filter { members.contains($0.copy?.resource ?? $0.name) }
    }

    private static func failCount(_ unit: ResourceView) -> Int { unit.failures.reduce(0) { $0 + $1.count } }
}
