import AdminAPI
import AdminIO
import ClusterModel
import LinuxIO
import Primitives
import ReplicatedState

/// One reading of the cluster for `haven status --check` and `--watch`, which never fails and never hangs.
struct StatusReading {
    /// Nil if the agent did not answer.
    let status: StatusView?
    let health: ClusterHealth

    init(_ session: Session, timeout: Duration) {
        let bounded: Session = session.bounded(by: timeout)
        do throws(CommandFailure) {
            let view: StatusView = try bounded.status()
            status = view
            health = ClusterHealth(Self.asClientsSeeIt(view, bounded))
        } catch {
            status = nil
            // The advice after the first clause is for someone at a prompt.
            health = ClusterHealth(unknown: String(error.message.prefix { $0 != ";" }))
        }
    }

    /// Replaces the leader's view of each listener with that of the proxy that gets its clients.
    static func asClientsSeeIt(_ status: StatusView, _ session: Session) -> StatusView {
        guard status.quorum.isQuorate else { return status }
        let known: LoadBalancerView = LoadBalancerView(
            node: status.answeredBy,
            proxyRuns: true,
            listeners: status.listeners
        )
        let serving: ServingNodes = ServingNodes(known)
        var views: [String: [ListenerView]] = [:]
        var result: StatusView = status
        for node in serving.nodes {
            let names: Set<String> = Set(serving.listeners(on: node))
            // A holder that is offline is a problem of its own.
            guard !names.isEmpty, status.nodes.contains(where: { $0.name == node && $0.state == .online }) else {
                continue
            }
            let listeners: [ListenerView]? =
                node == status.answeredBy
                ? status.listeners : try? session.proxyView(nil, on: node == status.localNode ? nil : node).listeners
            if listeners == nil {
                result.add([Finding(.agentFault, node: node, "\(node) did not report the state of its listeners")])
            }
            for listener in listeners ?? [] where names.contains(listener.name) {
                views[listener.name, default: []].append(listener)
            }
        }
        result.listeners = status.listeners.map { ListenerView.worst(of: views[$0.name] ?? []) ?? $0 }
        return result
    }
}

extension Session {
    /// A session whose requests together wait no longer than `timeout`, rounded up to a second.
    func bounded(by timeout: Duration) -> Session {
        guard let sendWithin else { return self }
        let deadline: Instant = Clock.monotonic() + timeout
        var session: Session = self
        session.send = { request throws(AdminClientError) in
            let left: Int64 = (deadline - Clock.monotonic()).milliseconds
            guard left > 0 else { throw .timeout(seconds: Int(timeout.milliseconds / 1000)) }
            return try sendWithin(request, Int((left + 999) / 1000))
        }
        return session
    }
}
