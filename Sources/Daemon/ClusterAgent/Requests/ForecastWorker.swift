import AdminAPI
import Balancing
import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore
import Supervision

/// Computes forecasts from a copy of the core, because validating and scheduling would delay heartbeats.
final class ForecastWorker {
    /// The most forecasts that wait for the thread.
    private static let capacity: Int = 16

    /// The requests of peers that are being answered; a peer repeats its request while it waits.
    private let active: Locked<Set<Random128>> = Locked([])
    /// Started on first use.
    private lazy var worker: JobWorker? = try? JobWorker(name: "forecast", limit: Self.capacity)

    /// Replies with the forecast; `id` identifies a request that may be repeated.
    func answer(
        _ supposition: Supposition,
        core: NodeCore,
        health: [ListenerStatus] = [],
        links: [LinkView] = [],
        id: Random128? = nil,
        reply: @escaping AdminReply
    ) {
        if let id, !active.withLock({ $0.insert(id).inserted }) { return }
        let finish: AdminReply = { [active] response in
            if let id { active.withLock { _ = $0.remove(id) } }
            reply(response)
        }
        let isTaken: Bool = offer {
            if supposition.checksSurvival == true {
                return finish(SurvivalSample(core: core, health: health, links: links).check.answer)
            }
            finish(
                ForecastAnswer(core: core, down: health.unusableServers(in: core.state.configuration)).answer(
                    supposition
                )
            )
        }
        if !isTaken { finish(.failed(.busy)) }
    }

    /// Queues a job; false if too many wait.
    func offer(_ job: @escaping @Sendable () -> Void) -> Bool { worker?.offer(job) == true }
}

extension [ListenerStatus] {
    /// The servers of each listener that could not take clients; a healthy replica could, once it is promoted.
    func unusableServers(in configuration: ClusterConfiguration) -> [String: Set<String>] {
        var result: [String: Set<String>] = [:]
        for status in self where status.servers.contains(where: \.isOut) {
            guard let listener: Listener = configuration.listener(named: status.name) else { continue }
            result[status.name] = Set(
                zip(listener.servers, status.servers).filter { $1.isOut && !$1.hasOtherRole(as: $0, in: listener) }.map(
                    \.1.name
                )
            )
        }
        return result
    }
}

extension ServerReport {
    /// A server that drains only because of its node's standby still counts as healthy.
    fileprivate var isOut: Bool { status != .up && (status != .drain || node == .available) }
}
