import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import OCF
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// One machine of a simulated cluster: its agent, and what really runs on it whether the agent knows it or not.
///
/// A class, because a value of this size would be copied and counted at every look at it.
final class SimulatedHost {
    /// One start of the agent.
    final class Agent {
        var core: NodeCore
        let monitors: SimulatedMonitors = SimulatedMonitors()
        var requests: RequestDesk
        /// The requests of operators on this node that have no response yet, with their deadlines.
        var unanswered: [Random128: (request: AdminRequest, deadline: Instant)] = [:]
        /// Whether `requests` will be advanced.
        var pollsRequests: Bool = false
        /// The newest session of each peer that this start has learned, by number of the node.
        var sessions: [Incarnation]
        /// How often each peer had been reverted when that session began.
        var revertCounts: [NodeID: Int] = [:]
        /// Since when it has refused each peer that runs from an old disk image.
        var refusals: [NodeID: TrueTime] = [:]
        /// What resource agents have set and the log lacks, and the request that carries it.
        var attributes: AttributeDesk?
        var attributeRequest: Random128?
        /// When it last heard each node, by its number.
        private(set) var heard: [TrueTime]
        /// When each node last said that it holds a lease under this leader, by its number.
        private(set) var heardHealthy: [Int: TrueTime] = [:]
        /// The newest heartbeat of each.
        private var beats: [(incarnation: Incarnation, sentAt: ClockEcho)]
        /// The `fence-grace` that the core has applied, and since when.
        var grace: (time: Duration, since: TrueTime) = (.zero, 0)
        /// Nodes whose fence is ordered, by what the core has applied.
        private(set) var orderedFences = NodeSet()
        /// The newest drain that its proxy has begun, and when that ends.
        var drained: UInt64 = 0
        var drainsEndAt: TrueTime = 0
        /// When the network last dropped its request that another node take over as leader.
        var lostTransferAt: TrueTime?

        init(_ core: NodeCore, nodes: Int) {
            self.core = core
            requests = RequestDesk(id: core.id) { _ in nil }
            sessions = [Incarnation](repeating: 0, count: nodes + 1)
            heard = [TrueTime](repeating: .min / 2, count: nodes + 1)
            beats = Array(repeating: (0, 0), count: nodes + 1)
            noteFences()
        }

        /// Notes a sign of life; a heartbeat that a later one has overtaken is none.
        func hears(_ message: PeerMessage, from node: NodeID, at time: TrueTime) {
            let number = Int(node.rawValue)
            if case .consensus(.heartbeat(let beat)) = message {
                guard (beat.incarnation, beat.sentAt) > beats[number] else { return }
                beats[number] = (beat.incarnation, beat.sentAt)
                if beat.holdsLease, beat.leader == core.id { heardHealthy[number] = time }
                // Half of the voters needs proof that the incarnation which had the lost disk is dead.
                if beat.isNewcomer { heardHealthy[number] = nil }
            }
            heard[number] = time
        }

        /// The core's state is another.
        func noteFences() {
            orderedFences = NodeSet()
            for (node, fence) in core.state.fences where fence.outcome == .ordered { orderedFences.insert(node) }
        }
    }

    /// Something that may be active on the machine, from the issue of its start to the end of its stop.
    struct Activity: Sendable {
        /// The start of the agent that started it.
        var incarnation: Incarnation
        /// The operation that started it.
        var startedBy: UInt64
        /// The history whose nodes know of it.
        var history: Int
        /// If it was started manually, the newest probe request at that time.
        var manualSince: UInt64?
        var address: IPAddress?
        /// Whether it is an address that has outlasted a lease or an agent.
        var hasHadOvertime: Bool = false
        var isClaim: Bool = false
    }

    let id: NodeID
    var clock: VirtualClock
    /// How far the wall clock is off, in milliseconds.
    var wallClockError: Int64 = 0
    var disk = VirtualDisk()
    /// What the machine had of each history when it last lost its disk there, or gave that history up.
    private(set) var formerDisks: [Int: VirtualDisk] = [:]
    /// The highest number that any start of the agent ever had; whoever let the machine join again may not have known it.
    var newestStart: Incarnation = 0
    /// Whether an earlier start had the number of this one.
    var isRepeated = false
    /// How often its disk was reverted to a snapshot.
    var reverts: Int = 0
    var isPowered = true
    /// When it was last powered on.
    var poweredOnAt: TrueTime = 0
    /// When its last boot ends.
    var bootedAt: TrueTime = 0
    /// Whether an agent has been admitted since then.
    var isAdmitted: Bool = false
    var port: SwitchPorts = SwitchPorts()
    var load: AgentLoad = AgentLoad()
    /// nil while no agent runs.
    var agent: Agent?
    /// Until when the agent is paused, and since when.
    var pause: (since: TrueTime, until: TrueTime)?
    /// The lease as the machine knows it: it outlives the agent that took it.
    var leaseWord: Instant?
    /// Until when the guard lets processes run without a lease.
    var killDeadline: Instant = .zero
    /// The last table that an agent of this boot has applied.
    var addresses: AddressTable = AddressTable()
    /// When the timer of the rule `silence` ends, while the guard hangs with the agent.
    var hungTimerEnd: Instant?
    /// When the guard removes the addresses with the fence rule.
    var retentionEnd: Instant = .zero
    /// Since when it has held one without a gap.
    var leaseSince: TrueTime = 0
    var wakeAt: TrueTime?
    /// What may be active; ends with the power, not with the agent.
    var active: [ResourceName: Activity] = [:] { didSet { changes += 1 } }
    /// What ended by itself and was not started since.
    var deaths: Set<ResourceName> = [] { didSet { changes += 1 } }
    /// Whether the agent was told to leave.
    var isLeaving = false
    /// Operations under way.
    var operations: [UInt64: Operation] = [:] { didSet { changes += 1 } }
    /// How often `active`, `deaths` and `operations` were written: what follows from them holds until this is another number.
    private(set) var changes = 0
    var agents: SimulatedAgents = SimulatedAgents()
    /// When an OCF agent last reported a unit as running that was not.
    var falselyRunningAt: [ResourceName: TrueTime] = [:]
    /// What was active before its latest start, so that a failure of that start does not end it.
    var startedTwice: Set<ResourceName> = []
    /// Starts that the guard has killed.
    var killed: Set<UInt64> = []
    /// When its agent woke last, and how often at that moment.
    var wokenAt: TrueTime = -1
    var wakesAtOnce = 0
    /// How often anything was started or stopped here.
    var moves = 0
    /// The configuration that the agent knew before its newest input.
    var known: ClusterConfiguration?
    var knownVersion: ConfigurationVersion = 0
    /// Whether it is set up as a node of the cluster; no agent starts on another.
    var isMember: Bool
    /// Whether it ever was.
    var wasMember: Bool
    /// The nodes of the cluster as far as it knew last; none while they are those of the beginning.
    var contacts: [NodeID] = []
    /// Whether `contacts` is what the agent has applied.
    var keepsContacts = false
    /// The history that it is in, by the observer's count.
    var history = 0
    /// What the observer has seen applied here.
    var applied: LogIndex = 0
    var comparison: StateComparison = StateComparison()

    /// When the arbiter was last asked and answered.
    var arbiterAskedAt: TrueTime = 0
    /// Whether an operator has told this start of the agent to go on alone.
    var isToldToGoOn = false

    /// The newest level of the protocol that the version speaks which is installed.
    var level: UInt8
    /// The newest level that it ever spoke.
    var newestLevel: UInt8
    /// Whether its agent has ended because the cluster is above its level, and does not start until it is upgraded.
    var isTooOld = false

    // What is wrong with the machine.

    /// Nobody switches it on, not even its controller.
    var isHeldDown = false

    var diskBusyUntil: TrueTime = 0
    /// When the last sync that was queued begins; until then further writes join it.
    var nextSyncAt: TrueTime = 0
    var slowness = Slowness()
    /// Until when the disk takes no writes, and whether the agent was told.
    var diskFullUntil: TrueTime = 0
    var knowsDiskFull = false
    /// When the faults of its service end.
    var impairedUntil: [ServiceFault: TrueTime] = [:]
    /// Whether its proxy finishes no drain.
    var stallsDrains: Bool = false
    /// What the next write ends in.
    var crash: (point: CrashPoint, downFor: TrueTime)?
    var controller = Controller()
    var watchdog = Watchdog()
    /// When the last power-off that was asked for is read as done: nobody switches the machine on before.
    var isFencedUntil: TrueTime = 0
    /// The host that asked for that power-off.
    var fencer: Int?
    /// When a power-off ends whose sender has lost its own power to an outside event.
    var orphanedFenceEnd: TrueTime = 0
    var runner = Runner()
    /// A controller said that the machine was off while this start of its agent ran: for it and earlier ones nothing
    /// holds that rests on the controller's word.
    ///
    /// 0 for none; ends with the power.
    var falselyDead: Incarnation = 0

    /// A disk that takes so many times longer, until then.
    struct Slowness: Sendable {
        var factor: Int64 = 1
        var until: TrueTime = 0
    }

    /// Where in a write the agent or the machine dies.
    enum CrashPoint: Sendable {
        case before
        case after
        case within
    }

    /// What is wrong with the power controller, and until when.
    struct Controller: Sendable {
        var slowUntil: TrueTime = 0
        var slowness: Int64 = 1
        var failsUntil: TrueTime = 0
        var liesUntil: TrueTime = 0
        /// How long after its word the power goes; 0 for never.
        var lateness: TrueTime = 0
        var miswiredUntil: TrueTime = 0
        var wiredTo: Int?
    }

    /// How often the agents of resources fail, in thousandths, and until when.
    struct Runner: Sendable {
        struct Rate: Sendable {
            var perMille = 0
            var until: TrueTime = 0

            func hits(at now: TrueTime, _ random: inout SeededGenerator) -> Bool {
                until > now && random.hits(perMille: perMille)
            }
        }

        /// OCF agents that give the same answer to every action.
        struct Broken: Sendable {
            var answer: RunEvidence.Answer
            var until: TrueTime = .max
            var endsWithKill: Bool = false
        }

        var broken: Broken?

        func answer(at now: TrueTime) -> RunEvidence.Answer? { broken.flatMap { $0.until > now ? $0.answer : nil } }

        var hangs = Rate()
        /// Until when every operation on a resource waits.
        var frozen: [ResourceName: TrueTime] = [:]
        var failedStarts = Rate()
        var failedStops = Rate()
        var lies = Rate()
        /// The slow probes, by resource.
        var probes: [ResourceName: (delay: Duration, fails: Bool)] = [:]
    }

    init(id: NodeID, clock: VirtualClock, isMember: Bool, level: UInt8) {
        self.id = id
        self.clock = clock
        self.isMember = isMember
        wasMember = isMember
        self.level = level
        newestLevel = level
    }

    /// Whether an entry of a history is on the disk, or was when the machine lost it or went over to another history: what
    /// it had acknowledged before may be counted still.
    func holds(index: LogIndex, term: Term, of history: Int) -> Bool {
        (self.history == history && disk.holds(index: index, term: term))
            || formerDisks[history]?.holds(index: index, term: term) == true
    }

    /// Whether a resource runs for the nodes of a history, and is not just being started.
    func runs(_ resource: ResourceName, of history: Int) -> Bool {
        active[resource]?.history == history
            && !operations.values.contains { $0.kind == .start && $0.resource.name == resource }
    }

    /// Founds a branch; its acknowledgements on the former one may still be on their way.
    func branch(to new: Int) {
        formerDisks[history] = disk
        history = new
    }

    /// Begins with an empty disk.
    func replaceDisk(with state: DurableState) {
        formerDisks[history] = disk
        disk.replace(with: state)
    }

    /// Under which names something of a resource is active: it may have been cloned since it was started.
    ///
    /// With a copy its promoted role ends, but not the other way round. An agent cannot tell roles apart.
    func activeNames(of resource: Resource) -> [ResourceName] {
        if resource.copy?.isPromotion == true { return active.keys.filter(resource.isRole) }
        return active.keys.filter { UnitName.resource(ofCopy: $0) ?? $0 == resource.instance }
    }

    /// Whether the agent is there and runs.
    var isRunning: Bool { agent != nil && pause == nil }

    /// Whether the machine's lease holds by its own clock.
    func holdsLease(at time: TrueTime) -> Bool {
        guard isPowered, let leaseWord else { return false }
        return leaseWord > clock.local(time)
    }

    /// Whether what the lease covers may go on: for a little longer than the lease itself.
    func holdsLease(at time: TrueTime, lateness: Duration) -> Bool {
        guard isPowered, let leaseWord else { return false }
        return leaseWord + lateness > clock.local(time)
    }

    /// Whether the guard still lets leased processes run.
    func sparesProcesses(at time: TrueTime, lateness: Duration = .zero) -> Bool {
        holdsLease(at: time, lateness: lateness) || isPowered && killDeadline + lateness > clock.local(time)
    }

    static func session(_ node: NodeID, _ incarnation: Incarnation) -> SessionID {
        Random128(high: UInt64(node.rawValue), low: incarnation)
    }
}
