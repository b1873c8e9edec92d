import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Tunnels that clients ask for with CONNECT.
@Suite
struct ConnectTests {
    private static let request = "CONNECT a.test:443 HTTP/1.1\r\nHost: a.test:443\r\n\r\n"

    /// A server that says what it heard, then does what the script says.
    private func start(
        _ answer: String,
        _ change: (inout Listener) -> Void = { _ in }
    ) throws -> (proxy: TestProxy, server: ScriptedServer, endpoint: Endpoint) {
        let server = try ScriptedServer { peer in
            let head = peer.hear()
            guard String(decoding: head, as: UTF8.self).hasPrefix("CONNECT a.test:443 HTTP/1.1\r\n") else { return }
            peer.send(answer)
            // Everything comes back until the other side ends.
            while true {
                let more = peer.hear()
                if more.isEmpty { return }
                peer.send(more)
            }
        }
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        var listener = Listener.test(endpoint, [])
        listener.servers = [Server(name: "s", endpoint: server.endpoint)]
        change(&listener)
        try proxy.apply([PlannedListener(listener)])
        return (proxy, server, endpoint)
    }

    @Test
    func `After the grant bytes pass both ways, early ones included`() throws {
        let (proxy, server, endpoint) = try start("HTTP/1.1 200 Connection established\r\n\r\nhello")
        defer { _ = server }
        let client = try TestClient(endpoint)
        try client.send(Self.request + "GET /early HTTP/1.1\r\n\r\n")
        let response = try client.response(toHead: true)
        #expect(response.status == 200 && response.fields.map(\.0) == ["date"])
        let early = Array("helloGET /early HTTP/1.1\r\n\r\n".utf8)
        #expect(try client.read(early.count) == early)
        for _ in 0..<3 {
            try client.send("ping")
            #expect(try client.read(4) == Array("ping".utf8))
        }
        client.finish()
        #expect(client.isClosed())
        #expect(try proxy.eventually { $0.connections == 0 })
        #expect(try proxy.listener().requests == 1)
    }

    @Test
    func `A tunnel has its own time-out`() throws {
        let (proxy, server, endpoint) = try start("HTTP/1.1 200 Yes\r\n\r\n") { $0.timeouts.tunnel = 100 }
        defer { _ = server }
        let client = try TestClient(endpoint)
        try client.send(Self.request)
        #expect(try client.response(toHead: true).status == 200)
        #expect(client.isClosed())
        #expect(try proxy.eventually { $0.connections == 0 })
    }

    @Test
    func `A refusal is a response, and what was sent early is no request`() throws {
        let (proxy, server, endpoint) = try start("HTTP/1.1 405 No\r\nContent-Length: 2\r\n\r\nno")
        let client = try TestClient(endpoint)
        try client.send(Self.request + "GET /smuggled HTTP/1.1\r\nHost: a.test\r\n\r\n")
        let response = try client.response()
        #expect(response.status == 405 && response.text == "no" && response["connection"] == "close")
        #expect(client.isClosed())
        #expect(try proxy.listener().requests == 1 && server.connections == 1)
    }

    @Test
    func `A server that answers as to any other method gets no tunnel`() throws {
        let (proxy, server, endpoint) = try start("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")
        defer { _ = server }
        let client = try TestClient(endpoint)
        try client.send(Self.request)
        #expect(try client.response()["x-haven-reason"] == "bad-response")
        #expect(try proxy.listener().servers[0].badResponses == 1)
    }
}
