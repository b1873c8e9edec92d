import LinuxIO
import Primitives
import ReplicatedState
import Store
import Supervision
import Synchronization

/// Keeps the store's reserve filled, and warns before the disk is full.
final class SpaceWatch: Sendable {
    private static let interval: Duration = .seconds(2)

    private let reserve: SpaceReserve
    private let space: Mutex<SpaceReserve.Space?> = Mutex(nil)

    init(_ reserve: SpaceReserve) { self.reserve = reserve }

    /// Checks from now on; `loop` must be that of the store's writer, which releases the reserve.
    func run(on loop: EventLoop, at time: Instant = .zero) {
        _ = loop.schedule(at: time) { [self, unowned loop] in
            if time == .zero { reserve.renew() }
            if let found: SpaceReserve.Space = reserve.replenish() { space.withLock { $0 = found } }
            run(on: loop, at: Clock.monotonic() + Self.interval)
        }
    }

    var findings: [Finding] {
        switch space.withLock({ $0 }) {
        case .ample, nil: []
        case .low: [Finding(.storageLow, "the disk of the cluster's store is almost full")]
        case .exhausted: [Finding(.storageLow, "no space is left on the disk of the cluster's store")]
        }
    }
}
