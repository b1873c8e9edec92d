import ClusterModel
import LoadBalancerModel
import Primitives
import Timeline

/// The problems that have not recovered yet, so that a recovery reaches the recipients that got its problem.
struct OpenProblems: Sendable {
    private var severities: [String: AlertSeverity] = [:]

    /// Takes the next event, and returns it as an alert.
    ///
    /// The loss of the last server of one of `listeners` becomes critical.
    mutating func observe(_ event: TimelineEvent, listeners: [Listener]) -> AlertNotification {
        let ended: AlertSeverity? = event.ends.map(AlertSeverity.init)
        if event.problem != nil { return AlertNotification(event, resolves: ended) }
        var alert: AlertNotification = AlertNotification(event, resolves: update(event) ?? ended)
        // A node may have restarted since it lost quorum.
        if event.kind == .quorumRegained { alert.resolves = .critical }
        guard alert.kind == .server, let pool: Listener = listeners.first(where: { $0.name == event.listener })
        else { return alert }
        let subject: String = "pool \(pool.name)"
        let hasServer: Bool = pool.servers.contains { server in
            server.state == .ready && severities["\(AlertKind.server) \(pool.name)/\(server.name)"] == nil
        }
        if hasServer {
            if event.kind == .serverUp { alert.resolves = severities.removeValue(forKey: subject) ?? alert.resolves }
        } else if event.kind == .serverDown {
            open(subject, .critical)
            alert.event.severity = .critical
            alert.event.message += ", and \(pool.name) has no server left"
        }
        return alert
    }

    /// Returns the severity of the problem that an event ends.
    private mutating func update(_ event: TimelineEvent) -> AlertSeverity? {
        let notification: AlertNotification = AlertNotification(event)
        guard let kind: AlertKind = notification.kind, kind != .configuration else { return nil }
        let isStorage: Bool = event.kind == .storageFailed || event.kind == .storageRecovered
        let subject: String = "\(isStorage ? "storage" : kind.rawValue) \(notification.service)"
        switch event.kind {
        case .nodeJoined, .storageRecovered, .quorumRegained, .fenceSucceeded, .resourceStarted, .resourcePromoted,
            .serverUp:
            return severities.removeValue(forKey: subject)
        default:
            open(subject, notification.severity)
            for unit in event.affected ?? [] {
                open("\(AlertKind.resource) \(UnitName.resource(ofCopy: unit) ?? unit)", notification.severity)
            }
            return nil
        }
    }

    private mutating func open(_ subject: String, _ severity: AlertSeverity) {
        guard severity > severities[subject] ?? .info else { return }
        // Subjects that were deleted never recover, and would otherwise use up the table for good.
        if severities.count >= AlertLimits.openProblems { severities.removeAll() }
        severities[subject] = severity
    }
}
