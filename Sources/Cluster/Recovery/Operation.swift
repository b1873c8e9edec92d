public import ClusterModel
public import Primitives
public import ReplicatedState
import Timing

/// One thing that a node's runner shall do with one resource.
public struct Operation: Hashable, Sendable {
    /// Unique within this start of the agent.
    public var id: UInt64
    /// What it does.
    public var kind: OperationKind
    /// The resource as it shall be started, or as it was when it was started.
    public var resource: Resource
    /// How long it may take; past that it is killed and ends as `timedOut`.
    public var timeout: Duration
    /// What a copy is told, or how the others are when something is done to it; nil where its agent does not ask for it.
    public var notification: CloneNotification?
    /// The notification that the agent gets first, within the same timeout, if the leader has not announced the action.
    public var announcement: CloneNotification?
    /// Whether a copy may answer that it is promoted; of a monitor alone.
    public var mayLead = true
    /// The parameters that are others than when it was started; of a reload alone.
    public var changed: Set<String> = []
    /// Whether a start reactivates a virtual IP that this node kept through a lapse of its lease or a restart of its agent.
    public var resumes: Bool = false
    /// Whether it serves a claim, and not a leader's instruction.
    public var isClaim: Bool = false
    /// How long requests in flight may delay the planned stop of a virtual IP; nil for no drain.
    ///
    /// Cancelling the operation ends the drain, not the stop.
    public var drainTimeout: Duration?
    /// Whether the leader asked for this start or stop; false for what the node decides itself, such as a restart.
    public var isRequested: Bool = false
    /// Whether a stop only ends the cluster's control, and the resource keeps running.
    public var leavesRunning: Bool = false
    /// Whether a probe or stop verifies the kill after a failed stop.
    public var followsKill: Bool = false
    /// Whether a monitor's success calls off the restart of a failed clone instance.
    public var isRecheck: Bool = false

    /// States what every operation has.
    public init(id: UInt64, kind: OperationKind, resource: Resource, timeout: Duration) {
        self.id = id
        self.kind = kind
        self.resource = resource
        self.timeout = timeout
    }

    /// How long the executor waits for the runner to report its end.
    var longestWait: Duration {
        let reloads: Duration = if case .systemd = resource.kind { CoreTimes.systemdReloadTime } else { .zero }
        return (drainTimeout ?? .zero) + timeout + reloads + CoreTimes.answerGrace
    }
}

/// What an operation does.
public enum OperationKind: String, Hashable, Sendable {
    /// Looks whether the resource runs, without having started it.
    case probe
    /// Starts it.
    case start
    /// Stops it.
    case stop
    /// Looks whether it still works.
    case monitor
    /// Kills all that is left of it after its stop failed.
    case kill
    /// Tells a copy what is done to others.
    case notify
    /// Has an agent take new parameters while its resource runs; it fails where it has to be started with them.
    case reload

    /// Whether it is cut short by a stop, which must not be delayed by it.
    var yieldsToStop: Bool { self == .monitor || self == .notify || self == .reload }
}

/// How an operation ended.
public enum OperationOutcome: Hashable, Sendable {
    /// Done; of a probe or monitor: it runs.
    case succeeded
    /// Of a probe or monitor: it does not run.
    case notRunning
    /// Of a first probe: it does not run, but it ran under an earlier agent and no stop has succeeded since.
    case exited
    /// It did not work, and why.
    case failed(String)
    /// The same, and its agent reports the promoted role.
    case failedPromoted(String)
    /// The node's circumstances, such as a missing carrier, prevent it; the resource is not at fault.
    case obstructed(String)
    /// It took too long and was killed.
    case timedOut
    /// The same, and its agent had given a reason; never of a probe or monitor.
    case timedOutWithReason(String)
    /// It was cancelled.
    case cancelled
}

/// What a node's executor is told.
public enum ExecutorInput: Sendable {
    /// Orders arrived.
    indirect case sheet(OrderSheet, from: NodeID)
    /// The node's lease was renewed, or is known to be over (nil), in this term.
    case lease(until: Instant?, term: Term)
    /// A configuration was applied. Its address rules come with it, because a start must not mix two versions.
    indirect case configuration(ClusterConfiguration, version: ConfigurationVersion, AddressRules = AddressRules())
    /// The address rules in force have changed under the same configuration.
    case addresses(AddressRules)
    /// The requested probes changed; passed before the configuration that they belong to.
    indirect case probeRequests(ProbeRequests)
    /// An operation ended.
    case operationEnded(ResourceName, operation: UInt64, OperationOutcome)
    /// A process that the start operation of that number left running ended by itself.
    case processExited(ResourceName, startedBy: UInt64, reason: String)
    /// Somebody else may have started a resource that was down here: it is looked at again.
    case touched(ResourceName)
    /// What the node serves without a quorum has changed.
    case claims(Claims)
    /// The log has been applied up to there; told when `NodeExecutor.awaitedEntry` is reached.
    case applied(LogIndex)
    /// The node shall leave: its resources go to others.
    case leave
    /// What is known of fence devices; passed on in reports.
    case devices(DeviceChecks)
    /// This node's watchdog, while it is armed; passed on in reports.
    case watchdog(ArmedWatchdog?)
    /// The node's circumstances changed.
    indirect case circumstances(NodeCircumstances)
    /// Something happened to a resource that its monitor should see now.
    case check(ResourceName)
    /// The deadline asked for has come.
    case tick
}

/// What a node's executor wants done, in this order.
public enum ExecutorEffect: Hashable, Sendable {
    /// Take every virtual IP of the cluster from this node's interfaces now, whatever else is under way.
    case dropAllVirtualIPs
    /// Stop answering for every virtual IP now, and leave it configured.
    case suspendVirtualIPs
    /// Run an operation; answered by one `operationEnded`.
    indirect case run(Operation)
    /// End that operation now; answered by its `operationEnded`.
    case cancel(operation: UInt64)
    /// Drop a stop that still waits for its drain, which then ends as `cancelled`; any other stop continues.
    case abortStop(operation: UInt64)
    /// Send the leader this report, if there is one.
    indirect case report(NodeReport)
}
