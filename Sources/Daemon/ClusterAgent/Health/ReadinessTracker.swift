import ClusterModel
import LoadBalancerModel
import NodeChecks
import Placement
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore

/// Turns the condition of this node's proxy and checks into its readiness for each virtual IP.
struct ReadinessTracker {
    /// Remembers what failed recently, and for longer what failed repeatedly.
    struct RecentFailures {
        private static let firstHold: Duration = .seconds(5)
        private static let longestHold: Duration = .seconds(300)
        private static let growth: Int = 6
        /// A failure within this time after a hold counts as repeated.
        private static let memory: Duration = .seconds(60)

        private var records: [String: (hold: Duration, end: Instant?)] = [:]

        /// Adds what is recovering; a hold begins only when its subject is seen to work.
        mutating func update(_ faults: inout NodeReadiness.Faults, now: Instant) {
            let failed: Set<String> = faults.failed
            records = records.filter { now < ($0.value.end ?? now) + Self.memory }
            for name in failed where records[name] == nil || records[name]?.end != nil {
                records[name] = (
                    records[name].map { min($0.hold * Self.growth, Self.longestHold) } ?? Self.firstHold, nil
                )
            }
            for (name, record) in records where !failed.contains(name) {
                let end: Instant = record.end ?? now + record.hold
                if !faults.uncertain.contains(name) { records[name]?.end = end }
                if now < end { faults.recovering.insert(name) }
                if now + record.hold < end + Self.firstHold { faults.uncertain.insert(name) }
            }
        }
    }

    /// The most names in a report, for all virtual IPs together.
    private static let mostNames: Int = 2048
    private static let longestReason: Int = 200
    private static let longestRecheck: Duration = .seconds(30)

    private var listeners: RecentFailures = RecentFailures()
    private var checks: RecentFailures = RecentFailures()
    private var failback: FailbackHold = FailbackHold()
    private var isolatedAt: Instant?
    /// When each virtual IP last had an obstacle here, such as a missing carrier.
    private var obstructedAt: [ResourceName: Instant] = [:]

    mutating func noteObstacles(of resources: some Sequence<ResourceName>, now: Instant) {
        obstructedAt = obstructedAt.filter { now < $0.value + Self.longestRecheck }
        for resource in resources { obstructedAt[resource] = now }
    }

    /// The pools that may reach no server only because they have not been checked since an address's obstacle ended.
    private func uncheckedPools(
        of address: ResourceName,
        _ planned: [PlannedListener],
        _ faults: [String: ListenerFault],
        now: Instant
    ) -> [String] {
        guard let since: Instant = obstructedAt[address] else { return [] }
        return planned.map(\.listener).filter {
            if case .noServer? = faults[$0.name] { now < since + ListenerWatch.checkRound(of: $0) } else { false }
        }.map(\.name)
    }

    /// Updates the holds on a failback; `runs` returns whether a resource is assigned to this node.
    mutating func noteChecks(
        _ states: [String: NodeCheckState],
        in configuration: ClusterConfiguration,
        runs: (ResourceName) -> Bool
    ) {
        failback.update(states) { name in
            let targets: [ResourceName] = configuration.checks?.first { $0.name == name }?.resources ?? []
            let units: [ResourceName] = targets.flatMap(configuration.members(of:)).flatMap(
                configuration.unitNames(of:)
            )
            // A clone instance never left the node.
            return units.contains { runs($0) && UnitName.isMovable($0) }
        }
    }

    /// Notes that this node is cut off, so that its proxy has healthy servers marked down.
    mutating func noteIsolation(now: Instant) { isolatedAt = now }

    /// The pools whose servers cannot all have passed their checks since then; their clients would lose their sessions.
    private func stalePools(_ planned: [PlannedListener], now: Instant) -> [String] {
        guard let isolatedAt, now < isolatedAt + Self.longestRecheck else { return [] }
        return planned.map(\.listener).filter { listener in
            listener.servers.compactMap(\.check).contains { check in
                let interval: Duration =
                    max(check.inter, check.downInter ?? 0).duration * max(1, listener.passiveCheckFactor ?? 1)
                return now < isolatedAt + interval * (check.rise + 1)
            }
        }.map(\.name)
    }

    mutating func readiness(
        _ proxy: ProxyCondition,
        checks states: [String: NodeCheckState],
        planned: [PlannedListener],
        resources: [Resource],
        now: Instant
    ) -> NodeReadiness {
        var result: NodeReadiness = NodeReadiness()
        for case (let name, .failed) in states { result.checks.failed.insert(name) }
        result.checks.uncertain = Set(states.filter { $0.value == .uncertain }.keys)
        checks.update(&result.checks, now: now)
        result.checks.recovering.formUnion(failback.checks.subtracting(result.checks.failed))
        guard !planned.isEmpty else { return result }

        switch proxy {
        case .unknown: return result
        // Any configuration that another node serves is better than none.
        case .down: result.version = 0
        case .running(_, let version): result.version = version
        }
        let faults: [String: ListenerFault] = proxy.faults(of: planned)
        var reasons: [String: String] = faults.compactMapValues(\.reason)
        var (closed, open): ([String: String], Set<String>) = ([:], [])
        for frontend in faults.isEmpty ? [] : planned {
            if case .notListening(let text)? = faults[frontend.listener.name] {
                for pool in frontend.pools ?? [] { closed[pool] = text }
            } else if !frontend.listener.isPool {
                open.formUnion(frontend.reach)
            }
        }
        // A pool whose frontends are all closed gets no clients either.
        for (pool, text) in closed where !open.contains(pool) { reasons[pool] = text }
        var all: NodeReadiness.Faults = NodeReadiness.Faults()
        (all.failed, all.uncertain) = (Set(reasons.keys), Set(faults.keys).subtracting(reasons.keys))
        all.uncertain.formUnion(stalePools(planned, now: now).filter { reasons[$0] == nil })
        listeners.update(&all, now: now)
        let names: Set<String> = all.all
        if names.isEmpty { return result }
        let addresses: [(ResourceName, IPAddress)] = resources.compactMap { resource in
            resource.heldAddress.map { (resource.name, $0) }
        }
        let affected: [PlannedListener] = planned.filter {
            $0.reach.contains(where: names.contains)
        }
        let entrances: [(ResourceName, [PlannedListener])] = addresses.map { name, address in
            (name, affected.filter { $0.listener.binds.contains { $0.accepts(address) } })
        }.filter { !$0.1.isEmpty }
        for (name, frontends) in entrances {
            let reached: [String] = frontends.flatMap(\.reach).filter(names.contains)
            var part: NodeReadiness.Faults = all.limited(to: Array(reached.prefix(Self.mostNames / entrances.count)))
            for pool in uncheckedPools(of: name, planned, faults, now: now) where part.failed.remove(pool) != nil {
                part.uncertain.insert(pool)
            }
            part.reason = reached.first(where: part.failed.contains).flatMap { reasons[$0] }
                .map { String($0.prefix(Self.longestReason)) }
            result.listeners[name] = part
        }
        return result
    }
}

extension ProxyCondition {
    /// The same without the faults of servers that no client needs.
    func withoutOptionalPools(_ planned: [PlannedListener]) -> ProxyCondition {
        guard case .running(var faults, let version) = self else { return self }
        for entry in planned where entry.isOptional == true {
            if case .notListening? = faults[entry.listener.name] { continue }
            faults[entry.listener.name] = nil
        }
        return .running(faults, version: version)
    }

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

    /// Whether it has a bind that is not a virtual IP on another node.
    var getsClients: Bool { listener.places.count > awayBinds?.count ?? 0 }
}
