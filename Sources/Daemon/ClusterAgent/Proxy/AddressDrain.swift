import Primitives
import ProxyControl

/// Decides when virtual IPs may stop without losing a request.
///
/// Requests that are already under way finish first, while new clients are still served. New HTTP connections are then
/// held until no request is left. TCP listeners are held last, because a request may need a new database connection
/// through the same address. Addresses that drain at the same time do so together, for the same reason.
struct AddressDrain {
    /// The limits of the first hold and of later ones, each just short of a SYN retransmission (1 s and 3 s).
    ///
    /// A hold that does not succeed is released: a request may be waiting for a nested call that is being held.
    static let holdLimits: (first: Duration, later: Duration) = (.milliseconds(900), .milliseconds(2900))
    /// How long connections are accepted after the first hold and after later ones, so that each held client gets in.
    static let releaseTimes: (first: Duration, later: Duration) = (.milliseconds(1100), .milliseconds(2100))
    /// The longest hold of TCP listeners.
    static let sessionHold: Duration = .milliseconds(500)
    /// How long a handshake that began before a hold is given to complete.
    static let handshakeTime: Duration = .milliseconds(2)

    private enum Phase: Equatable {
        case open
        case holdingHTTP
        /// `effective` is when the proxy first reported under this hold.
        case holdingAll(effective: Instant?)
    }

    /// The addresses that are being drained.
    private(set) var addresses: Set<IPAddress> = []
    private var phase: Phase = .open
    private var since: Instant = .zero
    private var failedHolds: Int = 0
    /// From then on a hold is not released again, so that the newest requests still finish before the timeout.
    private var lastHold: Instant = .zero

    /// Which new connections are to be held.
    var hold: DrainQuery.Hold {
        switch phase {
        case .open: .nothing
        case .holdingHTTP: .http
        case .holdingAll: .all
        }
    }

    /// Begins to drain an address; the caller enforces the timeout.
    mutating func add(_ address: IPAddress, timeout: Duration, now: Instant) {
        let last: Instant = now + (timeout - min(Self.holdLimits.first, timeout / 4))
        lastHold = addresses.isEmpty ? last : min(lastHold, last)
        addresses.insert(address)
        (phase, since, failedHolds) = (.open, now, 0)
    }

    /// Ends the drain of an address.
    mutating func remove(_ address: IPAddress) {
        addresses.remove(address)
        if addresses.isEmpty { phase = .open }
    }

    /// Advances by what is in flight under the current `hold`.
    ///
    /// - Returns: Whether `addresses` may stop now.
    mutating func take(_ load: InFlight, now: Instant) -> Bool {
        let waited: Duration = now - since
        switch phase {
        case .open:
            let release: Duration = failedHolds == 1 ? Self.releaseTimes.first : Self.releaseTimes.later
            let isReleased: Bool = failedHolds == 0 || waited >= release
            let hasOlder: Bool = load.oldest ?? -1 >= waited.milliseconds
            let hasPaused: Bool = load.quiet ?? .max >= DrainLimits.activeSession - waited.milliseconds
            guard now >= lastHold || (isReleased && !hasOlder && hasPaused) else { break }
            (phase, since) = (load.requests > 0 ? .holdingHTTP : .holdingAll(effective: nil), now)
        case .holdingHTTP:
            if load.requests == 0 {
                (phase, since) = (.holdingAll(effective: nil), now)
            } else if now < lastHold, waited >= (failedHolds == 0 ? Self.holdLimits.first : Self.holdLimits.later) {
                (phase, since, failedHolds) = (.open, now, failedHolds + 1)
            }
        case .holdingAll where load.requests > 0: phase = .holdingHTTP
        case .holdingAll(nil): phase = .holdingAll(effective: now)
        case .holdingAll(let effective?):
            return now - effective >= Self.handshakeTime && (load.sessions == 0 || waited >= Self.sessionHold)
        }
        return false
    }
}
