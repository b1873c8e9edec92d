import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Responses that could be read in two ways, or that say more than they should, through a whole proxy.
@Suite
struct ResponseStrictnessTests {
    /// A server that answers every request with the same bytes.
    private func start(_ answer: String) throws -> (proxy: TestProxy, server: ScriptedServer, endpoint: Endpoint) {
        let server = try ScriptedServer { peer in while !peer.hear().isEmpty { peer.send(answer) } }
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        var listener = Listener.test(endpoint, [])
        listener.servers = [Server(name: "s", endpoint: server.endpoint)]
        try proxy.apply([PlannedListener(listener)])
        return (proxy, server, endpoint)
    }

    @Test(arguments: [
        "200 X\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok",
        "200 X\r\nContent-Length: 2\r\nContent-Length: 9\r\n\r\nok",
        "200 X\r\nContent-Length: 2, 2\r\n\r\nok",
        "200 X\r\nContent-Length: 02\r\n\r\nok",
        "200 X\r\nContent-Length: +2\r\n\r\nok",
        "200 X\r\nContent-Length:\r\n\r\nok",
        "200 X\r\nContent-Length: 99999999999999999999\r\n\r\nok",
        "200 X\r\nContent-Length : 2\r\n\r\nok",
        "200 X\r\nContent-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n",
        "200 X\r\nTransfer-Encoding: gzip, chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n",
        "200 X\r\nTransfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n",
        "200 X\r\nTransfer-Encoding: xchunked\r\n\r\n2\r\nok\r\n0\r\n\r\n",
        "200 X\r\nTransfer-Encoding: chunked\r\n\r\n+2\r\nok\r\n",
        "200 X\r\nA: b\r\n c\r\nContent-Length: 2\r\n\r\nok",
        "200 X\nContent-Length: 2\r\n\r\nok",
        "20 X\r\nContent-Length: 2\r\n\r\nok",
        "204 X\r\nContent-Length: 2\r\nContent-Length: 3\r\n\r\n",
        "200 X\r\nConnection: Content-Length\r\nContent-Length: 2\r\n\r\nok",
    ])
    func `What two readers could understand differently is no answer`(answer: String) throws {
        let (proxy, server, endpoint) = try start("HTTP/1.1 \(answer)")
        defer { _ = server }
        let client = try TestClient(endpoint)
        for _ in 0..<2 { #expect(try client.get("/")["x-haven-reason"] == "bad-response") }
        #expect(try proxy.listener().servers[0].badResponses == 2 && proxy.listener().accepted == 1)
    }

    @Test(arguments: [
        ("204 X\r\n\r\nhello", 204, ""), ("204 X\r\nContent-Length: 5\r\n\r\nhello", 204, ""),
        ("304 X\r\nContent-Length: 5\r\n\r\nhello", 304, ""),
        ("200 X\r\nContent-Length: 2\r\n\r\nokHTTP/1.1 200 X\r\n\r\n", 200, "ok"),
        ("200 X\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\nmore", 200, "ok"),
    ])
    func `Bytes behind a response are nobody's, and its connection serves no more`(
        answer: String,
        status: Int,
        body: String
    ) throws {
        let (proxy, server, endpoint) = try start("HTTP/1.1 \(answer)")
        let client = try TestClient(endpoint)
        for _ in 0..<3 {
            let response = try client.get("/")
            #expect(response.status == status && response.text == body)
            #expect(status != 204 || response["content-length"] == nil)
        }
        #expect(try proxy.listener().accepted == 1)
        #expect(server.connections == 3)
    }

    @Test
    func `Bytes behind a last chunk that comes later are not the next client's answer`() throws {
        let (proxy, server, endpoint) = try start("")
        defer { _ = proxy }
        let desk = WorkDesk()
        server.say { peer in
            while !peer.hear().isEmpty {
                peer.send("HTTP/1.1 200 X\r\nTransfer-Encoding: chunked\r\n\r\n")
                desk.serve("/hold")
                peer.send("0\r\n\r\nHTTP/1.1 418 X\r\nContent-Length: 0\r\n\r\n")
            }
        }
        for _ in 0..<2 {
            let client = try TestClient(endpoint)
            try client.send("GET / HTTP/1.1\r\nHost: a.test\r\n\r\n")
            let status = try client.response(toHead: true).status
            desk.release()
            try #require(status == 200)
            #expect(try client.read(5) == Array("0\r\n\r\n".utf8))
        }
        #expect(server.connections == 2)
    }

    @Test
    func `A connection whose server was told to close serves no more, whatever it answers`() throws {
        let (proxy, server, endpoint) = try start("HTTP/1.1 200 X\r\nContent-Length: 0\r\n\r\n")
        defer { _ = proxy }
        for _ in 0..<2 {
            let client = try TestClient(endpoint)
            try client.send("GET / HTTP/1.0\r\n\r\n")
            #expect(try client.response().status == 200)
        }
        #expect(server.connections == 2)
    }

    @Test
    func `Interim responses pass, but not without an end`() throws {
        func statuses(_ count: Int) throws -> [Int] {
            let interim = String(repeating: "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n", count: count)
            let (proxy, server, endpoint) = try start(interim + "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
            defer { _ = (proxy, server) }
            let client = try TestClient(endpoint)
            try client.send("GET / HTTP/1.1\r\nHost: a.test\r\n\r\n")
            var statuses: [Int] = []
            while statuses.last ?? 0 < 200 { statuses.append(try client.response().status) }
            return statuses
        }
        #expect(try statuses(64) == Array(repeating: 103, count: 64) + [200])
        #expect(try statuses(65) == Array(repeating: 103, count: 64) + [502])
        #expect(try statuses(2000).last == 502)
    }
}
