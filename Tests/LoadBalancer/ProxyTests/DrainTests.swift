import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// What becomes of a server's clients when its drain is over.
@Suite
struct DrainTests {
    private let origins: [Origin]
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws { (proxy, origins, endpoint) = try TestProxy.withOrigins("s1", "s2", threads: 2) }

    private func planned(_ state: ServerAdminState, cuts: Bool = false, mode: ListenerMode = .http) -> PlannedListener {
        PlannedListener(
            .test(endpoint, origins, mode: mode) {
                if mode == .http {
                    $0.cookie = CookiePersistence(name: "SRV", indirect: true)
                    // The end of a drain is stronger.
                    $0.persist = true
                }
                $0.servers[0].state = state
                if state != .ready { $0.servers[0].drain = ServerDrain(within: 60_000, cuts: cuts) }
            }
        )
    }

    @Test
    func `Clients stay until the end, then they get another server and its cookie`() throws {
        let cookie = "Cookie: SRV=s1\r\n"
        try proxy.apply([planned(.drain)])
        for _ in 0..<3 { #expect(try TestClient(endpoint).get("/x")["x-server"] == "s2") }
        let client = try TestClient(endpoint)
        #expect(try client.get("/x", cookie)["x-server"] == "s1")
        let busy = try TestClient(endpoint)
        try busy.send("GET /hold HTTP/1.1\r\nHost: a\r\n\(cookie)\r\n")
        #expect(try proxy.eventually { _ in origins[0].desk.present == 1 })
        try proxy.apply([planned(.maint)])
        let moved = try client.get("/x", cookie)
        #expect(moved["x-server"] == "s2" && moved["set-cookie"]?.hasPrefix("SRV=s2") == true)
        // What was under way ends normally.
        origins[0].desk.release()
        #expect(try busy.response()["x-server"] == "s1")
        #expect(try busy.get("/x", cookie)["x-server"] == "s2")
    }

    @Test(arguments: [ListenerMode.http, .tcp], [true, false])
    func `Connections that only pass bytes on end with the drain if they shall`(mode: ListenerMode, cuts: Bool) throws {
        try proxy.apply([planned(.ready, mode: mode)])
        // One of two goes to the first server.
        let clients = try (0..<2).map { _ in try TestClient(endpoint) }
        for client in clients {
            try client.send("GET /upgrade HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
            #expect(try client.response().status == 101)
            #expect(try client.read(6) == Array("hello\n".utf8))
        }
        #expect(try proxy.eventually { $0.listeners[0].servers.map(\.connections) == [1, 1] })
        try proxy.apply([planned(.maint, cuts: cuts, mode: mode)])
        #expect(try proxy.eventually { $0.listeners[0].servers.map(\.connections) == [cuts ? 0 : 1, 1] })
        var alive = 0
        for client in clients {
            do {
                try client.send("ping")
                if try client.read(4) == Array("ping".utf8) { alive += 1 }
            } catch { #expect(cuts) }
        }
        #expect(alive == (cuts ? 1 : 2))
    }
}
