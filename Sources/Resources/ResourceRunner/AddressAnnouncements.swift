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
            self?.queueAnnouncement(entry, isPeriodic: true)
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

    /// Sends the first packet at once, because the neighbours still have another hardware address.
    func announceMove(_ entry: HeldAddress) throws(SystemError) {
        guard !entry.virtual.announcements.isEmpty else { return }
        _ = try network.prober.announce(entry.virtual.address, on: entry.link, sequence: 0, isMove: true)
        entry.announcedPackets = 1
        // The addresses that move with this one go first.
        queueAnnouncement(entry, sent: 1, after: Self.burstSpacing)
    }

    /// Records the link of an active address; a new hardware address is a move for the neighbours.
    func rebind(_ entry: HeldAddress, to link: Link) {
        let hasMoved: Bool = exchange(&entry.link, with: link).hardwareAddress != link.hardwareAddress
        // The burst that follows makes up for a failure.
        if hasMoved, entry.finishStart == nil { try? announceMove(entry) }
    }

    /// Announces an address once, when its turn comes.
    func queueAnnouncement(_ entry: HeldAddress, isPeriodic: Bool = false, sent: Int = 0, after delay: Duration = .zero)
    {
        let (link, packets): (UInt32, Int) = (entry.link.index, entry.virtual.packetsPerAnnouncement - sent)
        if announcementQueues[link] == nil {
            loop.schedule(at: Clock.monotonic() + delay) { [weak self] in self?.announceNext(on: link) }
        }
        announcementQueues[link, default: AnnouncementQueue()]
            .add(
                entry.virtual.address,
                packets: packets,
                limit: entry.virtual.mostQueuedPackets,
                isPeriodic: isPeriodic
            )
    }

    private func announceNext(on link: UInt32) {
        while let address: IPAddress = announcementQueues[link]?.next {
            // Another node may own an address that was suspended or dropped. A later repetition makes up for a failure.
            guard let entry: HeldAddress = held.values.first(where: { $0.virtual.address == address }), isActive(entry),
                let binding = try? network.list().binding(of: address), !binding.address.isTentative,
                let isSent: Bool = try? network.prober
                    .announce(address, on: binding.link, sequence: entry.announcedPackets, isMove: false)
            else {
                announcementQueues[link]?.advance()
                continue
            }
            if isSent {
                entry.announcedPackets += 1
                announcementQueues[link]?.advance()
            }
            let time: Instant = Clock.monotonic() + AnnouncementQueue.spacing
            loop.schedule(at: time) { [weak self] in self?.announceNext(on: link) }
            return
        }
        announcementQueues[link] = nil
    }

    private func announce(_ entry: HeldAddress, at times: ArraySlice<Instant>, completion: @escaping () -> Void) {
        loop.remove(entry.timer.take())
        guard let time = times.first else { return completion() }
        entry.timer = loop.schedule(at: time) { [weak self] in
            self?.queueAnnouncement(entry)
            self?.announce(entry, at: times.dropFirst(), completion: completion)
        }
    }
}
