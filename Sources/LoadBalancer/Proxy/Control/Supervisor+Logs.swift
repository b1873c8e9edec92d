import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl

/// `haven lb log`, and the events for syslog targets.
extension Supervisor {
    func logLines(_ query: LogLineQuery) -> LogLineReport {
        if query.follows, Swift.exchange(&logs.followedUntil, with: Clock.monotonic() + LogLimits.followLease) == nil {
            publish()
        }
        // No line has the number -1, for a listener that is not in the plan yet.
        let number: Int32? = query.listener.map { name in listeners.first { $0.planned.listener.name == name }?.id ?? -1
        }
        return RecentLines(logs.memory.recent, statuses: query.statuses, listener: number)
            .report(after: query.cursor, last: query.last)
    }

    /// `server` has its new condition, and still shows its former status.
    func logChange(of server: LiveServer, in pool: LiveListener) {
        let readers: [Int32] = logging(pool)
        if readers.isEmpty { return }
        let event: ServerEvent = ServerEvent(
            server: server,
            former: server.shown,
            sessions: threads.total { $0.value(.open, server: server.id) },
            queued: pool.isLimited ? threads.places.waiting(at: pool.id) : 0
        )
        logs.write(event.line(in: pool), for: readers)
    }

    /// The listeners whose logs get the events of `pool`: itself, and those that route to it.
    func logging(_ pool: LiveListener) -> [Int32] {
        let name: String = pool.planned.listener.name
        return listeners.indices.compactMap { (index: Int) -> Int32? in
            let number: Int32 = listeners[index].id
            guard logs.hasLog(number) else { return nil }
            return number == pool.id || listeners[index].planned.pools?.contains(name) == true ? number : nil
        }
    }

    /// Stops producing lines that no target and no operator reads.
    func expireLogFollowers(now: Instant) {
        guard let end: Instant = logs.followedUntil, now >= end else { return }
        logs.followedUntil = nil
        publish()
    }
}
