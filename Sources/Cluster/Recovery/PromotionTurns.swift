import ClusterModel
import Primitives
import Timing

/// How long an instance with newer data keeps the others of its clone from being promoted.
///
/// Each turn is bounded, so that its agent or a constraint can still rule that instance out.
struct PromotionTurns: Sendable {
    /// How far the instance has come; each phase has a time of its own.
    enum Phase: Sendable {
        /// It is due to start.
        case pending
        /// It runs, and its agent has set no score.
        case running
        /// Its agent offers it.
        case offered
    }

    private var turns: [ResourceName: (phase: Phase, since: Instant)] = [:]
    private var asked: Set<ResourceName> = []

    /// Whether the turn of an instance still lasts.
    mutating func lasts(_ instance: ResourceName, in phase: Phase, _ round: inout Round) -> Bool {
        asked.insert(instance)
        let since: Instant = turns[instance].flatMap { $0.phase == phase ? $0.since : nil } ?? round.now
        turns[instance] = (phase, since)
        return !round.isDue(since + (phase == .pending ? CoreTimes.bootWait : CoreTimes.promotionTurn))
    }

    /// Forgets the instances that this round has not asked about.
    mutating func endRound() {
        guard !turns.isEmpty else { return }
        turns = turns.filter { asked.contains($0.key) }
        asked = []
    }
}
