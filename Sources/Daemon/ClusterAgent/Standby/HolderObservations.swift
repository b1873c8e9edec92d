import AdminAPI
import Primitives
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
        let isTaken: Bool = checker.observe(job, for: request) { observation in
            stored.withLock { $0 = .startObservation(observation) }
            reply(.startObservation(observation))
        }
        // Otherwise the peer's next try begins it.
        if isTaken { requests = requests.suffix(Self.mostRemembered - 1) + [(id, stored)] }
    }
}
