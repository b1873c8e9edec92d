import ClusterModel
import NodeCore
import Primitives
import Recovery

/// The network of the virtual IPs, on which every host is whose port has a carrier and forwards.
extension ClusterSimulator {
    /// How long a probe waits for answers.
    private static let answerTime: TrueTime = 40_000_000

    mutating func probeAddresses(_ resources: [Resource], _ index: Int) {
        let (host, now): (SimulatedHost, TrueTime) = (hosts[index], now)
        host.load.probes += 1
        var answers: [ResourceName: Bool] = [:]
        for name in resources.map(\.name) where host.noCarrierUntil <= now {
            let isLost: Bool = lostProbes > 0 && random.hits(perMille: lostProbes)
            if isLost { observer.owners.probeLost(of: name, on: host.id) }
            answers[name] = !isLost && host.hasRival(for: name, among: hosts, at: now)
        }
        queue.insert(.tell(index, host.disk.incarnation, .addressesProbed(answers)), at: now + Self.answerTime)
    }
}

extension SimulatedHost {
    /// Whether another host that this one reaches answers for the address.
    func hasRival(for address: ResourceName, among hosts: [SimulatedHost], at time: TrueTime) -> Bool {
        isOnNetwork(at: time)
            && hosts.contains { $0 !== self && $0.isOnNetwork(at: time) && $0.answers(for: address, at: time) }
    }

    private func isOnNetwork(at time: TrueTime) -> Bool { noCarrierUntil <= time && port.serviceFrom <= time }

    /// Whether the kernel lets started addresses answer.
    func servesAddresses(at time: TrueTime, lateness: Duration = .zero) -> Bool {
        holdsLease(at: time, lateness: lateness) || isPowered && claimsEnd + lateness > clock.local(time)
    }

    func answers(for address: ResourceName, at time: TrueTime) -> Bool {
        active[address]?.isSilent == false && servesAddresses(at: time)
    }
}

extension SimulatedHost.Activity {
    var isClaim: Bool { startedBy >= Claims.firstOperation }
}
