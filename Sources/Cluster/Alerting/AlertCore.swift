public import ClusterModel
public import Primitives
public import Timeline

/// Decides which alerts this node sends, and when.
///
/// The node that records an event enters it into its ledger, and the ledgers are replicated. One node, the sender,
/// delivers: the leader, or the lowest node of a partition that has had no leader for a while. Delivery is at least
/// once. An alert is repeated only if its sender fails or is cut off between a delivery and the replication of that
/// fact. Nothing is stored, so a restarted node knows only what its peers still have to deliver.
public struct AlertCore: Sendable {
    /// Who leads and who is reachable.
    public struct Membership: Hashable, Sendable {
        /// The leader that this node follows, itself included.
        public var leader: NodeID?
        /// The reachable peers.
        public var peers: [NodeID: Incarnation]

        /// States both.
        public init(leader: NodeID?, peers: [NodeID: Incarnation]) {
            self.leader = leader
            self.peers = peers
        }
    }

    /// What happens to the core.
    public enum Input: Sendable {
        /// The configuration that has applied since an instant.
        case configuration(ClusterConfiguration, since: Instant)
        /// The cluster's protocol level.
        case level(UInt8)
        /// The membership has changed.
        case membership(Membership)
        /// Past events, which are never sent but show which problems are open.
        case history([TimelineEvent])
        /// New events.
        case events([TimelineArrival])
        /// The events of all problems that last, with this node's own loss of quorum.
        case problems([TimelineEvent])
        /// The result of `Effect.publish`.
        case published(AlertRoute.Key, DeliveryOutcome)
        /// A message from a peer.
        case message(AlertMessage, from: NodeID)
        /// The result of `Effect.deliver`.
        case attemptEnded(AlertRoute.Key, id: String, DeliveryOutcome)
        /// A test alert was delivered to this route.
        case testPassed(AlertRoute.Key)
        /// `nextDeadline` has passed.
        case tick
    }

    /// What the shell must do.
    public enum Effect: Hashable, Sendable {
        /// Send a message, which may be lost.
        case send(AlertMessage, to: NodeID)
        /// Make one attempt, and report its end.
        case deliver(AlertNotification, AlertRoute)
        /// Post to an Alertmanager, and report the end.
        case publish([AlertmanagerAlert], AlertRoute)
        /// Log a warning.
        case warn(String)
    }

    /// One lane for each enabled route.
    public private(set) var lanes: [AlertLane] = []
    private let id: NodeID
    private var selector: AlertSelector = AlertSelector()
    private var ledger: AlertLedger
    private var replicator: AlertReplicator
    private var problems: [AlertNotification] = []
    private var membership: Membership = Membership(leader: nil, peers: [:])
    /// When this partition stops waiting for a leader; nil with a leader, and once it has stopped.
    private var leaderlessAt: Instant?

    /// Makes the core of an agent that has just started, which holds at most `capacity` alerts.
    public init(id: NodeID, incarnation: Incarnation, capacity: Int = AlertLimits.records, now: Instant) {
        self.id = id
        ledger = AlertLedger(capacity: capacity)
        replicator = AlertReplicator(id: id, incarnation: incarnation)
        leaderlessAt = now + AlertLimits.leaderlessWait
    }

    /// When `tick` is due; nil while there is nothing to do.
    public var nextDeadline: Instant? {
        .earliest(
            leaderlessAt,
            replicator.nextDeadline(revision: ledger.revision),
            ledger.nextExpiry,
            lanes.compactMap { $0.retryAt ?? $0.publishAt }.min()
        )
    }

    /// Takes one input.
    public mutating func receive(_ input: Input, now: Instant, into effects: inout [Effect]) {
        switch input {
        case .configuration(let configuration, let since):
            configure(configuration, now: since)
            followProblems(now: now)
        case .level(let level): selector.hasCauses = level >= TimelineEvent.causeLevel
        case .problems(let events):
            problems = events.map { AlertNotification($0) }
            followProblems(now: now)
        case .published(let route, let outcome): endPublishing(route, outcome, now: now, into: &effects)
        case .membership(let next):
            if next.leader != nil || membership.leader != nil {
                leaderlessAt = next.leader == nil ? now + AlertLimits.leaderlessWait : nil
            }
            membership = next
        case .history(let events): selector.recall(events)
        case .events(let arrivals): for selection in selector.select(arrivals, now: now) { raise(selection, now: now) }
        case .message(let message, let peer): replicator.receive(message, from: peer, into: &ledger, now: now)
        case .attemptEnded(let route, let id, let outcome): endAttempt(route, id, outcome, now: now, into: &effects)
        case .testPassed(let route):
            for index in lanes.indices where lanes[index].route.key == route {
                (lanes[index].error, lanes[index].retryAt) = (nil, nil)
            }
        case .tick: break
        }
        followSender(now: now)
        count(ledger.expire(now: now), "they were not delivered within 15 minutes", into: &effects)
        count(ledger.trim(), "the queue is full", into: &effects)
        startAttempts(now: now, into: &effects)
        effects += replicator.takeMessages(from: ledger, isDelivering: lanes.contains(where: \.isRunning), now: now)
            .map { .send($0.message, to: $0.peer) }
    }

    private mutating func configure(_ configuration: ClusterConfiguration, now: Instant) {
        selector.configure(configuration, now: now)
        lanes = selector.routes.map { route in
            var lane: AlertLane = lanes.first { $0.route.key == route.key } ?? AlertLane(route: route)
            if lane.route != route { lane.firing.resend(now: now) }
            // The operator may have corrected the cause of the failures.
            if lane.route != route { (lane.route, lane.error, lane.retryAt, lane.failures) = (route, nil, nil, 0) }
            return lane
        }
    }

    private mutating func followProblems(now: Instant) {
        for (index, route) in lanes.map(\.route).enumerated() where route.isAlertmanager {
            lanes[index].firing.follow(problems.filter(route.selects), now: now) { [selector] in
                selector.isSilenced($0, since: now)
            }
        }
    }

    private mutating func endPublishing(
        _ route: AlertRoute.Key,
        _ outcome: DeliveryOutcome,
        now: Instant,
        into effects: inout [Effect]
    ) {
        guard let index: Int = lanes.firstIndex(where: { $0.route.key == route && $0.isRunning && $0.current == nil })
        else { return }
        lanes[index].endPublishing(outcome, now: now)
        guard let reason: String = outcome.error, lanes[index].failures == 1 else { return }
        effects.append(.warn("\(lanes[index].route.label): delivery failed, will retry: \(reason)"))
    }

    private mutating func raise(_ selection: AlertSelector.Selection, now: Instant) {
        let entry: AlertMessage.Entry = AlertMessage.Entry(
            id: selection.notification.event.id,
            age: selection.age.milliseconds,
            notification: selection.notification,
            waiting: selection.routes.sorted()
        )
        ledger.merge(entry, isOwn: selection.notification.kind == .quorum, now: now)
    }

    private mutating func followSender(now: Instant) {
        if let deadline: Instant = leaderlessAt, deadline <= now { leaderlessAt = nil }
        let lowest: NodeID = min(id, membership.peers.keys.min() ?? id)
        let wasSender: Bool = replicator.maySend
        replicator.follow(
            sender: membership.leader ?? (leaderlessAt == nil ? lowest : nil),
            peers: membership.peers,
            now: now
        )
        // From here on the next sender's results count.
        if wasSender, !replicator.maySend { for index in lanes.indices { lanes[index].error = nil } }
    }

    private mutating func endAttempt(
        _ route: AlertRoute.Key,
        _ id: String,
        _ outcome: DeliveryOutcome,
        now: Instant,
        into effects: inout [Effect]
    ) {
        guard let index: Int = lanes.firstIndex(where: { $0.route.key == route && $0.isRunning && $0.current == id })
        else { return }
        let isFinished: Bool = lanes[index].endAttempt(outcome, now: now)
        if isFinished { ledger.finish(id, for: route) }
        guard let reason: String = outcome.error, isFinished || lanes[index].failures == 1 else { return }
        let result: String = isFinished ? "dropped event \(id)" : "delivery failed, will retry"
        effects.append(.warn("\(lanes[index].route.label): \(result): \(reason)"))
    }

    private mutating func count(_ losses: AlertLedger.Losses, _ reason: String, into effects: inout [Effect]) {
        guard !losses.isEmpty else { return }
        for index in lanes.indices {
            let key: AlertRoute.Key = lanes[index].route.key
            let lost: Int = losses.count { ($0.isOwn || replicator.maySend) && $0.routes.contains(key) }
            guard lost > 0 else { continue }
            lanes[index].dropped += UInt64(lost)
            guard lanes[index].error == nil else { continue }
            lanes[index].error = "alerts were dropped because \(reason)"
            effects.append(.warn("\(lanes[index].route.label): alerts were dropped because \(reason)"))
        }
    }

    private mutating func startAttempts(now: Instant, into effects: inout [Effect]) {
        let queues: [AlertRoute.Key: (head: String, count: Int)] = ledger.queues(includingShared: replicator.maySend)
        discardUnconfigured(Set(queues.keys).subtracting(lanes.filter { !$0.route.isAlertmanager }.map(\.route.key)))
        for index in lanes.indices {
            var lane: AlertLane = lanes[index]
            defer { lanes[index] = lane }
            if lane.route.isAlertmanager {
                if let batch: [AlertmanagerAlert] = lane.beginPublishing(isSender: replicator.maySend, now: now) {
                    effects.append(.publish(batch, lane.route))
                }
                continue
            }
            let key: AlertRoute.Key = lane.route.key
            (lane.pending, lane.publishAt) = (queues[key]?.count ?? 0, nil)
            if lane.isRunning { continue }
            let record: AlertLedger.Record? = lane.current.flatMap { ledger.records[$0] }
            if record?.waiting.contains(key) != true || !(record?.isOwn == true || replicator.maySend) {
                (lane.current, lane.failures, lane.retryAt) = (queues[key]?.head, 0, nil)
            }
            guard lane.retryAt ?? now <= now,
                let notification: AlertNotification = lane.current.flatMap({ ledger.notifications[$0] })
            else { continue }
            (lane.isRunning, lane.retryAt) = (true, nil)
            effects.append(.deliver(notification, lane.route))
        }
    }

    /// Ends the alerts of deleted routes, so that a new route of the same name does not get them.
    ///
    /// Only the leader is sure to have the newest configuration.
    private mutating func discardUnconfigured(_ routes: Set<AlertRoute.Key>) {
        guard !routes.isEmpty else { return }
        let isLeader: Bool = membership.leader == id && replicator.maySend
        for id in ledger.notifications.keys.sorted() {
            guard let record: AlertLedger.Record = ledger.records[id], record.isOwn || isLeader else { continue }
            for route in record.waiting.intersection(routes) { ledger.finish(id, for: route) }
        }
    }
}
