import Balancing
import ConfigurationSchema
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import RuleLanguage
import Statistics
import Testing

/// HTTP/2 clients in front of an HTTP/1.1 server.
@Suite
struct HTTP2ClientTests {
    @Test
    func `A request reaches the server as HTTP1 text, with joined cookies`() throws {
        let rig = try HTTP2Rig { $0.forwardFor = true }
        let echo = try rig.connect().get(
            "/x?y",
            [("cookie", "a=1"), ("x-a", "b"), ("cookie", "c=2"), ("te", "trailers")]
        )
        #expect(
            echo.text == "GET /x?y HTTP/1.1\r\nhost: a.test\r\nx-a: b\r\ncookie: a=1; c=2\r\n"
                + "X-Forwarded-For: 127.0.0.1\r\n\r\n"
        )
        #expect(echo[":status"] == "200" && echo["x-server"] == "s1" && echo["connection"] == nil)
    }

    @Test
    func `Every kind of response arrives whole on one connection`() throws {
        let rig = try HTTP2Rig()
        let client = try rig.connect()
        for path in ["/big", "/chunked", "/until-close"] {
            for size in [0, 1, 32_769, 300_000] {
                let response = try client.get("\(path)?\(size)")
                #expect(response.body == Origin.pattern(size) && response.reset == nil, "\(path) \(size)")
                #expect(response["transfer-encoding"] == nil)
            }
        }
        let head = try client.message(client.open(HTTP2Peer.pseudo("/head", "HEAD")))
        #expect(head["content-length"] == "12345" && head.heads[0].endsStream)
        #expect(try client.get("/304").heads[0].endsStream && client.get("/204").heads[0].endsStream)
        #expect(try client.get("/continue").heads.map { $0[":status"] } == ["100", "103", "200"])
        #expect(try client.get("/cut").reset == 2)
        #expect(try client.get("/garbage")["x-haven-reason"] == "bad-response")
        #expect(try client.message(client.open([(":method", "CONNECT"), (":authority", "a:1")]))[":status"] == "501")
        #expect(try client.message(client.open(HTTP2Peer.pseudo("/", "TRACE")))[":status"] == "405")
        #expect(try rig.proxy.listener().accepted == 1)
    }

    @Test
    func `A body without a length is chunked, with its trailers`() throws {
        let rig = try HTTP2Rig()
        let client = try rig.connect()
        let stream = try client.open(HTTP2Peer.pseudo("/", "POST"), ends: false)
        try client.send("hello", on: stream, ends: false)
        try client.send([("x-sum", "5")], on: stream, ends: true)
        #expect(try client.message(stream)[":status"] == "200")
        let text = String(decoding: rig.origin.lastRequest, as: UTF8.self)
        #expect(text.contains("Transfer-Encoding: chunked\r\n"))
        #expect(text.hasSuffix("\r\n\r\n5\r\nhello\r\n0\r\nx-sum: 5\r\n\r\n"))
    }

    @Test
    func `An early response ends the upload without an error`() throws {
        let rig = try HTTP2Rig()
        let client = try rig.connect()
        let stream = try client.open(HTTP2Peer.pseudo("/early", "PUT") + [("content-length", "1000000")], ends: false)
        #expect(try client.message(stream).text == "large")
        #expect(try client.next(.reset, on: stream).number(0) == 0)
        #expect(try client.get("/")[":status"] == "200")
    }

    @Test
    func `A malformed request is reset, and no server gets it`() throws {
        let rig = try HTTP2Rig()
        let client = try rig.connect()
        let valid = HTTP2Peer.pseudo("/", "POST")
        let lists = [
            valid + [("x", "a\r\ny: b")], valid + [("transfer-encoding", "chunked")], valid + [("host", "other")],
            valid + [("content-length", "1")], HTTP2Peer.pseudo("/ HTTP/1.1"), Array(valid.dropLast()),
        ]
        for fields in lists { #expect(try client.message(client.open(fields)).reset == 1, "\(fields)") }
        // The server never sees a complete body, although the declared bytes have arrived.
        for extra in ["", "x"] {
            let stream = try client.open(valid + [("content-length", "3")], ends: false)
            try client.send(extra.isEmpty ? "ab" : "abc", on: stream, ends: false)
            try client.synchronize()
            try client.send(extra, on: stream, ends: true)
            #expect(try client.message(stream).reset == 1)
        }
        #expect(try client.get("/", [("content_length", "1")])[":status"] == "400")
        #expect(try rig.counts(["bad-request": 9]) && rig.origin.requests == 0)
    }

    @Test
    func `Each stream is balanced, persisted, ruled, queued and logged`() throws {
        let (second, receiver) = (try Origin("s2"), try LogReceiver())
        let rig = try HTTP2Rig { listener in
            listener.servers.append(Listener.test(second.endpoint, [second]).servers[0])
            listener.servers[0].maxConnections = 1
            listener.cookie = CookiePersistence(name: "SRV", indirect: true)
            listener.rules = ListenerRules()
            listener.rules?.httpRequest = ["deny if { path /no } HTTP_2.0", "set-header X-Version %[req.ver]"]
            for word in ["log=\(receiver.address) format raw", "log-format=%r %ST"] {
                try? Setting(word).map { try Listener.options.apply($0, to: &listener, bare: .milliseconds) }
            }
        }
        let client = try rig.connect()
        #expect(try client.get("/no")[":status"] == "403" && receiver.next() == "GET /no HTTP/2.0 403")
        let responses = try [client.get("/"), client.get("/")]
        #expect(Set(responses.map { $0["set-cookie"]?.prefix(6) }) == ["SRV=s1", "SRV=s2"])
        #expect(responses[0].text.contains("X-Version: 2.0\r\n") && responses[0].text.hasPrefix("GET / HTTP/1.1\r\n"))
        let pinned = HTTP2Peer.pseudo("/hold") + [("cookie", "a=1"), ("cookie", "SRV=s1")]
        let streams = try (0..<3).map { _ in try client.open(pinned) }
        #expect(try rig.proxy.eventually { $0.listeners[0].servers[0].waiting == 2 && rig.origin.desk.present == 1 })
        try client.send(.reset, streams[1], HTTP2Peer.bytes(8))
        #expect(try rig.proxy.eventually { $0.listeners[0].servers[0].waiting == 1 })
        rig.origin.desk.release(2)
        for stream in [streams[0], streams[2]] { #expect(try client.message(stream)["x-server"] == "s1") }
        #expect(try rig.proxy.exchanges(6).count == 6 && rig.proxy.listener().connections == 1)
        #expect(try TestClient(rig.http1).get("/no").status == 200)
    }

    @Test
    func `A stream is retried at another server with its body, and explained`() throws {
        let dead = Server(name: "dead", endpoint: try TestNet.freeEndpoint())
        let rig = try HTTP2Rig { listener in
            listener.servers.insert(dead, at: 0)
            (listener.retries, listener.redispatch) = (1, true)
        }
        let client = try rig.connect()
        let streams = try (0..<2).map { _ in try client.open(HTTP2Peer.pseudo("/echo", "POST"), ends: false) }
        for stream in streams { try client.upload(Origin.pattern(100_000), on: stream) }
        for stream in streams {
            #expect(try Array(client.message(stream).body.suffix(100_000)) == Origin.pattern(100_000))
        }
        let exchanges = try rig.proxy.exchanges(2)
        #expect(exchanges.allSatisfy { $0.server == "s1" && $0.path == "/echo" && $0.client.hasPrefix("127.0.0.1") })
        #expect(exchanges.contains { $0.isRedispatched && $0.pick == .redispatch })
    }

    @Test
    func `A stream that is not read delays no other, and times out alone`() throws {
        let rig = try HTTP2Rig()
        let client = try rig.connect()
        let stalled = try client.open(HTTP2Peer.pseudo("/big?3000000"))
        _ = try client.next(.headers, on: stalled)
        #expect(try client.get("/big?200000").body.count == 200_000)
        #expect(client.pending.filter { $0.stream == stalled }.map(\.payload.count).reduce(0, +) <= 65_535)
        #expect(try client.message(stalled).body == Origin.pattern(3_000_000))
        try rig.apply { $0.listener.timeouts.client = 100 }
        for path in ["/big?3000000", "/big?70000"] {
            _ = try client.next(.reset, on: client.open(HTTP2Peer.pseudo(path)))
        }
        try rig.apply { $0.listener.timeouts.client = 60_000 }
        #expect(try rig.counts(["client-timeout": 2]) && client.get("/")[":status"] == "200")
    }

    @Test
    func `An idle connection gets GOAWAY, and an unfinished header block ends its connection`() throws {
        let rig = try HTTP2Rig { $0.timeouts.httpKeepAlive = 50 }
        let (idle, slow) = (try rig.connect(), try rig.connect())
        #expect(try idle.get("/")[":status"] == "200")
        let goAway = try idle.next(.goAway)
        #expect(goAway.number(0) == 1 && goAway.number(1) == 0 && idle.isClosed())
        try slow.open(HTTP2Peer.pseudo("/hold"))
        #expect(try rig.proxy.eventually { _ in rig.origin.desk.present == 1 })
        try rig.apply { $0.listener.timeouts.httpRequest = 50 }
        try slow.send(.headers, 3, [0x82])
        #expect(try slow.isClosed() && rig.counts(["request-timeout": 1]))
    }

    // MARK: Limits

    private static func flood(_ name: String) -> [UInt8] {
        let request = HTTP2Peer.block(HTTP2Peer.pseudo("/hang"))
        let ids = stride(from: 1, to: 3000, by: 2)
        switch name {
        case "h2-resets":
            return ids.flatMap {
                HTTP2Peer.frame(.headers, $0, request, flags: 5) + HTTP2Peer.frame(.reset, $0, [0, 0, 0, 8])
            }
        case "h2-streams": return ids.prefix(11).flatMap { HTTP2Peer.frame(.headers, $0, request, flags: 5) }
        case "h2-continuations":
            return HTTP2Peer.frame(.headers, 1, request) + ids.flatMap { _ in HTTP2Peer.frame(.continuation, 1, []) }
        case "h2-header-list":
            // One field of 100 bytes enters the table, and is then repeated by its index.
            let field = [0x40] + HTTP2Peer.block([("x", String(repeating: "y", count: 100))]).dropFirst()
            return HTTP2Peer.frame(.headers, 1, request + field + [UInt8](repeating: 0xBE, count: 5000), flags: 5)
        case "h2-pings": return ids.flatMap { _ in HTTP2Peer.frame(.ping, 0, [UInt8](repeating: 0, count: 8)) }
        case "h2-settings": return ids.flatMap { _ in HTTP2Peer.frame(.settings, 0, []) }
        case "h2-empty-frames":
            return HTTP2Peer.frame(.headers, 1, request, flags: 4)
                + (0..<5000).flatMap { _ in HTTP2Peer.frame(.data, 1, []) }
        default: return HTTP2Peer.frame(.data, 0, [1])
        }
    }

    @Test(arguments: [
        "h2-resets", "h2-streams", "h2-continuations", "h2-header-list", "h2-pings", "h2-settings", "h2-empty-frames",
        "h2-protocol",
    ])
    func `Past a limit the connection is closed and counted, and others are served`(name: String) throws {
        let rig = try HTTP2Rig { $0.streamsPerConnection = 10 }
        let (other, client) = (try rig.connect(), try rig.connect())
        try client.socket.send(Self.flood(name))
        #expect(try client.next(.goAway).number(1) == (name == "h2-streams" || name == "h2-protocol" ? 1 : 11))
        #expect(try client.isClosed() && rig.counts([name: 1]))
        try rig.proxy.statistics { $0.listeners[0].rows[0][.requestErrors] == 1 }
        #expect(try other.get("/")[":status"] == "200")
    }

    @Test
    func `A head that is too long gets 431, and the connection ends after its other streams`() throws {
        let rig = try HTTP2Rig()
        let client = try rig.connect()
        let held = try client.open(HTTP2Peer.pseudo("/hold"))
        #expect(try client.get("/", [("x", String(repeating: "y", count: 20_000))])[":status"] == "431")
        try finishShutdown(of: client, last: 3)
        rig.origin.desk.release()
        #expect(try client.message(held)[":status"] == "200" && client.isClosed())
        #expect(try rig.counts(["head-too-long": 1, "h2-header-list": 1]))
    }

    // MARK: Shutdown

    private func finishShutdown(of client: HTTP2Peer, last: Int) throws {
        #expect(try client.next(.goAway).number(0) == 0x7FFF_FFFF)
        try client.send(.ping, 0, client.next(.ping).payload, flags: 1)
        let final = try client.next(.goAway)
        #expect(final.number(0) == last && final.number(1) == 0)
    }

    @Test
    func `A removal loses neither a request under way nor one that crosses the GOAWAY`() throws {
        let rig = try HTTP2Rig()
        let client = try rig.connect()
        let held = try client.open(HTTP2Peer.pseudo("/hold"))
        #expect(try rig.proxy.eventually { _ in rig.origin.desk.present == 1 })
        try rig.proxy.apply([])
        // The client has not read the GOAWAY. On a slow machine the notice may be over, and the request is then retried.
        let crossing = try client.open(HTTP2Peer.pseudo("/"))
        #expect(try client.next(.goAway).number(0) == 0x7FFF_FFFF)
        try client.send(.ping, 0, client.next(.ping).payload, flags: 1)
        if try client.next(.goAway).number(0) == crossing {
            #expect(try client.message(crossing)[":status"] == "503")
        }
        rig.origin.desk.release()
        #expect(try client.message(held)[":status"] == "200" && client.isClosed())
    }

    @Test
    func `The end of the lease cuts the connection with its streams`() throws {
        let rig = try HTTP2Rig(proxy: TestProxy(threads: 1, withLease: true))
        try rig.apply { $0.virtualBinds = [rig.endpoint] }
        let client = try rig.connect()
        for _ in 0..<2 { try client.open(HTTP2Peer.pseudo("/hold")) }
        #expect(try rig.proxy.eventually { _ in rig.origin.desk.present == 2 })
        rig.proxy.lease?.end = Clock.monotonic()
        #expect(try client.isClosed() && rig.counts(["address-gone": 2]))
        #expect(try rig.proxy.eventually { $0.connections == 0 && $0.listeners[0].servers[0].connections == 0 })
    }
}
