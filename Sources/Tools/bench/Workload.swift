/// Who is measured.
enum System: String, CaseIterable {
    case haven = "haven-proxy"
    /// A second build of haven-proxy, to judge a change.
    case baseline = "baseline"
    case haproxy = "HAProxy"
    case nginx = "nginx"
}

/// What a listener understands of the bytes.
enum Mode: String {
    case http, tcp
}

/// What is asked of the proxies.
struct Workload {
    /// How it is asked.
    enum Kind {
        /// As fast as answers come.
        case load
        /// At a fixed rate, whatever comes back: what counts is how late answers are.
        case paced
        /// Connections that stay open after one request: what counts is memory.
        case idle
    }

    /// The deployment tool whose rules the requests pass through.
    enum Rules: String {
        case kolla, openStackAnsible
    }

    var name: String
    var mode = Mode.http
    var kind = Kind.load
    var isEncrypted = false
    var path = "/128"
    /// Connections at once.
    var connections = 50
    var fields: [String] = []
    /// Requests per second of a paced workload.
    var rate: Int = 4000
    var rules: Rules?
    /// Whether the proxy gets only a part of its processor, so that it limits the requests per second.
    var isCapped: Bool = false
    /// Whether the 99th percentile under load must be at most HAProxy's.
    var judgesLatency: Bool = false
    /// Whether each request is logged to syslog.
    var isLogged: Bool = false
    /// Whether h2load sends the requests: with TLS to HTTP/1.1 servers, in clear text to HTTP/2 servers.
    var usesHTTP2: Bool = false
    /// The highest ratio to HAProxy's latency or memory; nil for no goal.
    var limit: Double?

    /// The highest ratio to HAProxy's figure that meets the goal; nil for no goal.
    var goal: Double? {
        guard kind == .load else { return limit }
        if isCapped { return nil }
        let isHandshake: Bool = isEncrypted && closes
        return mode == .tcp || isHandshake || isLogged || usesHTTP2 ? 1 : 0.85
    }

    /// The lowest ratio to HAProxy's requests per second that meets the goal; nil where the proxy is not the bottleneck.
    var throughputGoal: Double? { isCapped ? 1.15 : nil }

    /// Whether each request has a connection of its own.
    var closes: Bool { fields.contains(Self.close) }

    private static let close = "Connection: close"

    /// The fields of a browser, with three cookies, the proxy's among them.
    static let browser = [
        "User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0",
        "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,*/*;q=0.8",
        "Accept-Language: en-US,en;q=0.5", "Accept-Encoding: gzip, deflate", "Referer: http://cloud.test/dash/",
        "Cookie: csrftoken=4yHk1mUeWq8Ra3; SRV=A; sessionid=7s2m0q9x1c4v5b6n",
    ]

    /// The fields of an OpenStack client with a Fernet token, and one that the rules must delete.
    static let apiClient: [String] = [
        "User-Agent: openstacksdk/4.0.0 keystoneauth1/5.8.0 python-requests/2.32.3", "Accept: application/json",
        "Accept-Encoding: gzip, deflate", "X-Auth-Token: " + String(repeating: "g", count: 183),
        "X-Forwarded-Proto: https",
    ]

    static let all = [
        Workload(name: "128", judgesLatency: true),
        Workload(name: "128", mode: .tcp),
        Workload(name: "128-c20", connections: 20, judgesLatency: true),
        Workload(name: "128-c20", mode: .tcp, connections: 20),
        Workload(name: "browser", fields: browser),
        Workload(name: "kolla", fields: apiClient, rules: .kolla),
        Workload(name: "osa", fields: apiClient, rules: .openStackAnsible),
        Workload(name: "capped", isCapped: true),
        Workload(name: "capped-osa", fields: apiClient, rules: .openStackAnsible, isCapped: true),
        Workload(name: "capped-conn", fields: [close], isCapped: true),
        Workload(name: "capped-conn", mode: .tcp, fields: [close], isCapped: true),
        Workload(name: "capped-handshake", isEncrypted: true, connections: 10, fields: [close], isCapped: true),
        Workload(name: "log", isLogged: true),
        Workload(name: "16k", path: "/16k"),
        Workload(name: "16k", mode: .tcp, path: "/16k"),
        Workload(name: "1m", path: "/1m", connections: 10),
        Workload(name: "1m", mode: .tcp, path: "/1m", connections: 10),
        Workload(name: "conn", fields: [close]),
        Workload(name: "conn", mode: .tcp, fields: [close]),
        Workload(name: "tls-128", isEncrypted: true),
        Workload(name: "tls-kolla", isEncrypted: true, fields: apiClient, rules: .kolla),
        Workload(name: "tls-handshake", isEncrypted: true, connections: 10, fields: [close]),
        Workload(name: "h2", isEncrypted: true, connections: 10, usesHTTP2: true),
        Workload(name: "h2-browser", isEncrypted: true, connections: 10, fields: browser, usesHTTP2: true),
        Workload(name: "h2-16k", isEncrypted: true, path: "/16k", connections: 10, usesHTTP2: true),
        Workload(name: "h2-h2", connections: 10, usesHTTP2: true),
        Workload(name: "latency", kind: .paced, connections: 20, limit: 1.1),
        // About half of what the proxy can serve.
        Workload(name: "latency-c20", kind: .paced, connections: 20, rate: 16_000, limit: 1.1),
        Workload(name: "latency-c50", kind: .paced, connections: 50, rate: 16_000, limit: 1.1),
        Workload(name: "idle", kind: .idle, connections: 9000),
        Workload(name: "tls-idle", kind: .idle, isEncrypted: true, connections: 9000, limit: 1),
    ]

    /// Those with one of the names (separated by commas); nil if there is no such name.
    static func named(_ names: String) -> [Workload]? {
        let wanted = names.split(separator: ",").map(String.init)
        guard wanted.allSatisfy({ name in all.contains { $0.name == name } }) else { return nil }
        return all.filter { wanted.contains($0.name) }
    }
}
