public import LinuxIO
public import Primitives
public import ProbeEvidence
internal import Synchronization

/// Sends all probes and announcements of a node, so that they share each link's evidence and each port's budget.
///
/// No call waits for an answer. Sockets are opened in the network namespace of the thread that first needs them.
public final class AddressProber: Sendable {
    private struct Channel {
        var evidence: LinkEvidence = LinkEvidence()
        var sockets: [ProbeSocket.EtherType: ProbeSocket] = [:]
        var ownHosts: Set<HardwareAddress> = []
        var usedAt: Instant = .zero

        mutating func listen(for addresses: [IPAddress], from origin: ProbeOrigin) throws(SystemError) {
            ownHosts = origin.ownHosts
            let types: [ProbeSocket.EtherType] = addresses.flatMap { $0.family == .v4 ? [.arp, .ipv4] : [.ipv6] }
            for type in Set(types) {
                if sockets[type] == nil { sockets[type] = try ProbeSocket(type) }
                try sockets[type]?.bind(to: origin.link)
            }
        }

        mutating func read(now: Instant) {
            // A bridge also delivers replies that are meant for other hosts.
            let frames: [[UInt8]] = sockets.values.flatMap { $0.read() }
                .filter { $0[0] & 1 == 1 || ownHosts.contains(Array($0.prefix(6))) }
            let answers: [ProbeAnswer] = frames.compactMap { ProbeAnswer(frame: $0) }
                .filter { !ownHosts.contains($0.host) }
            evidence.receive(answers, now: now)
            usedAt = now
        }
    }

    /// How long after `probe` the verdicts are ready.
    public static let answerTimeout: Duration = Probe.timeout

    private let channels: Mutex<[UInt32: Channel]> = Mutex([:])
    /// By `Link.port`; locked after `channels`.
    private let budgets: Mutex<[UInt32: PacketBudget]> = Mutex([:])
    private let announcer: Mutex<Announcer?> = Mutex(nil)

    /// Opens no socket yet.
    public init() {}

    /// Listens for announcements of a link's virtual IPs; `peers` has each peer's own address there, if it has one.
    public func follow(_ addresses: [IPAddress], peers: [IPAddress?], from origin: ProbeOrigin) {
        use(origin.link) { channel, now in
            // `probe` reports the failure.
            try? channel.listen(for: addresses, from: origin)
            channel.evidence.follow(addresses, peers: peers, now: now)
        }
    }

    /// Sends a round of probes, and returns its time; nil if there is no socket for it.
    @discardableResult
    public func probe(_ addresses: [IPAddress], for purpose: ProbePurpose, from origin: ProbeOrigin) -> Instant? {
        defer { closeUnused() }
        return use(origin.link) { channel, now in
            var evidence: LinkEvidence = channel.evidence
            let probes: [Probe] = evidence.plan(addresses, purpose, now: now)
            do throws(SystemError) {
                try openAnnouncer()
                try channel.listen(for: probes.map(\.address), from: origin)
            } catch { return nil }
            channel.evidence = evidence
            for probe in probes {
                let source: IPAddress? = origin.source(for: probe.address)
                // A frame that the link refuses is lost like any other.
                if let frame = probe.frame(from: source, origin.link.hardwareAddress) { try? send(frame, origin.link) }
            }
            return now
        }
    }

    /// What the probes have shown after `since`, up to the returned time.
    public func verdicts(
        on addresses: [IPAddress],
        for purpose: ProbePurpose,
        from origin: ProbeOrigin,
        since: Instant
    ) -> (verdicts: [IPAddress: ProbeVerdict], time: Instant) {
        use(origin.link) { ($0.evidence.verdicts(on: addresses, purpose, since: since, now: $1), $1) }
    }

    /// See `LinkEvidence.isProven`.
    public func isProven(_ address: IPAddress, from origin: ProbeOrigin) -> Bool {
        channels.withLock { $0[origin.link.index]?.evidence.isProven(address) == true }
    }

    /// Records that this node has started an address.
    public func noteStart(of address: IPAddress, on link: Link) {
        use(link) { $0.evidence.noteHeld(address, isNew: true, now: $1) }
    }

    /// Records that a link was down or without carrier.
    public func noteOutage(of link: UInt32) { channels.withLock { $0[link]?.evidence.noteOutage() } }

    /// Sends one packet that announces an address, unless it has to wait for the budget.
    ///
    /// - Parameters:
    ///   - address: The address, which is on the link already.
    ///   - link: Nothing is sent unless it is an Ethernet link.
    ///   - sequence: Selects the forms of `Announcement.frames` in turn.
    ///   - isMove: Clients wait for this packet, so it is sent even if the budget is used up.
    /// - Returns: False if the packet has to wait.
    /// - Throws: What the kernel refused, such as ENETDOWN.
    public func announce(_ address: IPAddress, on link: Link, sequence: Int, isMove: Bool) throws(SystemError) -> Bool {
        guard link.isEthernet else { return true }
        let isAdmitted: Bool = use(link) { channel, now in
            channel.evidence.noteHeld(address, isNew: false, now: now)
            if isMove { channel.evidence.budget.charge(now: now) }
            return isMove || channel.evidence.budget.admit(.announcement, now: now)
        }
        guard isAdmitted else { return false }
        let frames: [Announcement.Frame] = Announcement.frames(for: address, hardwareAddress: link.hardwareAddress)
        try openAnnouncer()
        try send(frames[sequence % frames.count], link)
        return true
    }

    /// Closes the sockets of links that are no longer probed.
    private func closeUnused() {
        let oldest: Instant = Clock.monotonic() - LinkEvidence.retention
        let unused: [Channel] = channels.withLock { all in
            all.filter { $1.usedAt < oldest }.keys.compactMap { all.removeValue(forKey: $0) }
        }
        // Closing a packet socket takes milliseconds, so it happens outside the lock.
        withExtendedLifetime(unused) {}
    }

    private func use<Value: Sendable>(_ link: Link, _ body: @Sendable (inout Channel, Instant) -> Value) -> Value {
        channels.withLock { all in
            let now: Instant = Clock.monotonic()
            all[link.index, default: Channel()].read(now: now)
            if let budget = budgets.withLock({ $0[link.port] }) { all[link.index]?.evidence.budget = budget }
            let value: Value = body(&all[link.index, default: Channel()], now)
            budgets.withLock { [budget = all[link.index]?.evidence.budget] in $0[link.port] = budget }
            return value
        }
    }

    private func openAnnouncer() throws(SystemError) {
        try announcer.withLock { socket throws(SystemError) in
            if socket == nil { socket = try Announcer() }
        }
    }

    private func send(_ frame: Announcement.Frame, _ link: Link) throws(SystemError) {
        try announcer.withLock { socket throws(SystemError) -> Void in try socket?.send(frame, on: link) }
    }
}
