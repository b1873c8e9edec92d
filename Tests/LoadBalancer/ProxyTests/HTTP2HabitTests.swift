import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Testing

/// What real HTTP/2 clients and servers do, and HAProxy accepts.
@Suite
struct HTTP2HabitTests {
    private static let preface: String = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
    private static let cancel: [UInt8] = HTTP2Peer.bytes(8)

    @Test
    func `A host rule applies to a name with the default port`() throws {
        let rig: HTTP2Rig = try HTTP2Rig { listener in
            listener.rules = ListenerRules()
            listener.rules?.httpRequest = ["deny if { hdr(host) -i a.test }"]
        }
        let client: HTTP2Peer = try rig.connect()
        for (scheme, status) in [("https", "403"), ("http", "200")] {
            let fields = [(":method", "GET"), (":scheme", scheme), (":authority", "a.test:443"), (":path", "/")]
            #expect(try client.message(client.open(fields))[":status"] == status)
        }
        #expect(try TestClient(rig.http1).exchange("GET http://a.test:80/ HTTP/1.1\r\nHost: a.test:80\r\n\r\n") == 403)
    }

    @Test
    func `The preface starts HTTP2 on a plain bind, but not after a request or with proto h1`() throws {
        let rig: HTTP2Rig = try HTTP2Rig { $0.bindSettings?[0].httpProtocol = .h1 }
        #expect(try HTTP2Peer(rig.http1).get("/big?100000").body == Origin.pattern(100_000))
        let used: TestClient = try TestClient(rig.http1)
        #expect(try used.get("/").status == 200 && used.exchange(Self.preface) == 505)
        #expect(try TestClient(rig.endpoint).exchange(Self.preface) == 505)
    }

    @Test
    func `A preface may arrive in pieces`() throws {
        let rig: HTTP2Rig = try HTTP2Rig()
        for cut in [3, 16] {
            let client: TestClient = try TestClient(rig.http1)
            try client.send(String(Self.preface.prefix(cut)))
            try rig.proxy.comeRound()
            try client.send(Array(Self.preface.dropFirst(cut).utf8))
            #expect(try client.read(9)[3] == HTTP2Peer.Kind.settings.rawValue)
        }
    }

    @Test
    func `A response with as many fields as head-fields allows reaches the client`() throws {
        let rig: HTTP2Rig = try HTTP2Rig(serverSpeaksHTTP2: true) { listener in
            (listener.headFields, listener.servers[0].httpProtocol) = (1024, nil)
        }
        let client: HTTP2Peer = try rig.connect()
        let stream: Int = try client.open(HTTP2Peer.pseudo("/"))
        let server: TestClient = try rig.acceptSocket()
        let fields: String = (0..<600).map { "A\($0): b\r\n" }.joined()
        try server.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\(fields)\r\n")
        let response: HTTP2Peer.Message = try client.message(stream)
        #expect(response[":status"] == "200" && response["a599"] == "b")
    }

    @Test
    func `A buffered request waits for its body, unless its client waits for 100`() throws {
        let rig: HTTP2Rig = try HTTP2Rig { $0.buffersRequests = true }
        let client: HTTP2Peer = try rig.connect()
        let fields = HTTP2Peer.pseudo("/early", "PUT") + [("content-length", "4")]
        let held: Int = try client.open(fields, ends: false)
        try client.send("ab", on: held, ends: false)
        let expecting: Int = try client.open(fields + [("expect", "100-continue")], ends: false)
        #expect(try client.next(.headers).stream == expecting)
        #expect(try rig.proxy.listener().requests == 1)
        try client.send("cd", on: held, ends: true)
        #expect(try client.message(held).text == "large")
    }

    @Test
    func `A refused upload that ends short gets another frame`() throws {
        let rig: HTTP2Rig = try HTTP2Rig()
        let client: HTTP2Peer = try rig.connect()
        let stream: Int = try client.open(HTTP2Peer.pseudo("/early", "PUT") + [("content-length", "99")], ends: false)
        #expect(try client.message(stream).text == "large")
        try client.send("", on: stream, ends: true)
        // On a slow machine the stream has been reset already, which serves as well.
        _ = try client.next { $0.kind == .window || $0.kind == .reset }
        #expect(try client.get("/")[":status"] == "200")
    }

    @Test
    func `An upload that ends short does not cut the response that refuses it`() throws {
        let rig: HTTP2Rig = try HTTP2Rig(serverSpeaksHTTP2: true) { $0.servers[0].httpProtocol = nil }
        let client: HTTP2Peer = try rig.connect()
        let stream: Int = try client.open(HTTP2Peer.pseudo("/", "PUT") + [("content-length", "99")], ends: false)
        let server: TestClient = try rig.acceptSocket()
        try server.send("HTTP/1.1 401 No\r\nTransfer-Encoding: chunked\r\n\r\n")
        #expect(try client.next(.headers, on: stream)[":status"] == "401")
        try client.send("", on: stream, ends: true)
        try client.synchronize()
        try server.send("2\r\nno\r\n0\r\n\r\n")
        let rest: HTTP2Peer.Message = try client.message(stream)
        #expect(rest.text == "no" && rest.reset == nil)
    }

    /// Opens streams that never get a response, and cancels them once they have run for `age` milliseconds.
    private func cancelCalls(_ count: Int, of client: HTTP2Peer, after age: Int64, _ rig: HTTP2Rig) throws {
        let streams: [Int] = try (0..<count).map { _ in try client.open(HTTP2Peer.pseudo("/")) }
        try client.synchronize()
        let due: Instant = Clock.monotonic() + .milliseconds(age)
        #expect(try rig.proxy.eventually { _ in Clock.monotonic() >= due })
        try client.socket.send(streams.flatMap { HTTP2Peer.frame(.reset, $0, Self.cancel) })
    }

    @Test(arguments: [0, 105] as [Int64])
    func `Calls that pass their deadline do not end a healthy stream`(age: Int64) throws {
        let rig: HTTP2Rig = try HTTP2Rig { listener in
            (listener.streamsPerConnection, listener.servers[0].maxConnections) = (200, 1)
        }
        let client: HTTP2Peer = try rig.connect()
        let held: Int = try client.open(HTTP2Peer.pseudo("/hold"))
        #expect(try rig.proxy.eventually { _ in rig.origin.desk.present == 1 })
        for _ in 0..<5 where !client.pending.contains(where: { $0.kind == .goAway }) {
            try cancelCalls(190, of: client, after: age, rig)
        }
        try client.synchronize()
        // Only early cancellations count, and their limit ends the connection gracefully.
        #expect(client.pending.allSatisfy { $0.kind != .goAway || (age == 0 && $0.number(1) == 0) })
        rig.origin.desk.release()
        #expect(try client.message(held)[":status"] == "200")
    }

    /// libnghttp2 1.67 and 1.68 count these frames.
    @Test
    func `Data for a cancelled request does not end the server's connection`() throws {
        let rig: HTTP2Rig = try HTTP2Rig(serverSpeaksHTTP2: true)
        let client: HTTP2Peer = try rig.connect()
        let watch: Int = try client.open(HTTP2Peer.pseudo("/watch"))
        let server: HTTP2Peer = try rig.accept()
        let serverWatch: Int = try server.next(.headers).stream
        try server.synchronize()
        let download: Int = try client.open(HTTP2Peer.pseudo("/list"))
        let serverDownload: Int = try server.next(.headers).stream
        try client.send(.reset, download, Self.cancel)
        _ = try server.next(.reset, on: serverDownload)
        try server.socket.send((0..<12_000).flatMap { _ in HTTP2Peer.frame(.data, serverDownload, [0]) })
        try server.send([(":status", "200")], on: serverWatch, ends: true)
        #expect(try client.message(watch)[":status"] == "200")
    }
}

extension TestClient {
    /// Sends text and returns the status of the response.
    fileprivate func exchange(_ text: String) throws -> Int {
        try send(text)
        return try response().status
    }
}
