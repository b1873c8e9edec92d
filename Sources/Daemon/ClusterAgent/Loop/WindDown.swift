import Primitives

/// Decides when an agent whose node has left may exit.
struct WindDown {
    enum Step: Equatable {
        case wait
        /// The proxy or the guard has not exited in time.
        case kill
        case exit
    }

    /// How many heartbeats announce the departure to a node that waits for it, since any one can be lost.
    static let departureHeartbeats: Int = 5

    private let earliestExit: Instant
    private let deadline: Instant

    /// `isAwaited` is whether another node waits for this one; `timeout` bounds the wait for the proxy and the guard.
    init(isAwaited: Bool, heartbeatInterval: Duration, timeout: Duration, now: Instant) {
        earliestExit = now + heartbeatInterval * (isAwaited ? Self.departureHeartbeats : 0)
        deadline = now + timeout
    }

    func step(childrenHaveExited: Bool, now: Instant) -> Step {
        guard childrenHaveExited else { return now >= deadline ? .kill : .wait }
        return now >= earliestExit ? .exit : .wait
    }
}
