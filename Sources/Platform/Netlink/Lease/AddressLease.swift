internal import CLinux
public import LinuxIO
public import Primitives

/// The virtual IPs for which the kernel lets this node answer, each only until a time that the kernel itself watches.
///
/// A process that hangs or dies leaves nothing to be done: the time runs out, and from then on the node sends no ARP
/// reply and no neighbour advertisement for the address, and packets to and from it are dropped (see `LeaseRules`).
///
/// A renewal is a packet, so it does not change the ruleset. It carries a timeout, not an end, and takes effect at a
/// moment that the caller does not know. So the caller first has the kernel create a short-lived ticket, sees that it
/// exists, and only then reads the clock. The renewal names the ticket and asks for at most the remaining time less the
/// ticket's lifetime. If it is delayed by more than that, in the caller or in a queue, the ticket has expired and the
/// kernel ignores it. A renewal that is accepted therefore expires at the end of the lease or before.
public struct AddressLease: ~Copyable, Sendable {
    private struct Ticket {
        let number: [UInt8]
        let lifetime: TicketLifetime
        let requestedAt: Instant
    }

    /// The addresses that outlast the lease from the next `write` on; at first, those that an earlier process has left answering.
    public var exempt: LeaseExemptions
    private var tables: InstalledTables
    private let socket: RenewalSocket
    /// What was virtual for an earlier process.
    public let inherited: Set<IPAddress>
    private var lastTicket: UInt32 = 0
    /// When the last confirmed renewal expires, to within a tick or two; nil without one.
    private var expiry: Instant?
    /// When the renewals that were sent expire, at the latest; nil without any.
    private var bound: Instant?
    /// That of the last confirmed renewal's ticket.
    private var lifetime: TicketLifetime = .short
    /// Until then, a renewal with a longer ticket than the shortest may still be queued, so `bound` must not fall.
    private var longTicketsEnd: Instant = Instant(nanoseconds: 0)
    /// How often the kernel refused a renewal because it came too late.
    private(set) var lateRenewals = 0

    /// How often a renewal that came too late is tried again at once.
    private static let attempts = 3
    /// The longest tick of a kernel, and so the resolution of a timeout.
    private static let tick: Duration = .milliseconds(10)

    /// The renewal of inherited addresses, which lasts until the agent has started even beside an older guard.
    private static let firstRenewal: Duration = .seconds(1)

    /// Opens the sockets in the calling thread's network namespace and makes the tables, with only `exempt` held.
    ///
    /// Addresses that were virtual for an earlier process stay so until the first `write`.
    ///
    /// - Parameter overtime: How long the extended addresses answer at least after a renewal (`OvertimeTimer`).
    /// - Throws: where the kernel has no nf_tables, or the process has no right to use it.
    public init(overtime: Duration = .zero) throws(SystemError) {
        var tables: InstalledTables = try InstalledTables(overtime: overtime)
        let exempt: LeaseExemptions = try tables.readExempt()
        let inherited: Set<IPAddress> = try tables.readVirtual()
        let socket: RenewalSocket = try RenewalSocket()
        try tables.update(to: InstalledTables.Contents(virtual: inherited, held: exempt.all, exempt: exempt))
        self.socket = socket
        self.tables = tables
        self.exempt = exempt
        self.inherited = inherited
        _ = try? requestTicket()
        if !exempt.extended.isEmpty {
            _ = try? write(virtual: inherited, held: exempt.all, until: Clock.monotonic() + Self.firstRenewal)
        }
    }

    /// How often another program had changed or removed the tables, and they were restored.
    public var rebuilds: Int { tables.installations - 1 }

    /// Says which addresses are virtual, and for which of them this node may answer until then.
    ///
    /// It also repairs the tables. It changes the ruleset only for that, or if the addresses differ from the last call.
    ///
    /// - Parameters:
    ///   - virtual: Every address that nobody but a holder may answer for; what is held belongs to them.
    ///   - held: Those that this node answers for; the others are silent from now on.
    ///   - end: Until when, by the monotonic clock; nil holds only what is exempt.
    ///   - gap: Lets tests delay a renewal after the clock was read.
    /// - Returns: Whether the addresses are held; false when the time is over or nearly so.
    /// - Throws: what the kernel refused, or that renewals do not arrive; then what was held runs out.
    @discardableResult
    public mutating func write(
        virtual: Set<IPAddress>,
        held: Set<IPAddress>,
        until end: Instant?,
        gap: () -> Void = {}
    ) throws(SystemError) -> Bool {
        let known: Set<IPAddress> = virtual.union(held)
        guard LeaseTables.mostAddresses >= known.count else {
            throw SystemError(call: "nf_tables", subject: "\(known.count) addresses", code: E2BIG)
        }
        guard let end, end > Clock.monotonic(), !held.isEmpty else {
            try endLease(virtual: known, held: held)
            return false
        }
        var failure: SystemError?
        do throws(SystemError) {
            try renew(virtual: known, held: held, until: end, gap: gap)
        } catch { failure = error }
        // The lease was shortened, and no renewal has told the kernel.
        if let bound, bound > end { try endLease(virtual: known, held: held) }
        let isHeld: Bool = expiry.map { $0 > Clock.monotonic() } ?? false
        // Lost packets are no failure yet while an earlier renewal lasts.
        if let failure, !isHeld || failure.code != ETIMEDOUT { throw failure }
        return isHeld
    }

    /// Whether a renewal now would bring the kernel's timeout closer to this end of the lease.
    public func needsRenewal(until end: Instant) -> Bool {
        let now: Instant = Clock.monotonic()
        // A node that needed a long ticket would otherwise try again and again to gain the difference.
        let ticket: TicketLifetime = min(lifetime, .longest(within: end - now))
        guard let duration = Self.duration(from: now, until: end, ticket: ticket) else { return false }
        return isGain(now + duration, until: end)
    }

    /// Whether the kernel should be given this expiry in place of the one that it has.
    private func isGain(_ newExpiry: Instant, until end: Instant) -> Bool {
        guard let expiry, let bound, bound <= end else { return true }
        return newExpiry >= expiry + Self.tick
    }

    /// Removes the tables: nothing stands between anybody and any address any more.
    public mutating func remove() throws(SystemError) { try tables.remove() }

    /// Removes tables that another process left; none are no error.
    public static func removeTables() throws(SystemError) {
        var tables: InstalledTables = try InstalledTables()
        try tables.remove()
    }

    /// The longest renewal that expires by the end even if it arrives as its ticket expires; nil if none does.
    static func duration(from now: Instant, until end: Instant, ticket: TicketLifetime) -> Duration? {
        LeaseRules.durations.last { now + ticket.duration + $0 <= end }
    }

    private mutating func endLease(virtual: Set<IPAddress>, held: Set<IPAddress>) throws(SystemError) {
        try update(virtual: virtual, held: held.intersection(exempt.all))
        // `bound` stays: a renewal that is still queued can create the element again.
        expiry = nil
    }

    private mutating func update(virtual: Set<IPAddress>, held: Set<IPAddress>) throws(SystemError) {
        let before: Int = tables.installations
        defer { if tables.installations != before { (expiry, bound) = (nil, nil) } }
        try tables.update(to: InstalledTables.Contents(virtual: virtual, held: held, exempt: exempt.limited(to: held)))
        // The first packet makes new rules record their identity. If it is lost, the next one does.
        if tables.installations != before { _ = try? requestTicket() }
    }

    private mutating func renew(
        virtual: Set<IPAddress>,
        held: Set<IPAddress>,
        until end: Instant,
        gap: () -> Void
    ) throws(SystemError) {
        var requested: [Ticket] = []
        var attempts: Int = 0
        var pacing: PollPacing = PollPacing(longestTicket: .longest(within: end - Clock.monotonic()))
        while !pacing.isExhausted {
            try update(virtual: virtual, held: held)
            guard attempts < Self.attempts, needsRenewal(until: end) else { return }
            let began: Int64 = Clock.threadCPUNanoseconds()
            let now: Instant = Clock.monotonic()
            let elapsed: Duration = now - (requested.first?.requestedAt ?? now)
            let wanted: TicketLifetime = .next(after: elapsed, within: end - now)
            requested.append(try requestTicket(wanted))
            guard let ticket = try newestTicket(of: requested) else {
                Self.pause(&pacing, afterPollSince: began, ticket: wanted)
                continue
            }
            if try renew(with: ticket, until: end, gap: gap) { return }
            lateRenewals += 1
            attempts += 1
        }
        let subject: String = "lease renewal packets on the interface lo (does a firewall drop them?)"
        throw SystemError(call: "deliver", subject: subject, code: ETIMEDOUT)
    }

    /// Sends one renewal with a ticket that has been seen; false if another attempt is needed.
    private mutating func renew(with ticket: Ticket, until end: Instant, gap: () -> Void) throws(SystemError) -> Bool {
        // The safety of a late renewal rests on this order: the ticket exists before the clock is read.
        let now: Instant = Clock.monotonic()
        guard let duration = Self.duration(from: now, until: end, ticket: ticket.lifetime) else { return false }
        // A long ticket must not cut the time that the kernel already grants.
        if ticket.lifetime > .short, !isGain(now + duration, until: end) { return true }
        let ticketEnd: Instant = now + ticket.lifetime.duration
        let latest: Instant = ticketEnd + duration
        let isOnlyRenewal: Bool = now >= longTicketsEnd
        bound = max(bound ?? latest, latest)
        if ticket.lifetime > .short { longTicketsEnd = max(longTicketsEnd, ticketEnd) }
        gap()
        try socket.send(RenewalPacket(token: tables.token, ticket: ticket.number, kind: .renewal(duration)))
        guard try confirm(duration, from: now, ticket: ticket) else { return false }
        (expiry, lifetime) = (now + duration, ticket.lifetime)
        // A confirmation that took longer may have seen an earlier, longer renewal.
        if isOnlyRenewal, Clock.monotonic() < ticketEnd { bound = latest }
        return bound.map { $0 <= end } ?? false
    }

    /// Every ticket is requested once, so one that has expired never returns.
    private mutating func requestTicket(_ lifetime: TicketLifetime = .short) throws(SystemError) -> Ticket {
        lastTicket &+= 1
        let number: [UInt8] = RenewalPacket.address(lastTicket)
        try socket.send(RenewalPacket(token: tables.token, ticket: number, kind: .ticketRequest(lifetime)))
        return Ticket(number: number, lifetime: lifetime, requestedAt: Clock.monotonic())
    }

    /// The last of these tickets that both tables have.
    private mutating func newestTicket(of requested: [Ticket]) throws(SystemError) -> Ticket? {
        var valid: [Ticket] = requested
        for family in FilterBatch.Family.allCases where !valid.isEmpty {
            let present: Set<[UInt8]> = Set(try tables.elements(of: LeaseTables.tickets(family)).map(\.key))
            valid.removeAll { !present.contains($0.number) }
        }
        return valid.last
    }

    /// Waits until both tables show the renewal; false when its ticket has expired and they do not.
    private mutating func confirm(
        _ duration: Duration,
        from start: Instant,
        ticket: Ticket
    ) throws(SystemError) -> Bool {
        var pacing: PollPacing = PollPacing(longestTicket: ticket.lifetime)
        while true {
            let began: Int64 = Clock.threadCPUNanoseconds()
            var isLast: Bool = Clock.monotonic() >= start + ticket.lifetime.duration
            // A long ticket may have been nearly over when it was seen.
            if !isLast, ticket.lifetime > .short { isLast = try newestTicket(of: [ticket]) == nil }
            var isRenewed: Bool = true
            for family in FilterBatch.Family.allCases where isRenewed {
                let remaining: Duration? = try tables.elements(of: LeaseTables.lease(family)).first?.remaining
                // The kernel rounds the timeout down to ticks, and the next tick may come at once.
                let least: Duration = duration - (Clock.monotonic() - start) - Self.tick * 2
                isRenewed = remaining.map { $0 >= least && $0 <= duration } ?? false
            }
            if isRenewed || isLast { return isRenewed }
            Self.pause(&pacing, afterPollSince: began, ticket: ticket.lifetime)
        }
    }

    /// `began` is the thread's CPU time before the poll.
    private static func pause(_ pacing: inout PollPacing, afterPollSince began: Int64, ticket: TicketLifetime) {
        let cost: Duration = .nanoseconds(Clock.threadCPUNanoseconds() - began)
        Pause.until(Clock.monotonic() + pacing.pause(afterPollCosting: cost, ticket: ticket))
    }
}
