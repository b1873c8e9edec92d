import ClusterModel
import Primitives

/// Decides until when a reload of the node's firewall may be the cause of new failures.
///
/// A reload drops only new connections and ends by itself, whereas a move would cut the established ones too.
struct FirewallReload {
    /// A reload that takes longer has hung.
    private static let longestReload: Duration = .seconds(60)
    /// How long the probes of a virtual IP need to pass again.
    private static let probeTime: Duration = .seconds(3)

    private var began: Instant?
    private(set) var graceEnd: Instant = .zero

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
}
