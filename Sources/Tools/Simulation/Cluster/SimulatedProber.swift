import Primitives
import ProbeEvidence

/// An agent's `AddressProber` and `OwnerProbes` without sockets, around the production `LinkEvidence`.
struct SimulatedProber: Sendable {
    /// The most ARP packets that were sent in any second.
    private(set) var peakRate: Int = 0
    private var sent: [Instant] = []
    private var evidence: LinkEvidence = LinkEvidence()
    private var unread: [ProbeAnswer] = []
    private var roundEnd: Instant?

    func isWaiting(at now: Instant) -> Bool { now < roundEnd ?? now }

    func isProven(_ address: IPAddress) -> Bool { evidence.isProven(address) }

    mutating func noteOutage() { evidence.noteOutage() }

    mutating func hear(_ announcement: ProbeAnswer) { unread = unread.filter { $0 != announcement } + [announcement] }

    mutating func announce(_ address: IPAddress, among addresses: [IPAddress], peers: [IPAddress], now: Instant) {
        read(addresses, peers: peers, now: max(now, roundEnd ?? now))
        evidence.noteHeld(address, isNew: true, now: now)
        evidence.budget.charge(now: now)
        countPacket(now: now)
    }

    /// Runs a whole round, in which `link` answers each packet.
    mutating func probe(
        _ addresses: [IPAddress],
        peers: [IPAddress],
        now: Instant,
        link: (Probe) -> [ProbeAnswer]
    ) -> [IPAddress: ProbeVerdict] {
        read(addresses, peers: peers, now: now)
        let probes: [Probe] = evidence.plan(addresses, .takeover, now: now)
        for probe in probes where probe.kind != .echo { countPacket(now: now) }
        let end: Instant = now + Probe.timeout
        let last: Instant = exchange(&roundEnd, with: end) ?? now
        evidence.receive(probes.flatMap(link), now: end)
        return evidence.verdicts(
            on: addresses,
            .takeover,
            since: now - last < Probe.longestRoundGap ? last : now,
            now: end
        )
    }

    private mutating func read(_ addresses: [IPAddress], peers: [IPAddress], now: Instant) {
        evidence.follow(addresses, peers: peers, now: now)
        evidence.receive(exchange(&unread, with: []), now: now)
    }

    private mutating func countPacket(now: Instant) {
        sent = sent.filter { now - $0 < .seconds(1) } + [now]
        peakRate = max(peakRate, sent.count)
    }
}
