import AdminAPI
import Balancing
import NodeCore
import Primitives
import ProxyControl
import RequestCore
import Supervision
import Synchronization

/// Computes forecasts from a copy of the core, because validating and scheduling would delay heartbeats.
final class ForecastWorker {
    /// The requests of peers that are being answered; a peer repeats its request while it waits.
    private final class Active: Sendable {
        let requests: Mutex<Set<Random128>> = Mutex([])
    }

    /// The most forecasts that wait for the thread.
    private static let capacity: Int = 16

    private let active: Active = Active()
    /// Started on first use.
    private lazy var worker: JobWorker? = try? JobWorker(name: "forecast", limit: Self.capacity)

    /// Replies with the forecast; `id` identifies a request that may be repeated.
    func answer(
        _ supposition: Supposition,
        core: NodeCore,
        health: [ListenerStatus] = [],
        id: Random128? = nil,
        reply: @escaping AdminReply
    ) {
        if let id, !active.requests.withLock({ $0.insert(id).inserted }) { return }
        let finish: AdminReply = { [active] response in
            if let id { active.requests.withLock { _ = $0.remove(id) } }
            reply(response)
        }
        let isTaken: Bool = offer {
            let down: [(String, Set<String>)] = health.map { ($0.name, Set($0.servers.filter(\.isOut).map(\.name))) }
            finish(ForecastAnswer(core: core, down: Dictionary(down) { $1 }).answer(supposition))
        }
        if !isTaken { finish(.failed(.busy)) }
    }

    /// Queues a job; false if too many wait.
    func offer(_ job: @escaping @Sendable () -> Void) -> Bool { worker?.offer(job) == true }
}

extension ServerReport {
    /// A server that drains only because of its node's standby still counts as healthy.
    fileprivate var isOut: Bool { status != .up && (status != .drain || node == .available) }
}
