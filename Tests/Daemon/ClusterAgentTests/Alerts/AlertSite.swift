import Alerting
import Balancing
import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ProxyControl
import Recovery
import ReplicatedState
import Timeline

@testable import ClusterAgent

/// The timeline and the alerts of the leader of three nodes with 40 listeners, in virtual time.
struct AlertSite {
    var findings: [Finding] = []
    /// What the proxy reports of the servers on ctl3.
    var third: (status: ServerStatus, node: NodeCondition) = (.up, .available) { didSet { since = time } }
    /// The listeners whose server on ctl3 fails its checks.
    var broken: Set<String> = []
    /// Replaces the servers of each listener, given the time.
    var servers: ((Int64) -> [ServerReport])?
    /// How Alertmanager answers.
    var outcome = DeliveryOutcome.delivered
    var published: [[AlertmanagerAlert]] = []
    private(set) var state: ClusterState
    private(set) var replica = Self.replica([])
    private var core = AlertCore(id: NodeID(1), incarnation: 1, now: .zero)
    private var sent: [String: [AlertNotification]] = [:]
    private(set) var time: Int64 = 1_000_000
    private var since: Int64 = 1

    init(level: UInt8 = 4) {
        let nodes = (1...3).map { Node(id: NodeID(UInt8($0)), name: "ctl\($0)", addresses: []) }
        var configuration = ClusterConfiguration(name: "openstack", nodes: nodes)
        configuration.listeners = (1...40).map { number in
            var listener = Listener(name: "api\(number)", binds: [], mode: .tcp)
            listener.servers = nodes.map { Server(name: $0.name, host: $0.name, port: 80) }
            return listener
        }
        var alerts = ["hook", "chat", "pager", "each", "servers", "manager", "short"].map { Alert(name: $0, path: nil) }
        alerts[1].settings.meta.severity = .warning
        alerts[2].settings.meta.severity = .critical
        alerts[3].settings.meta.group = false
        alerts[4].settings.meta.kinds = [.server]
        alerts[5].settings.options = ["format": "alertmanager"]
        alerts[6].settings.meta.groupsOutages = true
        configuration.alerts = alerts + [Alert(name: "agent", path: "/agent")]
        state = ClusterState(configuration: configuration, level: level)
        changeLeader()
        happen(.members([member(.online)]))
        time += 100_000
        run(seconds: 1)
        sent = [:]
    }

    /// What a route has received since the last call.
    mutating func take(_ route: String) -> [AlertNotification] { sent.removeValue(forKey: route) ?? [] }
    mutating func texts(_ route: String) -> [String] { take(route).map { $0.summary(cluster: "c") } }

    /// Forgets everything but the timeline.
    mutating func changeLeader() {
        replica = Self.replica(replica.log.newest())
        core = AlertCore(id: NodeID(1), incarnation: 1, now: now)
        feed(.level(state.protocolLevel))
        feed(.configuration(state.configuration, since: now))
        feed(.membership(AlertCore.Membership(leader: NodeID(1), peers: [:])))
    }

    func member(_ presence: MemberState.Presence) -> MemberState {
        MemberState(node: NodeID(3), name: "ctl3", incarnation: 1, presence: presence, since: time)
    }

    mutating func happen(_ happening: Happening) { put(.happening(happening, context)) }

    mutating func configure(_ change: (inout ClusterConfiguration) -> Void) {
        var (before, wanted) = (state, state.configuration)
        change(&wanted)
        let request = RequestOrigin(id: Random128(high: 0, low: UInt64(time)), node: NodeID(1), uid: 0)
        let command = Command(change: .configure(expected: state.version, wanted), request: request, proposedAt: time)
        let answer = state.apply(command)
        feed(.configuration(state.configuration, since: now))
        if let entry = AppliedEntry(index: 1, command, answer, before: before, after: state) { happen(.entry(entry)) }
    }

    mutating func start(_ name: String) {
        let resource = Resource(name: name, kind: .process(ProcessSpecification(command: ["/a"])))
        happen(.operationBegan(Operation(id: 1, kind: .start, resource: resource, timeout: .seconds(1))))
        happen(.operationEnded(name, operation: 1, .succeeded, exitCode: nil))
    }

    mutating func run(seconds: Int) {
        for _ in 0..<seconds {
            time += 1000
            put(.tick(context))
            put(.findings(findings, context))
        }
    }

    mutating func put(_ input: TimelineInput) {
        let status = state.configuration.listeners.map { listener in
            var status = ListenerStatus(name: listener.name)
            let health = broken.contains(listener.name) ? .down : third.status
            status.servers =
                servers?(time) ?? [
                    ServerReport(name: "ctl3", status: health, node: third.node, since: since, lastCheck: nil)
                ]
            return status
        }
        replica.take(input, now: now, wallClock: time) { status }
        feed(.events(replica.takeOutput().arrivals))
        feed(.problems(replica.openProblems))
    }

    private var now: Instant { .zero + .milliseconds(time) }
    private var context: TimelineContext {
        TimelineContext(node: NodeID(1), state: state, leader: NodeID(1), isQuorate: true, time: time)
    }

    private static func replica(_ stored: [TimelineRecord]) -> TimelineReplica {
        TimelineReplica(node: NodeID(1), source: LocalEvents(name: "ctl1", incarnation: 1), session: 1, stored: stored)
    }

    private mutating func feed(_ input: AlertCore.Input) {
        var inputs = [input]
        while let next = inputs.popLast() {
            var effects: [AlertCore.Effect] = []
            core.receive(next, now: now, into: &effects)
            for case .deliver(let alert, let route) in effects {
                sent[route.key, default: []].append(alert)
                inputs.append(.attemptEnded(route.key, id: alert.event.id, .delivered))
            }
            for case .publish(let alerts, let route) in effects {
                if outcome == .delivered { published.append(alerts) }
                inputs.append(.published(route.key, outcome))
            }
        }
    }
}
