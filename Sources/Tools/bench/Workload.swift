/// Who is measured.
enum System: String, CaseIterable {
    case haven = "haven-proxy"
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

    var name: String
    var mode = Mode.http
    var kind = Kind.load
    var isEncrypted = false
    var path = "/128"
    /// Connections at once.
    var connections = 50
    var fields: [String] = []
    /// The most of HAProxy's figure that haven-proxy may take; nil where nothing is promised.
    var goal: Double?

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

    static let all = [
        Workload(name: "128", goal: 0.7),
        Workload(name: "128", mode: .tcp, goal: 0.85),
        Workload(name: "browser", fields: browser, goal: 0.7),
        Workload(name: "16k", path: "/16k", goal: 0.55),
        Workload(name: "16k", mode: .tcp, path: "/16k"),
        Workload(name: "1m", path: "/1m", connections: 10, goal: 0.75),
        Workload(name: "1m", mode: .tcp, path: "/1m", connections: 10, goal: 0.9),
        Workload(name: "conn", fields: [close], goal: 0.65),
        Workload(name: "conn", mode: .tcp, fields: [close], goal: 0.9),
        Workload(name: "tls-128", isEncrypted: true, goal: 1),
        Workload(name: "tls-handshake", isEncrypted: true, connections: 10, fields: [close], goal: 1),
        Workload(name: "latency", kind: .paced, connections: 20, goal: 1.1),
        Workload(name: "idle", kind: .idle, connections: 9000),
        Workload(name: "tls-idle", kind: .idle, isEncrypted: true, connections: 9000, goal: 1),
    ]

    /// Those with one of the names (separated by commas); nil if there is no such name.
    static func named(_ names: String) -> [Workload]? {
        let wanted = names.split(separator: ",").map(String.init)
        guard wanted.allSatisfy({ name in all.contains { $0.name == name } }) else { return nil }
        return all.filter { wanted.contains($0.name) }
    }
}
