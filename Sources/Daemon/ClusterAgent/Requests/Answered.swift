import AdminAPI
import Synchronization

/// Gives a waiting task its answer, and only the first one.
final class Answered: Sendable {
    private let continuation: Mutex<CheckedContinuation<AdminResponse, Never>?>

    init(_ continuation: CheckedContinuation<AdminResponse, Never>) { self.continuation = Mutex(continuation) }

    /// An agent that exits drops the requests that are still open.
    deinit {
        let text: String = "the agent stopped before the request completed"
        give(.failed(AdminFailure(.failed, text, remedy: "check its result with haven status")))
    }

    func give(_ response: AdminResponse) {
        let waiting = continuation.withLock { $0.take() }
        waiting?.resume(returning: response)
    }
}
