import Balancing

/// The output of `show servers state`.
extension ProxyStatistics {
    private static let stateHeader: String = """
        1
        # be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight \
        srv_time_since_last_change srv_check_status srv_check_result srv_check_health srv_check_state srv_agent_state \
        bk_f_forced_id srv_f_forced_id srv_fqdn srv_port srvrecord srv_use_ssl srv_check_port srv_check_addr \
        srv_agent_addr srv_agent_port

        """

    /// The servers of the listener with this `iid`, or of all, in version 1 of HAProxy's format.
    public func serversState(of id: Int? = nil) -> [UInt8] {
        var bytes: [UInt8] = Array(Self.stateHeader.utf8)
        for listener in listeners where id == nil || id == listener.id {
            for server in listener.servers { bytes.write(stateOf: server, in: listener) }
        }
        return bytes
    }
}

extension [UInt8] {
    fileprivate mutating func write(stateOf server: StatisticsRow, in listener: ListenerStatistics) {
        let details: ServerDetails = server.details ?? ServerDetails()
        let result: CheckResult? = server.checkResult
        // HAProxy's check flags: configured 2, enabled 4, paused 8, agent 16.
        func checkState(isPaused: Bool) -> Int64 { (isPaused ? 2 : 6) + (server.state == .maint ? 8 : 0) }
        word(Int64(listener.id))
        word(listener.name)
        word(server[.serverID] ?? 0)
        word(server.name)
        word(details.address)
        word(server.state.operationalState)
        word(server.state == .maint ? 1 : details.isDraining ? 8 : 0)
        word(server[.userWeight] ?? 0)
        word(Int64(details.initialWeight))
        word(server[.lastChange] ?? 0)
        word(result?.number ?? 1)
        word(result.map { $0 == .conditionallyPassed ? 4 : $0.isPass ? 3 : 2 } ?? 0)
        word(server[.checkHealth] ?? 0)
        word(details.isChecked ? checkState(isPaused: details.isCheckPaused) : 0)
        word(details.agentPort != 0 ? checkState(isPaused: details.isAgentPaused) + 16 : 0)
        write("0 0 ")
        word(details.host)
        word(Int64(details.port))
        write(details.usesTLS ? "- 1 " : "- 0 ")
        word(Int64(details.checkPort))
        word(details.checkAddress)
        write("- ")
        write(Int64(details.agentPort))
        write(ascii: "\n")
    }

    private mutating func word(_ number: Int64) {
        write(number)
        write(ascii: " ")
    }

    private mutating func word(_ text: String?) {
        write(line: text ?? "-")
        write(ascii: " ")
    }
}

extension ServerStatus {
    /// HAProxy's `srv_op_state`: stopped, running or stopping.
    fileprivate var operationalState: Int64 {
        switch self {
        case .down, .maint: 0
        case .up, .drain: 2
        case .stopping: 3
        }
    }
}
