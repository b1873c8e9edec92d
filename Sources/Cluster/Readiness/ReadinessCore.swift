package import ClusterModel
package import FaultInjection
package import LoadBalancerModel
import Placement
package import Primitives
package import ReplicatedState

/// `reach` has the listener's name and those of the pools that it routes to; no client needs an optional pool.
package typealias RoutedListener = (listener: Listener, reach: [String], isOptional: Bool)

/// Turns what a node observes into its readiness, from which `Fitness` reads the part for one resource.
package struct ReadinessCore {
    private typealias Faults = NodeReadiness.Faults

    package struct Observations: Equatable {
        package var proxy: ProxyCondition = .unknown
        package var checks: [String: NodeCheckState] = [:]
        package var networks: [IPAddress: ReachabilityCore.Verdict] = [:]
        package var isStalled: Bool = false
        package var isFirewallReloading: Bool = false
        /// The virtual IPs that have an obstacle here, such as a missing carrier.
        let obstructed: Set<ResourceName>
        /// Whether the node hears no majority, so that its proxy has healthy servers marked down.
        let isIsolated: Bool

        package init(obstructed: Set<ResourceName> = [], isIsolated: Bool = false) {
            (self.obstructed, self.isIsolated) = (obstructed, isIsolated)
        }
    }

    package struct PlantedFaults: Sendable {
        /// A recovery counts before the other nodes can have seen it.
        @Planted package var trustRecovery: Bool
        /// A failure is forgotten as soon as the node no longer holds the address.
        @Planted package var judgeOnlyHeld: Bool

        package init() {}
    }

    /// The longest time between two reports; a changed observation is reported at once.
    package static let interval: Duration = .seconds(1)
    /// The most names in a report, for all virtual IPs together.
    private static let mostNames: Int = 2048
    private static let mostHolds: Int = 64
    private static let longestReason: Int = 200
    private static let longestRecheck: Duration = .seconds(30)

    package var planted: PlantedFaults = PlantedFaults()
    /// The last observations, as far as they concern clients.
    package private(set) var seen: Observations = Observations()
    private var recent: (listeners: RecentFailures, checks: RecentFailures, networks: RecentFailures) = (
        .init(), .init(), .init()
    )
    private var reload: FirewallReload = FirewallReload()
    private var localPools: LocalPoolWatch = LocalPoolWatch()
    /// A script that stops keepalived leaves the failback, which cuts sessions, to an operator.
    private var resigned: Set<String> = []
    private var isolatedAt: Instant?
    private var obstructedAt: [ResourceName: Instant] = [:]
    private var holds: [(cause: Hold.Cause, subject: String?, end: Instant?)] = []

    package init() {}

    /// Returns a report with the readiness and its holds; `wallClock` is in milliseconds since 1970.
    package mutating func report(
        _ new: Observations,
        listeners: [RoutedListener],
        state: ClusterState,
        on node: NodeID,
        now: Instant,
        wallClock: Int64
    ) -> HealthReport {
        take(new, state.configuration, now: now)
        holds = reload.isInGrace(now: now) ? [(.firewallReload, nil, reload.graceEnd)] : []
        // An older holder still reports the optional pools, and would lose its address to a node that does not.
        if state.protocolLevel >= 6 { seen.proxy = seen.proxy.withoutOptionalPools(listeners) }
        var report: HealthReport = HealthReport()
        report.readiness.isStalled = seen.isStalled && state.protocolLevel >= 5 ? true : nil
        report.readiness.checks = judgeChecks(state, on: node, now: now)
        report.readiness.networks = judgeNetworks(state.configuration.resources, now: now)
        report.readiness.localPools = localPools.report(
            seen.proxy,
            planned: listeners,
            state: state,
            on: node,
            now: now
        )
        if seen.proxy != .unknown, !listeners.isEmpty {
            // Any configuration that another node serves is better than none.
            report.readiness.version = if case .running(_, let version) = seen.proxy { version } else { 0 }
            report.readiness.listeners = judgeListeners(listeners, state.configuration.resources, now: now)
                .filter { !planted.judgeOnlyHeld || state.assignments[$0.key]?.node == node }
        }
        guard !holds.isEmpty else { return report }
        report.holds = holds.sorted { $0.subject ?? "" < $1.subject ?? "" }.prefix(Self.mostHolds).map { hold in
            Hold(hold.cause, on: node, hold.subject, for: hold.end.map { $0 - now }, wallClock: wallClock)
        }
        return report
    }

    /// The previous observations have held until now.
    private mutating func take(_ new: Observations, _ configuration: ClusterConfiguration, now: Instant) {
        if planted.trustRecovery { recent = (.init(), .init(), .init()) }
        if seen.isIsolated || new.isIsolated { isolatedAt = now }
        obstructedAt = obstructedAt.filter { now < $1 + Self.longestRecheck }
        for address in seen.obstructed.union(new.obstructed) { obstructedAt[address] = now }
        let isReloading: Bool = seen.isFirewallReloading || new.isFirewallReloading
        reload.observe(isReloading: isReloading, recoveryTime: FirewallReload.recoveryTime(configuration), now: now)
        seen = new
        reload.excuse(&seen.proxy, &seen.checks, now: now)
    }

    private mutating func judgeChecks(_ state: ClusterState, on node: NodeID, now: Instant) -> Faults {
        let configuration: ClusterConfiguration = state.configuration
        func serves(_ check: String) -> Bool {
            (configuration.checks?.first { $0.name == check }?.resources ?? []).flatMap(configuration.members(of:))
                .flatMap(configuration.unitNames(of:))
                .contains { state.assignments[$0]?.node == node && UnitName.isMovable($0) }
        }
        resigned = resigned.filter { seen.checks[$0] != nil && !(seen.checks[$0] == .passing && serves($0)) }
        var faults: Faults = Faults(uncertain: Set(seen.checks.filter { $1 == .uncertain }.keys))
        for case (let name, .failed(_, let hasResigned)) in seen.checks {
            faults.failed.insert(name)
            if hasResigned { resigned.insert(name) }
        }
        faults.recovering = resigned.subtracting(faults.failed)
        holds += faults.recovering.map { (.resigned, $0, nil) }
        holds += recent.checks.update(&faults, now: now).map { (.recentFailure, $0, $1) }
        return faults
    }

    private mutating func judgeNetworks(_ resources: [Resource], now: Instant) -> Faults? {
        var faults: Faults = Faults()
        for resource in seen.networks.isEmpty ? [] : resources where resource.enabled {
            guard let address: IPAddress = resource.virtualAddress, let verdict = seen.networks[address] else {
                continue
            }
            // A firewall reload drops NDP, but not ARP.
            if verdict == .uncertain || address.family == .v6 && reload.isInGrace(now: now) {
                faults.uncertain.insert(resource.name)
            } else if verdict != .undecided {
                faults.failed.insert(resource.name)
            }
        }
        holds += recent.networks.update(&faults, now: now).map { (.recentFailure, $0, $1) }
        return faults.all.isEmpty ? nil : faults
    }

    private mutating func judgeListeners(
        _ listeners: [RoutedListener],
        _ resources: [Resource],
        now: Instant
    ) -> [ResourceName: Faults] {
        let faults: [String: ListenerFault] = seen.proxy.faults(of: listeners.map(\.listener.name))
        let reasons: [String: String] = Self.reasons(faults, listeners)
        let stale: [String: Instant] = stalePools(listeners, now: now)
        var all: Faults = Faults(failed: Set(reasons.keys))
        all.uncertain = Set(faults.keys).union(stale.keys).subtracting(all.failed)
        let recovering: [String: Instant] = recent.listeners.update(&all, now: now)
        let names: Set<String> = all.all
        if names.isEmpty { return [:] }
        let affected: [RoutedListener] = listeners.filter { $0.reach.contains(where: names.contains) }
        let entrances: [(ResourceName, [RoutedListener])] = resources.compactMap { resource in
            guard let address: IPAddress = resource.heldAddress else { return nil }
            return (resource.name, affected.filter { $0.listener.binds.contains { $0.accepts(address) } })
        }.filter { !$0.1.isEmpty }
        var result: [ResourceName: Faults] = [:]
        for (name, frontends) in entrances {
            let reached: [String] = frontends.flatMap(\.reach).filter(names.contains)
            var part: Faults = all.limited(to: Array(reached.prefix(Self.mostNames / entrances.count)))
            var rechecks: [Instant] = reached.compactMap { stale[$0] }
            // A pool may reach no server only because it has not been checked since the address's obstacle ended.
            for pool in affected.lazy.map(\.listener) where part.failed.contains(pool.name) {
                guard let end: Instant = obstructedAt[name].map({ $0 + ListenerWatch.checkRound(of: pool) }), now < end,
                    case .noServer? = faults[pool.name]
                else { continue }
                part.failed.remove(pool.name)
                part.uncertain.insert(pool.name)
                rechecks.append(end)
            }
            if let end: Instant = rechecks.max() { holds.append((.recheck, name, end)) }
            if let end: Instant = reached.compactMap({ recovering[$0] }).max() {
                holds.append((.recentFailure, name, end))
            }
            part.reason = reached.first(where: part.failed.contains).flatMap { reasons[$0] }
                .map { String($0.prefix(Self.longestReason)) }
            result[name] = part
        }
        return result
    }

    /// Why listeners and pools have failed; a pool whose frontends are all closed gets no clients either.
    private static func reasons(_ faults: [String: ListenerFault], _ listeners: [RoutedListener]) -> [String: String] {
        var (closed, open): ([String: String], Set<String>) = ([:], [])
        for frontend in faults.isEmpty ? [] : listeners {
            if case .notListening(let text)? = faults[frontend.listener.name] {
                for pool in frontend.reach.dropFirst() { closed[pool] = text }
            } else if !frontend.listener.isPool {
                open.formUnion(frontend.reach)
            }
        }
        return faults.compactMapValues(\.reason).merging(closed.filter { !open.contains($0.key) }) { $1 }
    }

    /// When the servers of each pool can have risen after an isolation; until then their clients would lose sessions.
    private func stalePools(_ listeners: [RoutedListener], now: Instant) -> [String: Instant] {
        guard let isolatedAt, now < isolatedAt + Self.longestRecheck else { return [:] }
        return listeners.lazy.map(\.listener).reduce(into: [:]) { ends, pool in
            let times: [Duration] = pool.servers.compactMap(\.check).map {
                max($0.inter, $0.downInter ?? 0).duration * max(1, pool.passiveCheckFactor ?? 1) * ($0.rise + 1)
            }
            let end: Instant = isolatedAt + min(times.max() ?? .zero, Self.longestRecheck)
            if now < end { ends[pool.name] = end }
        }
    }
}
