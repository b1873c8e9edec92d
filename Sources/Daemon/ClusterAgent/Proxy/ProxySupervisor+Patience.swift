import LoadBalancerModel
import ProxyControl
import RuleLanguage

extension ProxySupervisor {
    /// How often it is looked whether the proxy still runs.
    static let lookInterval: Duration = .milliseconds(100)
    /// How often it is asked whether all its loops go round.
    static let heartbeatInterval = Duration.milliseconds(300)
    /// How long it may be silent before it counts as hung, is killed and started again.
    ///
    /// A stall of 2 s must not cost its connections. Time in which this process stood still does not count.
    static let hangTimeout: Duration = .milliseconds(2500)
    /// How long it may be silent while it is runnable: then it is killed as an endless loop, or reported as starved.
    static let busyPatience = Duration.seconds(6)
    /// How long a proxy may take to start.
    static let startPatience = Duration.seconds(5)
    /// How long a running one may take to greet, to tell its status, or to follow a plan.
    static let patience: Duration = hangTimeout

    /// How much more than `patience` a proxy has for a plan, per server in it.
    private static let patiencePerServer = Duration.milliseconds(1)

    /// And for each certificate of a listener and each server that is encrypted: libssl takes milliseconds for one.
    private static let patiencePerContext = Duration.milliseconds(20)

    /// And for each rule, and each byte of a file that the rules read, which the proxy may have to compile.
    private static let patiencePerRule: Duration = .milliseconds(1)
    private static let patiencePerFileByte: Duration = .microseconds(4)

    /// How long a proxy may take to follow such a plan.
    static func patience(for listeners: [PlannedListener]) -> Duration {
        listeners.reduce(patience) { sum, planned in
            let certificates: Int = planned.listener.tlsInUse.compactMap(planned.files(for:)).reduce(0) {
                $0 + $1.certificates.count + ($1.listed?.count ?? 0)
            }
            let rules: Int = RuleList.allCases.reduce(0) { $0 + planned.listener[$1].count }
            let bytes: Int = (planned.ruleFiles ?? []).reduce(0) { $0 + $1.content.utf8.count }
            let compiling: Duration = patiencePerRule * rules + patiencePerFileByte * bytes
            return sum + compiling + patiencePerServer * planned.listener.servers.count
                + patiencePerContext * (certificates + (planned.serverTLS?.count ?? 0))
        }
    }
}
