import ClusterModel
import Primitives
import Recovery

/// S16: with `last-node-serves` no node starts an address that answers, one of two holders yields, and none outlasts
/// its agent.
struct ClaimWatch: Sendable {
    private struct Owner: Hashable {
        let node: NodeID
        let address: ResourceName
    }

    /// How long two hosts may answer while the agent that has to yield runs (docs/internals/safety.md#claims).
    static let longestOverlap: TrueTime = 600_000_000
    private static let interval: TrueTime = 20_000_000
    /// The kernel's timers with the longest lease, on a slow clock.
    private static let longestUnattended: TrueTime = 6_300_000_000

    /// Since when each owner has answered.
    private var answering: [Owner: TrueTime] = [:]
    /// Since when each owner with a running agent has had a rival.
    private var rivalled: [Owner: TrueTime] = [:]
    /// Since when each owner has had no running agent.
    private var unattended: [Owner: TrueTime] = [:]
    /// When each node was last off the network, or lost a probe.
    private var blindAt: [NodeID: TrueTime] = [:]
    private var nextCheck: TrueTime = 0

    /// The node cannot know of its rival.
    mutating func probeLost(of address: ResourceName, on node: NodeID, at now: TrueTime) {
        rivalled = rivalled.filter { $0.key.address != address }
        blindAt[node] = now
    }

    /// Returns a violation, if there is one.
    mutating func check(_ hosts: [SimulatedHost], at now: TrueTime) -> String? {
        guard now >= nextCheck else { return nil }
        let before: ClaimWatch = exchange(&self, with: ClaimWatch())
        (nextCheck, blindAt) = (now + Self.interval, before.blindAt)
        for host in hosts {
            if !host.isOnNetwork(at: now) { blindAt[host.id] = now }
            for (name, activity) in host.active
            where (activity.isClaim || host.rule(of: activity) == .silence) && UnitName.resource(ofCopy: name) == nil {
                guard host.answers(for: name, at: now) else { continue }
                let owner: Owner = Owner(node: host.id, address: name)
                let rivals: [SimulatedHost] = host.rivals(for: name, among: hosts, at: now)
                answering[owner] = before.answering[owner] ?? now
                if before.answering[owner] == nil, activity.manualSince == nil,
                    let rival = rivals.first(where: { before.wasVisible($0.id, to: owner, at: now) })
                {
                    return "S16: \(host.id) starts \(name) although \(rival.id) answers"
                }
                if !host.isRunning {
                    unattended[owner] = before.unattended[owner] ?? now
                } else if rivals.contains(where: { $0.isRunning || host.lacksInstruction(for: activity, at: now) }) {
                    rivalled[owner] = before.rivalled[owner] ?? now
                }
            }
        }
        if let late: Owner = rivalled.first(where: { now - $0.value > Self.longestOverlap })?.key {
            return "S16: \(late.node) keeps \(late.address) although another host answers"
        }
        let late: Owner? = unattended.first { now - $0.value > Self.longestUnattended }?.key
        return late.map { "S16: \($0.node) keeps \($0.address) although its agent does not run" }
    }

    /// Whether the probes of a new owner must have shown a rival.
    private func wasVisible(_ rival: NodeID, to owner: Owner, at now: TrueTime) -> Bool {
        guard let since: TrueTime = answering[Owner(node: rival, address: owner.address)] else { return false }
        return now - max(since, blindAt[rival] ?? 0, blindAt[owner.node] ?? 0) > Self.longestOverlap
    }
}
