import AdminAPI
import LoadBalancerModel
import Primitives
import ProxyControl
import Readiness
import RuleLanguage

extension ListenerView {
    /// A listener for operators: its configuration with what the proxy says of it.
    ///
    /// - Parameters:
    ///   - listener: The configuration.
    ///   - known: What the proxy says; nil where it does not run or does not know the listener yet.
    ///   - failures: Places that cannot be listened on.
    ///   - now: Milliseconds since 1970.
    ///   - address: What the name of a server means on this node.
    ///   - isSpare: Whether a server's name has no address left for its slot.
    init(
        _ listener: Listener,
        _ known: ListenerStatus?,
        _ failures: [FailedBind],
        now: Int64,
        address: (String) -> IPAddress?,
        isSpare: (String) -> Bool = { _ in false }
    ) {
        self.init(name: listener.name, binds: listener.binds, mode: listener.mode)
        localBinds = listener.localBinds?.map(\.path)
        isPool = listener.isPool ? true : nil
        respondsItself = listener.respondsItself ? true : nil
        allBackups = listener.allBackups ? true : nil
        connections = known?.connections ?? 0
        totalConnections = known?.accepted ?? 0
        unannounced = known?.unannounced
        resetForMemory = known?.resetForMemory
        (droppedLogs, logFaults) = (known?.droppedLogs, known?.logFaults)
        waiting = known?.waiting
        queued = known?.queued
        failure = listener.fault(known, failures)?.reason
        servers = listener.servers.map { server in
            let report: ServerReport? = known?.servers.first { $0.name == server.name }
            var view = ServerView(server, report, now: now)
            if report?.hasOtherRole(as: server, in: listener) == true { view.isWithdrawn = true }
            guard let host = server.host else { return view }
            view.host = host
            if let address = HostQuery.text(for: server).flatMap(address) {
                view.endpoint = Endpoint(address: address, port: server.endpoint.port)
            } else if HostQuery.text(for: server).map(isSpare) == true {
                (view.reason, view.isWithdrawn) = ("its host name has no further address", true)
            } else {
                view.reason = "its host name does not resolve"
            }
            return view
        }
    }
}

extension Listener {
    /// Whether a service, a monitor URI or a rule answers requests without a server.
    fileprivate var respondsItself: Bool {
        if hasService || rules?.monitorURI != nil || rules?.redirects?.isEmpty == false { return true }
        return (rules?.httpRequest ?? []).contains { rule in
            // A rule that refuses some clients, such as a rate limit, leaves the others to the servers.
            let isConditional: Bool = rule.split(separator: " ").contains { $0 == "if" || $0 == "unless" }
            return ["redirect", "return"].contains(where: rule.hasPrefix)
                || (!isConditional && ["deny", "reject", "tarpit", "silent-drop"].contains(where: rule.hasPrefix))
        }
    }
}
