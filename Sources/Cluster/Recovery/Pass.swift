import ClusterModel
import Primitives
import Timing

/// One look at all resources.
struct Pass {
    let now: Instant
    var checks: Int = 0
    private(set) var starts: Int = 0
    private(set) var addressStarts: Int = 0
    /// When the occupied stop slots become free.
    private var stopSlots: [Instant] = []
    /// The resources whose stops the others yield to; none unless more stops wait than there are slots.
    private var urgentStops: Set<ResourceName> = []
    private var urgentUntil: Instant = .zero
    private(set) var deadline: Instant?

    /// Counts the operations in progress.
    init(now: Instant, cells: some Collection<ResourceCell>, path: AddressPath) {
        self.now = now
        let waiting: Int = cells.count { $0.phase == .running && !$0.isWanted }
        if waiting > ExecutorLimits.concurrentStops { urgentStops = path.stops }
        for cell in cells {
            switch cell.operation?.kind {
            case .probe, .monitor, .notify, .reload: checks += 1
            case .start: countStart(isOnAddressPath: path.starts.contains(cell.resource.name))
            case .stop: countStop(cell)
            case .kill, nil: break
            }
        }
    }

    /// The order in which to look at resources, so that no stop begins just before one that it yields to.
    func order(_ names: [ResourceName]) -> [ResourceName] {
        urgentStops.isEmpty ? names : names.filter(urgentStops.contains) + names.filter { !urgentStops.contains($0) }
    }

    mutating func countStart(isOnAddressPath: Bool) {
        if isOnAddressPath { addressStarts += 1 } else { starts += 1 }
    }

    mutating func countStop(_ cell: ResourceCell) {
        guard let began: Instant = cell.operation?.stopBegan else { return }
        if now < began + CoreTimes.stopSlotTime { stopSlots.append(began + CoreTimes.stopSlotTime) }
        if urgentStops.contains(cell.resource.name) {
            urgentUntil = max(urgentUntil, began + CoreTimes.addressStopTime)
        }
    }

    /// If no slot is free, asks for another pass when the first one is.
    mutating func hasStopSlot() -> Bool {
        isDue(urgentUntil) && (stopSlots.count < ExecutorLimits.concurrentStops || isDue(stopSlots.min() ?? now))
    }

    /// Asks for another pass as soon as this one has ended.
    mutating func runAgain() { _ = isDue(now + .nanoseconds(1)) }

    /// Whether that moment has come; if not, asks for another look then.
    mutating func isDue(_ time: Instant) -> Bool {
        if now >= time { return true }
        deadline = min(deadline ?? time, time)
        return false
    }
}
