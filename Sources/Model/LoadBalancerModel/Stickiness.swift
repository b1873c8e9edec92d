import ConfigurationSchema
public import Primitives
import RuleLanguage

/// Who comes back to the same server without a cookie, and how that is remembered: HAProxy's `stick on` with its
/// `stick-table`.
///
/// All nodes share the table, so that a virtual IP can move without sending anybody elsewhere.
public struct Stickiness: Hashable, Codable, Sendable {
    /// What is remembered.
    public var key: StickinessKey
    /// The most clients that are remembered, of which the least recently seen gives way; nil: `usualSize`.
    public var size: Int?
    /// How long a client is remembered after it was seen last; nil for ever.
    public var expire: Milliseconds?

    /// How long an entry counts after its last use; nil for ever.
    ///
    /// The one of `destination` never ends, whatever `expire` says: connections to its server may be older than any time, and
    /// in another process than the one that would pick a second server.
    public var lifetime: Milliseconds? { key == .destination ? nil : expire }

    /// What `size` is where nothing is set.
    public static let usualSize = 100_000

    /// Describes it.
    public init(_ key: StickinessKey, size: Int? = nil, expire: Milliseconds? = nil) {
        self.key = key
        self.size = size
        self.expire = expire
    }
}

/// What decides who stays together.
public enum StickinessKey: String, Codable, CaseIterable, Sendable {
    /// The client's address: each stays with its own server.
    case source = "src"
    /// The address that clients connect to: all go to one server as long as that can be used, and stay where they are when
    /// the one before is back.
    case destination = "dst"
    /// Whatever the listener's `stick` rules compute.
    case rules
}

extension Listener {
    /// Whether all its clients go to one server.
    public var sticksTogether: Bool { stick?.key == .destination }

    /// Whether it has one server and backups in TCP mode, so that all new sessions go to the first that is eligible.
    ///
    /// Deployment tools write this for a database with one writer.
    public var isActiveBackup: Bool {
        guard mode == .tcp, stick == nil, self[.useServer].isEmpty, servers.count > 1 else { return false }
        let backups: Int = servers.count(where: \.isBackup)
        return servers.count - backups <= 1 && (!allBackups || backups == 1)
    }

    /// Whether the cluster must move all of its sessions together.
    public var hasSingleWriter: Bool { sticksTogether || isActiveBackup }

    /// Whether it listens on every address of each node.
    public var hasWildcardBind: Bool { binds.contains(where: \.address.isUnspecified) }

    /// Gives persistence the size and expiry of the table that it shares with counters, as far as it can have them.
    public mutating func alignStickiness() {
        guard let table: CounterTableSettings = rules?.counterTable, let key: StickinessKey = stick?.key else { return }
        let shortest: Milliseconds = ConfigurationLimits.stickTableExpire.lowerBound
        stick = Stickiness(
            key,
            size: min(table.size, ConfigurationLimits.stickTableSize.upperBound),
            expire: key == .destination ? nil : table.expire.map { max($0, shortest) }
        )
    }
}
