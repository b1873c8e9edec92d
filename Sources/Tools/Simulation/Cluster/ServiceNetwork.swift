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

    /// Applies a table as the agent and the kernel do.
    mutating func apply(_ table: AddressTable, _ index: Int) {
        let host: SimulatedHost = hosts[index]
        let former: AddressTable = exchange(&host.addresses, with: table)
        host.retentionEnd = table.retentionEnd ?? host.retentionEnd
        observer.needsActivityCheck = true
        guard table.states != former.states else { return }
        let suspended: Set<IPAddress> = table.suspended(since: former)
        for (name, activity) in host.active.sorted(by: { $0.key < $1.key }) {
            guard let address: IPAddress = activity.address else { continue }
            if suspended.contains(address) { note(index, "suspends \(name)") }
            if case .overtime? = table.states[address]?.ground { host.active[name]?.hasHadOvertime = true }
            guard table.states[address] == .expired else { continue }
            note(index, "drops \(name)")
            host.active[name] = nil
        }
        let missing: Set<IPAddress> = table.addresses { $0 == .foreign || $0 == .expired }
            .subtracting(host.active.values.compactMap(\.address))
        if !missing.isEmpty { queue.insert(.tell(index, host.disk.incarnation, .addressesMissing(missing)), at: now) }
    }

    /// The guard removes an address without a timer at the end of the retention.
    func guardAddresses(_ index: Int) {
        let host: SimulatedHost = hosts[index]
        guard !host.addresses.rules.isEmpty, host.retentionEnd < host.clock.local(now) else { return }
        for (name, activity) in host.active where host.rule(of: activity) == .fence && !host.silences(activity) {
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
                observer.owners.probeLost(of: name, on: host.id, at: now)
                lost.insert(name)
            }
            answers[name] = !isLost && !host.rivals(for: name, among: hosts, at: now).isEmpty
        }
        var round: ProbeRound = ProbeRound(sentAt: host.clock.local(now), answers: answers)
        if options.hardware.cachesARP, !answers.isEmpty {
            guard !host.port.prober.isWaiting(at: host.clock.local(now)) else { return }
            round = probeBehindCache(resources, losing: lost, from: host)
        }
        queue.insert(.tell(index, host.disk.incarnation, .addressesProbed(round)), at: now + Self.answerTime)
    }
}

extension SimulatedHost {
    /// The other hosts that this one reaches, and that answer for the address.
    func rivals(for address: ResourceName, among hosts: [SimulatedHost], at time: TrueTime) -> [SimulatedHost] {
        guard isOnNetwork(at: time) else { return [] }
        return hosts.filter { $0 !== self && $0.isOnNetwork(at: time) && $0.answers(for: address, at: time) }
    }

    func isOnNetwork(at time: TrueTime) -> Bool {
        !has(.carrier, at: time) && !has(.uplink, at: time) && port.serviceFrom <= time
    }

    func rule(of activity: Activity) -> AddressRule { activity.address.map(addresses.rule) ?? .lease }

    /// Whether the table keeps an address silent, whatever its timer says.
    func silences(_ activity: Activity) -> Bool {
        activity.address.flatMap { addresses.states[$0] }.map { $0 != .foreign && $0.ground == nil } ?? false
    }

    /// Whether the kernel and the guard let an address answer that the table does not silence.
    func serves(_ activity: Activity, at time: TrueTime, lateness: Duration = .zero) -> Bool {
        let end: Instant =
            switch rule(of: activity) {
            case .lease: addresses.timerEnd ?? .zero
            case .silence: min(addresses.overtimeEnd, hungTimerEnd ?? addresses.overtimeEnd)
            case .fence: retentionEnd
            }
        return isPowered && end + lateness > clock.local(time)
    }

    func answers(for address: ResourceName, at time: TrueTime) -> Bool {
        active[address].map { !silences($0) && serves($0, at: time) } ?? false
    }

    /// Whether an address has the weaker guarantee of `last-node-serves` now.
    func lacksInstruction(for activity: Activity, at time: TrueTime) -> Bool {
        activity.isClaim || rule(of: activity) == .silence && (activity.hasHadOvertime || !holdsLease(at: time))
    }

    /// A new agent replaces the kernel's tables, and holds only what outlasts a lease and still answers.
    func inheritAddresses(at time: TrueTime) -> InheritedAddresses {
        let answering: [IPAddress] = active.compactMap { answers(for: $0.key, at: time) ? $0.value.address : nil }
        port.prober = SimulatedProber()
        let rules: [IPAddress: AddressRule] = addresses.rules.filter { answering.contains($0.key) }
        return InheritedAddresses(managed: addresses.managed, answering: rules)
    }
}
