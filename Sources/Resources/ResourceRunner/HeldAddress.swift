internal import ClusterModel
internal import Netlink
internal import Primitives
internal import Recovery
internal import Supervision

/// A virtual IP that was started on this node.
final class HeldAddress {
    let virtual: VirtualIP
    /// Its interface, as last seen.
    var link: Link
    /// Whether the interface was down, gone or without carrier since the address was last seen working.
    ///
    /// The kernel and network managers remove addresses then, which is no failure of the resource.
    var hadOutage: Bool = false
    /// Whether it was removed, or its interface was set down, so that the kernel has dropped its routes.
    var hasLostRoutes: Bool = false
    /// The next announcement, or the next check of an IPv6 address that is starting.
    var timer: EventLoop.Token?
    /// When the latest burst that a link event caused begins.
    var lastBurst: Instant = .zero
    /// Ends a start that waits for an IPv6 address to become usable or for its announcements.
    var finishStart: ((OperationOutcome) -> Void)?
    /// The time limit of that start.
    var startTimer: EventLoop.Token?
    /// The next periodic announcement.
    var repeatTimer: EventLoop.Token?
    /// The number of packets that have announced it.
    var announcedPackets: Int = 0
    /// When another program removed the address, within `removalWindow`.
    private var removals: [Instant] = []

    /// How often the address is restored within `removalWindow` before that counts as a failure.
    static let mostRemovals: Int = 10
    private static let removalWindow: Duration = .seconds(30)

    init(_ virtual: VirtualIP, on link: Link) {
        self.virtual = virtual
        self.link = link
    }

    /// Records a removal from a working link, and returns whether to add the address again.
    func admitRemoval(now: Instant) -> Bool {
        removals = removals.filter { now - $0 < Self.removalWindow }.suffix(Self.mostRemovals) + [now]
        return removals.count <= Self.mostRemovals
    }
}

extension VirtualIP {
    /// IPaddr2's defaults, which apply when only one of `arp_count` and `arp_interval` is set.
    private static let defaultARPCount: Int = 5
    private static let defaultARPInterval: Duration = .milliseconds(200)

    /// When announcements are sent after a start or a link event.
    var announcements: [Duration] {
        guard options?.arpCount != nil || options?.arpInterval != nil else { return AddressOperations.announcements }
        return announcements(count: options?.arpCount ?? Self.defaultARPCount)
    }

    /// The number of `Announcement.frames`.
    var packetsPerAnnouncement: Int { address.family == .v4 ? 2 : 1 }

    /// Repetitions that have to wait are merged, unless their number is configured.
    var mostQueuedPackets: Int {
        packetsPerAnnouncement * max(1, options?.arpCount ?? 0, options?.arpRefreshCount ?? 0)
    }

    /// Whether announcements are repeated periodically; `arp_count_refresh` replaces that.
    var repeatsAnnouncements: Bool { options?.arpRefreshCount == nil && !announcements.isEmpty }

    /// When announcements are sent after a monitor.
    var refreshAnnouncements: [Duration] { announcements(count: options?.arpRefreshCount ?? 0) }

    private func announcements(count: Int) -> [Duration] {
        (0..<max(0, count)).map { (options?.arpInterval?.duration ?? Self.defaultARPInterval) * $0 }
    }
}
