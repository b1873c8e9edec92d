import ClusterModel
import LoadBalancerModel
import Primitives
import ProxyControl
import Recovery

/// The core thread's part of the drains: stops of virtual IPs that wait, and reports to the leader.
struct PlannedStops {
    /// How long new connections stay held for a stop that does not end.
    private static let longestStop: Duration = .seconds(3)

    private struct Stop {
        let operation: Operation
        let address: IPAddress
        let began: Instant
        /// When the drain, or after it the hold, is over at the latest.
        var deadline: Instant
        var isRunning: Bool = false
    }

    private let coordinator: DrainCoordinator
    /// At most one for each virtual IP, by operation.
    private var stops: [UInt64: Stop] = [:]
    private var reported: UInt64 = 0
    /// What the proxy was last asked to withdraw.
    var demands: DrainDemands = DrainDemands()

    init(_ coordinator: DrainCoordinator) { self.coordinator = coordinator }

    /// When `takeDue` has to be called at the latest.
    var nextDeadline: Instant? { stops.values.map(\.deadline).min() }

    /// Keeps back the planned stop of a virtual IP that has listeners; false for any other operation.
    mutating func intercept(_ operation: Operation, listeners: [Listener], now: Instant) -> Bool {
        guard operation.kind == .stop, let timeout = operation.drainTimeout, timeout > .zero,
            case .virtualIP(let virtual) = operation.resource.kind,
            listeners.contains(where: { $0.binds.contains { $0.receives(virtual.address) } })
        else { return false }
        stops[operation.id] = Stop(operation: operation, address: virtual.address, began: now, deadline: now + timeout)
        coordinator.begin(virtual.address, timeout: timeout, now: now)
        return true
    }

    /// When an operation was intercepted; nil if it was not, or has ended.
    func began(_ operation: UInt64) -> Instant? { stops[operation]?.began }

    /// The stops to run now: those that are drained or out of time, and those that `skips` selects.
    mutating func takeDue(now: Instant, skips: (Operation) -> Bool) -> [Operation] {
        if stops.isEmpty { return [] }
        let drained: Set<IPAddress> = coordinator.drained
        var due: [Operation] = []
        for (id, stop) in stops.sorted(by: { $0.key < $1.key }) {
            if stop.isRunning {
                if now >= stop.deadline { end(id) }
            } else if drained.contains(stop.address) || now >= stop.deadline || skips(stop.operation) {
                coordinator.skip(stop.address)
                stops[id]?.isRunning = true
                stops[id]?.deadline = now + Self.longestStop
                due.append(stop.operation)
            }
        }
        return due
    }

    /// Ends the drain of a stop that has not run yet, and returns its resource; nil if it is too late.
    mutating func abort(_ operation: UInt64) -> ResourceName? {
        guard let stop: Stop = stops[operation], !stop.isRunning else { return nil }
        coordinator.skip(stop.address)
        end(operation)
        return stop.operation.resource.name
    }

    /// An operation has ended.
    mutating func end(_ operation: UInt64) {
        if let stop = stops.removeValue(forKey: operation) { coordinator.end(stop.address) }
    }

    /// The newest finished drain, if the leader has not been told of it.
    mutating func takeReport(proxyRuns: Bool) -> UInt64? {
        guard demands.newest > reported else { return nil }
        let waits: Bool = proxyRuns && demands.servers.values.contains { $0.drain != nil }
        let through: UInt64 = waits ? coordinator.finishedThrough : demands.newest
        guard through > reported else { return nil }
        reported = through
        return through
    }
}
