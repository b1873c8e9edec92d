import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// A replicated database with rows, and the record of those that clients were promised.
///
/// A replica becomes a copy of whichever primary it reaches, so the promotion of a stale instance loses rows.
struct SimulatedDatabase: Sendable {
    private struct Instance: Sendable {
        /// In ascending order; empty before the first copy from a primary.
        var rows: [Int] = []
        var startedAt: TrueTime?
        var monitors: Int = 0
        var isPrimary: Bool = false
        /// The host from which it has replicated since its start.
        var source: Int?
        /// What its promotion has set; it takes no writes until that is in the log.
        var promotion: [AttributeChange] = []
        /// Its recent rows, which are not owed until the cluster has had time to notice who lacks them.
        var recent: [(row: Int, since: TrueTime)] = []
    }

    static let resource: Resource = {
        let agent: OCFSpecification = OCFSpecification(provider: "simulated", type: "database")
        var resource: Resource = Resource(name: SiteService.database.name, kind: .ocf(agent))
        resource.operations.monitorInterval = 2000
        return resource
    }()

    private static let role: ResourceName = UnitName.promoted(of: SiteService.database.name)
    /// How long agents may take to agree on a candidate, in nanoseconds.
    private static let electionTime: TrueTime = 12_000_000_000
    /// How long a primary needs a quorum after a write, if its agent offers any replica.
    private static let noticeTime: TrueTime = 3_000_000_000

    let agent: DatabaseAgent
    /// Whether the site has given up data, after which an agent may wait for a DBA.
    private(set) var hasForfeited: Bool = false
    private var instances: [Instance]
    /// The acknowledged rows that must survive.
    private var owed: Set<Int> = []
    private var lastRow: Int = 0

    init(agent: DatabaseAgent, hosts: [SimulatedHost]) {
        self.agent = agent
        instances = hosts.map { Instance(rows: $0.isMember ? [0] : []) }
    }

    var primaries: [Int] { instances.indices.filter { instances[$0].isPrimary } }

    func rows(on index: Int) -> [Int] { instances[index].rows }

    /// Whether a primary takes writes, and all of these hosts but itself replicate from it and could replace it.
    func isServed(by hosts: [Int], _ cluster: borrowing ClusterSimulator) -> Bool {
        primaries.contains { primary in
            isWritable(primary, cluster)
                && hosts.allSatisfy { $0 == primary || instances[$0].source == primary && offers($0, cluster) }
        }
    }

    /// Whether instances run within reach of the clients, also on all of these hosts, and their agents want none of them promoted.
    func isWithheld(by hosts: [Int], _ cluster: borrowing ClusterSimulator) -> Bool {
        let now: TrueTime = cluster.now
        let running: [Int] = instances.indices.filter {
            instances[$0].startedAt != nil && cluster.hosts[$0].isOnNetwork(at: now)
        }
        return !running.isEmpty
            && (hosts + running).allSatisfy { index in
                instances[index].startedAt.map { now - $0 > Self.electionTime } == true && !offers(index, cluster)
            }
    }

    /// The acknowledged rows that a primary lacks.
    func lostRows(on index: Int) -> [Int] { owed.subtracting(instances[index].rows).sorted() }

    /// Runs the agent for an operation that has succeeded.
    mutating func ran(_ operation: Operation, on index: Int, _ cluster: inout ClusterSimulator) {
        guard operation.resource.instance == SiteService.database.name else { return }
        let isRole: Bool = operation.resource.name == Self.role
        switch operation.kind {
        case .start where isRole:
            // The other primary was cut off before it could replicate.
            if !primaries.isEmpty { owed.formIntersection(instances[index].rows) }
            (instances[index].isPrimary, instances[index].source) = (true, nil)
            instances[index].promotion = call(on: index, cluster).map(agent.lead) ?? []
            set(instances[index].promotion, on: index, &cluster)
        case .start, .monitor:
            if instances[index].startedAt == nil { instances[index].startedAt = cluster.now }
            instances[index].monitors += 1
            replicate(cluster)
            guard let call: DatabaseAgent.Call = call(on: index, cluster) else { return }
            set(instances[index].isPrimary ? agent.lead(call) : agent.monitor(call), on: index, &cluster)
        case .stop:
            if instances[index].isPrimary { replicate(cluster) }
            end(index, isRole: isRole)
            if !isRole { set(agent.stop(on: cluster.hosts[index].id), on: index, &cluster) }
        case .probe, .kill, .notify, .reload: break
        }
    }

    /// Notices the instances that have crashed or were killed, replicates, and sends attributes on.
    mutating func advance(_ cluster: inout ClusterSimulator) {
        let ended: [Int] = instances.indices.filter { index in
            instances[index].startedAt != nil
                && !cluster.hosts[index].active.keys.contains { UnitName.isCopy($0, of: SiteService.database.name) }
        }
        for index in ended { instances[index].startedAt = nil }
        for index in ended { end(index, isRole: false) }
        replicate(cluster)
        for index in primaries where !instances[index].recent.isEmpty { ageRecentRows(on: index, cluster) }
        for index in instances.indices { SimulatedRequests.recordAttributes(index, &cluster) }
    }

    /// A client writes to each primary that it reaches; `isOwed` is false in a split brain that the set-up accepts.
    mutating func write(isOwed: Bool, _ cluster: borrowing ClusterSimulator) {
        for index in primaries where isWritable(index, cluster) {
            let synchronous: [Int] = agent.synchronousReplicas(cluster.hosts[index].agent?.core.state.recorded)
                .compactMap { cluster.index(of: $0) }.filter { $0 != index }
            let connected: [Int] = followers(of: index, cluster)
            guard synchronous.allSatisfy(connected.contains) else { continue }
            lastRow += 1
            instances[index].rows.append(lastRow)
            for replica in synchronous { instances[replica].rows = instances[index].rows }
            guard isOwed else { continue }
            if agent == .anyReplica {
                instances[index].recent.append((lastRow, cluster.now))
            } else {
                owed.insert(lastRow)
            }
        }
    }

    /// The site accepts the loss of the rows that one of these hosts lacks.
    mutating func forfeit(unlessOn hosts: [Int]) {
        let best: [Int] = hosts.map { instances[$0].rows }.max { $0.last ?? -1 < $1.last ?? -1 } ?? []
        owed.formIntersection(best)
        if primaries.allSatisfy({ !hosts.contains($0) }) { hasForfeited = true }
    }

    /// All instances follow one primary, so the agents' attributes are true again.
    mutating func noteRecovery() { hasForfeited = false }

    /// Replaces the data directory of a host that is off.
    mutating func restore(_ rows: [Int], on index: Int) {
        instances[index] = Instance(rows: rows)
        // Without a primary, the agents' attributes may describe the rows that were here.
        if primaries.isEmpty { forfeit(unlessOn: []) }
    }

    /// The rows that a running replica lacks when its primary ends were caught before replication.
    private mutating func end(_ index: Int, isRole: Bool) {
        if instances[index].isPrimary {
            for replica in instances where replica.source == index && replica.startedAt != nil {
                owed.formIntersection(replica.rows)
            }
        }
        (instances[index].isPrimary, instances[index].recent) = (false, [])
        if !isRole { instances[index] = Instance(rows: instances[index].rows) }
    }

    private mutating func ageRecentRows(on index: Int, _ cluster: borrowing ClusterSimulator) {
        let (host, now): (SimulatedHost, TrueTime) = (cluster.hosts[index], cluster.now)
        guard host.isRunning, host.agent?.core.consensus.isQuorate == true else {
            instances[index].recent = instances[index].recent.map { ($0.row, now) }
            return
        }
        let old: [Int] = instances[index].recent.prefix { now - $0.since >= Self.noticeTime }.map(\.row)
        owed.formUnion(old)
        instances[index].recent.removeFirst(old.count)
    }

    private mutating func replicate(_ cluster: borrowing ClusterSimulator) {
        let now: TrueTime = cluster.now
        guard let primary: Int = primaries.first(where: { cluster.hosts[$0].isOnNetwork(at: now) }) else { return }
        for index in instances.indices
        where instances[index].startedAt != nil && !instances[index].isPrimary
            && cluster.hosts[index].isOnNetwork(at: now)
        {
            (instances[index].rows, instances[index].source) = (instances[primary].rows, primary)
        }
    }

    private func followers(of primary: Int, _ cluster: borrowing ClusterSimulator) -> [Int] {
        let now: TrueTime = cluster.now
        guard cluster.hosts[primary].isOnNetwork(at: now) else { return [] }
        return instances.indices.filter { instances[$0].source == primary && cluster.hosts[$0].isOnNetwork(at: now) }
    }

    private func isWritable(_ index: Int, _ cluster: borrowing ClusterSimulator) -> Bool {
        let host: SimulatedHost = cluster.hosts[index]
        return host.active[Self.role] != nil && host.isOnNetwork(at: cluster.now)
            && host.agent?.attributes?.isWaiting(for: instances[index].promotion) != true
    }

    private func offers(_ index: Int, _ cluster: borrowing ClusterSimulator) -> Bool {
        let host: SimulatedHost = cluster.hosts[index]
        return host.agent?.core.state.recorded?.transient[host.id]?[DatabaseAgent.score] != nil
    }

    private func call(on index: Int, _ cluster: borrowing ClusterSimulator) -> DatabaseAgent.Call? {
        let host: SimulatedHost = cluster.hosts[index]
        guard let state: ClusterState = host.agent?.core.state, let attributes: AttributeDesk = host.attributeDesk
        else {
            return nil
        }
        let source: NodeID? = instances[index].source.map { cluster.hosts[$0].id }
        let primary: NodeID? = state.assignments[Self.role]
            .flatMap { $0.incarnation == state.incarnations[$0.node] ? $0.node : nil }
        return DatabaseAgent.Call(
            node: host.id,
            nodes: state.configuration.nodes.filter(\.role.runsResources).map { ($0.id, $0.name) },
            attributes: attributes.seen(over: state.recorded),
            seesPrimary: primary != nil,
            isFollowing: source != nil && source == primary,
            followers: Set(followers(of: index, cluster).map { cluster.hosts[$0].id }),
            position: instances[index].rows.last,
            monitors: instances[index].monitors
        )
    }

    private func set(_ changes: [AttributeChange], on index: Int, _ cluster: inout ClusterSimulator) {
        let host: SimulatedHost = cluster.hosts[index]
        guard let agent: SimulatedHost.Agent = host.agent, var attributes: AttributeDesk = host.attributeDesk else {
            return
        }
        let (state, now): (ClusterState, Instant) = (agent.core.state, host.clock.local(cluster.now))
        _ = attributes.take(changes, delay: .zero, state.recorded, roles: state.promotedRoles(on: host.id), now: now)
        agent.attributes = attributes
        SimulatedRequests.recordAttributes(index, &cluster)
    }
}

extension SimulatedHost {
    /// The attributes that the agent holds for the log.
    var attributeDesk: AttributeDesk? {
        guard let agent else { return nil }
        if agent.attributes == nil {
            let boot: Random128 = Random128(high: UInt64(id.rawValue), low: UInt64(poweredOnAt))
            agent.attributes = AttributeDesk(node: id, life: boot, incarnation: agent.core.incarnation)
        }
        return agent.attributes
    }
}
