public import ClusterModel
public import Primitives
import Timeline

/// One destination of alerts: a recipient with the settings that it inherits, or an alert without recipients.
public struct AlertRoute: Hashable, Sendable {
    /// Identifies a route on all nodes: `ALERT` or `ALERT/RECIPIENT`.
    public typealias Key = String

    /// The alert's name.
    public let alert: String
    /// The recipient's name.
    public let recipient: String?
    /// The alert agent; nil for a webhook.
    public let path: String?
    /// The options that are not secret.
    public private(set) var options: [String: String]
    /// The secret options, and the recipient's value if that is secret.
    public private(set) var secrets: [String: Secret]
    /// Whether it gets the firing alerts in Alertmanager's format, in place of events.
    public let isAlertmanager: Bool
    /// The meta attributes.
    public let meta: AlertMeta
    /// The recipient's value, unless it is secret.
    let value: String?

    /// The routes of all alerts, in the order of the configuration.
    public static func all(of alerts: [Alert]) -> [AlertRoute] {
        alerts.flatMap { alert in
            alert.recipients.isEmpty ? [AlertRoute(alert, nil)] : alert.recipients.map { AlertRoute(alert, $0) }
        }
    }

    private init(_ alert: Alert, _ recipient: AlertRecipient?) {
        let own: AlertSettings = recipient?.settings ?? AlertSettings()
        (self.alert, self.recipient, path, value) = (alert.name, recipient?.name, alert.path, recipient?.value)
        options = alert.settings.options.filter { own.secrets[$0.key] == nil }.merging(own.options) { $1 }
        secrets = alert.settings.secrets.filter { own.options[$0.key] == nil }.merging(own.secrets) { $1 }
        meta = own.meta.inheriting(alert.settings.meta)
        isAlertmanager = alert.isAlertmanager
    }

    /// See `Key`.
    public var key: Key { recipient.map { "\(alert)/\($0)" } ?? alert }
    /// How messages name it.
    public var label: String { "alert \(alert)" + (recipient.map { " (recipient \($0))" } ?? "") }
    /// The limit of one attempt.
    public var timeout: Duration { (meta.timeout ?? AlertMeta.defaultTimeout).duration }

    var retries: Int {
        meta.retries
            ?? (path == nil || path == MailAlert.path ? AlertMeta.defaultWebhookRetries : AlertMeta.defaultAgentRetries)
    }
    var isEnabled: Bool { meta.enabled ?? true }
    var isGrouping: Bool { meta.group ?? true }
    /// An agent has one service for each alert, and must see each service recover.
    var joinsAlerts: Bool { meta.group ?? (path == nil) }

    /// Whether the alert about an event's cause stands for the event; an agent gets all that Pacemaker would send.
    func omits(_ notification: AlertNotification) -> Bool {
        if notification.event.followsProblem { return isGrouping && meta.groupsOutages == true }
        return isGrouping && notification.event.followsMembership
            && (meta.kinds ?? AlertMeta.defaultKinds).contains(notification.event.followsQuorumLoss ? .quorum : .node)
            && (path == nil || notification.kind == .server)
    }

    /// Whether its `kinds` and `severity` select a notification.
    func selects(_ notification: AlertNotification) -> Bool {
        guard let kind: AlertKind = notification.kind, (meta.kinds ?? AlertMeta.defaultKinds).contains(kind)
        else { return false }
        return max(notification.severity, notification.resolves ?? .info) >= meta.severity ?? .info
    }
}
