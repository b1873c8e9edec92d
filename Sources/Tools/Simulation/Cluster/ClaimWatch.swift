import Primitives

/// S16: an address that is served without an instruction yields to another owner, and does not outlast its agent.
struct ClaimWatch: Sendable {
    private struct Owner: Hashable {
        let node: NodeID
        let address: ResourceName
    }

    private static let interval: TrueTime = 20_000_000
    /// A few rounds of probes, on a slow clock.
    private static let longestOverlap: TrueTime = 600_000_000
    /// The kernel's timers with the longest lease, on a slow clock.
    private static let longestUnattended: TrueTime = 6_300_000_000

    /// Since when each owner with a running agent has had a rival.
    private var rivalled: [Owner: TrueTime] = [:]
    /// Since when each owner has had no running agent.
    private var unattended: [Owner: TrueTime] = [:]
    private var nextCheck: TrueTime = 0

    /// The node cannot know of its rival.
    mutating func probeLost(of address: ResourceName, on node: NodeID) {
        rivalled[Owner(node: node, address: address)] = nil
    }

    /// Returns a violation, if there is one.
    mutating func check(_ hosts: [SimulatedHost], at now: TrueTime) -> String? {
        guard now >= nextCheck else { return nil }
        let before: ClaimWatch = exchange(&self, with: ClaimWatch())
        nextCheck = now + Self.interval
        for host in hosts {
            for (name, activity) in host.active
            where host.lacksInstruction(for: activity, at: now) && host.answers(for: name, at: now) {
                let owner: Owner = Owner(node: host.id, address: name)
                if !host.isRunning {
                    unattended[owner] = before.unattended[owner] ?? now
                } else if host.hasRival(for: name, among: hosts, at: now) {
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
}
