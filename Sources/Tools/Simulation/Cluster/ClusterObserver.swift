import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// Sees all machines at once, and in true time, and knows what must hold.
///
/// Nearly always there is one history. Where nodes go on alone more of them begin, each with a log and rules of its own.
struct ClusterObserver: Sendable {
    /// Every history that ever began; hosts name theirs by its place.
    private(set) var histories: [ObservedHistory]
    /// Whether something that makes a resource active has happened since the last look.
    var needsActivityCheck = false
    /// The history of the newest election.
    private(set) var newest = 0
    /// What `hasRivals` said last, and at which sum of the machines' `changes`.
    private var rivalry = (changes: 0, exists: false)
    /// How many requests of operators were answered.
    private(set) var responses: Int = 0
    /// Whether a BMC has reported a running node as off, which voids S1 across a bypass.
    var hasFalseFence: Bool = false
    var owners: ClaimWatch = ClaimWatch()
    private(set) var lastResponse: AdminResponse?
    /// The edits whose outcome was reported as unknown, each with the newest request at that time.
    private var undecided: [UInt64: UInt64] = [:]
    @Indirect private var initial: ClusterState
    private let addresses: Set<ResourceName>
    private var configuration: ClusterConfiguration { initial.configuration }

    init(_ initial: ClusterState) {
        self.initial = initial
        histories = [ObservedHistory(initial)]
        addresses = Set(
            initial.configuration.resources.compactMap { if case .virtualIP = $0.kind { $0.name } else { nil } }
        )
    }

    /// The first broken rule.
    var violation: String? {
        for index in histories.indices where histories[index].violation != nil { return histories[index].violation }
        return nil
    }

    mutating func fail(_ reason: String) { histories[0].fail(reason) }

    func isAddress(_ resource: ResourceName) -> Bool { addresses.contains(UnitName.configured(resource)) }

    /// Whether machines are powered off; nobody changes it.
    var isFencing: Bool { configuration.properties.stonithEnabled }

    // MARK: What machines do

    /// An agent is about to start with what is on its disk: in the history that it had, or in another.
    mutating func starts(_ host: SimulatedHost, _ table: ValueTable) {
        let branch = host.disk.durable.branch ?? DurableBranch(mark: .origin)
        if let known = histories.firstIndex(where: { $0.mark.id == branch.mark.id }) {
            host.history = known
            return
        }
        let parent = histories[host.history]
        histories.append(ObservedHistory(branch, from: parent, on: host.disk, table, initial))
        host.branch(to: histories.count - 1)
        // Whatever runs there its own cluster knows of.
        for name in host.active.keys { host.active[name]?.history = host.history }
    }

    mutating func started(_ host: SimulatedHost, _ core: NodeCore) {
        histories[host.history].started(host.id, core)
        needsActivityCheck = true
    }

    /// An agent continues on a branch of its own without a restart.
    mutating func branches(_ host: SimulatedHost, _ core: NodeCore, _ table: ValueTable) {
        starts(host, table)
        started(host, core)
    }

    /// A node leads from now on.
    mutating func elected(_ host: SimulatedHost, _ index: Int) {
        histories[host.history].elected(host, index)
        newest = host.history
    }

    mutating func deposed(_ host: SimulatedHost, _ index: Int) { histories[host.history].deposed(index) }

    /// See ``ObservedHistory``.
    mutating func applied(on index: Int, _ hosts: [SimulatedHost], _ table: ValueTable, unwritten: [NodeEffect]) {
        histories[hosts[index].history].applied(on: index, hosts, table, unwritten: unwritten)
    }

    mutating func wroteVote(_ host: SimulatedHost, before: (term: Term, votedFor: NodeID?)) {
        histories[host.history].log.wroteVote(host.id, before: before, after: host.disk.durable)
    }

    mutating func starts(_ resource: ResourceName, on host: SimulatedHost, at time: TrueTime) {
        needsActivityCheck = true
        histories[host.history].starts(resource, on: host, at: time)
    }

    mutating func begins(_ operation: Operation, on host: SimulatedHost, _ hosts: [SimulatedHost], at time: TrueTime) {
        guard !operation.isClaim else {
            needsActivityCheck = true
            return
        }
        // What has to run before may be news of this very moment.
        if operation.kind == .start {
            histories[host.history].noteRunning(hosts, host.history, changes: Self.changes(hosts), at: time)
        }
        histories[host.history].begins(operation, on: host, at: time)
        histories[host.history].checkCloneOrder(of: operation, on: host, hosts, at: time)
    }

    /// F10: the first lease comes after the look at what runs already.
    mutating func getsLease(_ host: SimulatedHost) {
        if host.agent?.core.hasProbed() != true {
            fail("S2: \(host.id) has a lease before it has looked what runs there")
        }
    }

    /// A leader writes down what it has decided.
    mutating func decides(_ change: Change, _ leader: SimulatedHost, _ hosts: [SimulatedHost], at time: TrueTime) {
        histories[leader.history].decides(change, leader, hosts, at: time)
    }

    /// S11: no needless fence. `host` is about to fence `target` for its silence.
    mutating func checkNeed(toFence target: SimulatedHost, by host: SimulatedHost, at time: TrueTime) {
        histories[host.history].checkNeed(toFence: target, by: host, at: time)
    }

    mutating func fences(_ target: NodeID, _ incarnation: Incarnation, by host: SimulatedHost) {
        histories[host.history].fences(target, incarnation, by: host.id)
    }

    mutating func fencesForQuorum(
        _ target: NodeID,
        _ incarnation: Incarnation,
        by host: SimulatedHost,
        at time: TrueTime
    ) {
        if host.agent?.core.coldStartWait != nil { return histories[host.history].bypasses(target, by: host, at: time) }
        histories[host.history].fencesForQuorum(target, incarnation, by: host)
    }

    mutating func left(_ host: SimulatedHost) { histories[host.history].left(host) }

    /// S13: the response to an edit tells the truth.
    mutating func responds(_ response: AdminResponse, to request: AdminRequest, number: UInt64, newest: UInt64) {
        responses += 1
        lastResponse = response
        guard case .edit = request, request != .barrier else { return }
        if case .done = response, histories.count == 1 {
            // A later success settles them: what is not applied by now must never be.
            histories[0].rejected.formUnion(undecided.filter { $0.value < number }.keys)
        }
        let isApplied: Bool = histories.contains { $0.edited.contains(number) }
        switch response {
        case .done(_, let notes) where notes.isEmpty:
            if !isApplied { fail("S13: request \(number) is reported as done, but was not applied") }
        case .failed(let failure) where failure.kind != .timeout:
            // Another branch decides for itself.
            guard histories.count == 1 else { return }
            if isApplied { fail("S13: request \(number) was applied, but is rejected: \(failure.message)") }
            histories[0].rejected.insert(number)
        case .failed: undecided[number] = newest
        default: break
        }
    }

    // MARK: What must hold

    /// S1, S2, S5 and S16, after every event.
    mutating func check(_ hosts: [SimulatedHost], at time: TrueTime) {
        let changes = Self.changes(hosts)
        for index in histories.indices {
            histories[index].checkLeases(hosts, at: time)
            histories[index].noteRunning(hosts, index, changes: changes, at: time)
        }
        if let violation: String = owners.check(hosts, at: time) { fail(violation) }
        guard needsActivityCheck else { return }
        needsActivityCheck = false
        if rivalry.changes != changes { rivalry = (changes, Self.hasRivals(hosts)) }
        if rivalry.exists { checkActivity(hosts, at: time) }
    }

    private static func changes(_ hosts: [SimulatedHost]) -> Int { hosts.reduce(0) { $0 + $1.changes } }

    /// Whether two things are on machines that must not be active at once; then it depends on leases whether they are.
    private static func hasRivals(_ hosts: [SimulatedHost]) -> Bool {
        let names = hosts.flatMap { $0.active.keys }
        return names.indices.contains { index in names[..<index].contains { excludes($0, names[index]) } }
    }

    /// S1.
    private mutating func checkActivity(_ hosts: [SimulatedHost], at time: TrueTime) {
        // Branches know nothing of each other, except that a bypass rests on fences.
        let scopes: [UInt64] = histories.map { hasFalseFence ? $0.mark.id : $0.scope }
        for history in histories.indices {
            // In a list: there are few, and looking through them is quicker than hashing one.
            var active: [(name: ResourceName, node: NodeID)] = []
            for host in hosts {
                for (name, activity) in host.active
                where scopes[activity.history] == scopes[history] && isActive(name, activity, on: host, at: time) {
                    if let other = active.last(where: { Self.excludes($0.name, name) }) {
                        let places = "on \(host.id), and \(other.name) on \(other.node)"
                        histories[history].fail("S1: \(name) may be active \(places)")
                    }
                    active.append((name, host.id))
                }
            }
        }
    }

    /// Whether two names must not be active at once: they are the same, or one is a copy of the other.
    private static func excludes(_ one: ResourceName, _ other: ResourceName) -> Bool {
        one == other || UnitName.isCopy(one, of: other) || UnitName.isCopy(other, of: one)
    }

    /// Whether a resource disturbs another copy of it now.
    ///
    /// An address that no running agent answers for is held by the lease that its machine was given: beyond it packets
    /// do not pass. The same guard kills processes where nothing is ever fenced.
    private func isActive(
        _ name: ResourceName,
        _ activity: SimulatedHost.Activity,
        on host: SimulatedHost,
        at time: TrueTime
    ) -> Bool {
        // What runs on is what the power controller, by lying, took nothing from: safety.md names the assumption. Only
        // addresses that rest on leases go on to be checked.
        if activity.incarnation <= host.falselyDead, !isAddress(name) || host.rule(of: activity) == .fence {
            return false
        }
        // S12 covers what was started manually.
        if host.silences(activity) || activity.manualSince != nil { return false }
        // S16 covers these.
        if host.lacksInstruction(for: activity, at: time) { return false }
        let isGuarded = isAddress(name) || !isFencing
        guard isGuarded else { return true }
        if host.isRunning, host.disk.incarnation == activity.incarnation {
            // Without fences a process has as long as its stop takes, which is not promised to be short. An agent whose
            // pause ends in this moment has not looked at its clock yet, and nobody hears an address beyond its lease.
            return isAddress(name)
                ? host.wakeAt != time || host.serves(activity, at: time) : host.sparesProcesses(at: time)
        }
        let lateness: Duration = histories[host.history].lateness
        return isAddress(name)
            ? host.serves(activity, at: time, lateness: lateness) : host.sparesProcesses(at: time, lateness: lateness)
    }
}
