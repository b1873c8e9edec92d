import Alerting
import ClusterModel
import Primitives
import Timeline

/// The alert cores of a cluster in virtual time, on a network that loses, repeats and reorders messages.
struct AlertSimulation {
    struct Delivery {
        let id: String
        let route: String
        let node: Int
        let time: Instant
    }

    private(set) var now = Instant.zero + .seconds(1000)
    private(set) var deliveries: [Delivery] = []
    private(set) var messages = 0
    private(set) var cores: [AlertCore?]
    private(set) var leader: Int? = 0
    /// Routes whose receiver is down.
    var failing: Set<String> = []
    var random: SeededGenerator
    private let configuration: ClusterConfiguration
    private let capacity: Int
    private var incarnations: [Incarnation]
    private var isolated: Int?
    private var queue: [(time: Instant, node: Int, incarnation: Incarnation, input: AlertCore.Input)] = []

    init(nodes: Int, alerts: [Alert], capacity: Int = AlertLimits.records, seed: UInt64) {
        self.capacity = capacity
        random = SeededGenerator(seed: seed)
        configuration = cluster(alerts)
        cores = Array(repeating: nil, count: nodes)
        incarnations = Array(repeating: 0, count: nodes)
        for node in 0..<nodes { start(node) }
        run(for: .seconds(2))
    }

    var running: [Int] { cores.indices.filter { cores[$0] != nil } }

    mutating func start(_ node: Int) {
        incarnations[node] += 1
        cores[node] = AlertCore(id: id(node), incarnation: incarnations[node], capacity: capacity, now: now)
        feed(node, .configuration(configuration, since: now))
        announce()
    }

    mutating func crash(_ node: Int) {
        cores[node] = nil
        elect(leader == node ? nil : leader)
    }

    mutating func isolate(_ node: Int?) {
        isolated = node
        elect(leader == node ? nil : leader)
    }

    /// Makes a node the leader, or for nil any of the majority.
    mutating func elect(_ node: Int?) {
        leader = node ?? running.filter { $0 != isolated }.randomElement(using: &random)
        announce()
    }

    mutating func raise(_ event: TimelineEvent, on nodes: [Int]) {
        var event = event
        event.time = now.nanoseconds / 1_000_000
        for node in nodes { feed(node, .events([TimelineArrival(event: event, age: .zero, isLocal: true)])) }
    }

    mutating func run(for duration: Duration) {
        let end = now + duration
        while true {
            let timer = running.compactMap { node in cores[node]?.nextDeadline.map { ($0, node) } }.min { $0 < $1 }
            let next = queue.indices.min { queue[$0].time < queue[$1].time }
            if let next, queue[next].time <= min(end, timer?.0 ?? end) {
                let item = queue.remove(at: next)
                now = max(now, item.time)
                if item.incarnation == incarnations[item.node] { feed(item.node, item.input) }
            } else if let (time, node) = timer, time <= end {
                now = max(now, time)
                feed(node, .tick)
            } else {
                break
            }
        }
        now = end
    }

    private func id(_ node: Int) -> NodeID { NodeID(UInt8(node + 1)) }

    private func reaches(_ one: Int, _ other: Int) -> Bool { one != other && one != isolated && other != isolated }

    /// Each node learns of the change at a time of its own.
    private mutating func announce() {
        queue.removeAll { if case .membership = $0.input { true } else { false } }
        for node in running {
            let peers = running.filter { reaches(node, $0) }.map { (id($0), incarnations[$0]) }
            let view = AlertCore.Membership(
                leader: node == isolated ? nil : leader.map(id),
                peers: Dictionary(uniqueKeysWithValues: peers)
            )
            post(.membership(view), to: node, within: 100)
        }
    }

    private mutating func post(_ input: AlertCore.Input, to node: Int, within milliseconds: Int) {
        let delay = Duration.milliseconds(Int.random(in: 1...milliseconds, using: &random))
        queue.append((now + delay, node, incarnations[node], input))
    }

    private mutating func feed(_ node: Int, _ input: AlertCore.Input) {
        var effects: [AlertCore.Effect] = []
        cores[node]?.receive(input, now: now, into: &effects)
        for effect in effects {
            switch effect {
            case .send(let message, let peer):
                messages += 1
                let target = Int(peer.rawValue) - 1
                let copies = [0, 1, 1, 1, 1, 1, 1, 1, 1, 2].randomElement(using: &random) ?? 1
                for _ in 0..<copies where reaches(node, target) {
                    post(.message(message, from: id(node)), to: target, within: 20)
                }
            case .deliver(let notification, let route):
                let (id, fails) = (notification.event.id, failing.contains(route.key))
                if !fails { deliveries.append(Delivery(id: id, route: route.key, node: node, time: now)) }
                post(.attemptEnded(route.key, id: id, fails ? .failed("down") : .delivered), to: node, within: 400)
            case .warn, .publish: break
            }
        }
    }
}

func cluster(_ alerts: [Alert]) -> ClusterConfiguration {
    let nodes = (1...3).map { Node(id: NodeID(UInt8($0)), name: "ctl\($0)", addresses: []) }
    var configuration = ClusterConfiguration(name: "openstack", nodes: nodes)
    configuration.resources = [Resource(name: "db", kind: .ocf(OCFSpecification(provider: "heartbeat", type: "mysql")))]
    configuration.alerts = alerts.isEmpty ? nil : alerts
    return configuration
}

func agent(_ name: String, _ change: (inout AlertMeta) -> Void = { _ in }) -> Alert {
    var alert = Alert(name: name, path: "/agent")
    change(&alert.settings.meta)
    return alert
}

func event(
    _ id: String,
    _ kind: EventKind = .nodeLost,
    _ severity: TimelineEvent.Severity = .warning,
    node: String = "ctl2",
    resource: String? = nil
) -> TimelineEvent {
    var event = TimelineEvent(id: id, time: 0, kind: kind, severity: severity, origin: "ctl1", message: "it happened")
    (event.node, event.resource) = (node, resource)
    return event
}
