import ClusterModel
import Primitives
import Timing

/// G1: how long two nodes may serve.
struct OwnerWatch: Sendable {
    /// How long two hosts may answer for an address with `last-node-serves` if the agent that has to yield is paused.
    private static let longestOverlap: TrueTime = ClaimWatch.longestOverlap + CoreTimes.toleratedPause.nanoseconds
    /// How long a split brain may outlast its cause.
    private static let longestMerge: TrueTime = 15_000_000_000

    private let setup: SiteSetup
    /// The hosts that were reverted or declared off, and have not rejoined since, each with those that went on.
    private var stale: [Int: [Int]] = [:]
    /// Whether one of them runs without reaching any of those.
    private(set) var hasStaleSide: Bool = false
    /// The hosts of an unfenced pair that were primaries at the same time, and have not rejoined since.
    private var diverged: [Int] = []
    /// Those of them that were off while the other ran.
    private var overtaken: Set<Int> = []
    private var splitUntil: TrueTime = 0
    private var overlapSince: TrueTime?

    init(_ setup: SiteSetup) { self.setup = setup }

    /// Whether the set-up accepts two owners of everything now.
    func acceptsSplitBrain(at now: TrueTime) -> Bool { now < splitUntil }

    mutating func declaredOff(_ index: Int, beside others: [Int]) { stale[index] = others }

    /// Fence devices show a reverted node that the others may be serving.
    mutating func reverted(_ index: Int, beside others: [Int]) {
        if setup.fencing != .devices { stale[index] = others }
    }

    func isStale(_ index: Int) -> Bool { stale[index] != nil }

    /// These hosts have become one cluster.
    mutating func rejoined(_ hosts: [Int]) {
        stale = stale.filter { !hosts.contains($0.key) || !$0.value.contains(where: hosts.contains) }
        if diverged.allSatisfy(hosts.contains) { (diverged, overtaken) = ([], []) }
    }

    /// Marks a side of a split as stale when it returns after the other has run.
    ///
    /// Each believes that it stopped last, and they still have not heard each other.
    private mutating func followDiverged(_ hosts: [SimulatedHost]) {
        let running: [Int] = diverged.filter { hosts[$0].isPowered }
        guard running.count == 1 else { return }
        let others: [Int] = diverged.filter { $0 != running[0] }
        if overtaken.contains(running[0]) { stale[running[0]] = others }
        overtaken = Set(others)
    }

    /// Returns a violation, if there is one.
    mutating func check(_ hosts: [SimulatedHost], primaries: [Int], at now: TrueTime) -> String? {
        let powered: [SimulatedHost] = hosts.filter { $0.isMember && $0.isPowered }
        let isSplit: Bool = powered.count > 1 && powered.contains { $0.port.heartbeatsFrom > now || $0.pause != nil }
        if setup.fencing == .disabled, isSplit, primaries.count > 1 { diverged = primaries }
        followDiverged(hosts)
        hasStaleSide = stale.contains { index, others in
            hosts[index].isPowered && (isSplit || !others.contains { hosts[$0].isRunning })
        }
        let staleRuns: Bool = hasStaleSide || stale.keys.contains { hosts[$0].isPowered && hosts[$0].bootedAt >= now }
        if staleRuns || isSplit && setup.fencing == .disabled { splitUntil = now + Self.longestMerge }
        if setup.lastNodeServes, let violation: String = checkAddress(powered, at: now) { return violation }
        guard !acceptsSplitBrain(at: now) else { return nil }
        if primaries.count > 1 { return "G1: the database has two primaries" }
        if powered.count(where: { $0.active[SiteService.application.name] != nil }) > 1 {
            return "G1: the application runs twice"
        }
        return setup.lastNodeServes ? nil : checkAddress(powered, at: now)
    }

    private mutating func checkAddress(_ powered: [SimulatedHost], at now: TrueTime) -> String? {
        let owners: Int = powered.count {
            $0.answers(for: SiteService.address.name, at: now) && (!setup.lastNodeServes || $0.isOnNetwork(at: now))
        }
        overlapSince = owners > 1 ? overlapSince ?? now : nil
        guard let overlapSince else { return nil }
        let isAccepted: Bool = setup.lastNodeServes && now < overlapSince + Self.longestOverlap
        return isAccepted ? nil : "G1: the address has two owners"
    }
}
