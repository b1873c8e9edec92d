import ClusterModel
import NodeCore
import Primitives
import ReplicatedState

/// Watchdogs of machines: fed while there is a lease, by a guard that needs no agent for it.
extension ClusterSimulator {
    /// The machine's lease is another: the first one of a power-up arms the watchdog.
    mutating func feedWatchdog(_ index: Int, until end: Instant?) {
        guard let time = options.configuration.properties.watchdog else { return }
        let host = hosts[index]
        host.watchdog.fedUntil = end.map { host.clock.trueTime(of: $0) } ?? min(host.watchdog.fedUntil, now)
        guard end != nil else { return }
        if !host.watchdog.isArmed {
            host.watchdog.isArmed = true
            queue.insert(.starves(index, host.watchdog.number), at: host.watchdog.fedUntil + time.duration.nanoseconds)
        }
        let incarnation = host.disk.incarnation
        guard host.watchdog.toldTo != incarnation else { return }
        host.watchdog.toldTo = incarnation
        let armed = ArmedWatchdog(time: time, version: host.knownVersion)
        queue.insert(.tell(index, incarnation, .watchdog(armed)), at: now + 100_000_000)
    }

    /// The machine is reset if nobody has fed the watchdog for its time.
    mutating func starve(_ index: Int, _ number: Int) {
        let host = hosts[index]
        guard host.watchdog.isArmed, host.watchdog.number == number,
            let time = options.configuration.properties.watchdog?.duration.nanoseconds
        else { return }
        if host.watchdog.fedUntil + time > now {
            return queue.insert(.starves(index, number), at: host.watchdog.fedUntil + time)
        }
        // A guard that was held up between looking at the lease and feeding feeds once more.
        if !host.watchdog.wasFedLate, random.hits(perMille: 250) {
            host.watchdog.wasFedLate = true
            return queue.insert(.starves(index, number), at: now + Int64.random(in: 0..<time, using: &random))
        }
        note(index, "is reset by its watchdog")
        powerOff(host.id)
        let boots = now + Int64.random(in: options.bootDelay, using: &random)
        queue.insert(.boot(index), at: boots)
        controllersRestAt = max(controllersRestAt, boots)
    }
}

extension SimulatedHost {
    /// The machine's watchdog.
    struct Watchdog: Sendable {
        var isArmed = false
        /// Which arming this is: what was planned for an earlier one is void.
        var number = 0
        /// The end of the newest lease.
        var fedUntil: TrueTime = 0
        /// Whether it was fed after that.
        var wasFedLate = false
        /// The start of the agent that knows of it.
        var toldTo: Incarnation = 0

        /// It rests, or the machine lost its power.
        mutating func end() { self = Watchdog(number: number + 1) }

        private init(number: Int) { self.number = number }

        init() {}
    }
}
