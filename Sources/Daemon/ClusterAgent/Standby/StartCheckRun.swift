import AdminAPI
import ClusterModel
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import ResourceRunner
import StandbyChecks

/// One start check of a standby: it reads the definition, asks the holder for its observation, and compares.
final class StartCheckRun {
    private enum Step: Sendable {
        case began(StartChecker.Pending)
        case ended(StartCheckSchedule.Outcome)
    }

    /// The request to the holder, and the wall-clock time of its first try.
    private typealias Query = (round: PeerRound, pending: StartChecker.Pending, sent: Int64)

    /// Longer than the timeouts of all its steps, which do not cover a read from a hung mount.
    private static let longestRun: Duration = .seconds(180)

    let subject: StartCheckSchedule.Subject
    private var deadline: Instant?
    private let checker: StartChecker
    private let links: PeerLinks
    private let steps: Locked<Step?> = Locked(nil)
    private var query: Query?

    init(_ subject: StartCheckSchedule.Subject, job: StartJob, checker: StartChecker, links: PeerLinks) {
        (self.subject, self.checker, self.links) = (subject, checker, links)
        let isTaken: Bool = checker.begin(job) { [steps] pending in steps.withLock { $0 = .began(pending) } }
        if !isTaken { end(StandbyVerdict(doubt: "its node is busy with other checks")) }
    }

    /// Takes a peer's response, if it belongs to this check.
    func take(_ response: AdminResponse, id: Random128, from peer: NodeID, named holder: NodeName) {
        guard query?.round.id == id, peer == subject.holder, let (_, pending, sent) = query.take() else { return }
        guard case .startObservation(let reference) = response else {
            return end(pending.verdict(without: "it is not running on \(holder), so nothing is compared"))
        }
        let window: ClosedRange<Int64> = sent...max(sent, Clock.wallMilliseconds())
        let isTaken: Bool = checker.compare(pending, with: reference, of: holder, window: window) {
            [steps] verdict, findings in
            steps.withLock { $0 = .ended(.init(verdict: verdict, findings: findings, isCompared: true)) }
        }
        if !isTaken { end(pending.verdict(without: "its node is busy with other checks")) }
    }

    /// Returns the outcome once there is one; a check that is no longer current waits for no holder.
    func advance(_ core: NodeCore, isCurrent: Bool, now: Instant) -> StartCheckSchedule.Outcome? {
        let holder: NodeName = core.nodeName(subject.holder)
        switch steps.withLock({ $0.take() }) {
        case .ended(let outcome)?: return outcome
        case .began(let pending)?:
            guard core.state.protocolLevel >= ObservationRequest.protocolLevel, let id = try? SystemRandom.random128()
            else { return .init(verdict: pending.verdict(without: "nodes are compared once all are upgraded")) }
            let request: AdminRequest = .observeStart(pending.request)
            let timeout: Duration = request.declaration.timeout(core.state.configuration.properties)
            let round: PeerRound = PeerRound(id: id, request, uid: 0, to: [subject.holder], now: now, timeout)
            query = (round, pending, Clock.wallMilliseconds())
        case nil: break
        }
        let end: Instant = deadline ?? now + Self.longestRun
        deadline = end
        if now >= end { return .init(verdict: StandbyVerdict(doubt: "its check is blocked, perhaps by a hung mount")) }
        guard let (round, pending, _) = query else { return nil }
        guard isCurrent, core.isHeard(subject.holder), !round.isOver(now: now) else {
            return .init(verdict: pending.verdict(without: "\(holder) does not answer, so nothing is compared"))
        }
        for node in query?.round.due(now: now) ?? [] {
            links.send(.request(round.id, round.request, uid: round.uid), to: node, now: now)
        }
        return nil
    }

    private func end(_ verdict: StandbyVerdict) { steps.withLock { $0 = .ended(.init(verdict: verdict)) } }
}
