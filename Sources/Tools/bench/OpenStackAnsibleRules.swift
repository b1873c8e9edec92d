import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage

/// The rules and the rate limit that OpenStack-Ansible gives an external API, for both haven-proxy and HAProxy.
enum OpenStackAnsibleRules {
    static let port: UInt16 = 8088
    /// The errors in 10 s above which a client is refused.
    private static let errorLimit: Int = 20

    private static let pool: String = "osa_back"
    private static let frontendRule: String = "add-header X-Forwarded-Proto https"
    private static let trustedClients: String = "127.0.0.0/8"
    private static let poolRules: [String] = [
        "track-sc0 src",
        "deny deny_status 429 if { sc_http_err_rate(0) gt \(errorLimit) } !{ src 192.168.0.0/16 } "
            + "!{ src 172.16.0.0/12 } !{ src 10.0.0.0/8 }",
    ]

    /// The plan as JSON.
    static func plan() throws -> String { try Configurations.json([frontend, backend].map { PlannedListener($0) }) }

    private static var frontend: Listener {
        var rules: ListenerRules = ListenerRules()
        rules.httpRequest = [frontendRule]
        rules.forwardForExcept = trustedClients
        rules.defaultBackend = pool
        var listener: Listener = Listener(name: "osa_front", binds: [Configurations.loopback(port)], mode: .http)
        listener.rules = rules
        listener.setsForwardedProto = false
        return listener
    }

    private static var backend: Listener {
        var table: CounterTableSettings = CounterTableSettings(
            size: 256 * 1024,
            columns: [CounterTableSettings.Column(.errorRate, period: 10_000)]
        )
        (table.type, table.expire) = (.ipv6, 10_000)
        var rules: ListenerRules = ListenerRules()
        rules.counterTable = table
        rules.httpRequest = poolRules
        var listener: Listener = Listener(name: pool, binds: [], mode: .http)
        listener.rules = rules
        listener.balance = .leastConnections
        listener.forwardFor = true
        listener.setsForwardedProto = false
        listener.servers = Configurations.origins.map { Server(name: "s\($0)", endpoint: Configurations.loopback($0)) }
        return listener
    }

    /// The same as sections of haproxy.cfg.
    static func haproxy(servers: String) -> String {
        """
        frontend osa_front
          mode http
          bind 127.0.0.1:\(port)
          option forwardfor except \(trustedClients)
          http-request \(frontendRule)
          default_backend \(pool)
        backend \(pool)
          mode http
          balance leastconn
          stick-table type ipv6 size 256k expire 10s store http_err_rate(10s)
        \(poolRules.map { "  http-request \($0)" }.joined(separator: "\n"))
          option forwardfor
          http-reuse always
        \(servers)
        """
    }

    /// Fails unless the rate limit works, and leaves this host refused by it.
    static func verify() throws {
        var response: String = ""
        // HAProxy may count an error after it has sent the response.
        for _ in 0..<2 * errorLimit {
            let client: TestClient = try TestClient(port: port, context: nil)
            response = try client.firstBytes(answering: TestClient.request("/missing"))
        }
        guard response.hasPrefix("HTTP/1.1 429") else {
            throw BenchmarkError("expected 429 after \(errorLimit) errors, got \(response.prefix(12))")
        }
    }
}
