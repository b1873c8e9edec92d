import ClusterModel
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState

/// Turns the condition of this node's proxy and checks into its readiness for each virtual IP.
struct ReadinessTracker {
    /// Remembers what failed recently, and for longer what failed repeatedly.
    private struct RecentFailures {
        private static let firstHold: Duration = .seconds(5)
        private static let longestHold: Duration = .seconds(300)
        private static let growth: Int = 6
        /// A failure within this time after a hold counts as repeated.
        private static let memory: Duration = .seconds(60)

        private var records: [String: (hold: Duration, end: Instant?)] = [:]

        /// Takes what fails now, and returns what is recovering.
        mutating func update(_ failed: Set<String>, now: Instant) -> Set<String> {
            records = records.filter { now < ($0.value.end ?? now) + Self.memory }
            for name in failed where records[name] == nil || records[name]?.end != nil {
                records[name] = (
                    records[name].map { min($0.hold * Self.growth, Self.longestHold) } ?? Self.firstHold, nil
                )
            }
            for (name, record) in records where record.end == nil && !failed.contains(name) {
                records[name]?.end = now + record.hold
            }
            return Set(records.filter { now < $0.value.end ?? now }.keys)
        }
    }

    /// The most names in a report, for all virtual IPs together.
    private static let mostNames: Int = 2048
    private static let longestReason: Int = 200

    private var listeners: RecentFailures = RecentFailures()
    private var checks: RecentFailures = RecentFailures()

    mutating func readiness(
        _ proxy: ProxyCondition,
        checks states: [String: NodeCheckState],
        planned: [PlannedListener],
        resources: [Resource],
        now: Instant
    ) -> NodeReadiness {
        var result: NodeReadiness = NodeReadiness()
        for case (let name, .failed) in states { result.checks.failed.insert(name) }
        result.checks.recovering = checks.update(result.checks.failed, now: now)
        result.checks.uncertain = Set(states.filter { $0.value == .uncertain }.keys).subtracting(
            result.checks.recovering
        )
        guard !planned.isEmpty else { return result }

        switch proxy {
        case .unknown: break
        // Any configuration that another node serves is better than none.
        case .down: result.version = 0
        case .running(_, let version): result.version = version
        }
        let faults: [String: ListenerFault] = proxy.faults(of: planned)
        let recovering: Set<String> = listeners.update(Set(faults.filter { $0.value.reason != nil }.keys), now: now)
        if faults.isEmpty, recovering.isEmpty { return result }
        let addresses: [(ResourceName, IPAddress)] = resources.compactMap { resource in
            AddressCheck.virtualAddress(resource).map { (resource.name, $0) }
        }
        let affected: [PlannedListener] = planned.filter {
            $0.reach.contains { faults[$0] != nil || recovering.contains($0) }
        }
        let entrances: [(ResourceName, [PlannedListener])] = addresses.map { name, address in
            (name, affected.filter { $0.listener.binds.contains { $0.accepts(address) } })
        }.filter { !$0.1.isEmpty }
        for (name, frontends) in entrances {
            result.listeners[name] = Self.faults(
                behind: frontends,
                faults,
                recovering,
                limit: Self.mostNames / entrances.count
            )
        }
        return result
    }

    private static func faults(
        behind frontends: [PlannedListener],
        _ faults: [String: ListenerFault],
        _ recovering: Set<String>,
        limit: Int
    ) -> NodeReadiness.Faults {
        var result: NodeReadiness.Faults = NodeReadiness.Faults()
        var seen: Set<String> = []
        for frontend in frontends {
            // The pools behind a closed frontend get no clients either.
            let closed: String? =
                if case .notListening(let text)? = faults[frontend.listener.name] { text } else { nil }
            for name in frontend.reach where seen.count < limit {
                guard closed != nil || faults[name] != nil || recovering.contains(name), seen.insert(name).inserted
                else { continue }
                if let reason: String = closed ?? faults[name]?.reason {
                    result.failed.insert(name)
                    result.reason = result.reason ?? String(reason.prefix(longestReason))
                } else if recovering.contains(name) {
                    result.recovering.insert(name)
                } else {
                    result.uncertain.insert(name)
                }
            }
        }
        return result
    }
}

extension ProxyCondition {
    func faults(of planned: [PlannedListener]) -> [String: ListenerFault] {
        switch self {
        case .unknown: [:]
        case .down(let reason): Dictionary(planned.map { ($0.listener.name, .notListening(reason)) }) { $1 }
        case .running(let faults, _): faults
        }
    }
}

extension PlannedListener {
    /// Its own name, and those of the pools that it routes to.
    var reach: [String] { [listener.name] + (pools ?? []) }
}
