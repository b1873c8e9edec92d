import AdminAPI
import ClusterModel
import LinuxIO
import Primitives
import ReplicatedState

/// A standby that the leader ends when this process stops renewing it, for whatever reason.
final class TemporaryStandby {
    private static let renewalInterval: Duration = StandbyLimit.duration.duration / 5

    private let node: NodeName
    private let session: Session
    /// Nil while there is no limit to renew.
    private var nextRenewal: Instant?

    init(of node: NodeName, _ session: Session) { (self.node, self.session) = (node, session) }

    /// Sets the limit and then the standby; returns the agent's notes.
    func begin() throws(CommandFailure) -> [String] {
        // A cluster below protocol level 4 refuses the limit.
        if (try? session.perform(.limitStandby(node))) == nil {
            session.printError("note: if this test is interrupted, run: haven node unstandby \(node)")
        } else {
            nextRenewal = Clock.monotonic() + Self.renewalInterval
        }
        return try session.perform(.edit(.setStandby(nodes: [node], standby: true), expected: nil))
    }

    /// Renews the limit if that is due; after a failure, the next call tries again.
    func renew() {
        let now: Instant = Clock.monotonic()
        guard let due: Instant = nextRenewal, now >= due else { return }
        if (try? session.perform(.limitStandby(node))) != nil { nextRenewal = now + Self.renewalInterval }
    }

    func end() throws(CommandFailure) -> [String] {
        nextRenewal = nil
        return try session.perform(.edit(.setStandby(nodes: [node], standby: false), expected: nil))
    }
}
