import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore
import ResourceRunner
import StandbyChecks

/// Observes the resources that run here for their standbys, once for each request however often it is repeated.
final class HolderObservations {
    private enum Progress {
        case running
        /// The checker's queue was full, so the peer's next try begins it.
        case dropped
        case ended(AdminResponse)
    }

    /// One for each standby.
    private static let mostRemembered: Int = 32

    private let checker: StartChecker
    /// The oldest first.
    private var requests: [(id: Random128, progress: Locked<Progress>)] = []

    init(_ checker: StartChecker) { self.checker = checker }

    /// `job` is nil if the resource is not running here.
    func answer(
        _ request: ObservationRequest,
        id: Random128,
        job: @autoclosure () -> StartJob?,
        listeners: [Listener],
        proxy: ProxySupervisor,
        reply: @escaping AdminReply
    ) {
        switch requests.first(where: { $0.id == id })?.progress.withLock({ $0 }) {
        case .running?: return
        case .ended(let response)?: return reply(response)
        case .dropped?, nil: requests.removeAll { $0.id == id }
        }
        guard let job: StartJob = job() else {
            return reply(.failed(AdminFailure(.refused, "\(request.resource) is not running on this node")))
        }
        let progress: Locked<Progress> = Locked(.running)
        requests = requests.suffix(Self.mostRemembered - 1) + [(id, progress)]
        let observe: @Sendable (ExchangeReport?) -> Void = { [checker] report in
            var job: StartJob = job
            if let exchanges: [Exchange] = report?.exchanges, let address: IPAddress = job.resource.virtualAddress {
                job.clients = ListenerClients(of: address, among: listeners).addresses(in: exchanges)
            }
            let isQueued: Bool = checker.observe(job, for: request) { observation in
                progress.withLock { $0 = .ended(.startObservation(observation)) }
                reply(.startObservation(observation))
            }
            if !isQueued { progress.withLock { $0 = .dropped } }
        }
        let mayHaveClients: Bool = listeners.contains {
            $0.binds.contains { $0.address == job.resource.virtualAddress }
        }
        if !mayHaveClients || !proxy.ask(ExchangeQuestion(query: ListenerClients.query, answer: observe)) {
            observe(nil)
        }
    }
}
