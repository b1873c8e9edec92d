import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// What happens when one side misbehaves or vanishes.
@Suite
struct FaultTests {
    private func start(
        _ origins: [Origin],
        _ change: (inout Listener) -> Void = { _ in }
    ) throws -> (TestProxy, Endpoint) {
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy()
        proxy.origins = origins
        try proxy.apply([PlannedListener(.test(endpoint, origins, change))])
        return (proxy, endpoint)
    }

    /// In front of a server that may be silent for a second and a half.
    private func start(impatientWith server: ScriptedServer) throws -> (TestProxy, Endpoint) {
        try start([]) {
            $0.servers = [Server(name: "s", endpoint: server.endpoint)]
            $0.timeouts.server = 1500
        }
    }

    @Test(arguments: [
        ("GET / HTTP/1.1\r\n\r\n", 400, "bad-request"),
        ("\u{0}\u{1}\u{2}\u{3}", 400, "bad-request"),
        ("GET / HTTP/3.0\r\n", 505, "version"),
        ("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: gzip\r\n\r\n", 400, "bad-request"),
        ("GET / HTTP/1.1\r\nHost: a\r\nExpect: x\r\n\r\n", 417, "expectation"),
        ("GET / HTTP/1.1\r\nX: \(String(repeating: "x", count: 17_000))", 431, "head-too-long"),
        ("GET /\(String(repeating: "x", count: 17_000))", 414, "target-too-long"),
        ("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\nnope\r\n", 400, "bad-request"),
    ])
    func `Garbage is answered, counted and ends its connection only`(text: String, status: Int, reason: String) throws {
        let origin = try Origin("s1")
        let (proxy, endpoint) = try start([origin])
        let client = try TestClient(endpoint)
        try client.send(text)
        let response = try client.response()
        #expect(response.status == status && response["x-haven-reason"] == reason)
        #expect(response["connection"] == "close" && client.isClosed())
        #expect(try proxy.listener().answers == [reason: 1])
        #expect(origin.requests == 0)
        #expect(try TestClient(endpoint).get("/").status == 200)
    }

    /// In pieces, so that a part of it is kept and the rest read behind it; what follows is another request.
    @Test
    func `Heads are as long as their listener allows`() throws {
        let origin = try Origin("s1")
        let (proxy, endpoint) = try start([origin]) { $0.headSize = 65_536 }
        let client = try TestClient(endpoint)
        for length in [100, 15_000, 40_000, 65_000] {
            let head = "GET / HTTP/1.1\r\nHost: a\r\nX: \(String(repeating: "x", count: length))"
            try client.send(String(head.prefix(length / 2)))
            try client.send(String(head.dropFirst(length / 2)) + "\r\n\r\nGET /next HTTP/1.1\r\nHost: a\r\n\r\n")
            #expect(try client.response().status == 200)
            #expect(try client.response().status == 200)
        }
        try client.send("GET / HTTP/1.1\r\nX: \(String(repeating: "x", count: 65_536))")
        #expect(try client.response().status == 431)
        #expect(try proxy.listener().answers == ["head-too-long": 1])
    }

    @Test
    func `A long head has room where it began behind another request`() throws {
        let (proxy, endpoint) = try start([Origin("s1")]) { $0.headSize = 65_536 }
        defer { _ = proxy }
        let client = try TestClient(endpoint)
        let value = String(repeating: "x", count: 65_000)
        for _ in 0..<4 {
            try client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost: a\r\nX: ")
            #expect(try client.response().status == 200)
            try client.send(value + "\r\n\r\n")
            #expect(try client.response().text.contains("X: \(value)\r\n"))
        }
    }

    @Test(arguments: [(16_384, 65_536, 100, 200), (65_536, 16_384, 30_000, 431)])
    func `A head that has begun is measured by a new limit`(from: Int, to: Int, begun: Int, status: Int) throws {
        let origin = try Origin("s1")
        let (proxy, endpoint) = try start([origin]) { $0.headSize = from }
        let client = try TestClient(endpoint)
        try client.send("GET / HTTP/1.1\r\nHost: a\r\nX: " + String(repeating: "x", count: begun))
        #expect(try proxy.eventually { $0.connections == 1 })
        // The loop has read it when it has come round.
        try proxy.comeRound()
        try proxy.apply([PlannedListener(.test(endpoint, [origin]) { $0.headSize = to })])
        try client.send(String(repeating: "x", count: 60_000 - begun) + "\r\n\r\n")
        #expect(try client.response().status == status)
    }

    @Test
    func `A malformed chunk in the middle of a body ends the request with 400`() throws {
        let (proxy, endpoint) = try start([Origin("s1")])
        defer { _ = proxy }
        let client = try TestClient(endpoint)
        try client.send("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n")
        #expect(try proxy.eventually { $0.listeners[0].servers[0].requests == 1 })
        try client.send("zz\r\n")
        #expect(try client.response().status == 400)
    }

    @Test
    func `A head that trickles is answered with 408, silence with nothing`() throws {
        let (proxy, endpoint) = try start([Origin("s1")]) { $0.timeouts.httpRequest = TestProxy.briefTimeout }
        let silent = try TestClient(endpoint)
        let trickling = try TestClient(endpoint)
        try trickling.send("GET / HTTP/1.1\r\nHost:")
        let used = try TestClient(endpoint)
        #expect(try used.get("/").status == 200)
        let again = try TestClient(endpoint)
        try again.send("GET / HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost:")
        #expect(try again.response().status == 200)
        for client in [trickling, again] { #expect(try client.response().status == 408) }
        #expect(silent.isClosed() && used.isClosed())
        #expect(try proxy.listener().answers == ["request-timeout": 2])
    }

    @Test
    func `The wait for a next request has a time of its own`() throws {
        let (proxy, endpoint) = try start([Origin("s1")]) {
            $0.timeouts.httpKeepAlive = 50
        }
        let used = try TestClient(endpoint)
        #expect(try used.get("/").status == 200 && used.isClosed())
        // A next head that was begun in time has the whole time of a head.
        let asking = try TestClient(endpoint)
        try asking.send("GET /1 HTTP/1.1\r\nHost: a\r\n\r\nGET /2 HTTP/1.1\r\n")
        #expect(try asking.response().status == 200)
        let later = try TestClient(endpoint)
        #expect(try later.get("/").status == 200 && later.isClosed())
        try asking.send("Host: a\r\n\r\n")
        #expect(try asking.response().status == 200)
        #expect(try proxy.listener().answers.isEmpty)
    }

    @Test
    func `A body that stops coming is answered with 408`() throws {
        let (proxy, endpoint) = try start([Origin("s1")]) { $0.timeouts.client = 150 }
        let client = try TestClient(endpoint)
        try client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\nhello")
        #expect(try client.response().status == 408)
        let listener = try proxy.listener()
        #expect(listener.answers == ["client-timeout": 1] && listener.servers[0].answers == listener.answers)
    }

    @Test
    func `A server that held an upload up once is not late while the client takes its time`() throws {
        let desk = WorkDesk()
        let server = try ScriptedServer { peer in
            desk.serve("/hold")
            while let last = peer.hear().last, last != UInt8(ascii: "!") {}
            peer.send("HTTP/1.1 201 X\r\nContent-Length: 0\r\n\r\n")
        }
        let (proxy, endpoint) = try start(impatientWith: server)
        defer { _ = proxy }
        let client = try TestClient(endpoint)
        try client.send("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000000\r\n\r\n")
        let piece = [UInt8](repeating: 0, count: 65_536)
        while haven_poll_one(client.number, Int16(POLLOUT), 100) > 0 {
            _ = haven_send(client.number, piece, piece.count, 0)
        }
        desk.release()
        // A byte now and then, for longer than the server may be silent, or until there is an answer.
        for _ in 0..<20 where haven_poll_one(client.number, Int16(POLLIN), 100) == 0 { try client.send("x") }
        try? client.send("!")
        #expect(try client.response().status == 201)
    }

    @Test
    func `A server that says that it is still at work is not silent`() throws {
        let server = try ScriptedServer { peer in
            _ = peer.hear()
            for _ in 0..<20 where haven_poll_one(peer.number, Int16(POLLIN), 100) == 0 {
                peer.send("HTTP/1.1 102 Processing\r\n\r\n")
            }
            peer.send("HTTP/1.1 200 X\r\nContent-Length: 0\r\n\r\n")
        }
        let (proxy, endpoint) = try start(impatientWith: server)
        defer { _ = proxy }
        let client = try TestClient(endpoint)
        var status = try client.get("/").status
        while status == 102 { status = try client.response().status }
        #expect(status == 200)
    }

    @Test(arguments: [
        ("/drop", 502, "server-closed"), ("/garbage", 502, "bad-response"), ("/hang", 504, "server-timeout"),
    ])
    func `A server's failure is told to the client, whose connection goes on`(
        path: String,
        status: Int,
        reason: String
    ) throws {
        let (proxy, endpoint) = try start([Origin("s1")]) { $0.timeouts.server = TestProxy.briefTimeout }
        let client = try TestClient(endpoint)
        let response = try client.get(path)
        #expect(response.status == status && response["x-haven-reason"] == reason)
        #expect(try client.get("/fine").status == 200)
        let listener = try proxy.listener()
        #expect(listener.answers == [reason: 1] && listener.servers[0].badResponses == 1)
    }

    @Test
    func `A response that is cut off is cut off for the client too`() throws {
        let (proxy, endpoint) = try start([Origin("s1")])
        defer { _ = proxy }
        let client = try TestClient(endpoint)
        #expect(throws: TestClient.Failure.self) { try client.get("/cut") }
        #expect(try proxy.listener().servers[0].badResponses == 1)
    }

    @Test
    func `A pooled connection that its server has closed costs nobody an error`() throws {
        let origin = try Origin("s1")
        let (proxy, endpoint) = try start([origin])
        defer { _ = proxy }
        let client = try TestClient(endpoint)
        for _ in 0..<10 {
            #expect(try client.get("/x").status == 200)
            origin.closeConnections()
            try client.send("POST /x HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi")
            #expect(try client.response().status == 200)
            origin.closeConnections()
        }
    }

    @Test
    func `A refused request goes to the next server at once`() throws {
        let dead = try Origin("s1")
        let alive = try Origin("s2")
        let (proxy, endpoint) = try start([dead, alive])
        dead.stop()
        let client = try TestClient(endpoint)
        for _ in 0..<6 { #expect(try client.get("/x")["x-server"] == "s2") }
        let listener = try proxy.listener()
        #expect((listener.picks["redispatch"] ?? 0) >= 2 && listener.answers.isEmpty)
        #expect(listener.servers[0].connectFailures == listener.picks["redispatch"])
    }

    @Test
    func `Retries of one server pause between their attempts`() throws {
        let dead = try Origin("s1")
        let (proxy, endpoint) = try start([dead]) {
            $0.redispatch = false
            $0.retries = 100
            $0.timeouts.connect = 1000
        }
        dead.stop()
        let client = try TestClient(endpoint)
        try client.send("GET /x HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try proxy.eventually { $0.listeners[0].servers[0].connectFailures >= 2 })
        #expect(try proxy.listener().servers[0].connectFailures < 100)
        client.finish()
    }

    @Test
    func `Without redispatch a dead server is tried again, then 503`() throws {
        let dead = try Origin("s1")
        let (proxy, endpoint) = try start([dead]) {
            $0.redispatch = false
            $0.retries = 2
            $0.timeouts.connect = 50
        }
        dead.stop()
        let response = try TestClient(endpoint).get("/x")
        #expect(response.status == 503 && response["x-haven-reason"] == "connect-refused")
        #expect(try proxy.listener().servers[0].connectFailures == 3)
    }

    @Test
    func `No server at all is 503 at once`() throws {
        let (proxy, endpoint) = try start([])
        let client = try TestClient(endpoint)
        for _ in 0..<2 { #expect(try client.get("/x")["x-haven-reason"] == "no-server") }
        #expect(try proxy.listener().answers == ["no-server": 2])
        try client.send("HEAD / HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try client.response(toHead: true).status == 503)
        #expect(try client.get("/x").status == 503)
    }

    @Test
    func `Connections beyond the limit wait, and are served when one ends`() throws {
        let (proxy, endpoint) = try start([Origin("s1")]) { $0.maxConnections = 2 }
        var first: TestClient? = try TestClient(endpoint)
        let second = try TestClient(endpoint)
        #expect(try first?.get("/1").status == 200)
        #expect(try second.get("/2").status == 200)
        let third = try TestClient(endpoint)
        try third.send("GET /3 HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try second.get("/4").status == 200)
        #expect(try proxy.listener().accepted == 2)
        first = nil
        #expect(try third.response().status == 200)
    }
}
