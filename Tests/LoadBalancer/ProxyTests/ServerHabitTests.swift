import CLinux
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Servers that close without notice, answer before the end of an upload, or leave the close to the proxy.
@Suite
struct ServerHabitTests {
    private static let ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

    @Test(arguments: [(nil, false), (nil, true), (.safe, false), (.never, false)] as [(ReuseMode?, Bool)])
    func `No POST meets a connection that its server is about to close`(reuse: ReuseMode?, tls: Bool) throws {
        let server = try ScriptedServer { peer in
            _ = peer.hear()
            peer.send(Self.ok)
            // It closes a moment later, or just as the next request arrives.
            _ = haven_poll_one(peer.number, Int16(POLLIN), 20)
        }
        let rig = try SingleServerRig(server.endpoint, tls: tls) { $0.reuse = reuse }
        let kept = try rig.connect()
        for _ in 0..<4 {
            #expect(try kept.post().status == 200)
            #expect(try kept.post("").status == 200)
            #expect(try rig.connect().post().status == 200)
        }
        #expect(server.connections == 12)
    }

    @Test(arguments: [ReuseMode.always, .never], [false, true])
    func `POSTs reuse connections once the server has shown that it keeps them`(reuse: ReuseMode, byGET: Bool) throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint) { $0.reuse = reuse }
        let client = try rig.connect()
        for _ in 0..<5 { #expect(try client.post().status == 200) }
        if byGET {
            #expect(try client.get("/").status == 200)
        } else {
            // The connection under probation is closed when that ends, and no others have piled up.
            try rig.proxy.comeRound()
            #expect(try rig.proxy.eventually { $0.listeners[0].servers[0].idleConnections <= 1 })
        }
        let before = origin.connections
        for _ in 0..<5 { #expect(try client.post().status == 200) }
        #expect(origin.connections == before)
    }

    /// All cases share one wait for the end of the short linger.
    @Test
    func `An early answer reaches a client that reads only after its upload`() throws {
        let (length, chunked) = ("Content-Length: 8000000", "Transfer-Encoding: chunked")
        let desk = WorkDesk()
        let uploads = try [
            (length, "reads", false), (length, "closes", true), (length + "\r\nExpect: 100-continue", "closes", false),
            (chunked, "stops", false), (chunked, "reads", true), (length, "fails", false),
        ].map { fields, habit, tls in
            let server = try ScriptedServer { peer in
                _ = peer.hear()
                if habit != "fails" { peer.send("HTTP/1.1 401 No\r\nContent-Length: 2\r\n\r\nno") }
                if habit == "reads" { _ = peer.hearAll() }
                if habit == "stops" { desk.serve("/hold") }
            }
            let rig = try SingleServerRig(server.endpoint, tls: tls)
            let client = try rig.connect()
            try client.send("PUT / HTTP/1.1\r\nHost: a\r\n\(fields)\r\n\r\n" + (fields == chunked ? "7a1200\r\n" : ""))
            #expect(try rig.proxy.exchanges(1).count == 1)
            // A refused client without an upload is closed after the short linger, which the uploader must outlast.
            let refused = try rig.connect()
            try refused.send("?\r\n")
            #expect(try refused.response().status == 400)
            return (rig: rig, client: client, fields: fields, habit: habit, others: (server, refused))
        }
        for upload in uploads {
            #expect(try upload.rig.proxy.eventually { $0.connections <= 1 })
            try upload.client.send([UInt8](repeating: 0, count: 8_000_000))
            if upload.fields == chunked { try upload.client.send("\r\n0\r\n\r\n") }
            let status = try upload.client.response().status
            #expect(status == (upload.habit == "fails" ? 502 : 401), "\(upload.fields), \(upload.habit)")
        }
        withExtendedLifetime(uploads) { desk.release() }
    }

    @Test(arguments: [false, true])
    func `A server that accepts an upload early still receives all of it`(tls: Bool) throws {
        let received = FailureList()
        let server = try ScriptedServer { peer in
            _ = peer.hear()
            peer.send("HTTP/1.1 202 X\r\nContent-Length: 0\r\n\r\n")
            _ = haven_poll_one(peer.number, Int16(POLLIN), 30_000)
            received.add("\(peer.hearAll().count)")
        }
        let rig = try SingleServerRig(server.endpoint, tls: tls)
        let client = try rig.connect()
        try client.send("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 3000000\r\n\r\n")
        #expect(try client.response().status == 202)
        try client.send([UInt8](repeating: 0, count: 3_000_000))
        #expect(try client.isClosed() && rig.proxy.eventually { _ in !received.all.isEmpty })
        #expect(received.all == ["3000000"])
        withExtendedLifetime(server) {}
    }

    @Test(arguments: [
        ("1.1 200 OK\r\nConnection: close", false), ("1.1 200 OK\r\nConnection: close", true), ("1.0 200 OK", false),
    ])
    func `Neither requests nor health checks leave source ports in TIME_WAIT`(status: String, tls: Bool) throws {
        let server = try ScriptedServer { peer in
            _ = peer.hear()
            peer.send("HTTP/\(status)\r\nContent-Length: 0\r\n\r\n")
            _ = peer.hearAll()
        }
        let rig = try SingleServerRig(server.endpoint, tls: tls)
        for _ in 0..<3 { #expect(try rig.connect().post().status == 200) }
        try rig.apply {
            $0.httpCheck = HTTPCheck()
            $0.servers[0].check = ServerCheck()
            $0.servers[0].check?.inter = 50
        }
        #expect(try rig.proxy.eventually { _ in server.connections >= 6 })
        #expect(try rig.portsHeldAfterClose() == 0)
    }

    @Test(arguments: [HTTPConnectionMode.serverClose, .close])
    func `http-connection closes the server side, or both`(mode: HTTPConnectionMode) throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint) { $0.connectionMode = mode }
        for _ in 0..<2 {
            let client = try rig.connect()
            let response = try client.get("/")
            #expect(response.text.contains("Connection: close\r\n"))
            #expect(response["connection"] == (mode == .close ? "close" : nil))
            #expect(try mode == .close ? client.isClosed() : client.get("/").status == 200)
        }
        #expect(try origin.connections == origin.requests && rig.portsHeldAfterClose() == 0)
        #expect(try rig.connect().get("/upgrade", "Connection: Upgrade\r\nUpgrade: echo\r\n").status == 101)
    }

    @Test
    func `An upgrade with a length of 0 opens a tunnel`() throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint)
        let client = try rig.connect()
        try client.send("POST /upgrade HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n")
        try client.send("Connection: Upgrade\r\nUpgrade: echo\r\n\r\nping")
        #expect(try client.response().status == 101 && client.read(10) == Array("hello\nping".utf8))
        withExtendedLifetime((origin, rig)) {}
    }

    @Test(arguments: [(1000, 200), (1030, 431)])
    func `A head may have up to 1024 fields`(count: Int, status: Int) throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint) { $0.headFields = 1024 }
        #expect(try rig.connect().get("/", (0..<count).map { "A\($0): b\r\n" }.joined()).status == status)
        withExtendedLifetime((origin, rig)) {}
    }

    @Test
    func `A head with very many fields cannot have a long Connection list`() throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint) { $0.headFields = 1024 }
        let list = "Connection: \(String(repeating: "x,", count: 99))x\r\n"
        let statuses = try [200, 300].map {
            try rig.connect().get("/", list + String(repeating: "A: b\r\n", count: $0)).status
        }
        #expect(statuses == [200, 400])
        withExtendedLifetime((origin, rig)) {}
    }

    @Test
    func `A request that waits for its body is served after buffering was turned off`() throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint) { $0.buffersRequests = true }
        let client = try rig.connect()
        try client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\n\r\nab")
        try rig.proxy.comeRound()
        try rig.apply { $0.buffersRequests = nil }
        try client.send("cd")
        #expect(try client.response().status == 200)
        withExtendedLifetime((origin, rig)) {}
    }

    @Test
    func `The largest heads pass in both directions`() throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint) { $0.headSize = 1_048_576 }
        let value = String(repeating: "x", count: 500_000)
        let response = try rig.connect().get("/", "X-Set: A: \(value)\r\nX-Set: B: \(value)y\r\n")
        #expect(response.status == 200 && response["a"] == value && response["b"] == value + "y")
        withExtendedLifetime((origin, rig)) {}
    }
}
