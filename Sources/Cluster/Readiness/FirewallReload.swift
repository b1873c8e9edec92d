import ClusterModel
import LoadBalancerModel
import Primitives

/// Keeps the checks that fail during a reload of the node's firewall from moving resources.
///
/// A reload drops only new connections and ends by itself, whereas a move would cut the established ones too.
struct FirewallReload {
    /// A reload that takes longer has hung.
    private static let longestReload: Duration = .seconds(60)
    /// How long the probes of a virtual IP need to pass again.
    private static let probeTime: Duration = .seconds(3)

    private var began: Instant?
    private(set) var graceEnd: Instant = .zero
    /// The results from before the reload; what had failed by then stays failed.
    private var faultsBefore: [String: ListenerFault] = [:]
    private var checksBefore: [String: NodeCheckState] = [:]

    /// The time after a reload until every check has had the chance to pass again.
    static func recoveryTime(_ configuration: ClusterConfiguration) -> Duration {
        let checks: [Duration] = (configuration.checks ?? []).map {
            $0.effectiveTimeout.duration + $0.effectiveInterval.duration * (($0.rise ?? NodeCheck.defaultRuns) + 1)
        }
        return min(
            longestReload,
            (checks + configuration.listeners.map(ListenerWatch.checkRound)).reduce(probeTime, max)
        )
    }

    mutating func observe(isReloading: Bool, recoveryTime: @autoclosure () -> Duration, now: Instant) {
        if !isReloading, now >= graceEnd { began = nil }
        guard isReloading else { return }
        let start: Instant = began ?? now
        began = start
        if now < start + Self.longestReload { graceEnd = now + recoveryTime() }
    }

    func isInGrace(now: Instant) -> Bool { now < graceEnd }

    /// Turns the failures that the reload may have caused into uncertain results.
    mutating func excuse(_ proxy: inout ProxyCondition, _ checks: inout [String: NodeCheckState], now: Instant) {
        guard isInGrace(now: now) else {
            checksBefore = checks
            if case .running(let faults, _) = proxy { faultsBefore = faults }
            return
        }
        for case (let name, .failed) in checks {
            if case .failed? = checksBefore[name] { continue }
            checks[name] = .uncertain
        }
        guard case .running(var faults, let version) = proxy else { return }
        for case (let name, .noServer) in faults where faultsBefore[name]?.reason == nil { faults[name] = .uncertain }
        proxy = .running(faults, version: version)
    }
}
