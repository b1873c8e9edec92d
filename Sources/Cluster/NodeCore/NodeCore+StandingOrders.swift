import Consensus
import Primitives
import Recovery
import ReplicatedState

/// Bans and moves of resources that end by themselves.
extension NodeCore {
    /// Begins to count orders that are new.
    ///
    /// What `isCurrent` means is said at ``TimedOrders/follow(_:isCurrent:now:wallClock:)``.
    mutating func followStandingOrders(isCurrent: Bool, now: Instant) {
        let timed = (state.standingOrders ?? []).filter { $0.lasts != nil }
        standingOrders.follow(
            timed.map { ($0, $0.begun, $0.lasts ?? 0) },
            isCurrent: isCurrent,
            now: now,
            wallClock: wallClock
        )
    }

    /// The leader ends an order whose time is over, one after the other.
    ///
    /// Only with nothing under way, so that an order which an operator has just given anew is not ended with the old one.
    mutating func endStandingOrders(now: Instant, into effects: inout [NodeEffect]) {
        nextOrderEnd = standingOrders.next(after: now)
        guard standingOrders.isAnyOver(at: now), leadsWithNothingUnderWay, appliedIndex == consensus.commitIndex,
            let first = state.standingOrders?.first(where: standingOrders.over(at: now).contains)
        else { return }
        proposeOwn(.clear(resource: first.resource, node: first.node), now: now, into: &effects)
    }
}
