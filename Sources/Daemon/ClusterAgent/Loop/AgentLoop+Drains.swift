import AdminAPI
import ClusterModel
import LinuxIO
import Logging
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// Draining before planned stops.
extension AgentLoop {
    /// Drains a virtual IP before its planned stop; false if the operation is to run at once.
    func drainBefore(_ operation: Operation) -> Bool {
        guard operation.drainTimeout != nil, proxy.isRunning,
            plannedStops.intercept(operation, listeners: core.state.configuration.listeners, now: Clock.monotonic())
        else { return false }
        proxy.wake()
        return true
    }

    /// Runs the stops whose drains are over, and tells the leader which servers are drained.
    func advanceDrains() {
        let proxyRuns: Bool = proxy.isRunning
        skipDrains { _ in !proxyRuns }
        if let through = plannedStops.takeReport(proxyRuns: proxyRuns) { feed(.drained(through: through)) }
    }

    /// Runs these waiting stops at once, and those that are due.
    func skipDrains(where skips: (UInt64) -> Bool = { _ in true }) {
        let now: Instant = Clock.monotonic()
        for operation in plannedStops.takeDue(now: now, skips: skips) {
            operations.run(operation)
            let took: Duration = now - (plannedStops.began(operation.id) ?? now)
            log.info("\(operation.resource.name): the drain ended after \(took.milliseconds) ms")
        }
    }

    /// Cancels an operation; of a planned stop only the drain is cancelled.
    func cancel(_ operation: UInt64) {
        plannedStops.began(operation) != nil ? skipDrains { $0 == operation } : operations.cancel(operation)
    }

    /// Answers `--now`; a cluster that cannot drain has nothing to skip.
    func skipDrain(_ request: AdminRequest, uid: UInt32, _ reply: @escaping @Sendable (AdminResponse) -> Void) {
        guard core.state.protocolLevel >= RequestDesk.drainLevel, statusBuilder().isQuorate else {
            return reply(.done(version: core.state.version, notes: []))
        }
        take(request, uid: uid, reply)
    }
}
