import Primitives
import ReplicatedState

/// Compares one reading with the one before the change, so that only the change's own faults count.
struct SettlementAssessor: Sendable {
    private typealias Unit = SettlementView.Unit

    private struct Findings {
        /// What is in progress.
        var pending: [String] = []
        /// Waits that never end if nothing is in progress.
        var waits: [String] = []
        /// Faults that count once nothing is in progress, with how long each must last.
        var faults: [(text: String, time: Duration)] = []
        /// Faults that count at once.
        var fatal: [String] = []
        var warnings: [String] = []
    }

    private let before: SettlementReading?
    private let version: ConfigurationVersion
    private let subjects: Set<ResourceName>
    private let goals: [ChangeGoal]
    private let awaited: [NodeName]
    private let earlier: [ResourceName: Unit]
    private let earlierOutages: Set<ResourceName>
    /// The resources of which an instance was active before the change.
    private let ranBefore: Set<ResourceName>
    /// The fail counts before the change, by unit and node; lowered when failures are cleared or expire.
    private var counts: [ResourceName: [NodeName: Int]] = [:]

    init(
        before: SettlementReading?,
        version: ConfigurationVersion,
        subjects: Set<ResourceName>,
        goals: [ChangeGoal],
        awaited: [NodeName]
    ) {
        let units: [Unit] = before?.cluster.units ?? []
        let all: [Unit] = units + (before?.cluster.unmanaged ?? [])
        self.goals = goals.map { $0.resolved(among: all) }
        self.before = before?.cluster.isLeading == true ? before : nil
        (self.version, self.subjects, self.awaited) = (version, subjects, awaited)
        earlier = Dictionary(units.map { ($0.name, $0) }) { first, _ in first }
        // A resource that had failed stays broken while it is not wanted, as with all nodes in standby.
        let failed: [Unit] = units.filter { !$0.isWanted && $0.activity == .idle && !$0.failures.isEmpty }
        earlierOutages = Set((Self.outages(among: all) + failed).map(\.name))
        ranBefore = Set(all.filter { $0.node != nil || $0.activity == .running }.map(\.resource))
        for unit in units {
            for failure in unit.failures { counts[unit.name, default: [:]][failure.node] = failure.count }
        }
    }

    /// The verdict on a reading, and how long it must hold to be final.
    mutating func assess(_ reading: SettlementReading) -> (SettlementWatch.Verdict, Duration) {
        let cluster: SettlementView = reading.cluster
        guard cluster.isLeading else { return (.noQuorum, SettlementWatch.recoveryTime) }
        guard cluster.version >= version else { return (.pending(["the leader has not applied the change"]), .zero) }
        lowerCounts(to: cluster.units)
        var findings: Findings = Findings()
        let ignored: Set<ResourceName> = Set(cluster.units.filter(isBrokenIndependently).map(\.name))
        let held: Set<ResourceName> = reading.heldByOperator.subtracting(ranBefore)
        let units: [Unit] = cluster.units.filter { !held.contains($0.resource) }
        addUnits(units.filter { !ignored.contains($0.name) }, to: &findings)
        addOutages(units + (cluster.unmanaged ?? []), ignoring: ignored, to: &findings)
        findings.warnings += missedGoals(cluster)
        findings.warnings += held.sorted().map {
            "\($0) runs nowhere because of a standby, maintenance or unmanaged resource; see haven why \($0)"
        }
        addCluster(cluster, to: &findings)
        for node in cluster.online { addNode(node, reading.nodes[node], ignoring: ignored, to: &findings) }

        if !findings.fatal.isEmpty { return (.failed(findings.fatal), .zero) }
        if !findings.pending.isEmpty { return (.pending(findings.pending + findings.waits), .zero) }
        // A wait may be for a promotion, or for a pause that no reading shows.
        let faults: [(text: String, time: Duration)] =
            findings.faults + findings.waits.map { ($0, SettlementWatch.promotionTime) }
        if let time: Duration = faults.map(\.time).min() { return (.failed(faults.map(\.text)), time) }
        return (.settled(warnings: findings.warnings), SettlementWatch.restTime)
    }

    private mutating func lowerCounts(to units: [Unit]) {
        for unit in units {
            for (node, count) in counts[unit.name] ?? [:] {
                counts[unit.name]?[node] = min(count, unit.failures.first { $0.node == node }?.count ?? 0)
            }
        }
    }

    private func newFailures(_ failure: ResourceView.Failure, of unit: Unit) -> Int {
        failure.count - (counts[unit.name]?[failure.node] ?? 0)
    }

    private func hasNewFailures(_ unit: Unit) -> Bool { unit.failures.contains { newFailures($0, of: unit) > 0 } }

    /// Whether a unit that the change is not about still has the trouble that it had before.
    private func isBrokenIndependently(_ unit: Unit) -> Bool {
        guard !subjects.contains(unit.resource), let old: Unit = earlier[unit.name] else { return false }
        if isEvicted(unit) { return false }
        if [.blocked, .waiting].contains(old.activity), old.activity == unit.activity { return true }
        if old.activity == .changing, !old.failures.isEmpty { return true }
        // It keeps failing where it did before.
        return unit.failures.contains { failure in
            newFailures(failure, of: unit) > 0 && old.failures.contains { $0.node == failure.node }
        }
    }

    private func isEvicted(_ unit: Unit) -> Bool { goals.contains { $0.evicts(unit) } }

    /// The goals that the operator's own settings keep the cluster from working towards.
    private func missedGoals(_ cluster: SettlementView) -> [String] {
        // An older leader omits the unmanaged units, which may be the ones that run.
        guard let unmanaged: [Unit] = cluster.unmanaged else { return [] }
        var texts: [String] = unmanaged.filter(isEvicted).compactMap { unit -> String? in
            unit.node.map { "\(unit.name) still runs on \($0): \(unit.reason)" }
        }
        let instances: [Unit] = (unmanaged + cluster.units).filter { !$0.isPromotion }
        for case .started(let name) in goals {
            let own: [Unit] = instances.filter { $0.resource == name }
            guard let first: Unit = own.first, own.allSatisfy({ $0.activity == .idle && !$0.isWanted }) else {
                continue
            }
            texts.append("\(name) runs nowhere: \(first.reason)")
        }
        return texts
    }

    private func addUnits(_ units: [Unit], to findings: inout Findings) {
        for unit in units {
            switch unit.activity {
            case .running, .idle: break
            case .waiting: findings.waits.append("\(unit.name) \(unit.reason)")
            case .blocked:
                findings.faults.append(("\(unit.name) is blocked: \(unit.reason)", SettlementWatch.failureTime))
            case .changing:
                findings.pending.append("\(unit.name) \(unit.reason)")
                let count: Int = unit.failures.map { newFailures($0, of: unit) }.max() ?? 0
                if unit.isWanted, ResourceCondition(failCount: count).failsEndlessly {
                    findings.fatal.append(Self.failureText(unit))
                }
            }
        }
    }

    private func addOutages(_ units: [Unit], ignoring ignored: Set<ResourceName>, to findings: inout Findings) {
        let outages: [Unit] = Self.outages(among: units)
        var reported: Set<ResourceName> = []
        // A clone with one failed instance still runs, but not as intended.
        for unit in units where unit.isWanted && unit.activity == .idle && !unit.failures.isEmpty {
            let isNew: Bool = before != nil && !ignored.contains(unit.name) && hasNewFailures(unit)
            // A ban does not ask for an instance that had failed to run; it is often the response to that failure.
            let isBanned: Bool = goals.contains { $0.bans(unit.resource) }
            guard isNew || (subjects.contains(unit.resource) && !isBanned) else { continue }
            findings.faults.append((Self.failureText(unit), SettlementWatch.restTime))
            reported.insert(unit.resource)
        }
        for unit in outages where reported.insert(unit.resource).inserted {
            let cause: String = unit.failures.isEmpty ? unit.reason : Self.failures(of: unit)
            let text: String = "\(unit.resource) \(unit.isPromotion ? "is promoted" : "runs") nowhere: \(cause)"
            let isOld: Bool = before == nil || earlierOutages.contains(unit.name) || ignored.contains(unit.name)
            if isOld, !subjects.contains(unit.resource) {
                findings.warnings.append(text)
            } else {
                let time: Duration = unit.isPromotion ? SettlementWatch.promotionTime : SettlementWatch.failureTime
                findings.faults.append((text, time))
            }
        }
    }

    private func addCluster(_ cluster: SettlementView, to findings: inout Findings) {
        if !cluster.isPlanned { findings.pending.append("the leader is planning") }
        findings.pending += awaited.filter { !cluster.online.contains($0) }.map { "\($0) is not online" }
        findings.pending += cluster.lagging.map { "\($0) has not confirmed the current configuration and its actions" }
        for fence in cluster.fences {
            guard let failure: String = fence.failure else {
                findings.pending.append("\(fence.node) is being fenced")
                continue
            }
            if before?.cluster.fences.contains(where: { $0.node == fence.node && $0.failure != nil }) == true {
                findings.warnings.append(failure)
            } else {
                findings.faults.append((failure, SettlementWatch.recoveryTime))
            }
        }
        findings.pending += cluster.drains.filter { before?.cluster.drains.contains($0) == false }
            .map { "server \($0) is draining" }
    }

    private func addNode(
        _ node: NodeName,
        _ progress: NodeProgress?,
        ignoring ignored: Set<ResourceName>,
        to findings: inout Findings
    ) {
        guard let progress else { return findings.pending.append("\(node) does not respond") }
        let old: NodeProgress? = before?.nodes[node]
        findings.pending += progress.busy.filter { !ignored.contains($0) }.map { "\($0) has an operation on \(node)" }
        if progress.version == nil, !progress.proxyRuns {
            let text: String = "haven-proxy on \(node) is not running"
            let wasDown: Bool = old.map { $0.version == nil && !$0.proxyRuns } ?? false
            if wasDown { return findings.warnings.append(text) }
            return findings.faults.append((text, SettlementWatch.recoveryTime))
        }
        guard let served: ConfigurationVersion = progress.version, served >= version else {
            return findings.pending.append("haven-proxy on \(node) has not taken the change")
        }
        for fault in progress.proxyFaults {
            let text: String = "haven-proxy on \(node): \(fault)"
            if old?.proxyFaults.contains(fault) ?? true {
                findings.warnings.append(text)
            } else {
                findings.faults.append((text, SettlementWatch.failureTime))
            }
        }
    }

    /// The wanted units of resources that have no active instance, or no promoted one; instances come first.
    private static func outages(among units: [Unit]) -> [Unit] {
        [false, true].flatMap { isPromotion -> [Unit] in
            let alike: [Unit] = units.filter { $0.isPromotion == isPromotion }
            let active: Set<ResourceName> = Set(alike.filter { $0.activity != .idle }.map(\.resource))
            return alike.filter { $0.isWanted && !active.contains($0.resource) }
        }
    }

    private static func failures(of unit: Unit) -> String {
        "failed " + unit.failures.map { "on \($0.node): \($0.reason)" }.joined(separator: "; ")
    }

    private static func failureText(_ unit: Unit) -> String { "\(unit.name) \(failures(of: unit))" }
}
