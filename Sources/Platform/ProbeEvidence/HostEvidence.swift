import Primitives

/// Decides which addresses one host still serves, with one unicast ARP or NDP request at a time.
///
/// A missing echo reply proves nothing, because a firewall may drop it. An unanswered request counts for its address, for
/// all whose echo replies have ended too, and for all of the host if its own address, the *anchor*, is silent as well.
struct HostEvidence {
    private struct Entry {
        var answeredAt: Instant?
        var askedAt: Instant = .zero
        var awaitsReply: Bool = false
        var echoSentAt: Instant?
        var hasEchoed: Bool = false
        var hasAnnounced: Bool = false
        var awaitsEcho: Bool = false
        /// Whether the host has tried to forward the last echo request.
        var isForwarded: Bool = false
        /// Set by a reply that may come from a cache, until the host has been asked.
        var isHinted: Bool = false
        var misses: Misses = Misses()

        var hasLostEcho: Bool { hasEchoed && awaitsEcho }
        /// Whether the host has both answered ARP for the address and forwarded it, in the same round.
        var showsProxy: Bool { isForwarded && !hasEchoed && echoSentAt == askedAt && !awaitsReply }
    }

    /// An older echo reply does not save the request in a round before a takeover.
    private static let echoLifetime: Duration = .milliseconds(120)
    /// How long a reply stands for the host's other addresses.
    private static let replyLifetime: Duration = .milliseconds(1500)
    /// How long echo is distrusted after a host has answered only the request; it may limit the rate of ICMP.
    private static let filterMemory: Duration = .seconds(60)

    let host: HardwareAddress
    /// Whether it answers ARP for addresses that it does not have.
    var isProxy: Bool = false
    /// Whether it has answered ARP or NDP for a virtual IP or a node's address, or announced one.
    var isExposed: Bool = false
    private(set) var heardAt: Instant = .zero
    private(set) var askedAt: Instant = .zero
    private var entries: [IPAddress: Entry] = [:]
    private var lastRequest: Probe?
    private var isPending: Bool = false
    /// When the last request was sent, if it was answered.
    private var repliedAt: Instant?
    private var requestKind: Probe.Kind = .request
    /// The misses since the first one of the anchor.
    private var outage: Misses = Misses()
    private var filteredUntil: Instant = .zero
    private var hasRepliedItself: Bool = false
    private var cacheTest: CacheTest = CacheTest()

    init(_ host: HardwareAddress) { self.host = host }

    var isEmpty: Bool { entries.isEmpty }
    /// The addresses that were never sent an echo request.
    var untried: [IPAddress] { entries.filter { $1.echoSentAt == nil && !$1.hasEchoed }.map(\.key) }
    /// Whether several addresses depend on ARP or NDP.
    var needsAnchor: Bool { entries.count { mayServe($0.key) && $0.value.awaitsEcho && !$0.value.hasEchoed } > 1 }
    var servesAny: Bool { entries.contains { mayServe($0.key) && $0.value.answeredAt != nil } }

    func knows(_ address: IPAddress) -> Bool { entries[address] != nil }

    func mayServe(_ address: IPAddress) -> Bool {
        entries[address].map { $0.isHinted || !$0.misses.isFinal && !outage.isFinal } ?? false
    }

    /// Whether any of these addresses is still to be shown silent; a cache's further replies do not count.
    func answers(for addresses: [IPAddress]) -> Bool {
        !outage.isFinal && addresses.contains { entries[$0]?.misses.isFinal == false }
    }

    /// Whether it has shown more than ARP or NDP replies, which a proxy sends too.
    func hasProven(_ address: IPAddress) -> Bool {
        mayServe(address) && entries[address].map { $0.hasEchoed || $0.hasAnnounced } == true
    }

    mutating func noteAnnouncement(of address: IPAddress) { entries[address]?.hasAnnounced = true }

    func anchor(among peers: [IPAddress]) -> IPAddress? {
        (peers + [IPAddress.linkLocal(of: host)]).first { entries[$0]?.answeredAt != nil }
    }

    func verdict(on address: IPAddress, since: Instant, now: Instant) -> ProbeVerdict {
        guard let entry: Entry = entries[address] else { return .silent }
        if entry.answeredAt ?? since > since, !entry.misses.isFinal { return .answered([host]) }
        if entry.misses.showSilence(since: since) || outage.showSilence(since: since) { return .silent }
        guard entry.misses.count == 0, let repliedAt, now < repliedAt + Self.replyLifetime else { return .unknown }
        return .presumed([host])
    }

    mutating func keep(where isWanted: (IPAddress) -> Bool) { entries = entries.filter { isWanted($0.key) } }

    /// Records that the address has moved elsewhere.
    mutating func release(_ address: IPAddress) { entries[address]?.misses = .final }

    /// Records that the host may have the address now, whatever earlier probes showed.
    mutating func reopen(_ address: IPAddress, now: Instant) {
        entries[address, default: Entry()].misses = Misses()
        (outage, heardAt) = (Misses(), now)
    }

    mutating func confirm(_ address: IPAddress, now: Instant) {
        reopen(address, now: now)
        entries[address]?.answeredAt = now
        entries[address]?.isHinted = false
    }

    mutating func hint(_ address: IPAddress) { entries[address, default: Entry()].isHinted = true }

    /// Whether the host's ARP replies for the address prove nothing.
    func proxies(_ address: IPAddress) -> Bool {
        isProxy && address.family == .v4 && entries[address]?.hasEchoed != true
    }

    /// Keeps an address silent until an echo reply shows that it is the proxy's own.
    mutating func leaveToEcho(_ address: IPAddress) { entries[address] = Entry(misses: .final) }

    mutating func noteForwarding(of address: IPAddress) { entries[address]?.isForwarded = true }

    /// Returns the addresses that were attributed to the host, if it has just turned out to be a proxy.
    mutating func detectProxy() -> [IPAddress] {
        guard !isProxy, entries.values.contains(where: \.showsProxy) else { return [] }
        isProxy = true
        let addresses: [IPAddress] = entries.keys.filter(proxies)
        for address in addresses { leaveToEcho(address) }
        return addresses
    }

    mutating func takeEcho(from address: IPAddress, now: Instant) {
        if entries[address]?.misses.isFinal == true { cacheTest = CacheTest() }
        confirm(address, now: now)
        entries[address]?.hasEchoed = true
        entries[address]?.awaitsEcho = false
    }

    /// Returns whether the reply belongs to a unicast request that was sent after the given time.
    mutating func takeReply(for address: IPAddress, from sender: HardwareAddress, after: Instant, now: Instant) -> Bool
    {
        guard let entry: Entry = entries[address], entry.askedAt > after else { return false }
        if cacheTest.takeReply(for: address, from: sender) {
            if cacheTest.cache != nil { repliedAt = nil }
            return true
        }
        // A cache may swallow requests, so its replies are ignored only if the host has another way to answer.
        let isCached: Bool = entry.hasEchoed && sender == cacheTest.cache || hasRepliedItself && sender != host
        guard entry.awaitsReply, !isCached else { return true }
        confirm(address, now: now)
        entries[address]?.awaitsReply = false
        (repliedAt, hasRepliedItself) = (askedAt, sender == host)
        if let lastRequest, lastRequest.address == address {
            // A late reply is settled again.
            isPending = true
            if address.family == .v4 { requestKind = lastRequest.kind }
        }
        return true
    }

    /// Draws the conclusions from the last request, once its time is up.
    mutating func settle(peers: [IPAddress], now: Instant) {
        guard isPending, now >= askedAt + Probe.timeout, let request: Probe = lastRequest else { return }
        isPending = false
        guard request.host == host, let asked: Entry = entries[request.address] else { return }
        let alike: [IPAddress] = entries.keys.filter { $0 != request.address && follows($0, request.address, now: now) }
        if asked.answeredAt ?? askedAt <= askedAt {
            repliedAt = nil
            for address in alike + [request.address] { entries[address]?.misses.add(now: now) }
            if outage.count > 0 || request.address == anchor(among: peers) && heardAt <= askedAt {
                outage.add(now: now)
            }
        } else if asked.hasLostEcho, !asked.awaitsReply {
            for address in alike where now >= filteredUntil && mayServe(address) { entries[address]?.misses = Misses() }
            filteredUntil = now + Self.filterMemory
            cacheTest.begin(with: request.address, now: now)
        }
    }

    /// The request that is due; `pause` follows each reply, which counts against the host's own port.
    func nextRequest(
        among addresses: [IPAddress],
        _ purpose: ProbePurpose,
        peers: [IPAddress],
        pause: Duration,
        now: Instant
    ) -> Probe? {
        guard !isPending else { return nil }
        if let address: IPAddress = cacheTest.due {
            return Probe(kind: requestKind, address: address, host: Probe.decoy)
        }
        if let repliedAt, now < repliedAt + pause { return nil }
        // A miss is repeated, unless it stands for many addresses: then different ones are the better sample.
        func rank(_ address: IPAddress) -> (Int, Instant) {
            let entry: Entry = entries[address] ?? Entry()
            return (outage.count > 0 ? 0 : -entry.misses.count, entry.askedAt)
        }
        let open: [IPAddress] = addresses.filter { needsRequest($0, wantsRecentEcho: purpose == .takeover, now: now) }
        guard let next: IPAddress = open.min(by: { rank($0) < rank($1) }) else { return nil }
        let address: IPAddress = dueAnchor(among: peers, now: now) ?? next
        let isLast: Bool = entries[address]?.misses.count == Probe.attempts - 1
        return Probe(kind: isLast ? requestKind.alternative : requestKind, address: address, host: host)
    }

    /// Records the kind of broadcast request that the host has answered, unless unicast ones work.
    mutating func prefer(_ kind: Probe.Kind) { if repliedAt == nil { requestKind = kind } }

    mutating func note(sent probe: Probe, now: Instant) {
        if probe.kind == .echo {
            entries[probe.address]?.echoSentAt = now
            entries[probe.address]?.awaitsEcho = true
            entries[probe.address]?.isForwarded = false
            return
        }
        (lastRequest, askedAt, isPending) = (probe, now, true)
        cacheTest.note(sent: probe)
        entries[probe.address]?.askedAt = now
        entries[probe.address]?.awaitsReply = probe.host == host
        entries[probe.address]?.isHinted = false
    }

    private func needsRequest(_ address: IPAddress, wantsRecentEcho: Bool, now: Instant) -> Bool {
        guard mayServe(address), let entry: Entry = entries[address] else { return false }
        let isOld: Bool = now > (entry.echoSentAt ?? .zero) + Self.echoLifetime
        return !entry.hasEchoed || entry.awaitsEcho || wantsRecentEcho && isOld
    }

    /// Whether an unanswered request for `asked` also counts for `address`.
    private func follows(_ address: IPAddress, _ asked: IPAddress, now: Instant) -> Bool {
        address.family == asked.family && entries[address]?.hasLostEcho == true
            && (now >= filteredUntil || cacheTest.cache != nil)
    }

    /// The anchor, after a miss that left other addresses undecided.
    private func dueAnchor(among peers: [IPAddress], now: Instant) -> IPAddress? {
        guard let missed: IPAddress = lastRequest?.address, heardAt <= askedAt, !outage.isFinal,
            let anchor: IPAddress = anchor(among: peers), anchor != missed, let entry: Entry = entries[anchor],
            entry.awaitsReply || now > entry.askedAt + Self.replyLifetime
        else { return nil }
        let isUseful: Bool = entries.keys.contains {
            $0 != missed && $0 != anchor && mayServe($0) && !follows($0, missed, now: now)
        }
        return isUseful ? anchor : nil
    }
}

/// Unanswered requests in a row.
struct Misses {
    static let final: Misses = Misses(count: Probe.attempts)

    private(set) var count: Int = 0
    private(set) var latest: Instant = .zero

    var isFinal: Bool { count >= Probe.attempts }

    /// Callers count silent rounds, so each of the first ones needs a miss of its own.
    func showSilence(since: Instant) -> Bool { isFinal || latest > since }

    mutating func add(now: Instant) { (count, latest) = (min(count + 1, Probe.attempts), now) }
}
