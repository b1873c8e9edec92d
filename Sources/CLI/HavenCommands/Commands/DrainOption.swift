import AdminAPI
import ArgumentParser

/// `--now`, for commands that stop resources.
struct DrainOption: ParsableArguments {
    @Flag(help: "Do not wait for requests in flight (see the drain-timeout property).")
    var now: Bool = false

    /// Tells the leader to skip the drain; call it before the request that causes the stop.
    func apply(to scope: DrainScope, _ session: Session) {
        if now { session.skipDrain(of: scope) }
    }
}

extension Session {
    /// A failure here does not end the command: an older agent does not drain, and the main request reports the rest.
    func skipDrain(of scope: DrainScope) { _ = try? send(.skipDrain(scope)) }
}
