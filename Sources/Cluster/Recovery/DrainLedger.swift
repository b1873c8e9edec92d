import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// What a leader remembers about drains: when each began, and which stops an operator wants without one.
struct DrainLedger: Sendable {
    private var began: [UInt64: Instant] = [:]
    /// The `--now` that no stop has matched yet.
    private var request: (target: DrainTarget, until: Instant)?
    private var skipped: [ResourceName: Epoch] = [:]

    var isIdle: Bool { began.isEmpty && request == nil && skipped.isEmpty }

    mutating func skip(_ target: DrainTarget, now: Instant) {
        request = (target, now + CoreTimes.skipDrainTimeout)
    }

    func isSkipped(_ unit: ResourceName, _ assignment: Assignment) -> Bool { skipped[unit] == assignment.epoch }

    /// Applies a pending `--now` to everything that stops with its target, and forgets what is over.
    mutating func update(leaving: [ResourceName], _ state: ClusterState, now: Instant) {
        skipped = skipped.filter { leaving.contains($0.key) }
        began = began.filter { drain in state.assignments.values.contains { $0.drain?.id == drain.key } }
        guard let (target, until) = request else { return }
        guard now < until else {
            request = nil
            return
        }
        guard leaving.contains(where: { Self.matches(target, $0, state) }) else { return }
        request = nil
        for unit in leaving { skipped[unit] = state.assignments[unit]?.epoch }
    }

    /// When a drain times out.
    mutating func deadline(of drain: AssignmentDrain, timeout: Duration, now: Instant) -> Instant {
        let start: Instant = began[drain.id] ?? now
        began[drain.id] = start
        return start + timeout
    }

    private static func matches(_ target: DrainTarget, _ unit: ResourceName, _ state: ClusterState) -> Bool {
        switch target {
        case .all: true
        case .node(let node): state.assignments[unit]?.node == node
        case .resource(let name):
            name == unit || state.configuration.members(of: name).contains(UnitName.resource(ofCopy: unit) ?? unit)
        }
    }
}
