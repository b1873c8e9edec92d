import AdminAPI
import Alerting
import ClusterModel
import ClusterSetup
import LinuxIO
import Logging
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Supervision
import Timeline

/// The alert thread: drives `AlertCore`, and performs its effects.
final class AlertWorker {
    /// What other threads post.
    enum Message: Sendable {
        case configuration(ClusterConfiguration, since: Instant)
        case level(UInt8)
        case membership(AlertCore.Membership)
        case events([TimelineArrival])
        case peer([UInt8], from: NodeID)
        case test(Random128, names: [String], reply: @Sendable (AlertTestReport) -> Void)
        case shutDown
    }

    /// What the thread is given at its start.
    struct Context: Sendable {
        let node: NodeID
        let incarnation: Incarnation
        let tools: AlertTools?
        let timeline: TimelineFeed
        let statistics: AlertStatistics
        let log: Logger
        /// Passes a message for a peer to the core thread.
        let send: @Sendable ([UInt8], NodeID) -> Void
    }

    /// The time until the log is replayed, in which the agent does not know its alerts.
    private struct Startup {
        /// The node as it started, with its stored log.
        let node: NodeCore
        let time: Instant = Clock.monotonic()
        var held: [(arrival: TimelineArrival, time: Instant)] = []
    }

    /// How long events wait for the log to be replayed; then the configuration in the stored log is used.
    private static let replayWait: Duration = .seconds(5)
    /// The most events that wait for that.
    private static let mostHeld: Int = 1024
    /// Between two checks of a `curl` that cannot send mail.
    private static let mailRecheck: Duration = .seconds(30)

    private let context: Context
    private var startup: Startup?
    private let loop: EventLoop
    private let courier: AlertCourier
    private var core: AlertCore
    private var configuration: ClusterConfiguration = ClusterConfiguration(name: "", nodes: [])
    private var timer: EventLoop.Token?
    private var isCheckingMail: Bool = false

    init(_ context: Context, node: NodeCore?, loop: EventLoop) {
        self.context = context
        startup = node.map { Startup(node: $0) }
        self.loop = loop
        courier = AlertCourier(loop: loop, tools: context.tools)
        core = AlertCore(id: context.node, incarnation: context.incarnation, now: Clock.monotonic())
    }

    private var nodeName: NodeName { configuration.name(of: context.node) }

    func handle(_ message: Message) {
        switch message {
        case .configuration(let next, let since): configure(next, since: since)
        case .level(let level): feed(.level(level))
        case .membership(let membership): feed(.membership(membership))
        case .events(let arrivals) where startup != nil: hold(arrivals)
        case .events(let arrivals):
            guard configuration.alerts != nil else { return }
            feed(.events(arrivals))
            feed(.problems(context.timeline.openProblems))
        case .peer(let bytes, let peer):
            guard let message: AlertMessage = try? WireJSON.decode(AlertMessage.self, from: bytes) else { return }
            feed(.message(message, from: peer))
        case .test(let id, let names, let reply): test(id, names, reply: reply)
        case .shutDown:
            courier.cancelAll()
            loop.stop()
        }
    }

    private func configure(_ next: ClusterConfiguration, since: Instant) {
        let (ended, isFirst): (Startup?, Bool) = (exchange(&startup, with: nil), configuration.alerts == nil)
        let alerts: [Alert]? = configuration.alerts
        configuration = next
        feed(.configuration(next, since: ended?.time ?? since))
        if next.alerts != alerts, !isCheckingMail { checkMail() }
        guard isFirst, next.alerts != nil else { return }
        let held: [TimelineArrival] = (ended?.held ?? []).map { arrival, time in
            TimelineArrival(
                event: arrival.event,
                age: arrival.age + (Clock.monotonic() - time),
                isLocal: arrival.isLocal
            )
        }
        let ids: Set<String> = Set(held.map(\.event.id))
        feed(.history(context.timeline.recent().events.filter { !ids.contains($0.id) }))
        feed(.events(held))
        feed(.problems(context.timeline.openProblems))
    }

    /// Otherwise the first failover would show that no mail can be sent.
    private func checkMail() {
        let route: AlertRoute? = core.lanes.map(\.route).first { $0.path == MailAlert.path }
        isCheckingMail = route != nil
        guard let route else { return context.statistics.publish(mailFault: nil) }
        courier.checkMail(of: route) { [self] fault in
            context.statistics.publish(mailFault: fault)
            isCheckingMail = fault != nil
            if isCheckingMail { loop.schedule(at: Clock.monotonic() + Self.mailRecheck) { [self] in checkMail() } }
        }
    }

    private func hold(_ arrivals: [TimelineArrival]) {
        let (count, now): (Int, Instant) = (startup?.held.count ?? 0, Clock.monotonic())
        // Events from peers reach the core as history.
        startup?.held += arrivals.filter(\.isLocal).prefix(Self.mostHeld - count).map { ($0, now) }
        guard count == 0, startup?.held.isEmpty == false else { return }
        loop.schedule(at: now + Self.replayWait) { [self] in
            if let startup { configure(startup.node.previewingStoredLog().state.configuration, since: startup.time) }
        }
    }

    private func feed(_ input: AlertCore.Input) {
        var effects: [AlertCore.Effect] = []
        core.receive(input, now: Clock.monotonic(), into: &effects)
        for effect in effects {
            switch effect {
            case .send(let message, let peer):
                if let bytes: [UInt8] = try? Array(WireJSON.encode(message)) { context.send(bytes, peer) }
            case .warn(let text): context.log.warning("\(text)")
            case .publish(let alerts, let route):
                courier.publish(alerts, to: route, cluster: configuration.name, timeout: route.timeout) { [self] in
                    feed(.published(route.key, $0))
                }
            case .deliver(let notification, let route):
                deliver(notification, to: route, timeout: route.timeout) { [self] outcome in
                    feed(.attemptEnded(route.key, id: notification.event.id, outcome))
                }
            }
        }
        context.statistics.publish(core.lanes)
        loop.remove(timer)
        timer = core.nextDeadline.map { loop.schedule(at: $0) { [self] in feed(.tick) } }
    }

    private func deliver(
        _ notification: AlertNotification,
        to route: AlertRoute,
        timeout: Duration,
        completion: @escaping (DeliveryOutcome) -> Void
    ) {
        courier.deliver(
            notification,
            to: route,
            from: nodeName,
            configuration: configuration,
            timeout: timeout,
            completion: completion
        )
    }

    private func test(_ id: Random128, _ names: [String], reply: @escaping @Sendable (AlertTestReport) -> Void) {
        let routes: [AlertRoute] = AlertRoute.all(of: configuration.alerts ?? []).filter { route in
            names.isEmpty || names.contains { $0 == route.alert || $0 == route.recipient }
        }
        if routes.isEmpty { return reply(AlertTestReport(deliveries: [])) }
        let (node, start): (NodeName, Instant) = (nodeName, Clock.monotonic())
        let alert: AlertNotification = .test(id: "test-\(node)-\(id)", from: node, time: Clock.wallMilliseconds())
        var deliveries: [AlertTestReport.Delivery?] = routes.map { _ in nil }
        for (index, route) in routes.enumerated() {
            deliver(alert, to: route, timeout: min(route.timeout, AlertTestReport.longestDelivery)) { [self] outcome in
                if outcome == .delivered { feed(.testPassed(route.key)) }
                deliveries[index] = AlertTestReport.Delivery(
                    node: node,
                    alert: route.alert,
                    recipient: route.recipient,
                    error: outcome.error,
                    milliseconds: (Clock.monotonic() - start).milliseconds
                )
                if !deliveries.contains(nil) { reply(AlertTestReport(deliveries: deliveries.compactMap(\.self))) }
            }
        }
    }
}
