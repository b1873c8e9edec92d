import ConfigurationSchema
public import Primitives

/// Where the cluster reports its events: a Pacemaker alert agent with its recipients, or a webhook.
public struct Alert: Hashable, Codable, Sendable {
    /// The secret that holds a webhook's URL.
    public static let urlKey: String = "url"
    /// The secret that holds a header for a webhook.
    public static let headerKey: String = "auth-header"
    /// The secret that holds the URL of an HTTP proxy for a webhook.
    public static let proxyKey: String = "proxy-url"
    /// The option that names the CA certificates for a webhook.
    public static let caFileKey: String = "ca-file"
    /// The option that selects the body of a webhook's requests.
    public static let formatKey: String = "format"
    /// The `format` for Prometheus Alertmanager.
    public static let alertmanagerFormat: String = "alertmanager"

    /// Its unique name, which is Pacemaker's id.
    public var name: String
    /// The alert agent; nil for a webhook.
    public var path: String?
    /// What applies to all its recipients.
    public var settings: AlertSettings = AlertSettings()
    /// The agent runs once for each recipient, or once if there is none.
    public var recipients: [AlertRecipient] = []

    /// Makes an alert without settings or recipients.
    public init(name: String, path: String?) {
        self.name = name
        self.path = path
    }

    /// Whether it is a webhook that posts to Alertmanager.
    public var isAlertmanager: Bool { path == nil && settings.options[Self.formatKey] == Self.alertmanagerFormat }

    /// Whether Haven itself sends it by SMTP.
    public var isMail: Bool { path == MailAlert.path }

    /// The alert agent that every node needs; nil for a webhook and for mail.
    public var agentFile: String? { isMail ? nil : path }

    /// The lowest protocol level of a cluster that may have it.
    public var level: UInt8 {
        ([settings] + recipients.map(\.settings)).reduce(isMail ? 5 : isAlertmanager ? 4 : 3) {
            AlertMeta.options.level(of: $1.meta, atLeast: $0)
        }
    }

    /// Identifies the secrets of this alert or of a recipient; never the name of a fence device or a user list.
    public func secretOwner(_ recipient: AlertRecipient? = nil) -> String {
        "alert \(name)" + (recipient.map { " recipient \($0.name)" } ?? "")
    }

    /// All secrets, by `secretOwner` and name.
    public var secretsByOwner: [String: [String: Secret]] {
        var result: [String: [String: Secret]] = [secretOwner(): settings.secrets]
        for recipient in recipients { result[secretOwner(recipient)] = recipient.settings.secrets }
        return result
    }

    /// The same alert with each secret replaced.
    public func mappingSecrets<Failure: Error>(
        _ transform: (_ owner: String, _ name: String, Secret) throws(Failure) -> Secret
    ) throws(Failure) -> Alert {
        var result: Alert = self
        for (name, secret) in settings.secrets.sorted(by: { $0.key < $1.key }) {
            result.settings.secrets[name] = try transform(secretOwner(), name, secret)
        }
        for (index, recipient) in recipients.enumerated() {
            for (name, secret) in recipient.settings.secrets.sorted(by: { $0.key < $1.key }) {
                result.recipients[index].settings.secrets[name] = try transform(secretOwner(recipient), name, secret)
            }
        }
        return result
    }

    /// The first unused recipient name in pcs's sequence: `NAME-recipient`, `NAME-recipient-1` and so on.
    public var freeRecipientName: String {
        Self.freeName("\(name.prefix(NameRule.longest - 16))-recipient", taken: recipients.map(\.name))
    }

    /// `stem`, or the first of `stem-1`, `stem-2` and so on that is not taken.
    public static func freeName(_ stem: String, taken: [String]) -> String {
        (0...taken.count).lazy.map { $0 == 0 ? stem : "\(stem)-\($0)" }.first { !taken.contains($0) } ?? stem
    }
}

/// One recipient of an alert agent, such as a mail address or a file.
public struct AlertRecipient: Hashable, Codable, Sendable {
    /// The secret that takes the place of `value`.
    public static let valueKey: String = "value"

    /// Its name, unique in the cluster.
    public var name: String
    /// What the agent gets as `CRM_alert_recipient`; nil if that is a secret.
    public var value: String?
    /// Overrides the alert's settings.
    public var settings: AlertSettings = AlertSettings()

    /// Makes a recipient without settings.
    public init(name: String, value: String?) {
        self.name = name
        self.value = value
    }
}

/// What both an alert and a recipient can set.
public struct AlertSettings: Hashable, Codable, Sendable {
    /// The operator's own text.
    public var description: String?
    /// Pacemaker's instance attributes, which an agent gets as environment variables.
    public var options: [String: String] = [:]
    /// The options that are kept out of every output.
    public var secrets: [String: Secret] = [:]
    /// The meta attributes.
    public var meta: AlertMeta = AlertMeta()

    /// Sets nothing.
    public init() {}

    /// Whether an option must be stored as a secret.
    ///
    /// A URL is one because chat services put the credential into its path. `trap_options` has the passphrases of
    /// SNMPv3 for Pacemaker's sample agent.
    public static func isSecret(name: String, value: String) -> Bool {
        let name: String = name.lowercased().replacing("-", with: "_")
        if Secret.isNamed(name) || isURL(value) { return true }
        return ["url", "webhook", "auth_header", "authorization", "_key", "_pass", "_pwd", "trap_options"]
            .contains(where: name.hasSuffix)
    }

    /// Whether a text starts like an HTTP or HTTPS URL.
    public static func isURL(_ text: String) -> Bool {
        ["http://", "https://"].contains(where: text.prefix(8).lowercased().hasPrefix)
    }
}

/// The meta attributes of an alert or a recipient; nil inherits the alert's value or the default.
public struct AlertMeta: Hashable, Codable, Sendable {
    /// Pacemaker's default `timeout`.
    public static let defaultTimeout: Milliseconds = 30_000
    /// Pacemaker's default `timestamp-format`.
    public static let defaultTimestampFormat: String = "%H:%M:%S.%06N"
    /// Low, because Pacemaker never retries, so an agent may exit with an error although it has delivered.
    public static let defaultAgentRetries: Int = 2
    /// Covers an outage of the receiver of about eight minutes.
    public static let defaultWebhookRetries: Int = 20
    /// The default `kinds`.
    public static let defaultKinds: [AlertKind] = [.node, .quorum, .fencing, .resource, .server]

    /// `enabled`.
    public var enabled: Bool?
    /// `severity`: the lowest severity that is sent.
    public var severity: AlertSeverity?
    /// `kinds`: the kinds of event that are sent.
    public var kinds: [AlertKind]?
    /// `group`: whether consequences and simultaneous events are grouped.
    public var group: Bool?
    /// `group-outages`: whether `no-server-up` stands for the events of a pool's last servers.
    public var groupsOutages: Bool?
    /// `timeout`: the limit of one attempt.
    public var timeout: Milliseconds?
    /// `retries`: the attempts after the first.
    public var retries: Int?
    /// `timestamp-format`.
    public var timestampFormat: String?
    /// `user`: the account that runs the agent.
    public var user: String?

    /// Sets nothing.
    public init() {}

    /// These attributes, with those of `base` where they are not set.
    public func inheriting(_ base: AlertMeta) -> AlertMeta {
        var result: AlertMeta = self
        result.enabled = enabled ?? base.enabled
        result.severity = severity ?? base.severity
        result.kinds = kinds ?? base.kinds
        result.group = group ?? base.group
        result.groupsOutages = groupsOutages ?? base.groupsOutages
        result.timeout = timeout ?? base.timeout
        result.retries = retries ?? base.retries
        result.timestampFormat = timestampFormat ?? base.timestampFormat
        result.user = user ?? base.user
        return result
    }
}

/// How urgent an alert is.
public enum AlertSeverity: String, Hashable, Comparable, Codable, Sendable, CaseIterable {
    /// A normal change.
    case info
    /// The cluster is degraded.
    case warning
    /// A service is down or cannot be recovered.
    case critical

    /// Orders by urgency.
    public static func < (left: AlertSeverity, right: AlertSeverity) -> Bool {
        left != right && (left == .info || right == .critical)
    }
}

/// What an alert is about.
public enum AlertKind: String, Hashable, Codable, Sendable, CaseIterable {
    /// A node joins, leaves or is lost.
    case node
    /// A node loses or regains quorum.
    case quorum
    /// A fence succeeds or fails.
    case fencing
    /// A resource starts, stops, changes its role or fails.
    case resource
    /// A server of the load balancer goes down or up.
    case server
    /// An operator changes the configuration.
    case configuration
}
