import CTLS
import LoadBalancerModel
import Primitives
import RuleLanguage

/// The frontend and backend that kolla-ansible writes for an external API, for both haven-proxy and HAProxy.
enum KollaRules {
    static let http: UInt16 = 8082
    static let https: UInt16 = 8444
    private static let deniedPath: String = "/server-status"

    private static let pool: String = "api_back"
    private static let requestRules: [String] = [
        "deny if { path -i -m beg \(deniedPath) }",
        "del-header X-Forwarded-Proto",
        "set-header X-Forwarded-Proto https if { ssl_fc }",
    ]

    static func frontend(_ port: UInt16) -> Listener {
        var rules: ListenerRules = ListenerRules()
        rules.httpRequest = requestRules
        rules.defaultBackend = pool
        var listener: Listener = Listener(name: "api_\(port)", binds: [Configurations.loopback(port)], mode: .http)
        listener.rules = rules
        // The rules set the header, as they do in HAProxy.
        listener.setsForwardedProto = false
        return listener
    }

    static var backend: Listener {
        var listener: Listener = Listener(name: pool, binds: [], mode: .http)
        listener.setsForwardedProto = false
        listener.servers = Configurations.origins.map { Server(name: "s\($0)", endpoint: Configurations.loopback($0)) }
        return listener
    }

    /// The same as sections of haproxy.cfg.
    static func haproxy(certificate: String, servers: String) -> String {
        """
        frontend api_front
          mode http
          bind 127.0.0.1:\(http)
          bind 127.0.0.1:\(https) ssl crt \(certificate)
          option forwardfor
        \(requestRules.map { "  http-request \($0)" }.joined(separator: "\n"))
          default_backend \(pool)
        backend \(pool)
          mode http
          http-reuse always
        \(servers)
        """
    }

    /// Fails unless the rules work.
    static func verify(isEncrypted: Bool) throws {
        let context: OpaquePointer? = isEncrypted ? try TestClient.makeContext() : nil
        defer { SSL_CTX_free(context) }
        let client: TestClient = try TestClient(port: isEncrypted ? https : http, context: context)
        let response: String = try client.firstBytes(answering: TestClient.request(deniedPath))
        guard response.hasPrefix("HTTP/1.1 403") else {
            throw BenchmarkError("expected 403 for \(deniedPath), got \(response.prefix(12))")
        }
    }
}
