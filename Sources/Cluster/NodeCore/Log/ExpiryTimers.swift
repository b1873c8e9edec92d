import ClusterModel
import Primitives
import Recovery
import ReplicatedState

/// Times what operators requested for a limited period: server drains, temporary bans and moves, and standbys.
///
/// Every node runs these timers, so that any leader can end a request on time. `TimedOrders` explains the clocks and
/// `isCurrent`.
struct ExpiryTimers: Sendable {
    private(set) var drains: DrainWatch = DrainWatch()
    /// Temporary bans and moves.
    private(set) var bans: TimedOrders<StandingOrder> = TimedOrders()
    private var standbys: TimedOrders<StandbyLimit> = TimedOrders()
    private var nextStandbyExpiry: Instant?
    private var nextDrainExpiry: Instant?
    private var nextBanExpiry: Instant?

    /// The first expiry after the last poll.
    ///
    /// An expired timer sets no deadline: it is polled after every input.
    var deadline: Instant? { .earlier(nextDrainExpiry, .earlier(nextBanExpiry, nextStandbyExpiry)) }

    mutating func trackDrains(in configuration: ClusterConfiguration, isCurrent: Bool, now: Instant, wallClock: Int64) {
        drains.follow(configuration, isCurrent: isCurrent, now: now, wallClock: wallClock)
    }

    mutating func trackBans(_ all: [StandingOrder]?, isCurrent: Bool, now: Instant, wallClock: Int64) {
        let timed: [(order: StandingOrder, begun: Int64, lasts: Milliseconds)] = (all ?? []).compactMap { ban in
            ban.lasts.map { (ban, ban.begun, $0) }
        }
        bans.follow(timed, isCurrent: isCurrent, now: now, wallClock: wallClock)
    }

    /// A limit is short, so a node that learns of it late counts all of it instead of trusting wall clocks.
    mutating func trackStandbys(_ limits: [StandbyLimit]?, now: Instant) {
        standbys.follow((limits ?? []).map { ($0, 0, StandbyLimit.duration) }, isCurrent: true, now: now, wallClock: 0)
    }

    /// Updates the deadline and returns an expired standby limit, if any.
    mutating func pollStandbys(now: Instant) -> StandbyLimit? {
        nextStandbyExpiry = standbys.next(after: now)
        return standbys.isAnyOver(at: now) ? standbys.over(at: now).min { $0.node < $1.node } : nil
    }

    /// Updates the deadline and returns whether a drain has expired.
    mutating func pollDrains(now: Instant) -> Bool {
        nextDrainExpiry = drains.next(after: now)
        return drains.isAnyOver(at: now)
    }

    /// Updates the deadline and returns whether a ban or move has expired.
    mutating func pollBans(now: Instant) -> Bool {
        nextBanExpiry = bans.next(after: now)
        return bans.isAnyOver(at: now)
    }

    /// The change that clears the first expired ban or move; nil if none has expired.
    func clearingFirstExpired(of all: [StandingOrder]?, now: Instant) -> Change? {
        all?.first(where: bans.over(at: now).contains).map { .clear(resource: $0.resource, node: $0.node) }
    }
}
