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
    func logChange(of server: LiveServer, in pool: LiveListener, for readers: [Int32]) {
        if readers.isEmpty { return }
        let event: ServerEvent = ServerEvent(
            server: server,
            former: server.shown,
            sessions: threads.connections(to: server.id),
            queued: pool.isLimited ? threads.places.waiting(at: pool.id) : 0
        )
        logs.write(event.line(in: pool), for: readers)
    }

    /// `server` has not received the report yet.
    func logCheck(_ report: CheckReport, of server: LiveServer, in pool: LiveListener) {
        guard pool.planned.listener.accessLog?.logsHealthChecks == true, !isLeaving,
            let line: ServerEvent.Line = ServerEvent.check(report, of: server, in: pool.planned.listener)
        else { return }
        logs.write(line, for: eventReaders()[pool.planned.listener.name] ?? [])
    }

    /// For each pool, the listeners whose logs get its events: itself, and those that route to it.
    func eventReaders() -> [String: [Int32]] {
        var readers: [String: [Int32]] = [:]
        for live in listeners where logs.hasLog(live.id) {
            for pool in Set([live.planned.listener.name] + (live.planned.pools ?? [])) {
                readers[pool, default: []].append(live.id)
            }
        }
        return readers
    }

    /// Stops producing lines that no target and no operator reads.
    func expireLogFollowers(now: Instant) {
        guard let end: Instant = logs.followedUntil, now >= end else { return }
        logs.followedUntil = nil
        publish()
    }
}
