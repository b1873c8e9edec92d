import AdminAPI
import ClusterModel
import ClusterSetup
import LinuxIO
import Logging
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore
import ResourceRunner
import Supervision

/// Runs resource operations under the node's lease: it keeps the runner, the guard and the drains in step.
final class ResourceExecutor {
    private let node: NodeID
    let operations: OperationDesk
    private let leaseGuard: GuardDesk
    private let lease: LeaseWord
    private let proxy: ProxySupervisor
    private let inbox: Mailbox<AgentNews>
    private let log: Logger
    private var plannedStops: PlannedStops
    private let managerWatch: Worker<ManagerWatch.Message>
    /// What Pacemaker and keepalived manage on this node.
    var claims: ManagerClaims = ManagerClaims() { didSet { matchedVersion = nil } }
    private var matchedVersion: ConfigurationVersion?
    private var managers: [ResourceName: String] = [:]
    private let incarnation: Incarnation

    init(_ parts: AgentParts) throws(SystemError) {
        managerWatch = try ManagerWatch.start(log: parts.log) { [inbox = parts.inbox] in inbox.put(.managerClaims($0)) }
        incarnation = parts.core.incarnation
        node = parts.identity.node
        operations = parts.operations
        leaseGuard = parts.guarding
        lease = parts.leaseWord
        proxy = parts.proxy
        inbox = parts.inbox
        log = parts.log
        plannedStops = PlannedStops(parts.proxy.drains)
    }

    var inheritedAddresses: InheritedAddresses { operations.inherited(guarded: leaseGuard.inheritedAddresses) }
    /// When `advanceDrains` is due.
    var nextDeadline: Instant? { plannedStops.nextDeadline }
    var warnings: [String] { operations.warnings + leaseGuard.warnings }
    /// Whether this agent has held a lease since it started.
    private(set) var hasHadLease: Bool = false

    // MARK: The lease and the guard

    /// Publishes the end of the lease to the guard and the proxy; nil means no lease.
    func renewLease(until end: Instant?) {
        lease.end = end
        hasHadLease = hasHadLease || end != nil
    }

    /// Publishes until when the guard lets leased processes run without a lease.
    func deferKills(until deadline: Instant) { lease.killDeadline = deadline }

    /// Shows the guard that the loop runs, and restarts the guard if needed; returns a change of its watchdog.
    func superviseGuard(hasLeft: Bool, now: Instant) -> NodeInput? {
        lease.lastPass = now
        if !hasLeft { leaseGuard.look(now: now) }
        return leaseGuard.lookAtWatchdog(now: now) ? .watchdog(leaseGuard.watchdog) : nil
    }

    /// Updates the list of what the guard stops when the lease ends.
    func updateGuard(_ state: ClusterState) {
        let isLeftRunning: Bool =
            state.leavesRunning(node, incarnation) || state.probes?.leftRunning[node] != nil && !hasHadLease
        let spared: [ResourceName] = isLeftRunning ? state.configuration.resources.map(\.name) : Array(managers.keys)
        leaseGuard.update(state, on: node, addresses: operations.table.managed, spared: Set(spared))
    }

    /// Returns the resources that another cluster manager has, if they have changed.
    func matchClaims(_ state: ClusterState) -> NodeInput? {
        guard exchange(&matchedVersion, with: state.version) != state.version else { return nil }
        let matched: [ResourceName: String] = claims.managers(of: state.configuration.resources)
        guard exchange(&managers, with: matched) != matched else { return nil }
        _ = managerWatch.post(.contested(!matched.isEmpty))
        return .managers(matched)
    }

    /// Lets the guard exit, because nothing runs here any more.
    func releaseGuard() { leaseGuard.shutDown(hasLeft: true) }

    func endLease(keepsRetention: Bool) {
        lease.end = nil
        if !keepsRetention { lease.retention = nil }
    }

    func shutDown(hasLeft: Bool) {
        _ = managerWatch.post(.shutDown)
        operations.shutDown(hasLeft: hasLeft)
        leaseGuard.shutDown(hasLeft: hasLeft)
    }

    // MARK: Operations

    /// Runs an operation, after a drain if it is the planned stop of a virtual IP.
    func run(_ operation: Operation, state: ClusterState) {
        if operation.kind == .probe, managerWatch.post(.check { [runner = operations.runner] in runner.run(operation) })
        {
            return
        }
        if operation.kind == .stop, operation.resource.isAddress { updateGuard(state) }
        if operation.kind == .start {
            // Whatever must stop with the lease is in the guard's list before it starts.
            updateGuard(state)
            if let reason = leaseGuard.objection(to: operation.resource.instance) {
                inbox.put(.operationEnded(operation.resource.name, operation: operation.id, .failed(reason)))
                return
            }
        }
        if operation.drainTimeout != nil, proxy.isRunning,
            plannedStops.intercept(operation, listeners: state.configuration.listeners, now: Clock.monotonic())
        {
            proxy.wake()
        } else {
            operations.runner.run(operation)
        }
    }

    /// Cancels an operation; of a planned stop only the drain is cancelled.
    func cancel(_ operation: UInt64) {
        guard plannedStops.began(operation) != nil else { return operations.runner.cancel(operation) }
        runPlannedStops { $0.id == operation }
    }

    /// Drops a planned stop unless its drain is over.
    func abortStop(_ operation: UInt64) {
        guard let name: ResourceName = plannedStops.abort(operation) else { return }
        log.notice("\(name): the stop is called off")
        proxy.wake()
        inbox.put(.operationEnded(name, operation: operation, .cancelled))
    }

    func operationEnded(_ operation: UInt64) { plannedStops.end(operation) }

    /// Starts a resource here outside the cluster's control, if the leader's `status` allows it.
    ///
    /// The resource is probed afterwards. While it runs here the cluster starts it nowhere else, and it is adopted if
    /// it is the only instance.
    func debugStart(
        _ name: ResourceName,
        status: AdminResponse,
        configuration: ClusterConfiguration,
        reply: @escaping AdminReply
    ) {
        guard case .status(let view) = status else { return reply(status) }
        let unit: ResourceName = configuration.unit(of: name, on: node)
        if let failure = DebugStart.objection(to: unit, asked: name, view) { return reply(.failed(failure)) }
        guard let resource = configuration.resource(named: unit) else {
            let text: String = "this node does not know \(name) yet"
            return reply(.failed(AdminFailure(.failed, text, remedy: "try again in a moment")))
        }
        guard case .ocf(let agent) = resource.kind else {
            return reply(.failed(DebugStart.refusal(without: resource.kind, name)))
        }
        log.notice("an operator starts \(unit) here with debug-start")
        let (nodeName, agentName): (NodeName, String) = (configuration.name(of: node), resource.kind.agentName)
        operations.runner.start(resource, by: agent) { [inbox] run in
            inbox.put(.input(.touched(unit)))
            let view: AgentRunView = AgentRunView(
                agentName: agentName,
                node: nodeName,
                exitCode: run.exitCode,
                result: run.result,
                output: run.output,
                errors: run.errors
            )
            reply(.agentRun(view))
        }
    }

    // MARK: Virtual IPs and drains

    /// Applies a table, and ends the drains of addresses that no longer answer; returns what the core must know.
    func apply(_ table: AddressTable) -> NodeInput? {
        // The guard must know before the kernel does.
        if let end: Instant = table.retentionEnd { lease.retention = end }
        lease.claimsEnd = table.timerEnd ?? .zero
        defer { lease.overtimeEnd = operations.overtimeEnd }
        guard operations.apply(table) else { return nil }
        runPlannedStops { $0.resource.virtualAddress.flatMap { table.states[$0]?.ground } == nil }
        return operations.checkInterfaces()
    }

    /// Passes the replayed configuration on, and forgets what an earlier agent had once that is safe.
    func followVirtualIPs(_ state: ClusterState) {
        operations.follow(state)
        if hasHadLease { leaseGuard.forgetInherited() }
    }

    /// Takes the server drains that the proxy was just given.
    func follow(_ drains: DrainDemands) {
        if drains.newest > plannedStops.demands.newest { inbox.put(.drainProgress) }
        plannedStops.demands = drains
    }

    /// Runs the stops whose drains are over; returns the newest finished server drain that is not reported yet.
    func advanceDrains() -> UInt64? {
        let proxyRuns: Bool = proxy.isRunning
        runPlannedStops { _ in !proxyRuns }
        return plannedStops.takeReport(proxyRuns: proxyRuns)
    }

    /// Runs the waiting stops that are due, and those whose drain is skipped.
    private func runPlannedStops(skippingDrain skips: (Operation) -> Bool) {
        let now: Instant = Clock.monotonic()
        for operation in plannedStops.takeDue(now: now, skips: skips) {
            operations.runner.run(operation)
            let took: Duration = now - (plannedStops.began(operation.id) ?? now)
            log.info("\(operation.resource.name): the drain ended after \(took.milliseconds) ms")
        }
    }
}
