import ClusterModel
import NodeCore
import Primitives
import Recovery

/// The network of the virtual IPs, which no fault splits; a host without a carrier is not on it.
struct ServiceNetwork: Sendable {
    /// How long a probe waits for answers.
    static let answerTime: TrueTime = 40_000_000
    /// A claim's lifetime in the kernel and one round of probes, on a slow clock.
    private static let longestOverlap: TrueTime = 600_000_000

    /// Since when the claim of a node has had a rival without interruption.
    private var overlaps: [NodeID: [ResourceName: TrueTime]] = [:]

    /// The result of one round of probes, and a violation of S16 if a claim has outlasted its rival's answers.
    mutating func probe(
        _ resources: [Resource],
        from host: SimulatedHost,
        _ hosts: [SimulatedHost],
        at now: TrueTime
    ) -> (result: NodeInput, violation: String?) {
        var answers: [ResourceName: Bool] = [:]
        var rivalled: [ResourceName: TrueTime] = [:]
        for name in resources.map(\.name) where host.noCarrierUntil <= now {
            answers[name] = hosts.contains { $0 !== host && $0.noCarrierUntil <= now && $0.answers(for: name, at: now) }
            if answers[name] == true, host.active[name]?.isClaim == true, host.answers(for: name, at: now) {
                rivalled[name] = overlaps[host.id]?[name] ?? now
            }
        }
        overlaps[host.id] = rivalled
        let late: ResourceName? = rivalled.filter { now - $0.value > Self.longestOverlap }.keys.min()
        return (.addressesProbed(answers), late.map { "S16: \(host.id) keeps \($0) although another host answers" })
    }
}

extension SimulatedHost {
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
