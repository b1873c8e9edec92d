import AdminAPI
import ClusterModel
import Consensus
import LinuxIO
import LoadBalancerModel
import NodeCore
import Primitives
import ProxyControl
import Recovery
import ReplicatedState
import RequestCore

/// Answers queries about this node's proxy.
struct LoadBalancerQueries {
    let core: NodeCore
    let proxy: ProxySupervisor

    /// The listeners as the proxy reports them, with the time left of each drain.
    func listeners() -> [ListenerView] {
        var views: [ListenerView] = proxy.listenerViews(core.state.configuration)
        ListenerView.addVirtualIPs(to: &views, state: core.state)
        if !proxy.isRunning {
            for index in views.indices where views[index].isPool != true {
                views[index].failure = "haven-proxy is not running"
            }
        }
        let now: Instant = Clock.monotonic()
        for (drained, _) in core.state.configuration.drains {
            guard let listener = views.firstIndex(where: { $0.name == drained.listener }),
                let server = views[listener].servers.firstIndex(where: { $0.name == drained.server })
            else { continue }
            let left: Duration? = core.drains.left(listener: drained.listener, server: drained.server, now: now)
            views[listener].servers[server].drainLeft = left.map { Milliseconds($0.milliseconds) }
        }
        return views
    }

    /// This node's part of `haven lb status`, for one listener with its pools, or for all.
    func status(_ listener: String?) -> AdminResponse {
        if let failure = failure(ifUnknown: listener) { return .failed(failure) }
        let all: [ListenerView] = listeners()
        let pools: [String] = all.first { $0.name == listener }?.pools ?? []
        let views: [ListenerView] =
            all.filter { listener == nil || $0.name == listener } + all.filter { pools.contains($0.name) }
        var view: LoadBalancerView = LoadBalancerView(node: node, proxyRuns: proxy.isRunning, listeners: views)
        view.finishing = proxy.finishing
        view.awaitsLeader = core.awaitsLogReplay ? true : nil
        return .loadBalancer(LoadBalancerReport(nodes: [view]))
    }

    /// Asks the proxy for its latest exchanges, for `haven lb why`.
    func exchanges(_ listener: String?, last: Int, reply: @escaping AdminReply) {
        if let failure = failure(ifUnknown: listener) { return reply(.failed(failure)) }
        let text: String = "haven-proxy on \(node) does not respond"
        let failure: AdminFailure = AdminFailure(.failed, text, remedy: "see haven lb status")
        let query: ExchangeQuery = ExchangeQuery(listener: listener, last: last)
        let request: ExchangeQuestion = ExchangeQuestion(query: query) { [node] report in
            guard let report else { return reply(.failed(failure)) }
            reply(.exchanges(ExchangesView(node: node, report, now: Clock.wallMilliseconds())))
        }
        if !proxy.ask(request) { reply(.failed(failure)) }
    }

    /// Asks the proxy for recent access log lines, for `haven lb log`.
    func accessLog(_ request: LogLineQuery, reply: @escaping AdminReply) {
        if let failure = failure(ifUnknown: request.listener) { return reply(.failed(failure)) }
        let text: String = "haven-proxy on \(node) does not respond, or is being upgraded"
        let failure: AdminFailure = AdminFailure(.failed, text, remedy: "see haven lb status")
        let pending: ProxyRequests.Request = ProxyRequests.Request {
            try $0.logLines(request, deadline: $1)
        } reply: { [node] (report: LogLineReport?) in
            guard let report else { return reply(.failed(failure)) }
            var view: AccessLogView = AccessLogView(node: node, lines: report.lines, cursor: report.cursor)
            (view.skipped, view.hasMore) = (report.skipped, report.hasMore)
            reply(.accessLog(view))
        }
        if !proxy.ask(pending) { reply(.failed(failure)) }
    }

    private var node: NodeName { core.state.configuration.node(core.id)?.name ?? "" }

    private func failure(ifUnknown listener: String?) -> AdminFailure? {
        guard let listener, core.state.configuration.listener(named: listener) == nil else { return nil }
        let isCatchingUp: Bool = core.consensus.leader != nil && !core.hasReplayedLog
        guard core.awaitsLogReplay || isCatchingUp else { return .noListener(listener, core) }
        let text: String = "\(node) has restarted and loads its listeners once there is a leader"
        return AdminFailure(.noQuorum, text, remedy: "see haven quorum status")
    }
}
