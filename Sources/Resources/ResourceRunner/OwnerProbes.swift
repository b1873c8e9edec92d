internal import ClusterModel
internal import LinuxIO
internal import Netlink
internal import Primitives
internal import ProbeEvidence
internal import Recovery
internal import Supervision

/// Finds out, round by round, which virtual IPs another host answers for.
final class OwnerProbes {
    private struct Round {
        let origin: ProbeOrigin
        let names: [IPAddress: ResourceName]
        let since: Instant
    }

    private let addresses: AddressOperations
    private var isWaiting: Bool = false
    /// When the last round ended on each link.
    private var ends: [UInt32: Instant] = [:]

    init(_ addresses: AddressOperations) { self.addresses = addresses }

    /// Probes the virtual IPs that have a working Ethernet link, and reports `NetworkEvent.probed`.
    func probe(_ resources: [Resource]) {
        guard !isWaiting, let snapshot: NetworkSnapshot = try? addresses.network.list() else { return }
        var groups: [Link: [IPAddress: ResourceName]] = [:]
        for resource in resources {
            guard case .virtualIP(let virtual) = resource.kind, case .usable(let binding) = snapshot.choose(virtual)
            else { continue }
            groups[binding.link, default: [:]][virtual.address] = resource.name
        }
        let rounds: [Round] = groups.compactMap { link, names in
            guard let origin = snapshot.origin(on: link.index, allVirtual: addresses.allVirtual.union(names.keys)),
                let start: Instant = addresses.network.prober.probe(names.keys.sorted(), for: .takeover, from: origin)
            else { return nil }
            let end: Instant = ends[link.index] ?? start
            return Round(origin: origin, names: names, since: start - end < Probe.longestRoundGap ? end : start)
        }
        isWaiting = true
        let now: Instant = Clock.monotonic()
        addresses.loop.schedule(at: now + AddressProber.answerTimeout) { [self] in finish(rounds, sentAt: now) }
    }

    private func finish(_ rounds: [Round], sentAt: Instant) {
        (isWaiting, ends) = (false, [:])
        var result: ProbeRound = ProbeRound(sentAt: sentAt)
        for round in rounds {
            let (verdicts, end): ([IPAddress: ProbeVerdict], Instant) = addresses.network.prober
                .verdicts(on: Array(round.names.keys), for: .takeover, from: round.origin, since: round.since)
            ends[round.origin.link.index] = end
            for (address, name) in round.names {
                if !addresses.network.prober.isProven(address, from: round.origin) { result.unproven.insert(name) }
                let isHeld: Bool = addresses.held[name].map(addresses.isActive) == true
                result.answers[name] = verdicts[address]?.showsRival(isHeld: isHeld)
            }
        }
        for (name, entry) in addresses.held where result.answers[name] == true && entry.finishStart == nil {
            // One of the two yields. If this one stays, the neighbours must return to it.
            addresses.announce(entry, after: entry.virtual.announcements.map { $0 + AddressProber.answerTimeout * 3 })
        }
        addresses.sink(.network(.probed(result)))
    }
}
