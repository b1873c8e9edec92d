import Primitives

/// One look at all resources.
struct Pass {
    let now: Instant
    var checks: Int
    private(set) var starts: Int
    private(set) var addressStarts: Int = 0
    /// When the occupied stop slots become free.
    private var stopSlots: [Instant] = []
    private(set) var deadline: Instant?

    init(now: Instant, checks: Int, starts: Int) {
        self.now = now
        self.checks = checks
        self.starts = starts
    }

    mutating func countStart(isOnAddressPath: Bool) {
        if isOnAddressPath { addressStarts += 1 } else { starts += 1 }
    }

    mutating func countStop(_ cell: ResourceCell) {
        if let end: Instant = cell.operation?.slotEnd, now < end { stopSlots.append(end) }
    }

    /// If no slot is free, asks for another pass when the first one is.
    mutating func hasStopSlot() -> Bool {
        stopSlots.count < ExecutorLimits.concurrentStops || isDue(stopSlots.min() ?? now)
    }

    /// Whether that moment has come; if not, asks for another look then.
    mutating func isDue(_ time: Instant) -> Bool {
        if now >= time { return true }
        deadline = min(deadline ?? time, time)
        return false
    }
}
