public import ClusterModel
public import Primitives

/// A query about the kept versions of the configuration, answered from the local node's copy.
///
/// It is never forwarded, because responses between nodes carry no secrets.
public struct VersionQuery: Hashable, Codable, Sendable {
    /// What is asked for.
    public enum Subject: Hashable, Codable, Sendable {
        /// The newest kept versions, up to a number: answered by `VersionAnswer.log`.
        case log(limit: Int)
        /// One version, or the current one, with its secrets masked: answered by `VersionAnswer.configuration`.
        case configuration(ConfigurationVersion?)
        /// One version, or the current one, with its secrets; for root only. Answered by `VersionAnswer.revealed`.
        case revealed(ConfigurationVersion?)
        /// The stored certificates with their keys; for root only. Answered by `VersionAnswer.revealed`.
        case revealedCertificates
        /// The secrets that two versions both have, with different values: answered by `VersionAnswer.changedSecrets`.
        case changedSecrets(ConfigurationVersion, ConfigurationVersion)

        /// Whether the answer contains the values of secrets.
        public var revealsSecrets: Bool {
            switch self {
            case .revealed, .revealedCertificates: true
            case .log, .configuration, .changedSecrets: false
            }
        }
    }

    /// What is asked for.
    public var subject: Subject
    /// The leader's version; a node that has not applied it yet answers `VersionAnswer.behind`.
    public var atLeast: ConfigurationVersion

    /// Creates a query.
    public init(_ subject: Subject, atLeast: ConfigurationVersion) {
        self.subject = subject
        self.atLeast = atLeast
    }
}

/// The reply to a `VersionQuery`.
public enum VersionAnswer: Hashable, Codable, Sendable {
    /// This node has applied only this version so far.
    case behind(ConfigurationVersion)
    /// The kept versions, newest first, and whether the cluster's protocol level lets it keep any.
    case log([VersionView], isRecording: Bool)
    /// A configuration. On a node without a leader, the current one may be outdated.
    indirect case configuration(ClusterConfiguration, version: ConfigurationVersion, hasLeader: Bool)
    /// A configuration or the certificates, as stored. It is text because a response masks every `Secret`.
    case revealed(json: String, version: ConfigurationVersion, hasLeader: Bool)
    /// Where each of the secrets is, such as `fence device ipmi1: secret password`.
    case changedSecrets([String])
}

/// One line of `haven config log`.
public struct VersionView: Hashable, Codable, Sendable {
    /// The version.
    public var version: ConfigurationVersion
    /// The kept version before it; nil for the oldest.
    public var previous: ConfigurationVersion?
    /// When it was made, in milliseconds since 1970; nil if unknown.
    public var time: Int64?
    /// The operator who made it; nil for the cluster's own change, or if unknown.
    public var user: String?
    /// The node on which the operator's command ran.
    public var node: NodeName?
    /// What differs from `previous`, without values that could be secret; nil for the oldest.
    public var summary: String?

    /// Creates a view with the number alone.
    public init(version: ConfigurationVersion) { self.version = version }
}
