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
    /// One for each standby.
    private static let mostRemembered: Int = 32

    private let checker: StartChecker
    /// The oldest first; a response is nil until the observation has ended.
    private var requests: [(id: Random128, response: Locked<AdminResponse?>)] = []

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
        if let known = requests.first(where: { $0.id == id }) {
            if let response: AdminResponse = known.response.withLock({ $0 }) { reply(response) }
            return
        }
        guard let job: StartJob = job() else {
            return reply(.failed(AdminFailure(.refused, "\(request.resource) is not running on this node")))
        }
        let stored: Locked<AdminResponse?> = Locked(nil)
        let clients: ListenerClients? = job.resource.virtualAddress.map { ListenerClients(of: $0, among: listeners) }
        let observe: @Sendable (ExchangeReport?) -> Bool = { [checker] report in
            var job: StartJob = job
            job.clients = clients?.addresses(in: report?.exchanges ?? []) ?? []
            return checker.observe(job, for: request) { observation in
                stored.withLock { $0 = .startObservation(observation) }
                reply(.startObservation(observation))
            }
        }
        let question: ExchangeQuestion = ExchangeQuestion(query: ListenerClients.query) { report in
            if observe(report) { return }
            let response: AdminResponse = .failed(AdminFailure(.refused, "too many observations are waiting"))
            stored.withLock { $0 = response }
            reply(response)
        }
        // Otherwise the peer's next try begins it.
        guard clients?.listeners.isEmpty == false && proxy.ask(question) || observe(nil) else { return }
        requests = requests.suffix(Self.mostRemembered - 1) + [(id, stored)]
    }
}
