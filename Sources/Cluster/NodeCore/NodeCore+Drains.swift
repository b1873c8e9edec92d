import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// Drains of load-balanced servers that end by themselves.
extension NodeCore {
    /// Begins to count drains that are new.
    ///
    /// What `isCurrent` means is said at ``DrainWatch/follow(_:isCurrent:now:wallClock:)``.
    mutating func followDrains(isCurrent: Bool, now: Instant) {
        drains.follow(state.configuration, isCurrent: isCurrent, now: now, wallClock: wallClock)
    }

    /// The leader ends drains whose time is over: one entry for all nodes.
    ///
    /// Only with nothing under way, so that it is neither proposed twice nor in the way of an operator's change.
    mutating func endDrains(now: Instant, into effects: inout [NodeEffect]) {
        nextDrain = drains.next(after: now)
        guard drains.isAnyOver(at: now), leadsWithNothingUnderWay, appliedIndex == consensus.commitIndex else { return }
        let change = Change.configure(expected: state.version, state.configuration.ending(drains.over(at: now)))
        proposeOwn(change, now: now, into: &effects)
    }
}
