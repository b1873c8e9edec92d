public import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives

/// What is new in a configuration: so a change of one server is a small entry of the log, whatever else there is.
public struct ConfigurationAmendment: Hashable, Codable, Sendable {
    /// All but the listeners; nil where none of it changed.
    public private(set) var rest: ClusterConfiguration?
    private var listeners: ListDifference<Listener>

    /// Compares two configurations.
    public init(from earlier: ClusterConfiguration, to later: ClusterConfiguration) {
        var (restBefore, rest) = (earlier, later)
        restBefore.listeners = []
        rest.listeners = []
        self.rest = rest == restBefore ? nil : rest
        listeners = ListDifference(from: earlier.listeners, to: later.listeners, name: \.name)
    }

    /// The later configuration; nil if this is no difference from that earlier one.
    public func applied(to earlier: ClusterConfiguration) -> ClusterConfiguration? {
        guard
            let listeners = listeners.applied(to: earlier.listeners, most: ConfigurationLimits.listeners)
        else { return nil }
        var later = rest ?? earlier
        later.listeners = listeners
        return later
    }
}
