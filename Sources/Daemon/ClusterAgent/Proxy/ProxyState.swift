import Balancing
import Cryptography
import LoadBalancerModel
import Primitives
import ProxyControl
import Readiness
import ReplicatedState

/// What the proxy's supervisor shares with the other threads of the agent.
struct ProxyState {
    static let starvation: String = "haven-proxy is starved of CPU time"

    var wanted: ProxyView?
    /// The configuration that `wanted` was made from.
    var version: ConfigurationVersion = 0
    /// The newest view that the proxy has answered.
    var delivered: ProxyView?
    /// The log entries that `wanted` and `delivered` were made from.
    var index: (wanted: UInt64, delivered: UInt64) = (0, 0)
    /// The source of the session ticket keys.
    var secret: SecretBytes?
    var generation: UInt64 = 0
    var status: ProxyStatus?
    /// When it was read, in milliseconds since 1970.
    var statusTime: Int64 = 0
    /// When any server last changed its state, likewise.
    var lastServerChange: Int64 = 0
    /// The listeners that are full, and the pools and servers whose requests keep failing.
    var errorFindings: [Finding] = []
    var failedBinds: [FailedBind] = []
    var refusal: String?
    /// The certificates and keys that cannot be used.
    var faults: [String] = []
    var missingFiles: [String: MissingFile] = [:]
    var expiries: [CertificateExpiry] = []
    var staples: [StapleReport] = []
    var isRunning: Bool = false
    var isClosed: Bool = false
    var hasEnded: Bool = false
    var restarts: RestartPace = RestartPace()
    /// The reason for the last restart.
    var lastFault: String = ""
    var handover: HandoverStatus = HandoverStatus()
    /// What the running proxy serves, by its last status.
    var judged: ProxyCondition = .unknown
    /// When the proxy failed, until its successor has taken a plan.
    var failedAt: Instant?
    private var hasHung: Bool = false
    /// Whether the proxy is seconds late for lack of CPU time; the next answered heartbeat clears this.
    var isStarved: Bool = false

    /// What the proxy is to serve, read together.
    var demand: (ProxyView?, ConfigurationVersion, UInt64, SecretBytes?) { (wanted, version, index.wanted, secret) }

    mutating func noteFailure(now: Instant, isHang: Bool = false) {
        // Detecting a hang has already used up the clients' time, so only one restart is awaited.
        failedAt = failedAt.map { hasHung ? min($0, now - ReadinessCore.restartGrace) : $0 } ?? now
        if isStarved { failedAt = now - ReadinessCore.restartGrace }
        (isRunning, judged, hasHung, isStarved) = (false, .unknown, isHang, false)
    }

    func condition(now: Instant) -> ProxyCondition {
        if isStarved { return .down(Self.starvation) }
        guard let failedAt, now >= failedAt + ReadinessCore.restartGrace else { return judged }
        return .down("haven-proxy is not running")
    }

    mutating func findings(
        now: Instant,
        wallClock: Int64,
        excusing isExpected: (MissingFile) -> Bool = { _ in false }
    ) -> [Finding] {
        var result: [Finding] = []
        if isStarved {
            result.append(Finding(.proxyDown, Self.starvation, remedy: "reduce the load on the node"))
        } else if !isRunning {
            result.append(Finding(.proxyDown, "haven-proxy is not running", cause: lastFault))
        }
        if let refusal { result.append(Finding(.proxyDown, "haven-proxy rejected the listeners: \(refusal)")) }
        if isRunning { result += errorFindings }
        for fault in faults where missingFiles[fault].map(isExpected) != true {
            result.append(Finding(.certificateUnusable, "haven-proxy: \(fault)"))
        }
        result += Set(status?.listeners.flatMap { $0.logFaults ?? [] } ?? []).sorted().map { Finding(.logFailing, $0) }
        for expiry in expiries {
            guard let text: String = expiry.warning(at: wallClock / 1000) else { continue }
            let failsClients: Bool =
                expiry.notAfter < wallClock / 1000
                && wanted?.listeners.contains { $0.getsClients && !$0.listener.tlsInUse.isEmpty } == true
            result.append(
                Finding(
                    .certificateExpiring,
                    failsClients ? .critical : .warning,
                    subject: expiry.path,
                    text,
                    remedy: expiry.remedy
                )
            )
        }
        for staple in staples {
            guard let text: String = staple.warning(at: wallClock / 1000) else { continue }
            let remedy: String? = staple.isRevoked ? "replace the certificate" : nil
            result.append(
                Finding(
                    .ocspUnusable,
                    staple.isRevoked ? .critical : .warning,
                    subject: staple.path,
                    text,
                    remedy: remedy
                )
            )
        }
        result += failedBinds.map {
            Finding(.bindFailed, subject: "\($0.place)", "cannot listen on \($0.place): \($0.reason)")
        }
        result += handover.warnings.map { Finding(.proxyUpgradePending, $0) }
        let count: Int = restarts.count(now: now)
        if count > 0, isRunning {
            let times: String = count == 1 ? "once" : "\(count) times"
            result.append(
                Finding(.proxyRestarted, "haven-proxy was restarted \(times) within 10 minutes: \(lastFault)")
            )
        }
        return result
    }
}

extension Listener {
    /// Why it does not accept all of its clients; nil if it does.
    func fault(_ status: ListenerStatus?, _ failedBinds: [FailedBind]) -> ListenerFault? {
        failedBinds.first { places.contains($0.place) }.map { .notListening("\($0.place): \($0.reason)") }
            ?? status?.failure.map { .notListening($0, missing: status?.missingFile) }
    }
}

extension PlannedListener {
    /// Its own name, and those of the pools that it routes to.
    var reach: [String] { [listener.name] + (pools ?? []) }

    /// Whether it has a bind that is not a virtual IP on another node.
    var getsClients: Bool { listener.places.count > awayBinds?.count ?? 0 }
}

extension ServerReport {
    var reading: ListenerWatch.Reading {
        (status, node, lastCheck?.result, requests, connectFailures &+ handshakeFailures)
    }
}
