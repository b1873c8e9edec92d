package import ClusterModel
package import FaultInjection
package import LoadBalancerModel
import Placement
package import Primitives
package import ReplicatedState

/// `reach` has the listener's name and those of the pools that it routes to; no client needs an optional pool.
package typealias RoutedListener = (listener: Listener, reach: [String], isOptional: Bool)

/// Turns what a node observes into its readiness, from which `Fitness` reads the part for one resource.
package struct ReadinessCore: Sendable {
    private typealias Faults = NodeReadiness.Faults

    package struct Observations: Equatable, Sendable {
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

        func disturbs(_ resource: Resource) -> Bool {
            isIsolated || obstructed.contains(resource.name)
                || resource.virtualAddress.flatMap { networks[$0] } ?? .undecided != .undecided
        }
    }

    /// The longest time between two reports; a changed observation is reported at once.
    package static let interval: Duration = .seconds(1)
    /// How long a proxy may take to restart before its node counts as not serving.
    package static let restartGrace: Duration = .milliseconds(800)
    /// How long a node that has failed repeatedly counts as recovering.
    package static let longestHold: Duration = .seconds(300)
    /// The most names in a report, for all virtual IPs together.
    private static let mostNames: Int = 2048
    private static let mostHolds: Int = 64
    private static let longestReason: Int = 200
    private static let longestRecheck: Duration = .seconds(30)

    /// A planted bug: a recovery counts before the other nodes can have seen it.
    @Planted package var trustRecovery: Bool
    /// A planted bug: a failure is forgotten as soon as the node no longer holds the address.
    @Planted package var judgeOnlyHeld: Bool
    /// The faults of the listeners, and of the pools that clients need.
    package private(set) var faults: [String: ListenerFault] = [:]
    private var seen: Observations = Observations()
    private var recentListeners: RecentFailures = RecentFailures()
    private var recentChecks: RecentFailures = RecentFailures()
    private var recentNetworks: RecentFailures = RecentFailures()
    private var reload: FirewallReload = FirewallReload()
    private var localPools: LocalPoolWatch = LocalPoolWatch()
    /// A script that stops keepalived leaves the failback, which cuts sessions, to an operator.
    private var resigned: Set<String> = []
    private var passed: Set<String> = []
    /// When this node was last isolated, or without the network of each virtual IP.
    private var disturbedAt: [ResourceName: Instant] = [:]
    private var holds: [(cause: Hold.Cause, subject: String?, end: Instant?)] = []

    package var failedChecks: Set<String> { recentChecks.failed }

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
        holds = now < reload.graceEnd ? [(.firewallReload, nil, reload.graceEnd)] : []
        var ready: NodeReadiness = NodeReadiness()
        ready.isStalled = seen.isStalled && state.protocolLevel >= NodeReadiness.stallLevel ? true : nil
        ready.checks = judgeChecks(state, on: node, now: now)
        ready.networks = judgeNetworks(state.configuration.resources, now: now)
        switch listeners.isEmpty ? .unknown : seen.proxy {
        case .unknown: faults = [:]
        case .down(let reason):
            faults = listeners.reduce(into: [:]) { $0[$1.listener.name] = .notListening(reason) }
            ready.version = NodeReadiness.proxyDown
        case .running(let found, let version):
            // An older holder still reports the optional pools, and would lose its address to a node that does not.
            let isAgreed: Bool = state.protocolLevel >= TakeoverChecks.protocolLevel
            let optional: Set<String> = Set(listeners.lazy.filter { $0.isOptional && isAgreed }.map(\.listener.name))
            faults = found.filter { $1.isClosed || !optional.contains($0) }
            ready.version = version
            ready.localPools = localPools.report(faults, of: version, listeners, state: state, on: node, now: now)
        }
        if ready.version != nil { ready.listeners = judgeListeners(listeners, state.configuration.resources, now: now) }
        if judgeOnlyHeld { ready.listeners = ready.listeners.filter { state.assignments[$0.key]?.node == node } }
        var report: HealthReport = HealthReport()
        report.readiness = ready
        guard !holds.isEmpty else { return report }
        report.holds = holds.sorted { $0.subject ?? "" < $1.subject ?? "" }.prefix(Self.mostHolds).map { hold in
            Hold(hold.cause, on: node, hold.subject, for: hold.end.map { $0 - now }, wallClock: wallClock)
        }
        return report
    }

    /// The previous observations have held until now.
    private mutating func take(_ new: Observations, _ configuration: ClusterConfiguration, now: Instant) {
        if trustRecovery { recentListeners = RecentFailures() }
        disturbedAt = disturbedAt.filter { now < $1 + Self.longestRecheck }
        for resource in configuration.resources where seen.disturbs(resource) || new.disturbs(resource) {
            disturbedAt[resource.name] = now
        }
        let isReloading: Bool = seen.isFirewallReloading || new.isFirewallReloading
        reload.observe(isReloading: isReloading, recoveryTime: FirewallReload.recoveryTime(configuration), now: now)
        seen = new
    }

    private mutating func judgeChecks(_ state: ClusterState, on node: NodeID, now: Instant) -> Faults {
        let configuration: ClusterConfiguration = state.configuration
        /// A resignation lasts until the node has one of the check's resources again.
        func endsResignation(_ check: String) -> Bool {
            let resources: [ResourceName] = (configuration.checks?.first { $0.name == check }?.resources ?? [])
                .flatMap(configuration.members(of:))
            // No operator can move an instance of a cloned address back.
            return !resources.isEmpty && resources.allSatisfy(configuration.clonedAddresses.contains)
                || resources.flatMap(configuration.unitNames(of:))
                    .contains { state.assignments[$0]?.node == node && UnitName.isMovable($0) }
        }
        resigned = resigned.filter { seen.checks[$0] != nil && !(seen.checks[$0] == .passing && endsResignation($0)) }
        var faults: Faults = Faults(uncertain: Set(seen.checks.filter { $1 == .uncertain }.keys))
        for case (let name, .failed(_, let hasResigned)) in seen.checks {
            faults.failed.insert(name)
            if hasResigned { resigned.insert(name) }
        }
        faults.recovering = resigned.subtracting(faults.failed)
        holds += faults.recovering.map { (.resigned, $0, nil) }
        // Unlike a check without a result, one that has missed fewer runs than `fall` does not forbid a claim.
        passed = passed.intersection(faults.uncertain).union(seen.checks.filter { $1 == .passing }.keys)
        faults.recovering.formUnion(passed.intersection(faults.uncertain))
        let isReloading: Bool = now < reload.graceEnd
        holds += recentChecks.update(&faults, now: now) { _ in isReloading }.map { (.recentFailure, $0, $1) }
        return faults
    }

    private mutating func judgeNetworks(_ resources: [Resource], now: Instant) -> Faults? {
        var faults: Faults = Faults()
        for resource in resources where resource.enabled {
            switch resource.virtualAddress.flatMap({ seen.networks[$0] }) {
            case .cutOff, .unreachable: faults.failed.insert(resource.name)
            case .uncertain: faults.uncertain.insert(resource.name)
            case .undecided, nil: break
            }
        }
        // A firewall reload drops NDP, but not ARP.
        let held: [Resource] = now < reload.graceEnd ? resources.filter { $0.virtualAddress?.family == .v6 } : []
        let ends: [String: Instant] = recentNetworks.update(&faults, now: now, isHeld: held.map(\.name).contains)
        holds += ends.map { (.recentFailure, $0, $1) }
        return faults.all.isEmpty ? nil : faults
    }

    private mutating func judgeListeners(
        _ listeners: [RoutedListener],
        _ resources: [Resource],
        now: Instant
    ) -> [ResourceName: Faults] {
        let reasons: [String: String] = reasons(listeners)
        let held: [String: ListenerFault] = now < reload.graceEnd ? faults.filter { !$1.isClosed } : [:]
        var all: Faults = Faults(failed: Set(reasons.keys), uncertain: Set(faults.keys).subtracting(reasons.keys))
        let recovering: [String: Instant] = recentListeners.update(&all, now: now) { held[$0] != nil }
        for name in held.keys where reasons[name] != nil && !all.failed.contains(name) { faults[name] = .uncertain }
        let names: Set<String> = all.all
        if names.isEmpty, disturbedAt.isEmpty { return [:] }
        var rechecks: [String: Duration] = [:]
        for (pool, _, _) in disturbedAt.isEmpty ? [] : listeners { rechecks[pool.name] = Self.recheckTime(of: pool) }
        let affected: [RoutedListener] = listeners.filter { $0.reach.contains(where: names.contains) }
        let entrances: [(address: Resource, reach: [String])] = resources.compactMap { resource in
            guard let address: IPAddress = resource.heldAddress else { return nil }
            let chosen: [RoutedListener] = disturbedAt[resource.name] == nil ? affected : listeners
            return (resource, chosen.filter { $0.listener.binds.contains { $0.accepts(address) } }.flatMap(\.reach))
        }.filter { !$0.reach.isEmpty }
        var result: [ResourceName: Faults] = [:]
        for (address, reach) in entrances {
            let (name, limit): (ResourceName, Int) = (address.name, Self.mostNames / entrances.count)
            let reached: [String] = reach.filter(names.contains)
            var part: Faults = all.limited(to: Array(reached.prefix(limit)))
            if let end = reached.compactMap({ recovering[$0] }).max() { holds.append((.recentFailure, name, end)) }
            if let since = disturbedAt[name], let time = reach.compactMap({ rechecks[$0] }).max(), now < since + time {
                let stale: [String] = reach.filter { reasons[$0] == nil && now < since + (rechecks[$0] ?? .zero) }
                part.uncertain.formUnion(stale.prefix(limit - part.all.count))
                if !seen.disturbs(address) { holds.append((.recheck, name, since + time)) }
            }
            part.reason = reached.first(where: part.failed.contains).flatMap { reasons[$0] }
                .map { String($0.prefix(Self.longestReason)) }
            if part != Faults() { result[name] = part }
        }
        return result
    }

    /// Why listeners and pools have failed; a pool whose frontends are all closed gets no clients either.
    private func reasons(_ listeners: [RoutedListener]) -> [String: String] {
        var (closed, open): ([String: String], Set<String>) = ([:], [])
        for frontend in faults.isEmpty ? [] : listeners {
            if case .notListening(let text, _)? = faults[frontend.listener.name] {
                for pool in frontend.reach.dropFirst() { closed[pool] = text }
            } else if !frontend.listener.isPool {
                open.formUnion(frontend.reach)
            }
        }
        return faults.compactMapValues(\.reason).merging(closed.filter { !open.contains($0.key) }) { $1 }
    }

    /// How long after a disturbance this node may have healthy servers down, or others that shared it may look worse.
    private static func recheckTime(of pool: Listener) -> Duration? {
        pool.servers.compactMap(\.check).map {
            max($0.inter, $0.downInter ?? 0).duration * max(1, pool.passiveCheckFactor ?? 1) * ($0.rise + 1)
        }.max().map { min(max($0, ListenerWatch.checkRound(of: pool)), longestRecheck) }
    }
}
