internal import CLinux
public import LinuxIO
public import Primitives

/// The virtual IPs for which the kernel lets this node answer, each only until a time that the kernel itself watches.
///
/// A process that hangs or dies leaves nothing to be done: the time runs out, and from then on the node sends no ARP
/// reply and no neighbour advertisement for the address, and packets to and from it are dropped (see `LeaseRules`).
///
/// A renewal is a packet, so it does not change the ruleset. It carries a timeout, not an end, and takes effect at a
/// moment that the caller does not know. So the caller first has the kernel create a ticket that lives for `margin`,
/// sees that it exists, and only then reads the clock. The renewal names the ticket and asks for at most the remaining
/// time less `margin`. If it is delayed by more than `margin`, in the caller or in a queue, the ticket has expired and
/// the kernel ignores it. A renewal that is accepted therefore expires at the end of the lease or before.
public struct AddressLease: ~Copyable, Sendable {
    private var tables: InstalledTables
    private let socket: RenewalSocket
    /// What was virtual for an earlier process, until the caller knows all addresses.
    private var inherited: Set<IPAddress>
    private var lastTicket: UInt32 = 0
    /// When the last confirmed renewal expires, to within a tick or two; nil without one.
    private var expiry: Instant?
    /// When the renewals that were sent expire, at the latest; nil without any.
    private var bound: Instant?
    /// How often the kernel refused a renewal because it came too late.
    private(set) var lateRenewals = 0

    /// How much earlier than asked for the kernel stops answering; also the longest that a renewal may take.
    ///
    /// At least two ticks of a kernel with 100 of them a second: times are rounded down to whole ticks.
    public static let margin: Duration = LeaseRules.ticketTimeout
    /// The most addresses of either family.
    public static let mostAddresses = LeaseTables.mostAddresses
    /// How often a renewal that came too late is tried again at once.
    private static let attempts = 3
    /// The longest tick of a kernel, and so the resolution of a timeout.
    private static let tick: Duration = .milliseconds(10)
    /// The pause before checking again for a packet that is still queued, as it is when the kernel defers softirqs.
    private static let pollInterval: Duration = .milliseconds(1)
    /// How many tickets are requested before the packets count as blocked.
    private static let mostTicketRequests: Int = 100

    /// Opens the sockets in the calling thread's network namespace and makes the tables, with nothing held.
    ///
    /// Addresses that were virtual for an earlier process stay so until `write` is told all that are.
    ///
    /// - Throws: where the kernel has no nf_tables, or the process has no right to use it.
    public init() throws(SystemError) {
        var tables: InstalledTables = try InstalledTables()
        let inherited: Set<IPAddress> = try tables.readVirtual()
        let socket: RenewalSocket = try RenewalSocket()
        try tables.update(to: InstalledTables.Contents(virtual: inherited))
        self.socket = socket
        self.tables = tables
        self.inherited = inherited
        _ = try? requestTicket()
    }

    /// How often another program had changed or removed the tables, and they were restored.
    public var rebuilds: Int { tables.installations - 1 }

    /// Says which addresses are virtual, and for which of them this node may answer until then.
    ///
    /// It also repairs the tables. It changes the ruleset only for that, or if the addresses differ from the last call.
    ///
    /// - Parameters:
    ///   - virtual: Every address that nobody but a holder may answer for; what is held belongs to them.
    ///   - isWhole: Whether addresses that an earlier process knew are forgotten.
    ///   - held: Those that this node answers for; the others are silent from now on.
    ///   - end: Until when, by the monotonic clock; nil holds nothing.
    /// - Returns: Whether the addresses are held; false when the time is over or nearly so.
    /// - Throws: what the kernel refused, or that renewals do not arrive; then what was held runs out.
    @discardableResult
    public mutating func write(
        virtual: Set<IPAddress>,
        isWhole: Bool = true,
        held: Set<IPAddress>,
        until end: Instant?
    ) throws(SystemError) -> Bool {
        try write(virtual: virtual, isWhole: isWhole, held: held, until: end) {}
    }

    /// The same, with something that happens between the reading of the clock and the sending.
    mutating func write(
        virtual: Set<IPAddress>,
        isWhole: Bool,
        held: Set<IPAddress>,
        until end: Instant?,
        gap: () -> Void
    ) throws(SystemError) -> Bool {
        let known: Set<IPAddress> = virtual.union(held)
        guard LeaseTables.mostAddresses >= known.count else {
            throw SystemError(call: "nf_tables", subject: "\(known.count) addresses", code: E2BIG)
        }
        if isWhole { inherited = [] }
        let everything: Set<IPAddress> = known.union(inherited)
        guard let end, end > Clock.monotonic(), !held.isEmpty else {
            try update(virtual: everything, held: [])
            return false
        }
        var failure: SystemError?
        do throws(SystemError) {
            try renew(virtual: everything, held: held, until: end, gap: gap)
        } catch { failure = error }
        // The lease was shortened, and no renewal has told the kernel.
        if let bound, bound > end { try update(virtual: everything, held: []) }
        let isHeld: Bool = expiry.map { $0 > Clock.monotonic() } ?? false
        // Lost packets are no failure yet while an earlier renewal lasts.
        if let failure, !isHeld || failure.code != ETIMEDOUT { throw failure }
        return isHeld
    }

    /// Whether a renewal now would bring the kernel's timeout closer to this end of the lease.
    public func needsRenewal(until end: Instant) -> Bool {
        let now: Instant = Clock.monotonic()
        guard let duration = Self.duration(from: now, until: end) else { return false }
        guard let expiry, let bound, bound <= end else { return true }
        return now + duration >= expiry + Self.tick
    }

    /// Removes the tables: nothing stands between anybody and any address any more.
    public mutating func remove() throws(SystemError) { try tables.remove() }

    /// Removes tables that another process left; none are no error.
    public static func removeTables() throws(SystemError) {
        var tables: InstalledTables = try InstalledTables()
        try tables.remove()
    }

    /// The longest renewal that expires by the end even if it takes all of `margin` to arrive; nil if none does.
    static func duration(from now: Instant, until end: Instant) -> Duration? {
        LeaseRules.durations.last { now + margin + $0 <= end }
    }

    private mutating func update(virtual: Set<IPAddress>, held: Set<IPAddress>) throws(SystemError) {
        let before: Int = tables.installations
        defer { if tables.installations != before { (expiry, bound) = (nil, nil) } }
        try tables.update(to: InstalledTables.Contents(virtual: virtual, held: held))
        if held.isEmpty { (expiry, bound) = (nil, nil) }
        // The first packet makes new rules record their identity. If it is lost, the next one does.
        if tables.installations != before { _ = try? requestTicket() }
    }

    private mutating func renew(
        virtual: Set<IPAddress>,
        held: Set<IPAddress>,
        until end: Instant,
        gap: () -> Void
    ) throws(SystemError) {
        var requested: [[UInt8]] = []
        var attempts: Int = 0
        for _ in 0..<Self.mostTicketRequests {
            try update(virtual: virtual, held: held)
            guard attempts < Self.attempts, needsRenewal(until: end) else { return }
            requested.append(try requestTicket())
            guard let ticket = try newestTicket(of: requested) else {
                Pause.until(Clock.monotonic() + Self.pollInterval)
                continue
            }
            // The safety of a late renewal rests on this order: the ticket exists before the clock is read.
            let now: Instant = Clock.monotonic()
            guard let duration = Self.duration(from: now, until: end) else { return }
            let latest: Instant = now + Self.margin + duration
            bound = max(bound ?? latest, latest)
            gap()
            try socket.send(RenewalPacket(token: tables.token, ticket: ticket, duration: duration))
            if try confirm(duration, from: now) {
                expiry = now + duration
                // A confirmation that took longer may have seen an earlier, longer renewal.
                if Clock.monotonic() < now + Self.margin { bound = latest }
                if let bound, bound <= end { return }
            }
            lateRenewals += 1
            attempts += 1
        }
        let subject: String = "lease renewal packets on the interface lo (does a firewall drop them?)"
        throw SystemError(call: "deliver", subject: subject, code: ETIMEDOUT)
    }

    /// Every ticket is requested once, so one that has expired never returns.
    private mutating func requestTicket() throws(SystemError) -> [UInt8] {
        lastTicket &+= 1
        let ticket: [UInt8] = RenewalPacket.address(lastTicket)
        try socket.send(RenewalPacket(token: tables.token, ticket: ticket, duration: .zero))
        return ticket
    }

    /// The last of these tickets that both tables have.
    private mutating func newestTicket(of requested: [[UInt8]]) throws(SystemError) -> [UInt8]? {
        var valid: [[UInt8]] = requested
        for family in FilterBatch.Family.allCases {
            let present: [[UInt8]] = try tables.elements(of: LeaseTables.tickets(family)).map(\.key)
            valid.removeAll { !present.contains($0) }
        }
        return valid.last
    }

    /// Waits until both tables show the renewal; false when its ticket has expired and they do not.
    private mutating func confirm(_ duration: Duration, from start: Instant) throws(SystemError) -> Bool {
        while true {
            let isLast: Bool = Clock.monotonic() >= start + Self.margin
            var isRenewed: Bool = true
            for family in FilterBatch.Family.allCases where isRenewed {
                let remaining: Duration? = try tables.elements(of: LeaseTables.lease(family)).first?.remaining
                // The kernel rounds the timeout down to ticks, and the next tick may come at once.
                let least: Duration = duration - (Clock.monotonic() - start) - Self.tick * 2
                isRenewed = remaining.map { $0 >= least && $0 <= duration } ?? false
            }
            if isRenewed || isLast { return isRenewed }
            Pause.until(Clock.monotonic() + Self.pollInterval)
        }
    }
}
