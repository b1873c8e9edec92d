import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// A simulated cluster with its clients, who write all the time and judge only what they can see.
final class SimulatedSite {
    /// The intervals of replication and of the clients' writes, in nanoseconds.
    private static let tick: TrueTime = 200_000_000
    private static let writeInterval: TrueTime = 1_000_000_000
    /// How long a majority waits at least before it starts without the rest.
    private static let majorityWait: TrueTime = 15_000_000_000
    /// Longer than the timeout of any request.
    private static let longestRequest: Duration = .seconds(30)

    let setup: SiteSetup
    /// What the configuration has.
    let services: Set<SiteService>
    var cluster: ClusterSimulator
    var random: SeededGenerator
    var database: SimulatedDatabase
    var changes: ChangeLedger = ChangeLedger()
    var owners: OwnerWatch
    /// The name of each host that is or was a node.
    var names: [Int: NodeName]
    /// The hosts that were left running when shutdowns ended the majority, and have not had a quorum since.
    var lastRunning: Set<Int> = []
    /// The hosts with another disk whose status has not shown a quorum since.
    var unjoined: Set<Int> = []
    /// The hosts that were off when another joined, and have not had a quorum since; they do not know that host.
    var outdated: Set<Int> = []
    /// The host that an operator has put in standby.
    var standby: Int?
    /// The hosts that hear each other, and since when.
    private var group: (hosts: [Int], since: TrueTime) = ([], 0)
    private var nextTick: TrueTime = 0
    private var nextWrite: TrueTime = 0

    init(_ setup: SiteSetup, options: ClusterOptions, seed: UInt64) {
        var random: SeededGenerator = SeededGenerator(seed: seed)
        let cluster: ClusterSimulator = ClusterSimulator(options: options, seed: random.next())
        let agent: DatabaseAgent =
            setup.offersAnyReplica ? .anyReplica : DatabaseAgent.careful.randomElement(using: &random) ?? .lastPrimary
        (self.setup, self.cluster, self.random) = (setup, cluster, random)
        services = Set(SiteService.allCases.filter { options.configuration.resource(named: $0.name) != nil })
        database = SimulatedDatabase(agent: agent, hosts: cluster.hosts)
        owners = OwnerWatch(setup)
        names = Dictionary(uniqueKeysWithValues: options.configuration.nodes.map(\.name).enumerated().map { ($0, $1) })
        self.cluster.succeeded = []
        self.cluster.note(
            nil,
            "\(setup), agent \(agent), stonith-action \(options.configuration.properties.fencedNodes ?? .reboot)"
        )
    }

    var now: TrueTime { cluster.now }
    var hosts: [SimulatedHost] { cluster.hosts }
    var members: [Int] { hosts.indices.filter { hosts[$0].isMember } }
    var powered: [Int] { members.filter { hosts[$0].isPowered } }
    /// The nodes on which an operator can run a command.
    var reachable: [Int] { powered.filter { hosts[$0].isRunning && hosts[$0].isOnNetwork(at: now) } }

    /// Those of them that have a log to continue from.
    var reachableWithLog: [Int] { reachable.filter { cluster.knowsItsPast(hosts[$0].id) } }

    /// The nodes that have power and a working heartbeat port.
    var hearing: [Int] { powered.filter { hosts[$0].port.heartbeatsFrom <= now } }

    /// Whether all nodes that have power reach each other and the clients.
    var isWhole: Bool { powered.allSatisfy { hosts[$0].port.heartbeatsFrom <= now && hosts[$0].isOnNetwork(at: now) } }

    /// Whether the status on a node shows a quorum.
    func hasQuorum(_ index: Int) -> Bool { hosts[index].agent?.core.consensus.isQuorate == true }

    func runsResources(_ index: Int) -> Bool { !setup.hasWitness || names[index] != "n\(setup.nodes)" }

    /// Whether a host is meant to run resources now.
    func isCandidate(_ index: Int) -> Bool { runsResources(index) && index != standby }

    /// The host that has the database's primary, or else the address.
    var active: Int? {
        database.primaries.first { hosts[$0].isPowered }
            ?? powered.first { hosts[$0].answers(for: SiteService.address.name, at: now) }
    }

    /// Whether clients get a service; a database's agents may withhold theirs, unless `needsPrimary`.
    func serves(_ service: SiteService, needsPrimary: Bool) -> Bool {
        let connected: [Int] = powered.filter { hosts[$0].isOnNetwork(at: now) && runsResources($0) }
        switch service {
        case .address: return connected.contains { hosts[$0].answers(for: service.name, at: now) }
        case .application: return connected.contains { hosts[$0].active[service.name] != nil }
        case .database:
            let peers: [Int] = connected.filter { hosts[$0].port.heartbeatsFrom <= now && $0 != standby }
            return database.isServed(by: peers, cluster) || !needsPrimary && database.isWithheld(by: peers, cluster)
        }
    }

    /// Lets time pass until a condition holds; returns whether it did in time.
    @discardableResult
    func wait(_ duration: Duration, until isDone: () -> Bool = { false }) throws(SimulationFailure) -> Bool {
        let end: TrueTime = now + duration.nanoseconds
        while now < end {
            try cluster.run(for: .nanoseconds(max(0, min(end, nextTick) - now))) { $0.succeeded?.isEmpty == false }
            let succeeded: [(host: Int, operation: Operation)] = exchange(&cluster.succeeded, with: []) ?? []
            let isTick: Bool = now >= nextTick
            let hasStarted: Bool = succeeded.contains { $0.operation.kind == .start }
            if isTick || hasStarted { noticeCrashes() }
            for (index, operation) in succeeded { database.ran(operation, on: index, &cluster) }
            if isTick || hasStarted { try judge(checksRows: hasStarted) }
            guard isTick else { continue }
            nextTick = now + Self.tick
            if now >= nextWrite {
                write()
                noteMajority()
            }
            if isDone() { return true }
        }
        return false
    }

    /// A client writes a row.
    func write() {
        nextWrite = now + Self.writeInterval
        database.write(isOwed: !owners.acceptsSplitBrain(at: now), cluster)
        noteChanges()
        if setup.splits, !database.primaries.isEmpty, hearing != members {
            // A host that is still booting has power, but does not serve.
            let stopped: [Int] = members.filter { hosts[$0].agent == nil }
            changes.notePrimary(among: powered.filter { !stopped.contains($0) }, without: stopped)
        }
    }

    /// Notes which acknowledged changes each node shows.
    func noteChanges() {
        if setup.splits, hearing == members { changes.noteReunion() }
        for index in powered {
            if let agent: SimulatedHost.Agent = hosts[index].agent {
                changes.see(on: index, agent.core.state.configuration)
            }
        }
    }

    /// Sends a request to a node, as the command does; returns why it failed, or nil.
    func request(_ request: AdminRequest, on index: Int) throws(SimulationFailure) -> String? {
        let before: Int = cluster.observer.responses
        guard let agent: SimulatedHost.Agent = hosts[index].agent else { return "the agent does not run" }
        SimulatedRequests.submit(request, index, &cluster)
        try wait(Self.longestRequest) { cluster.observer.responses > before || hosts[index].agent !== agent }
        guard cluster.observer.responses > before else { return "the agent did not answer" }
        return if case .failed(let failure)? = cluster.observer.lastResponse { failure.message } else { nil }
    }

    /// The site continues with these hosts, and accepts the loss of what only others have.
    func forfeit(unlessOn kept: [Int]) {
        database.forfeit(unlessOn: kept)
        changes.forfeit(unlessOn: kept)
    }

    /// G2 and G3, once all nodes are one cluster again.
    func checkRecords() throws(SimulationFailure) {
        try judge(checksRows: true)
        for index in members {
            guard let inForce: ClusterConfiguration = hosts[index].agent?.core.state.configuration else { continue }
            if let violation: String = changes.violation(inForce: inForce, saved: cluster.discarded) {
                throw cluster.failure(violation)
            }
        }
        let cores: [NodeCore] = members.compactMap { hosts[$0].agent?.core }
        for (one, other) in zip(cores, cores.dropFirst())
        where one.appliedIndex == other.appliedIndex && one.state != other.state {
            throw cluster.failure("G3: \(one.id) and \(other.id) show different states after the same entry")
        }
    }

    private func noteMajority() {
        outdated = outdated.filter { !hasQuorum($0) || hosts[$0].agent?.core.hasCaughtUp != true }
        unjoined = unjoined.filter { !hasQuorum($0) }
        if hearing != group.hosts { group = (hearing, now) }
        guard setup.fencing == .devices, group.hosts.count * 2 > members.count, now - group.since >= Self.majorityWait
        else { return }
        changes.noteMajority(group.hosts, of: members)
    }

    private func noticeCrashes() {
        for index in powered { cluster.guardProcesses(index) }
        database.advance(&cluster)
    }

    private func judge(checksRows: Bool) throws(SimulationFailure) {
        if let violation: String = owners.check(hosts, primaries: database.primaries, at: now) {
            throw cluster.failure(violation)
        }
        // One side's writes are lost if the nodes that were declared off serve by themselves.
        if owners.hasStaleSide, database.primaries.contains(where: owners.isStale) {
            database.forfeit(unlessOn: database.primaries.filter(owners.isStale))
        }
        guard checksRows, !owners.acceptsSplitBrain(at: now) else { return }
        for index in database.primaries {
            let lost: [Int] = database.lostRows(on: index)
            guard lost.isEmpty else {
                throw cluster.failure("G2: the primary lacks acknowledged rows: \(lost.count) on \(hosts[index].id)")
            }
        }
    }
}
