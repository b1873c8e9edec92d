import ClusterModel
public import Primitives

/// A watchdog that resets its machine once the node has had no lease for long enough.
public struct ArmedWatchdog: Hashable, Codable, Sendable {
    /// After how long without being fed it resets the machine.
    public var time: Milliseconds
    /// The configuration for which it was armed.
    public var version: ConfigurationVersion

    /// States both.
    public init(time: Milliseconds, version: ConfigurationVersion) {
        self.time = time
        self.version = version
    }
}

/// The watchdog that a start of a node said it had armed.
public struct WatchdogRecord: Hashable, Codable, Sendable {
    /// The start of the node's agent.
    public var incarnation: Incarnation
    /// See ``ArmedWatchdog/time``.
    public var time: Milliseconds

    /// States both.
    public init(incarnation: Incarnation, time: Milliseconds) {
        self.incarnation = incarnation
        self.time = time
    }
}

/// What the log says of watchdogs: a lost node cannot say any more that its own was armed.
extension ClusterState {
    /// Whether a watchdog was armed for what the configuration still says.
    ///
    /// One that was armed for earlier settings may have been put to rest since.
    public func counts(_ watchdog: ArmedWatchdog) -> Bool {
        configuration.properties.selfFence == .watchdog && watchdog.version >= watchdogVersion ?? 0
    }

    /// The watchdog that certainly resets that start of a node when it has no lease any more, or a later one with all that
    /// earlier ones have left running; nil for none.
    public func watchdog(of node: NodeID, _ incarnation: Incarnation) -> WatchdogRecord? {
        guard let known = watchdogs?[node], known.incarnation >= incarnation,
            configuration.node(node)?.watchdogFailed != true
        else { return nil }
        return known
    }

    /// Whether nothing could prove that a node is off: no fence device that is in use, and no watchdog of that start of it, or
    /// (nil) of the newest that the log knows of.
    public func lacksFencing(_ node: NodeID, _ incarnation: Incarnation? = nil) -> Bool {
        guard configuration.node(node) != nil else { return true }
        let start = incarnation ?? incarnations[node, default: 0]
        return watchdog(of: node, start) == nil && usableLevels(for: node).isEmpty
    }

    mutating func note(_ watchdog: ArmedWatchdog?, of node: NodeID, _ incarnation: Incarnation) {
        var known = watchdogs ?? [:]
        if let watchdog, counts(watchdog), configuration.node(node) != nil {
            known[node] = WatchdogRecord(incarnation: incarnation, time: watchdog.time)
        } else {
            known[node] = nil
        }
        watchdogs = known.isEmpty ? nil : known
    }

    /// Other settings: what is armed by now its nodes have to say anew.
    mutating func forgetWatchdogs() {
        watchdogs = nil
        watchdogVersion = version
    }
}
