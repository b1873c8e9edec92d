internal import ClusterModel
internal import LinuxIO
internal import Primitives
internal import Supervision

/// Announcements that are repeated while a node that may still answer for the same addresses is being powered off.
///
/// A machine whose agent hangs answers ARP as before, and whoever answers a question last has the client. An announcement
/// always wins (RFC 826 as Linux has it), so clients follow the other one for no longer than the time between two.
struct AddressContention {
    /// When the next announcement is due.
    var timer: EventLoop.Token?
    let began: Instant

    /// The time between announcements at first: what a client may lose when the other one gets an answer in.
    static let firstInterval: Duration = AnnouncementQueue.spacing
    /// For how long that lasts; most fences have ended by then.
    static let firstPart = Duration.seconds(20)
    /// The time between announcements after that: a fence that fails for hours must not flood a network for hours.
    static let laterInterval = Duration.seconds(1)

    func interval(now: Instant) -> Duration {
        now - began < Self.firstPart ? Self.firstInterval : Self.laterInterval
    }
}

extension AddressOperations {
    /// Begins or ends to repeat announcements of everything that is held.
    func keepAnnouncing(_ keeps: Bool) {
        guard keeps != (contention != nil) else { return }
        if keeps {
            contention = AddressContention(began: Clock.monotonic())
            contend()
        } else {
            loop.remove(contention?.timer)
            contention = nil
            // Whoever believed the other one last hears the truth now that it is gone.
            announceAgain()
        }
    }

    private func contend() {
        guard let contention else { return }
        for entry in held.values { queueAnnouncement(entry) }
        let now = Clock.monotonic()
        self.contention?.timer = loop.schedule(at: now + contention.interval(now: now)) { [weak self] in
            self?.contend()
        }
    }
}
