import CLinux
import ConfigurationSchema
import FoundationEssentials
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import TestSupport
import Testing

/// What the comparison with HAProxy does not cover: targets, JSON, escaping, counts and `haven lb log`.
@Suite
final class AccessLogTests {
    private let folder: TemporaryDirectory
    private let origin: Origin
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws {
        (proxy, origin, endpoint) = try TestProxy.withOrigin()
        folder = try TemporaryDirectory()
    }

    private func apply(_ words: String..., mode: ListenerMode = .http) throws {
        var listener = Listener.test(endpoint, [origin], mode: mode) { $0.name = "web" }
        for word in words {
            try Listener.options.apply(try #require(Setting(word)), to: &listener, bare: .milliseconds)
        }
        try proxy.apply([PlannedListener(listener)])
    }

    private func get(_ path: String, _ fields: String = "") throws { _ = try TestClient(endpoint).get(path, fields) }

    private func lines(_ name: String) -> [Substring] {
        ((try? String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8)) ?? "").split(separator: "\n")
    }

    @discardableResult
    private func open(_ name: String) throws -> LogFile {
        let file = LogFile(path: "\(folder)/\(name)")
        try proxy.client.offer([file], deadline: TestProxy.soon)
        try proxy.comeRound()
        return file
    }

    // MARK: Lines

    @Test(arguments: [
        ("local1", #"<142>\w{3} [ \d]\d \d\d:\d\d:\d\d haven-proxy\[\d+\]: /x"#),
        ("format rfc3164 daemon", #"<30>\w{3} [ \d]\d \d\d:\d\d:\d\d \S+ haven-proxy\[\d+\]: /x"#),
        ("format rfc5424", #"<134>1 \d{4}-\d\d-\d\dT[\d:]{8}\.\d{6}[+-]\d\d:\d\d \S+ haven-proxy \d+ - - /x"#),
        ("format short local0 debug debug", "<7>/x"), ("format raw", "/x"),
    ])
    func `Syslog headers`(arguments: String, pattern: String) throws {
        let receiver = try LogReceiver()
        try apply("log=\(receiver.address) \(arguments)", "log-format=%HU")
        try get("/x")
        let line = try receiver.next()
        #expect(try Regex(pattern).wholeMatch(in: line) != nil, "\(line)")
    }

    @Test
    func `len cuts a message, and a level filters it`() throws {
        let (short, errors) = (try LogReceiver(), try LogReceiver())
        try apply(
            "log=\(short.address) len 80 format raw; \(errors.address) format short local0 err",
            "log-format=%HU",
            "log-separate-errors=true"
        )
        try get("/" + String(repeating: "a", count: 200))
        #expect(try short.next() == "/" + String(repeating: "a", count: 78))
        try get("/drop")
        #expect(try errors.next() == "<3>/drop")
    }

    @Test
    func `Bytes and connections are counted as they are on the wire`() throws {
        let receiver = try LogReceiver()
        try apply("log=\(receiver.address) format raw", "log-format=%U %B %ac/%fc/%bc/%sc %lc")
        for (index, path) in ["/big?3000000", "/chunked?70000", "/until-close?70000", "/continue", "/drop"].enumerated()
        {
            let request = "POST \(path) HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 3\r\n\r\nabc"
            var client: TestClient? = try TestClient(endpoint)
            try client?.send(request)
            let count = try client?.readAll().count ?? 0
            client = nil
            #expect(try receiver.next() == "\(request.utf8.count) \(count) 1/1/0/0 \(index)", "\(path)")
            #expect(try proxy.eventually { $0.connections == 0 })
        }
    }

    @Test
    func `A client that leaves during its request body is a client abort`() throws {
        let receiver = try LogReceiver()
        try apply("log=\(receiver.address) format raw", "log-format=%ts %[haven_reason]")
        let client = try TestClient(endpoint)
        try client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nab")
        client.finish()
        #expect(try receiver.next() == "CD client-closed")
    }

    @Test
    func `Expressions see the messages as they came, and clients' bytes are escaped`() throws {
        let receiver = try LogReceiver()
        try apply(
            "log=\(receiver.address) format raw",
            #"log-format=%{+Q}[req.fhdr(a)] "%[req.fhdr(a),json]" %[urlp(q),url_dec] %[res.hdr(content-length)] %[dst_port]"#,
            "http-request=del-header A"
        )
        try get("/big?q=1%0A%1B[m&7", "A: \"é\\\tx\r\n")
        let expected = ##""#22#C3#A9\#09x" "\"\u00C3\u00A9\\\u0009x" 1#0A#1B[m 0 "## + "\(endpoint.port)"
        #expect(try receiver.next() == expected)
    }

    @Test
    func `JSON has the reason and the request ID, and no query`() throws {
        struct Line: Decodable, Equatable {
            var listener = "web", server: String? = "s1", client = "127.0.0.1", method = "GET"
            var path: String, status: Int, termination: String
            var reason: String?
            var requestId: String?
            var requestHeaders: [String: String?]
        }
        let receiver = try LogReceiver()
        func next() throws -> Line {
            let text = try receiver.next()
            #expect(!text.contains("secret"))
            return try JSONDecoder().decode(Line.self, from: Data(text.utf8))
        }
        let options = ("log=\(receiver.address) format raw", "log-format=json", "capture=request header A len 9")
        try apply(options.0, options.1, options.2)
        let long = "/\"\\" + String(repeating: "a", count: 900)
        try get(long + "?token=secret", "X-Request-ID: theirs\r\nA: \"\\\t}\r\n")
        #expect(
            try next()
                == Line(
                    path: long,
                    status: 200,
                    termination: "----",
                    requestId: "theirs",
                    requestHeaders: ["a": "\"\\\t}"]
                )
        )
        try apply(options.0, options.1, options.2, "unique-id-format=own-%[src]", "http-request=deny")
        try get("/", "X-Request-ID: theirs\r\n")
        let denied = Line(
            server: nil,
            path: "/",
            status: 403,
            termination: "PR--",
            reason: "denied",
            requestId: "own-127.0.0.1",
            requestHeaders: ["a": nil]
        )
        #expect(try next() == denied)
    }

    // MARK: Targets

    @Test
    func `A file gets the lines from before it was open, and survives both kinds of rotation`() throws {
        try apply("log=file@\(folder)/new/a.log", "log-format=%HU")
        try get("/1")
        let first = try open("new/a.log")
        try #require(eventually { lines("new/a.log") == ["/1"] })
        #expect(truncate(first.offer.path, 0) == 0 && first.isCurrent)
        try get("/2")
        try #require(eventually { lines("new/a.log") == ["/2"] })
        #expect(rename(first.offer.path, "\(folder)/a.1") == 0 && !first.isCurrent)
        try get("/3")
        try #require(eventually { lines("a.1") == ["/2", "/3"] })
        try open("new/a.log")
        try get("/4")
        try #require(eventually { lines("new/a.log") == ["/4"] })
        #expect(try proxy.listener().droppedLogs == nil)
    }

    @Test
    func `The file of a deleted listener is closed`() throws {
        let name = "deleted-\(endpoint.address).log"
        func isOpen() throws -> Bool { try proxy.descriptors().contains { $0.hasSuffix(name) } }
        try apply("log=file@\(folder)/\(name)")
        try open(name)
        #expect(try isOpen())
        try proxy.apply([])
        try waitUntil("the log file is closed") {
            try proxy.comeRound()
            return try !isOpen()
        }
    }

    @Test
    func `A link is not followed, and the lines that it costs are counted`() throws {
        #expect(symlink("\(folder)/other", "\(folder)/a.log") == 0)
        try apply("log=file@\(folder)/a.log")
        try open("a.log")
        try get("/")
        #expect(try proxy.eventually { $0.listeners[0].droppedLogs == 1 })
        #expect(try proxy.listener().logFaults?.first?.contains("symbolic link") == true)
        #expect(!FileManager.default.fileExists(atPath: "\(folder)/other"))
    }

    @Test
    func `A syslog daemon that starts late or restarts is picked up`() throws {
        try apply("log=\(folder)/log format raw", "log-format=%HU")
        try get("/lost")
        #expect(try proxy.eventually { $0.listeners[0].droppedLogs == 1 && $0.listeners[0].logFaults != nil })
        for path in ["/late", "/restarted"] {
            let receiver = try LogReceiver(path: "\(folder)/log")
            try get(path)
            #expect(try receiver.next() == path)
        }
        #expect(try proxy.eventually { $0.listeners[0].droppedLogs == 1 && $0.listeners[0].logFaults == nil })
    }

    @Test
    func `A target that reads nothing holds up neither requests nor another target`() throws {
        let stalled = try LogReceiver(path: "\(folder)/log")
        let format = "%HU " + String(repeating: "%[req.fhdr(a)]", count: 40)
        try apply("log=\(stalled.address) len 65535 format raw; file@\(folder)/a.log len 80", "log-format=\(format)")
        try open("a.log")
        let (client, total) = (try TestClient(endpoint), 100)
        for index in 0..<total {
            #expect(try client.get("/\(index)", "A: \(String(repeating: "a", count: 1000))\r\n").status == 200)
        }
        try #require(eventually { lines("a.log").count == total })
        try proxy.comeRound()
        let status = try proxy.listener()
        let dropped = Int(try #require(status.droppedLogs))
        #expect(status.logFaults == ["log target \(stalled.address): it does not keep up"])
        // Each line is either counted or delivered, in order.
        let delivered = try (0..<(total - dropped)).map { _ in
            Int(try stalled.next().dropFirst().prefix { $0 != " " }) ?? -1
        }
        #expect(delivered == delivered.sorted() && delivered.first == 0 && dropped < total)
    }

    // MARK: The command line

    private func recent(_ query: LogLineQuery) throws -> LogLineReport {
        try proxy.comeRound()
        return try #require(try proxy.client.logLines(query, deadline: TestProxy.soon))
    }

    @Test
    func `A listener without a target has lines while it is followed`() throws {
        try apply("log-format=%HU %ST")
        try get("/before")
        var query = LogLineQuery(listener: "web", last: 10)
        query.follows = true
        let first = try recent(query)
        #expect(first.lines.isEmpty)
        try proxy.comeRound()
        let client = try TestClient(endpoint)
        for path in ["/1", "/garbage", "/2"] { _ = try client.get(path) }
        query.cursor = first.cursor
        let second = try recent(query)
        #expect(second.lines.map(\.text) == ["/1 200", "/garbage 502", "/2 200"])
        query.statuses = [StatusRange(500, 599)]
        #expect(try recent(query).lines.map(\.text) == ["/garbage 502"])
        query.cursor = second.cursor
        #expect(try recent(query).lines.isEmpty)
        #expect(try recent(LogLineQuery(listener: nil, last: 1)).lines.map(\.text) == ["/2 200"])
        #expect(try recent(LogLineQuery(listener: "other", last: 9)).lines.isEmpty)
    }

    @Test
    func `A follower that falls behind learns how many lines it missed, and gets the rest in pages`() throws {
        try apply("log-format=%HU " + String(repeating: "%[req.fhdr(a)]", count: 40))
        var query = LogLineQuery(listener: nil, last: 0)
        query.follows = true
        query.cursor = try recent(query).cursor
        try proxy.comeRound()
        let client = try TestClient(endpoint)
        var renewal = query
        (renewal.cursor, renewal.statuses) = (nil, [StatusRange(500, 599)])
        for index in 0..<60 {
            _ = try client.get("/\(index)", "A: \(String(repeating: "a", count: 1000))\r\n")
            // On a slow host, the follower's lease would end before the last request.
            _ = try recent(renewal)
        }
        try proxy.comeRound()
        var (paths, skipped, hasMore) = ([Substring](), 0, true)
        while hasMore {
            let page = try recent(query)
            paths += page.lines.map { $0.text.prefix { $0 != " " } }
            (skipped, hasMore, query.cursor) = (skipped + Int(page.skipped), page.hasMore, page.cursor)
        }
        #expect(skipped > 0 && paths.count > 2 && paths == (skipped..<60).map { "/\($0)" })
    }

    @Test
    func `Exchanges have the method and the path, but never the query`() throws {
        try apply()
        let (client, long) = (try TestClient(endpoint), "/" + String(repeating: "a", count: 200))
        for target in ["/v3?token=secret", "/q?" + long, long] { _ = try client.get(target) }
        try client.send("OPTIONS http://a/b?c HTTP/1.1\r\nHost: a\r\n\r\nno request\r\n\r\n")
        let exchanges = try proxy.exchanges(5)
        #expect(exchanges.map(\.method) == ["GET", "GET", "GET", "OPTIONS", nil])
        #expect(exchanges.map(\.path) == ["/v3", "/q", long.prefix(123) + "...", "/b", nil])
    }
}
