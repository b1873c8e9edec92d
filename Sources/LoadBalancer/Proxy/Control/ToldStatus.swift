import ProxyControl

/// What one agent was told of each listener, so that thousands of them cost little while nothing happens.
struct ToldStatus {
    /// By the last whole reading.
    private var last: [String: ListenerStatus] = [:]
    /// By the present one, so far.
    private var present: [String: ListenerStatus] = [:]

    /// Leaves out what the agent knows.
    mutating func shorten(_ status: ProxyStatus, _ query: StatusQuery) -> ProxyStatus {
        guard let memory = query.memory else { return status }
        if query.from == nil { present = [:] }
        var status = status
        for listener in status.listeners { present[listener.name] = listener }
        if memory == .goesOn {
            status.names = status.listeners.map(\.name)
            status.listeners.removeAll { last[$0.name] == $0 }
        }
        if status.next == nil { (last, present) = (present, [:]) }
        return status
    }
}
