public import Primitives

/// Chooses the probes of one link, and decides from their answers who serves an address.
///
/// A broadcast request, or *search*, only finds hosts to ask, because a switch may answer it from a cache. See
/// docs/internals/address-probes.md.
public struct LinkEvidence: Sendable {
    private struct Target {
        /// False for a host's own address, which is probed as a sign of life.
        var isVirtual: Bool = false
        var wantedAt: Instant = .zero
        var probedAt: Instant?
        var broadcastEchoAt: Instant = .zero
        var searchedAt: Instant = .zero
        var searchKind: Probe.Kind?
        var isSearching: Bool = false
        /// Also final once a holder is known, because the next one announces itself.
        var searches: Misses = Misses()
        /// The hosts that have answered an echo request, but neither ARP nor NDP.
        var hidden: Set<HardwareAddress> = []
        /// The newest of them, until searches have shown whether it hides the address.
        var suspect: HardwareAddress?
    }

    private static let mostHosts: Int = 64
    private static let mostHiddenHosts: Int = 1024
    /// How many hosts get an echo request for an address without a holder.
    private static let mostCandidates: Int = 3
    private static let broadcastsPerRound: Int = 3
    /// The pause after a host's reply, for each peer: together they draw four replies a second.
    private static let replyPause: Duration = .milliseconds(250)
    private static let longestReplyPause: Duration = .seconds(1)
    /// The pause after an answered search, and between those that no verdict waits for.
    private static let searchPause: Duration = .milliseconds(300)
    private static let anchorInterval: Duration = .seconds(10)
    /// An announcement that may have waited longer in the socket is no answer.
    private static let announcementLifetime: Duration = .milliseconds(250)
    /// How long an address is remembered that no caller wants.
    public static let retention: Duration = .seconds(60)

    /// Announcements share it with the probes.
    public var budget: PacketBudget = PacketBudget()
    private var targets: [IPAddress: Target] = [:]
    private var hosts: [HardwareAddress: HostEvidence] = [:]
    private var peers: [IPAddress] = []
    private var peerCount: Int = 0
    private var readAt: Instant = .zero
    private var nextSearch: Instant = .zero
    private var nextBackgroundSearch: Instant = .zero

    /// Knows no host yet.
    public init() {}

    /// Takes the link's virtual IPs, and each peer's own address on it, if it has one.
    public mutating func follow(_ addresses: [IPAddress], peers: [IPAddress?], now: Instant) {
        (self.peers, peerCount) = (peers.compactMap { $0 }.sorted(), peers.count)
        for address in addresses { want(address, isVirtual: true, now: now) }
    }

    /// Records that announcements may have been missed.
    public mutating func noteOutage() {
        for address in targets.keys { targets[address]?.searches = Misses() }
    }

    /// Records that this node serves an address, and whether it has just started it.
    public mutating func noteHeld(_ address: IPAddress, isNew: Bool, now: Instant) {
        want(address, isVirtual: true, now: now)
        targets[address]?.searches = .final
        targets[address]?.suspect = nil
        if isNew { release(address) }
    }

    /// Takes all answers that have arrived; precedes `plan` and `verdicts`.
    public mutating func receive(_ answers: [ProbeAnswer], now: Instant) {
        for answer in answers { take(answer, now: now) }
        readAt = now
        for host in hosts.keys {
            // A proxy's reply has ended the search for the real holder.
            for address in hosts[host]?.detectProxy() ?? [] { targets[address]?.searches = Misses() }
        }
        for host in hosts.keys { hosts[host]?.settle(peers: peers, now: now) }
        for (address, target) in targets where target.isSearching && now >= target.searchedAt + Probe.timeout {
            targets[address]?.isSearching = false
            targets[address]?.searches.add(now: now)
            if targets[address]?.searches.isFinal == true { targets[address]?.suspect = nil }
        }
    }

    /// Begins a round, and returns its packets.
    public mutating func plan(_ wanted: [IPAddress], _ purpose: ProbePurpose, now: Instant) -> [Probe] {
        let addresses: [IPAddress] = dueAnchors(wanted, purpose, now: now).filter { !wanted.contains($0) } + wanted
        for address in addresses {
            want(address, isVirtual: purpose != .reachability, now: now)
            targets[address]?.probedAt = now
        }
        expire(now: now)
        let vacant: [IPAddress] = addresses.filter { address in !hosts.values.contains { $0.mayServe(address) } }
        var probes: [Probe] = []
        let pause: Duration = min(Self.replyPause * max(1, peerCount), Self.longestReplyPause)
        for host in orderedHosts.sorted(by: { $0.askedAt < $1.askedAt }) {
            guard let probe: Probe = host.nextRequest(among: addresses, purpose, peers: peers, pause: pause, now: now),
                budget.admit(purpose.priority, now: now)
            else { continue }
            hosts[host.host]?.note(sent: probe, now: now)
            probes.append(probe)
        }
        probes += search(vacant, purpose, now: now)
        // Routers limit the rate of ICMP errors, so the echo requests that can reveal a proxy go first.
        let paired: [Probe] = probes.map { Probe(kind: .echo, address: $0.address, host: $0.host) }
        let echoes: [Probe] = echo(addresses, vacant: vacant, now: now)
        return probes + echoes.filter(paired.contains) + echoes.filter { !paired.contains($0) }
    }

    /// What the probes have shown after `since`.
    public func verdicts(
        on addresses: [IPAddress],
        _ purpose: ProbePurpose,
        since: Instant,
        now: Instant
    ) -> [IPAddress: ProbeVerdict] {
        let isAlone: Bool = purpose != .conflict && isAlone(since: since)
        return addresses.reduce(into: [:]) { verdicts, address in
            let all: [ProbeVerdict] = hosts.values.map { $0.verdict(on: address, since: since, now: now) }
            let answered: Set<HardwareAddress> = Set(all.filter { $0 == .answered($0.hosts) }.flatMap(\.hosts))
            let presumed: Set<HardwareAddress> = Set(all.flatMap(\.hosts))
            let searches: Misses = targets[address]?.searches ?? Misses()
            // A host that should not have the address need not announce it.
            let isSearched: Bool = purpose == .conflict ? searches.latest > since : searches.showSilence(since: since)
            if !presumed.isEmpty {
                verdicts[address] = answered.isEmpty ? .presumed(presumed) : .answered(answered)
            } else if purpose == .takeover, let suspect: HardwareAddress = targets[address]?.suspect {
                verdicts[address] = .presumed([suspect])
            } else {
                verdicts[address] = !all.contains(.unknown) && (isSearched || isAlone) ? .silent : .unknown
            }
        }
    }

    /// Whether a host that may serve the address has answered an echo request for it, or announced it.
    public func isProven(_ address: IPAddress) -> Bool {
        targets[address]?.suspect != nil || hosts.values.contains { $0.hasProven(address) }
    }

    /// Whether every peer's own address is silent, which saves waiting for a search of each virtual IP.
    private func isAlone(since: Instant) -> Bool {
        !peers.isEmpty && peers.count == peerCount && !hosts.values.contains { $0.servesAny || $0.answers(for: peers) }
            && peers.allSatisfy { targets[$0]?.searches.showSilence(since: since) == true }
    }

    /// A fixed order keeps simulations reproducible.
    private var orderedHosts: [HostEvidence] { hosts.values.sorted { $0.host.lexicographicallyPrecedes($1.host) } }

    private func isLocated(_ address: IPAddress) -> Bool { targets[address]?.searches.isFinal == true }

    private mutating func want(_ address: IPAddress, isVirtual: Bool, now: Instant) {
        targets[address, default: Target()].wantedAt = now
        if isVirtual { targets[address]?.isVirtual = true }
    }

    private func isOfCluster(_ ip: IPAddress) -> Bool { targets[ip]?.isVirtual == true || peers.contains(ip) }

    private func mayHide(_ host: HostEvidence, _ address: IPAddress) -> Bool { !host.isExposed && isOfCluster(address) }

    private mutating func take(_ answer: ProbeAnswer, now: Instant) {
        let address: IPAddress = answer.address
        guard let target: Target = targets[address] else { return }
        var host: HostEvidence = hosts[answer.host] ?? HostEvidence(answer.host)
        switch answer.kind {
        case .echo where mayHide(host, address): return verify(host, hasExposed: address)
        case .echo: host.takeEcho(from: address, now: now)
        case .timeExceeded:
            for key in hosts.keys where key.suffix(answer.host.count) == answer.host[...] {
                hosts[key]?.noteForwarding(of: address)
            }
            return
        case .reply where host.proxies(address):
            hosts[answer.host]?.leaveToEcho(address)
            return
        case .announcement:
            host.isProxy = false
            host.reopen(address, now: now)
            host.noteAnnouncement(of: address)
            if now <= readAt + Self.announcementLifetime { host.confirm(address, now: now) }
            release(address)
        case .reply(let sender):
            let oldest: Instant = now - Probe.lifetime
            if host.takeReply(for: address, from: sender, after: max(oldest, target.searchedAt), now: now) { break }
            guard target.probedAt ?? oldest > oldest else { return }
            if !target.searches.isFinal { host.reopen(address, now: now) }
            host.hint(address)
            if target.isSearching, address.family == .v4, let kind: Probe.Kind = target.searchKind { host.prefer(kind) }
            nextSearch = max(nextSearch, target.searchedAt + Self.searchPause)
        }
        if isOfCluster(address) { host.isExposed = true }
        if !target.searches.isFinal { targets[address]?.searches = .final }
        targets[address]?.suspect = nil
        store(host)
    }

    /// Clients cannot reach a host that hides an address from ARP, as the real servers of LVS do.
    ///
    /// One search asks all such hosts. The first few are also asked directly, because a cache may answer the search.
    private mutating func verify(_ host: HostEvidence, hasExposed address: IPAddress) {
        guard var target: Target = targets[address], target.hidden.count < Self.mostHiddenHosts,
            target.hidden.insert(host.host).inserted
        else { return }
        (target.suspect, target.searches) = (host.host, Misses())
        targets[address] = target
        guard target.hidden.count <= Self.mostCandidates else { return }
        var host: HostEvidence = host
        host.hint(address)
        store(host)
    }

    private mutating func store(_ host: HostEvidence) {
        if hosts[host.host] == nil, hosts.count >= Self.mostHosts,
            let oldest: HostEvidence = orderedHosts.min(by: { $0.heardAt < $1.heardAt })
        {
            for lost in targets.keys where oldest.mayServe(lost) { targets[lost]?.searches = Misses() }
            hosts[oldest.host] = nil
        }
        hosts[host.host] = host
    }

    private mutating func release(_ address: IPAddress) {
        for host in hosts.keys { hosts[host]?.release(address) }
    }

    private mutating func expire(now: Instant) {
        let kept: [IPAddress: Target] = targets.filter { now < $1.wantedAt + Self.retention }
        guard kept.count < targets.count else { return }
        targets = kept
        for host in hosts.keys { hosts[host]?.keep { kept[$0] != nil } }
        hosts = hosts.filter { !$1.isEmpty }
    }

    /// The hosts' own addresses that join a round, so that they are known before a failure.
    private func dueAnchors(_ wanted: [IPAddress], _ purpose: ProbePurpose, now: Instant) -> [IPAddress] {
        guard purpose == .reachability else {
            return purpose == .takeover && wanted.count(where: { !isLocated($0) }) > 1 ? peers : []
        }
        let others: [HostEvidence] = orderedHosts.filter { $0.needsAnchor && !peers.contains(where: $0.knows) }
        return (peers + others.map { IPAddress.linkLocal(of: $0.host) }).filter { address in
            guard isLocated(address), let last: Instant = targets[address]?.probedAt else { return true }
            let isUnproven: Bool = hosts.values.contains { $0.mayServe(address) && $0.anchor(among: peers) == nil }
            return isUnproven || now >= last + Self.anchorInterval
        }
    }

    private mutating func search(_ vacant: [IPAddress], _ purpose: ProbePurpose, now: Instant) -> [Probe] {
        guard now >= nextSearch else { return [] }
        let isAlone: Bool = purpose == .takeover && isAlone(since: now)
        func rank(_ address: IPAddress) -> (Int, Instant) {
            (isLocated(address) ? 2 : peers.contains(address) ? 0 : 1, targets[address]?.searchedAt ?? .zero)
        }
        let due: [IPAddress] = vacant.filter { targets[$0]?.isSearching == false }.sorted { rank($0) < rank($1) }
        var probes: [Probe] = []
        for address in due.prefix(Self.broadcastsPerRound) {
            let isAwaited: Bool = !isLocated(address) && (!isAlone || targets[address]?.suspect != nil)
            guard isAwaited || now >= nextBackgroundSearch,
                budget.admit(isAwaited ? purpose.priority : .background, now: now)
            else { break }
            nextBackgroundSearch = now + Self.searchPause
            let first: Probe.Kind = purpose == .takeover ? .anonymousRequest : .request
            // A router with proxy ARP is no conflict.
            let kind: Probe.Kind =
                purpose == .conflict ? .anonymousRequest : targets[address]?.searchKind?.alternative ?? first
            targets[address]?.searchKind = kind
            targets[address]?.searchedAt = now
            targets[address]?.isSearching = true
            probes.append(Probe(kind: kind, address: address, host: Probe.broadcast))
        }
        return probes
    }

    private mutating func echo(_ addresses: [IPAddress], vacant: [IPAddress], now: Instant) -> [Probe] {
        let known: [HostEvidence] = orderedHosts.sorted { $0.heardAt > $1.heardAt }
        var probes: Set<Probe> = []
        for host in known {
            let due: [IPAddress] = (addresses.filter(host.mayServe) + host.untried).filter { !mayHide(host, $0) }
            probes.formUnion(due.map { Probe(kind: .echo, address: $0, host: host.host) })
        }
        let nodes: [HostEvidence] = known.filter { peers.contains(where: $0.knows) }
        for address in vacant {
            let candidates: [HostEvidence] = known.filter { $0.knows(address) } + nodes.filter { !$0.knows(address) }
            for host in candidates.filter({ !mayHide($0, address) }).prefix(Self.mostCandidates) {
                probes.insert(Probe(kind: .echo, address: address, host: host.host))
            }
        }
        for probe in probes { hosts[probe.host]?.note(sent: probe, now: now) }
        func rank(_ address: IPAddress) -> Instant { targets[address]?.broadcastEchoAt ?? .zero }
        for address in vacant.sorted(by: { rank($0) < rank($1) }).prefix(Self.broadcastsPerRound) {
            targets[address]?.broadcastEchoAt = now
            probes.insert(Probe(kind: .echo, address: address, host: Probe.broadcast))
        }
        return Array(probes)
    }
}
