import LoadBalancerModel
import ProxyControl
import Testing

@testable import Proxy

/// Responses that follow long ones, of which little is read with the head.
@Suite
struct SplicedResponseTests {
    private static func answer(_ length: Int, padding: Int = 0) -> [UInt8] {
        let field = "X-Padding: \(String(repeating: "x", count: padding))"
        return Array("HTTP/1.1 200 X\r\n\(field)\r\nContent-Length: \(length)\r\n\r\n".utf8) + Origin.pattern(length)
    }

    /// Has a client get long bodies until the next is expected, and a server answer `/next` with some bytes.
    private func afterLongOnes(
        _ next: [UInt8],
        closes: Bool = false,
        _ body: (TestClient, ScriptedServer) throws -> Void
    ) throws {
        let server = try ScriptedServer { peer in
            while case let request = peer.hear(), !request.isEmpty {
                let isNext = request.starts(with: "GET /next".utf8)
                peer.send(isNext ? next : Self.answer(40_000))
                if isNext, closes { return }
            }
        }
        defer { server.stop() }
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        var listener = Listener.test(endpoint, [])
        listener.servers = [Server(name: "s", endpoint: server.endpoint)]
        try proxy.apply([PlannedListener(listener)])
        let client = try TestClient(endpoint)
        for _ in 0..<10 { #expect(try client.get("/").body == Origin.pattern(40_000)) }
        try withExtendedLifetime(proxy) { try body(client, server) }
    }

    @Test
    func `A long body is expected after enough of them, and not after a short one`() {
        var forecast = BodyForecast()
        let reads = ([40_000, 40_000, 100_000, .max, 128, 40_000] as [Int64]).map { length in
            forecast.note(length)
            return forecast.firstRead
        }
        #expect(reads == [65_536, 65_536, 1024, 1024, 65_536, 65_536])
    }

    @Test(arguments: [0, 100, 5000, 33_800, 60_000], [0, 965, 3000])
    func `Whatever comes instead is passed on whole, and its connection is kept`(length: Int, padding: Int) throws {
        try afterLongOnes(Self.answer(length, padding: padding)) { client, server throws in
            #expect(try client.get("/next").body == Origin.pattern(length))
            #expect(try client.get("/").body == Origin.pattern(40_000) && server.connections == 1)
        }
    }

    @Test
    func `Bytes behind a spliced body are nobody's answer`() throws {
        try afterLongOnes(Self.answer(40_000) + Self.answer(5)) { client, server throws in
            for path in ["/next", "/"] { #expect(try client.get(path).body == Origin.pattern(40_000)) }
            #expect(server.connections == 2)
        }
    }

    @Test(arguments: [1024, 9000])
    func `A body that ends early is cut`(sent: Int) throws {
        try afterLongOnes(Array(Self.answer(40_000).prefix(sent)), closes: true) { client, _ in
            try client.send("GET /next HTTP/1.1\r\nHost: a.test\r\n\r\n")
            do {
                _ = try client.response()
                Issue.record("a part passes for the whole")
            } catch TestClient.Failure.closed, TestClient.Failure.reset {}
        }
    }
}
