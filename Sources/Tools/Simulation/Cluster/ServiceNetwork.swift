import ClusterModel
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Timing

/// The network of the virtual IPs, on which every host is whose port has a carrier and forwards.
extension ClusterSimulator {
    /// How long a probe waits for answers.
    private static let answerTime: TrueTime = 40_000_000

    /// Carries out an effect on the kernel's tables.
    mutating func updateKernel(_ effect: NodeEffect, _ index: Int) {
        let host: SimulatedHost = hosts[index]
        switch effect {
        case .serveClaims(let end): (host.claimsEnd, host.overtimeEnd) = (end, end + CoreTimes.toleratedPause)
        case .addressRules(let rules): host.rules = rules
        case .silenceVirtualIPs(let addresses): silence(index, where: addresses.contains)
        case .suspendVirtualIPs(let kept):
            silence(index) { !kept.contains($0) }
            for (name, activity) in host.active where activity.address != nil { host.active[name]?.isLingering = true }
        default: preconditionFailure("not an effect on the kernel's tables")
        }
        observer.needsActivityCheck = true
    }

    /// A start that is under way was admitted before, and ends silent too.
    private func silence(_ index: Int, where isMeant: (IPAddress) -> Bool) {
        let host: SimulatedHost = hosts[index]
        let silenced: [UInt64: Operation] = host.operations.filter {
            host.silencedStarts.contains($0) || $1.resource.virtualAddress.map(isMeant) == true
        }
        host.silencedStarts = Set(silenced.keys)
        for (name, activity) in host.active.sorted(by: { $0.key < $1.key }) where !activity.isSilent {
            guard observer.isAddress(name), activity.address.map(isMeant) != false else { continue }
            note(index, "suspends \(name)")
            host.active[name]?.isSilent = true
        }
    }

    /// The guard removes an address without a timer at the end of the retention.
    func guardAddresses(_ index: Int) {
        let host: SimulatedHost = hosts[index]
        guard !host.rules.isEmpty, host.retentionEnd < host.clock.local(now) else { return }
        for (name, activity) in host.active where host.rule(of: activity) == .fence && !activity.isSilent {
            host.active[name] = nil
            host.deaths.insert(name)
        }
    }

    mutating func probeAddresses(_ resources: [Resource], _ index: Int) {
        let (host, now): (SimulatedHost, TrueTime) = (hosts[index], now)
        host.load.probes += 1
        var answers: [ResourceName: Bool] = [:]
        var lost: Set<ResourceName> = []
        for name in resources.map(\.name) where !host.has(.carrier, at: now) {
            let isLost: Bool = lostProbes > 0 && random.hits(perMille: lostProbes)
            if isLost {
                observer.owners.probeLost(of: name, on: host.id)
                lost.insert(name)
            }
            answers[name] = !isLost && host.hasRival(for: name, among: hosts, at: now)
        }
        if options.hardware.cachesARP, !answers.isEmpty {
            guard !host.port.prober.isWaiting(at: host.clock.local(now)) else { return }
            answers = probeBehindCache(resources, losing: lost, from: host)
        }
        queue.insert(
            .tell(index, host.disk.incarnation, .addressesProbed(answers, sentAt: host.clock.local(now))),
            at: now + Self.answerTime
        )
    }
}

extension SimulatedHost {
    /// Whether another host that this one reaches answers for the address.
    func hasRival(for address: ResourceName, among hosts: [SimulatedHost], at time: TrueTime) -> Bool {
        isOnNetwork(at: time)
            && hosts.contains { $0 !== self && $0.isOnNetwork(at: time) && $0.answers(for: address, at: time) }
    }

    func isOnNetwork(at time: TrueTime) -> Bool {
        !has(.carrier, at: time) && !has(.uplink, at: time) && port.serviceFrom <= time
    }

    func rule(of activity: Activity) -> AddressRule { activity.address.flatMap { rules[$0] } ?? .lease }

    /// Whether the kernel and the guard let a held address answer.
    func serves(_ activity: Activity, at time: TrueTime, lateness: Duration = .zero) -> Bool {
        let end: Instant =
            switch rule(of: activity) {
            case .lease: claimsEnd
            case .silence: overtimeEnd
            case .fence: retentionEnd
            }
        return holdsLease(at: time, lateness: lateness) || isPowered && end + lateness > clock.local(time)
    }

    func answers(for address: ResourceName, at time: TrueTime) -> Bool {
        active[address].map { !$0.isSilent && serves($0, at: time) } ?? false
    }

    /// Whether an address has the weaker guarantee of `last-node-serves` now.
    func lacksInstruction(for activity: Activity, at time: TrueTime) -> Bool {
        activity.isClaim || rule(of: activity) == .silence && (activity.isLingering || !holdsLease(at: time))
    }

    /// A new agent replaces the kernel's tables, and holds only what outlasts a lease and still answers.
    func inheritAddresses(at time: TrueTime) -> [IPAddress: AddressRule] {
        let answering: [IPAddress] = active.compactMap { answers(for: $0.key, at: time) ? $0.value.address : nil }
        port.prober = SimulatedProber()
        rules = rules.filter { answering.contains($0.key) }
        overtimeEnd = clock.local(time) + CoreTimes.toleratedPause
        return rules
    }
}

extension SimulatedHost.Activity {
    var isClaim: Bool { startedBy >= Claims.firstOperation }
}
