import AdminAPI
import LoadBalancerModel
import Primitives

/// Listeners and servers as text.
enum LoadBalancerText {
    /// A section for each node.
    static func text(_ report: LoadBalancerReport) -> String {
        (report.nodes.map { text($0) } + report.silent.map { "\($0) did not respond; see haven status" })
            .joined(separator: "\n")
    }

    /// `role` follows the node's name.
    static func text(_ view: LoadBalancerView, role: String = "") -> String {
        var lines = ["Seen by \(view.node)\(role)\(view.proxyRuns ? "" : ", whose proxy is NOT running")"]
        if let count = view.finishing {
            lines.append("  a previous haven-proxy is still draining \(StatusText.count(count, "connection"))")
        }
        lines += Self.lines(view.listeners.filter { view.serves?.contains($0.name) ?? true })
        if view.awaitsLeader == true {
            lines.append("  its agent has restarted and loads the current listeners once there is a leader")
        } else if view.listeners.isEmpty {
            lines.append("  no listeners; haven lb listener create adds one")
        }
        return TerminalText.joined(lines)
    }

    /// A line for each listener or pool, one for each pool that it routes to, and one for each of its servers.
    static func lines(_ listeners: [ListenerView]) -> [String] {
        let byName: [String: ListenerView] = Dictionary(listeners.map { ($0.name, $0) }) { first, _ in first }
        return listeners.flatMap { listener -> [String] in
            let routes: [String] = (listener.pools ?? []).map { name in
                "    routes to \(name)\(byName[name].map { ": \(serving($0))" } ?? "")"
            }
            return [head(listener)] + routes + listener.servers.map { "    \(line($0))" }
        }
    }

    private static func serving(_ listener: ListenerView) -> String {
        if listener.servers.isEmpty, listener.respondsItself == true { return "responds itself" }
        if !listener.servers.isEmpty, listener.servers.allSatisfy(isUnknown) {
            return StatusText.count(listener.servers.count, "server")
        }
        let count: Int = listener.servers.count(where: \.isServing)
        return "\(count) of \(StatusText.count(listener.servers.count, "server")) serve"
    }

    /// Whether no proxy has reported on a server.
    private static func isUnknown(_ server: ServerView) -> Bool { server.since == nil && server.reason == "unknown" }

    private static func head(_ listener: ListenerView) -> String {
        let isPool: Bool = listener.isPool == true
        let binds = (listener.binds.map(\.description) + (listener.localBinds ?? [])).joined(separator: ",")
        var head = "  \(listener.name) \(isPool ? "(pool)" : binds) \(listener.mode.rawValue): "
        if let failure = listener.failure { head += "NOT listening - \(failure); " }
        if isPool || !listener.servers.isEmpty || (listener.respondsItself == true && listener.pools == nil) {
            head += "\(serving(listener)), "
        } else if listener.pools == nil {
            head += "no servers, "
        }
        if listener.isOptional == true { head += "not critical, " }
        let connections: Int = isPool ? listener.servers.reduce(0) { $0 + $1.connections } : listener.connections
        head += StatusText.count(connections, "connection")
        if let count = listener.unannounced { head += ", \(count) closed for a missing PROXY header" }
        if let count = listener.resetForMemory { head += ", \(count) reset for lack of memory" }
        if let count = listener.droppedLogs {
            head += ", \(StatusText.count(Int(clamping: count), "log line")) dropped"
        }
        if let faults = listener.logFaults { head += " (\(faults.joined(separator: "; ")))" }
        if let waiting = listener.waiting, waiting > 0 { head += ", \(waiting) waiting for any server" }
        return head
    }

    private static func line(_ server: ServerView) -> String {
        var state =
            switch server.health {
            case .up: "UP"
            case .down: "DOWN"
            case .stopping: "stopping"
            case .unchecked: "not checked"
            }
        if isUnknown(server) { state = "UNKNOWN" }
        switch server.state {
        case .ready: break
        case .drain:
            let left = server.drainLeft.map { ", \(TimeText.duration($0)) left" } ?? ""
            state += " (drain\(left))"
        case .maint: state = "MAINT"
        }
        let name = server.host.map { "\($0) " } ?? ""
        var text = "\(server.name) \(server.path ?? "\(name)\(server.endpoint)"): \(state)"
        if let since = server.since { text += " for \(TimeText.duration(since))" }
        if !server.reason.isEmpty, !isUnknown(server) { text += ", \(server.reason)" }
        if server.isWriter == true { text += ", writer" }
        if server.isBackup { text += ", backup" }
        if server.weight != 1 { text += ", weight \(server.weight)" }
        text += ", \(StatusText.count(server.connections, "connection"))"
        if let limit = server.limit { text += ", \(server.places ?? 0) of \(limit) slots in use" }
        if let waiting = server.waiting, waiting > 0 { text += ", \(waiting) waiting" }
        return text
    }
}
