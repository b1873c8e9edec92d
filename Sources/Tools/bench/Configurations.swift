import FoundationEssentials
import LoadBalancerModel
import Primitives
import ProxyControl

/// The same listeners in the words of each system: HTTP, TCP and encrypted HTTP in front of two servers.
enum Configurations {
    static let origins: [UInt16] = [9001, 9002]
    private static let http: UInt16 = 8080
    private static let tcp: UInt16 = 8081
    private static let https: UInt16 = 8443

    /// Where a workload is served.
    static func port(_ workload: Workload) -> UInt16 {
        if workload.isLogged { return LogWorkload.port }
        if workload.usesHTTP2 { return workload.isEncrypted ? HTTP2Workload.encrypted : HTTP2Workload.endToEnd }
        if workload.rules == .openStackAnsible { return OpenStackAnsibleRules.port }
        if workload.rules == .kolla { return workload.isEncrypted ? KollaRules.https : KollaRules.http }
        return workload.isEncrypted ? https : workload.mode == .http ? http : tcp
    }

    static func loopback(_ port: UInt16) -> Endpoint {
        guard let address = IPAddress("127.0.0.1") else { preconditionFailure("this is an address") }
        return Endpoint(address: address, port: port)
    }

    // MARK: haven-proxy

    /// The plan as JSON.
    static func plan(_ certificate: String, withRules: Bool) throws -> String {
        let secure: Listener = withRules ? KollaRules.frontend(KollaRules.https) : listener("https", https, .http)
        let plain: [Listener] =
            withRules
            ? [KollaRules.frontend(KollaRules.http), KollaRules.backend]
            : [listener("http", http, .http), listener("tcp", tcp, .tcp)]
        return try json(plain.map { PlannedListener($0) } + [encrypt(secure, certificate)])
    }

    /// The listener with TLS.
    static func encrypt(_ listener: Listener, _ certificate: String) -> PlannedListener {
        var encrypted = PlannedListener(listener)
        encrypted.listener.tls = ListenerTLS(certificates: ["/both.pem"])
        encrypted.tls = PlannedTLS(
            certificates: [PlannedFile(path: "/both.pem", content: certificate)],
            // Worth nothing outside of this measurement.
            ticketKeys: [Secret(String(repeating: "5a", count: PlannedTLS.ticketKeyBytes))]
        )
        return encrypted
    }

    /// A plan with these listeners.
    static func json(_ listeners: [PlannedListener]) throws -> String {
        let encoder = JSONEncoder()
        encoder.userInfo[Secret.reveal] = true
        let plan = ProxyPlan(generation: 1, listeners: listeners)
        return String(decoding: try encoder.encode(plan), as: UTF8.self)
    }

    /// A listener in front of the two servers.
    static func listener(_ name: String, _ port: UInt16, _ mode: ListenerMode) -> Listener {
        var listener = Listener(name: name, binds: [loopback(port)], mode: mode)
        if mode == .http { listener.cookie = CookiePersistence(name: "SRV") }
        // Idle connections are there until they were measured, however busy the machine is.
        listener.timeouts.httpRequest = 600_000
        listener.timeouts.client = 600_000
        for (index, port) in origins.enumerated() {
            var server = Server(name: "s\(index + 1)", endpoint: loopback(port))
            if mode == .http { server.cookie = ["A", "B"][index] }
            listener.servers.append(server)
        }
        return listener
    }

    // MARK: HAProxy

    /// With all that makes it fast: splicing where it can, and any open connection to a server for any request.
    static func haproxy(_ directory: String) -> String {
        func servers(_ words: [String]) -> String {
            zip(origins.indices, words).map { "  server s\($0 + 1) 127.0.0.1:\(origins[$0]) \($1)" }
                .joined(separator: "\n")
        }
        let web = """
              mode http
              cookie SRV insert indirect nocache
              option forwardfor
              http-reuse always
            \(servers(["cookie A", "cookie B"]))
            """
        return """
            global
              maxconn 9500
              maxpipes 100
              nbthread 1
            defaults
              balance roundrobin
              option splice-request
              option splice-response
              timeout connect 5s
              timeout client 600s
              timeout server 60s
              timeout http-request 600s
              timeout http-keep-alive 600s
              maxconn 9500
            listen http
              bind 127.0.0.1:\(http)
            \(web)
            listen https
              bind 127.0.0.1:\(https) ssl crt \(directory)/both.pem
            \(web)
            \(LogWorkload.haproxy)
            \(web)
            \(HTTP2Workload.haproxy(certificate: "\(directory)/both.pem", web: web))
            listen tcp
              bind 127.0.0.1:\(tcp)
              mode tcp
            \(servers(["", ""]))
            \(KollaRules.haproxy(certificate: "\(directory)/both.pem", servers: servers(["", ""])))
            \(OpenStackAnsibleRules.haproxy(servers: servers(["", ""])))

            """
    }

    // MARK: nginx

    /// As a proxy; it cannot bind clients to servers by a cookie of its own, so that it sends a fixed one.
    static func nginx(_ directory: String, withStreams: Bool) -> String {
        let servers = origins.map { "server 127.0.0.1:\($0);" }.joined(separator: " ")
        let location: String = """
            location / {
              proxy_pass http://web;
              proxy_http_version 1.1;
              proxy_set_header Connection "";
              proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
              add_header Set-Cookie "SRV=A; path=/";
            }
            """
        let streams = """
            stream {
              upstream tcp { \(servers) }
              server { listen 127.0.0.1:\(tcp); proxy_pass tcp; }
            }
            """
        return """
            \(withStreams ? "load_module \(Programs.streamModule);" : "")
            \(process(directory, "proxy"))
            http {
              \(paths(directory, "proxy"))
              proxy_max_temp_file_size 0;
              upstream web { \(servers) keepalive 64; keepalive_requests 100000000; }
              server {
                listen 127.0.0.1:\(http);
                listen 127.0.0.1:\(https) ssl;
                ssl_certificate \(directory)/both.pem;
                ssl_certificate_key \(directory)/both.pem;
                ssl_protocols TLSv1.2 TLSv1.3;
                \(location)
              }
              server { \(LogWorkload.nginx) \(location) }
            }
            \(withStreams ? streams : "")

            """
    }

    /// The servers behind all of them.
    static func origin(_ directory: String) -> String {
        """
        \(process(directory, "origin"))
        http {
          \(paths(directory, "origin"))
          server {
            \(origins.map { "listen 127.0.0.1:\($0);" }.joined(separator: " "))
            \(HTTP2Workload.origins.map { "listen 127.0.0.1:\($0) http2;" }.joined(separator: " "))
            root \(directory)/files;
            location /1m { sendfile on; tcp_nopush on; }
          }
        }

        """
    }

    private static func process(_ directory: String, _ name: String) -> String {
        """
        daemon off;
        master_process off;
        user root;
        worker_processes 1;
        worker_rlimit_nofile 20000;
        pid \(directory)/\(name).pid;
        error_log stderr crit;
        events { worker_connections 19000; }
        """
    }

    private static func paths(_ directory: String, _ name: String) -> String {
        let kinds = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
        return "access_log off; keepalive_requests 100000000; keepalive_timeout 600s; "
            + kinds.map { "\($0)_temp_path \(directory)/\(name)-\($0);" }.joined(separator: " ")
    }
}
