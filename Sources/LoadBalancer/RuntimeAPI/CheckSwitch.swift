public import LoadBalancerModel

/// `enable` or `disable` of `health` or `agent`.
public struct CheckSwitch: Hashable, Sendable {
    let isAgent: Bool
    let pauses: Bool

    /// The server with that check paused or resumed.
    ///
    /// As in HAProxy, disabling a check that the server does not have is no error.
    public func applied(to server: Server) throws(RuntimeError) -> Server {
        guard pauses || (isAgent ? server.agent != nil : server.check != nil) else {
            throw RuntimeError(
                "\(isAgent ? "Agent" : "Health check") was not configured on this server, cannot enable."
            )
        }
        var changed: Server = server
        if isAgent {
            changed.agent?.isPaused = pauses ? true : nil
        } else {
            changed.check?.isPaused = pauses ? true : nil
        }
        return changed
    }
}
