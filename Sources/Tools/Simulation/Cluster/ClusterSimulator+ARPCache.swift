import ClusterModel
public import Primitives
import ProbeEvidence
import Recovery
import ReplicatedState

/// The service network packet by packet, behind a switch that answers broadcast ARP from a cache.
extension ClusterSimulator {
    /// The most ARP packets that a node's agent has sent in a second; counted only with `cachesARP`.
    public func peakARPRate(of node: NodeID) -> Int { index(of: node).map { hosts[$0].port.prober.peakRate } ?? 0 }

    /// Announces a virtual IP that has started, to the switch and the other hosts.
    func announce(_ resource: Resource, from host: SimulatedHost) {
        guard options.hardware.cachesARP, let address: IPAddress = resource.virtualAddress,
            host.answers(for: resource.name, at: now)
        else { return }
        let all: [IPAddress] = host.known?.resources.compactMap(\.virtualAddress) ?? []
        host.port.prober.announce(address, among: all, peers: peerAddresses(of: host), now: host.clock.local(now))
        guard host.isOnNetwork(at: now) else { return }
        host.port.cached.insert(address)
        for other in hosts where other !== host {
            other.port.cached.remove(address)
            guard other.isOnNetwork(at: now) else { continue }
            other.port.prober.hear(ProbeAnswer(kind: .announcement, address: address, host: host.hardwareAddress))
        }
    }

    func probeBehindCache(
        _ resources: [Resource],
        losing lost: Set<ResourceName>,
        from host: SimulatedHost
    ) -> ProbeRound {
        var names: [IPAddress: ResourceName] = [:]
        for resource in resources {
            if let address: IPAddress = resource.virtualAddress { names[address] = resource.name }
        }
        let others: [SimulatedHost] = host.isOnNetwork(at: now) ? hosts.filter { $0 !== host } : []
        let verdicts: [IPAddress: ProbeVerdict] = host.port.prober
            .probe(names.keys.sorted(), peers: peerAddresses(of: host), now: host.clock.local(now)) { probe in
                names[probe.address].map(lost.contains) == true ? [] : deliver(probe, to: others)
            }
        var round: ProbeRound = ProbeRound(sentAt: host.clock.local(now))
        for (address, name) in names {
            round.answers[name] = verdicts[address]?.showsRival(isHeld: host.answers(for: name, at: now))
            if !host.port.prober.isProven(address) { round.unproven.insert(name) }
        }
        return round
    }

    private func deliver(_ probe: Probe, to others: [SimulatedHost]) -> [ProbeAnswer] {
        let (address, isBroadcast): (IPAddress, Bool) = (probe.address, probe.host == Probe.broadcast)
        let cached: [SimulatedHost] = others.filter { $0.ownAddress == address || $0.port.cached.contains(address) }
        let live: [SimulatedHost] = others.filter {
            (isBroadcast || $0.hardwareAddress == probe.host) && $0.replies(for: address, at: now)
        }
        let named: [SimulatedHost] = isBroadcast && probe.kind != .echo && !cached.isEmpty ? cached : live
        return named.map(\.hardwareAddress).map {
            ProbeAnswer(kind: probe.kind == .echo ? .echo : .reply(sender: $0), address: address, host: $0)
        }
    }

    private func peerAddresses(of host: SimulatedHost) -> [IPAddress] {
        hosts.filter { $0 !== host && $0.isMember }.map(\.ownAddress)
    }
}

extension SimulatedHost {
    fileprivate var hardwareAddress: HardwareAddress { [2, 0, 0, 0, 0, id.rawValue] }
    fileprivate var ownAddress: IPAddress { IPAddress(bytes: [198, 18, 0, id.rawValue]) ?? .unspecified }

    fileprivate func replies(for address: IPAddress, at time: TrueTime) -> Bool {
        guard isPowered, isOnNetwork(at: time) else { return false }
        return address == ownAddress || active.contains { $1.address == address && answers(for: $0, at: time) }
    }
}
