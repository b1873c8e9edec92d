public import ClusterModel
import Placement
public import Primitives
import ReplicatedState

/// What one node does about its orders: it turns the newest sheet of its leader into operations of its runner.
///
/// It believes nothing but its own lease: without one it obeys no sheet and stops whatever needs one, and what a lease
/// covered is over with it, even when the lease is renewed a moment later (F5). What happens between resources of one
/// node — what must run together is started in order and stopped in reverse — it decides by itself, so that a
/// failover costs no more round trips than one resource needs.
public struct NodeExecutor: Sendable {
    /// The node.
    public let node: NodeID
    /// Its incarnation.
    public let incarnation: Incarnation
    /// Its session.
    public let session: SessionID
    /// When the next `tick` is due.
    public internal(set) var nextDeadline: Instant?
    /// The virtual IPs that shall start or resume here once probes show no other holder.
    public internal(set) var awaitedAddresses: Set<ResourceName> = []

    /// Mistakes for the simulation to find.
    package var faults = RecoveryFaults()
    @Indirect var configuration: ClusterConfiguration?
    var version: ConfigurationVersion = 0
    /// The newest log entry that this node is known to have applied.
    var applied: LogIndex = 0
    @Indirect var graph: ColocationGraph?
    /// Where everything is as far as the log says, while there are copies whose agents want to know that.
    public var places: [ResourceName: NodeID] = [:]
    /// The nodes that fence devices without a host list control, as far as the log says.
    public var fenceHosts: [String: FenceHosts]?
    /// The highest promoted-max that a clone has had: of a copy that was promoted under it the role may still be here.
    var mostPromoted = 0
    /// What starts after what; nil without orders.
    @Indirect var sequence: StartSequence?
    var addressPath: AddressPath = AddressPath()
    /// What the present sheet wants left alone.
    var left: Set<ResourceName> = []
    /// The names of what is configured to run here, or could be.
    var units: Set<ResourceName> = []
    var cells: [ResourceName: ResourceCell] = [:]
    /// The configured units whose cells had another definition when the configuration was applied.
    var redefined: [Resource] = []
    /// The names of `cells` in order, so that effects are.
    var names: [ResourceName] = []
    var lease: NodeLease = NodeLease()
    @Indirect var circumstances: NodeCircumstances = NodeCircumstances()
    var claims: Claims = Claims()
    var addressRules: AddressRules = AddressRules()
    var sheets: SheetGate
    var permitWaits: PermitWaits = PermitWaits()
    /// Whether the former agent left its resources running, and no leader has taken charge since.
    ///
    /// No other node starts them meanwhile, so they need no lease.
    var isReturning: Bool = false
    @Indirect var probeRequests: ProbeRequests = ProbeRequests()
    /// The newest request whose units are marked.
    var lastProbeRequest: UInt64 = 0
    var probed = false
    var probedVersion: ConfigurationVersion = 0
    var leaving = false
    /// Whether everything here is left to the operator, or else what of it.
    var isInMaintenance = false
    var unmanaged: Set<ResourceName> = []
    var nextOperation: UInt64 = 1
    var outbox: ReportOutbox
    /// What this node knows of fence devices; it only goes into reports.
    var devices: DeviceChecks?
    /// This node's watchdog while it is armed; it only goes into reports.
    var watchdog: ArmedWatchdog?
    /// When something of a resource is due.
    var cellDeadline: Instant?

    /// Begins with nothing known of what runs here.
    public init(node: NodeID, incarnation: Incarnation, session: SessionID) {
        self.node = node
        self.incarnation = incarnation
        self.session = session
        sheets = SheetGate(session: session)
        outbox = ReportOutbox()
    }

    /// Takes one input and says what to do about it.
    ///
    /// - Parameters:
    ///   - input: What happened.
    ///   - now: The present moment; never earlier than in the call before.
    ///   - effects: What to do, appended in order.
    public mutating func receive(_ input: ExecutorInput, now: Instant, into effects: inout [ExecutorEffect]) {
        var changed: Bool = expireTimers(now: now, into: &effects)
        switch input {
        case .sheet(let sheet, _): changed = take(sheet) || changed
        case .lease(let until, let term): changed = takeLease(until, term: term, now: now, into: &effects) || changed
        case .configuration(let configuration, let version, let addresses):
            changed = take(addresses, into: &effects) || changed
            changed = take(configuration, version, now: now) || changed
            if !lease.isHeld {
                // Unless the kernel silences what an earlier agent left, it must be gone before a lease lets it be reached.
                if !lease.isRetaining, !isReturning, !servesWithoutLease { effects.append(.dropAllVirtualIPs) }
                voidUnlessKept(into: &effects)
            }
        case .probeRequests(let requests):
            changed = changed || requests.version == version && requests != probeRequests
            probeRequests = requests
        case .operationEnded(let resource, let operation, let outcome):
            changed = takeResult(of: operation, resource, outcome, now: now) || changed
        case .processExited(let resource, let start, let reason):
            changed = takeExit(of: resource, startedBy: start, reason: reason, now: now, into: &effects) || changed
        case .touched(let resource): changed = lookAgain(at: resource) || changed
        case .claims(let new):
            take(new, into: &effects)
            changed = true
        case .addresses(let rules): changed = take(rules, into: &effects) || changed
        case .applied(let index):
            changed = changed || index > applied
            applied = max(applied, index)
        case .leave:
            changed = changed || !leaving
            leaving = true
            // Nobody may be there to take what runs here, and this node will not wait for somebody.
            if !lease.isHeld { endPatience(into: &effects) }
        case .devices(let checks):
            changed = changed || devices != checks
            devices = checks
        case .watchdog(let armed):
            changed = changed || watchdog != armed
            watchdog = armed
        case .circumstances(let new): changed = take(new, now: now) || changed
        case .check(let resource):
            cells[configuration?.unit(of: resource, on: node) ?? resource]?.isCheckDue = true
            changed = true
        case .tick: changed = changed || cellDeadline.map { now >= $0 } ?? false
        }
        if changed { advance(now: now, into: &effects) }
        if changed || outbox.wantsOffer(now: now) { sendReport(now: now, into: &effects) }
        nextDeadline = .earlier(lease.deadline(freezes: freezesWithoutQuorum), .earlier(cellDeadline, outbox.deadline))
    }

    /// Runs before every input, so that the order in which the shell noticed them does not matter.
    mutating func expireTimers(now: Instant, into effects: inout [ExecutorEffect]) -> Bool {
        var changed = false
        if lease.hasLapsed(at: now) {
            endLease(now: now, into: &effects)
            changed = true
        }
        if lease.isRetentionDue(at: now) {
            endRetention(into: &effects)
            changed = true
        }
        while lease.advanceStopStage(now: now) {
            voidUnlessKept(into: &effects)
            changed = true
        }
        if lease.isQuorumTimeoutDue(at: now), !freezesWithoutQuorum {
            endPatience(into: &effects)
            changed = true
        }
        return changed
    }

    /// The sheet that is followed; nil since the last lease ended.
    var sheet: OrderSheet? { sheets.current }

    /// Whether something may still run under a definition that the configuration has replaced.
    public var needsFormerDefinition: Bool { redefined.contains { cells[$0.name]?.mayRun(unlike: $0) == true } }

    var freezesWithoutQuorum: Bool { configuration?.properties.withoutQuorum == .freeze }

    /// Whether the node has probed all that its first lease would revive; below protocol level 4, everything.
    ///
    /// What was found under a former name is looked for under the present one only when it has been stopped, and the leader
    /// has that done: it must hear of it before.
    var hasProbedAll: Bool {
        if probed, probesDecide { return true }
        return cells.allSatisfy { name, cell in
            cell.phase != .unprobed || probesDecide && !cell.resource.isAddress && !isGuarded(name)
                || hasFormerSelf(name, cell) { $0.phase != .unprobed }
        }
    }
}
