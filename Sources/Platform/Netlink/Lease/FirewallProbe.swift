internal import LinuxIO

/// Detects a reload of firewalld, by the table with which it drops new connections meanwhile.
public final class FirewallProbe {
    private var socket: FilterSocket?

    /// Opens no socket until it is used.
    public init() {}

    /// Whether a reload is under way; false if the ruleset cannot be read.
    public func isReloading() -> Bool {
        if socket == nil { socket = try? FilterSocket() }
        return (try? socket?.read(.foreignTable("firewalld_policy_drop")))?.isEmpty == false
    }
}
