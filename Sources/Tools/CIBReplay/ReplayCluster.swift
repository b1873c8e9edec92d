import ClusterModel
import Placement
import Primitives
import Recovery
import ReplicatedState

/// The production cores of a cluster, joined without a network.
///
/// They are the leader's `RecoveryCore`, the replicated `ClusterState`, and a `NodeExecutor` on each node. Every
/// proposal commits, and every fence succeeds.
struct ReplayCluster {
    var state: ClusterState
    var hosts: [ReplayHost]
    private(set) var core: RecoveryCore?
    private(set) var fenced: Set<NodeID> = []
    /// The resources whose promotion has waited for a node with newer data.
    private(set) var stale: Set<ResourceName> = []
    private(set) var now: Instant = .zero
    /// Whether the cores came to rest.
    private(set) var hasSettled: Bool = true
    /// The term of the leader that ran the cluster until the status was taken.
    private(set) var term: Term = 1
    private var effects: [RecoveryEffect] = []
    /// The wall clock, in seconds since 1970.
    let time: Int64

    /// The steps of the clock.
    ///
    /// They outlast a lease, the first back-offs, and the time that a node without quorum waits.
    private static let pauses: [Duration] = [.seconds(1), .seconds(2), .seconds(20), .seconds(1)]
    /// The most exchanges between the leader and the nodes at one time.
    private static let maximumRounds: Int = 600

    init(_ configuration: ClusterConfiguration, time: Int64) {
        state = ClusterState(configuration: configuration, level: ProtocolLevel.newest)
        // Pacemaker has already declared these nodes lost.
        state.configuration.properties.fenceGrace = 0
        hosts = configuration.nodes.map { ReplayHost(id: $0.id) }
        self.time = time
    }

    /// Gives every node that is up an input.
    mutating func broadcast(_ input: ExecutorInput) {
        for index in hosts.indices { hosts[index].receive(input, now: now) }
    }

    mutating func grantLeases() { broadcast(.lease(until: now + .seconds(3600), term: term)) }

    mutating func commit(_ change: Change) { _ = state.apply(Command(change: change, proposedAt: time * 1000)) }

    /// Lets time pass under a leader, or without quorum if there is none.
    mutating func run(leader: NodeID?) {
        publishPlaces()
        endOperations()
        if let leader { elect(leader) } else { broadcast(.lease(until: nil, term: term)) }
        settle()
        for pause in Self.pauses where hasSettled {
            tick(after: pause)
            settle()
        }
    }

    private mutating func tick(after pause: Duration) {
        now = now + pause
        for index in hosts.indices where hosts[index].executor?.nextDeadline.map({ $0 <= now }) == true {
            hosts[index].receive(.tick, now: now)
        }
        tell(.tick)
    }

    private mutating func endOperations() { for index in hosts.indices { hosts[index].endOperations(now: now) } }

    private mutating func publishPlaces() {
        let places: [ResourceName: NodeID] = state.assignments.mapValues(\.node)
        for index in hosts.indices { hosts[index].executor?.places = places }
    }

    /// Lets the next thing happen once no message is under way; false if the cluster is at rest.
    private mutating func proceed() -> Bool {
        let deadlines: [Instant?] = hosts.map(\.executor?.nextDeadline) + [core?.nextDeadline]
        if deadlines.contains(now + .nanoseconds(1)) {
            tick(after: .nanoseconds(1))
        } else if hosts.contains(where: { !$0.running.isEmpty }) {
            endOperations()
        } else {
            return false
        }
        return true
    }

    private mutating func elect(_ leader: NodeID) {
        term += 1
        core = RecoveryCore(term: term, leader: leader, recoverByLeaseAt: now, grace: .zero, now: now)
        core?.wallTime = WallTime(seconds: time)
        grantLeases()
        for host in hosts {
            let alive: NodeLiveness = .alive(incarnation: 1, session: host.session, holdsLease: true)
            tell(.node(host.id, host.executor == nil ? .lost(leaseOverAt: now) : alive))
        }
        deliverReports()
        tell(.applied(state))
    }

    private mutating func tell(_ input: RecoveryInput) { core?.receive(input, now: now, into: &effects) }

    private mutating func deliverReports() {
        for host in hosts where host.executor != nil { if let report = host.report { tell(.report(report)) } }
    }

    private mutating func settle() {
        for _ in 0..<Self.maximumRounds {
            deliverReports()
            if effects.isEmpty, !proceed() { return }
            let (batch, before): ([RecoveryEffect], ClusterState) = (effects, state)
            effects = []
            for effect in batch { perform(effect) }
            guard state != before else { continue }
            publishPlaces()
            tell(.applied(state))
        }
        hasSettled = false
    }

    private mutating func perform(_ effect: RecoveryEffect) {
        switch effect {
        case .propose(let change): commit(change)
        case .send(let sheet, let node):
            guard let index: Int = hosts.firstIndex(where: { $0.id == node }), let leader: NodeID = core?.leader else {
                return
            }
            hosts[index].receive(.sheet(sheet, from: leader), now: now)
        case .fence(let node, let incarnation, _):
            fenced.insert(node)
            for index in hosts.indices where hosts[index].id == node { hosts[index].powerOff() }
            tell(.node(node, .lost(leaseOverAt: now)))
            tell(.fenceResult(node: node, incarnation: incarnation, failure: nil))
        case .stepDown:
            if let next: ReplayHost = hosts.first(where: { $0.executor != nil && $0.id != core?.leader }) {
                elect(next.id)
            }
        case .readPower(let query, _): tell(.powerRead(query, isOff: true))
        case .notice(.blocked(let role, .mayBeStale)): stale.insert(UnitName.configured(role))
        case .denyLease, .notice, .withdrawFence, .unready: break
        }
    }
}
