import ClusterModel
import Consensus
import Primitives
import ReplicatedState

/// Decides how long one half of an even split lets the other half go first (RULE 4.3-a).
///
/// A half that can serve precedes one that cannot. Between equals, the site's delays decide if they can, and
/// otherwise `HalfRank` does.
struct FenceRace {
    /// This half's share of `priority-fencing-delay`.
    let priorityDelay: Duration
    /// The site's delays before each half fences, in milliseconds; nil for a half that cannot fence the other.
    private let ownDelay: ClosedRange<Int64>?
    private let otherDelay: ClosedRange<Int64>?

    init(targets: [NodeID], voters: [NodeID], state: ClusterState, wallClock: Int64) {
        let lead: Int = state.fencingPriorities.reduce(0) { $0 + (targets.contains($1.key) ? -$1.value : $1.value) }
        let configured: Duration = state.configuration.properties.priorityFencingDelay?.duration ?? .zero
        func delay(toFence nodes: [NodeID], adding extra: Duration) -> ClosedRange<Int64>? {
            var (least, most): (Int64, Int64) = (0, 0)
            for node in nodes {
                var plan: FencingPlan = state.fencingPlan(for: node, at: wallClock)
                guard FenceRefusal(node, plan: plan, state.configuration) == nil else { return nil }
                plan.delay = extra
                (least, most) = (max(least, plan.delayRange.lowerBound), max(most, plan.delayRange.upperBound))
            }
            return least...most
        }
        priorityDelay = lead < 0 ? configured : .zero
        ownDelay = delay(toFence: targets, adding: priorityDelay)
        otherDelay = delay(toFence: voters.filter { !targets.contains($0) }, adding: lead > 0 ? configured : .zero)
    }

    /// The wait in addition to the grace and the site's delays; `slack` is how late an earlier half may begin.
    func wait(rank: HalfRank, canServe: Bool, slack: Duration) -> Duration {
        guard let ownDelay, let otherDelay else { return .zero }
        let delays: RaceDelays = RaceDelays(ownDelay, otherDelay)
        let gap: Duration = delays.decideOrder ? .zero : delays.addedGap + slack
        let follows: Bool = delays.decideOrder && ownDelay.lowerBound >= otherDelay.upperBound
        let longest: Duration = gap * HalfRank.last.rawValue + .milliseconds(delays.longest) + slack * 2
        return gap * rank.rawValue + (follows ? slack : .zero)
            + (canServe ? .zero : longest + FencingPlan.defaultRaceGap)
    }
}
