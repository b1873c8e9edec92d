internal import ClusterModel
internal import LinuxIO
internal import Netlink
internal import Primitives
internal import Supervision

/// Bursts of gratuitous ARP packets and unsolicited neighbour advertisements.
extension AddressOperations {
    /// The shortest time between two bursts that link events cause.
    private static let burstSpacing: Duration = .milliseconds(50)

    /// The interval between the announcements after the first burst doubles within this range.
    private static let repeatIntervals: ClosedRange<Duration> = .seconds(2) ... .seconds(10)

    /// Announces an address for as long as it is held: a gateway that missed the burst may cache its entry for hours.
    func repeatAnnouncement(_ entry: HeldAddress, after interval: Duration = repeatIntervals.lowerBound) {
        entry.repeatTimer = loop.schedule(at: Clock.monotonic() + interval) { [weak self] in
            self?.announceIfActive(entry)
            self?.repeatAnnouncement(entry, after: min(interval * 2, Self.repeatIntervals.upperBound))
        }
    }

    /// Announces everything that is held again.
    func announceAgain() {
        for entry in held.values where entry.finishStart == nil { announce(entry, after: entry.virtual.announcements) }
    }

    /// Starts the burst again; a series of events shares one.
    func announceAfterLinkEvent(_ entry: HeldAddress) {
        let now: Instant = Clock.monotonic()
        if entry.lastBurst > now { return }
        entry.lastBurst = max(now, entry.lastBurst + Self.burstSpacing)
        announce(entry, after: entry.virtual.announcements.map { $0 + (entry.lastBurst - now) })
    }

    /// Replaces the burst under way by one with these delays.
    func announce(_ entry: HeldAddress, after delays: [Duration], completion: @escaping () -> Void = {}) {
        let now: Instant = Clock.monotonic()
        announce(entry, at: delays.map { now + $0 }[...], completion: completion)
    }

    /// Announces once, unless the address was suspended or dropped: another node may own it then.
    func announceIfActive(_ entry: HeldAddress) {
        guard isActive(entry), let binding = try? network.list().binding(of: entry.virtual.address),
            !binding.address.isTentative
        else { return }
        // One of several repetitions: the next one makes up for a failure.
        try? network.announce(entry.virtual.address, on: binding.link)
    }

    private func announce(_ entry: HeldAddress, at times: ArraySlice<Instant>, completion: @escaping () -> Void) {
        loop.remove(entry.timer.take())
        guard let time = times.first else { return completion() }
        entry.timer = loop.schedule(at: time) { [weak self] in
            self?.announceIfActive(entry)
            self?.announce(entry, at: times.dropFirst(), completion: completion)
        }
    }
}
