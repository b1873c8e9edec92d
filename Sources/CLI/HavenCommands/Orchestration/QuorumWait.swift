import AdminAPI
import Primitives

/// Tells an operator who has declared nodes off whether that has worked.
struct QuorumWait {
    /// Long enough for an agent to restart on a new branch.
    private static let restartTimeout: Duration = .seconds(30)
    /// Long enough for an election.
    private static let electionTimeout: Duration = .seconds(3)

    let session: Session

    /// Waits for the quorum; only briefly if the status had asked for further nodes too.
    func report(after declared: [NodeName], isIncomplete: Bool = false) {
        let timeout: Duration = isIncomplete ? Self.electionTimeout : Self.restartTimeout
        let warnings: [String] = Polling.remainder(after: timeout, every: .milliseconds(100)) {
            (try? session.query(.quorumStatus))?.isQuorate == true
                ? [] : ["Warning: this node has no quorum yet; see haven quorum status"]
        }
        guard warnings.isEmpty else { return warnings.forEach(session.printError) }
        session.print(
            "the cluster has quorum" + (declared.isEmpty ? "" : " without \(declared.joined(separator: ", "))")
        )
    }
}
