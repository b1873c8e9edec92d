import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Withdrawn servers and drained addresses.
@Suite
struct PlannedStopTests {
    private let origins: [Origin]
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws { (proxy, origins, endpoint) = try TestProxy.withOrigins("s1", "s2", threads: 2) }

    private func ask(_ change: (inout DrainQuery) -> Void) throws -> DrainReport {
        var query = DrainQuery()
        change(&query)
        return try proxy.client.drain(query, deadline: TestProxy.soon)
    }

    private func load(of listener: String) throws -> InFlight? {
        try ask { $0.listeners = [listener] }.servers[listener]?["s1"]?.load
    }

    private func drain(_ hold: DrainQuery.Hold, _ address: IPAddress? = nil) throws -> InFlight {
        try ask { ($0.addresses, $0.hold) = ([address ?? endpoint.address], hold) }.clients
    }

    private func eventually(_ condition: () throws -> Bool) throws -> Bool {
        try proxy.eventually { _ in (try? condition()) == true }
    }

    /// On loopback a handshake is complete when `connect` returns, unless its SYN was dropped.
    private func isHeld(_ endpoint: Endpoint) throws -> Bool {
        let socket = try StreamSocket.connect(to: endpoint)
        return haven_poll_one(socket.number, Int16(POLLOUT), 100) == 0
    }

    @Test
    func `A withdrawn server finishes its request, and loses even the clients with its cookie`() throws {
        var planned = PlannedListener(
            .test(endpoint, origins) {
                $0.cookie = CookiePersistence(name: "SRV", indirect: true)
                $0.persist = true
                $0.servers[0].onMarkedDown = .shutdownSessions
            }
        )
        try proxy.apply([planned])
        let busy = try TestClient(endpoint)
        try busy.send("POST /hold HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\nCookie: SRV=s1\r\n\r\n")
        #expect(try eventually { origins[0].desk.present == 1 })
        planned.withdraw("s1")
        #expect(planned.nodes == ["s1": .standby])
        try proxy.apply([planned])
        #expect(try TestClient(endpoint).get("/x", "Cookie: SRV=s1\r\n")["x-server"] == "s2")
        #expect(try load(of: "web")?.requests == 1 && proxy.listener().servers[0].status == .drain)
        origins[0].desk.release()
        #expect(try busy.response()["x-server"] == "s1")
        #expect(try load(of: "web") == InFlight() && proxy.listener().servers[0].idleConnections == 0)
    }

    @Test(arguments: [true, false])
    func `After a drain or a new start a server gets clients only once a check has passed`(isDrained: Bool) throws {
        var planned = PlannedListener(
            .test(endpoint, [origins[0]]) {
                $0.httpCheck = HTTPCheck(method: "GET", uri: "/hold")
                $0.servers[0].check = ServerCheck()
                $0.servers[0].check?.inter = 3_600_000
            }
        )
        planned.starts = ["s1": 1]
        origins[0].desk.release()
        try proxy.apply([planned])
        #expect(try eventually { try proxy.listener().servers[0].lastCheck != nil })
        if isDrained {
            var withdrawn = planned
            withdrawn.withdraw("s1")
            try proxy.apply([withdrawn])
        } else {
            planned.starts = ["s1": 2]
        }
        try proxy.apply([planned])
        #expect(try TestClient(endpoint).get("/x").status == 503)
        #expect(try ask { $0.listeners = ["web"] }.servers["web"]?["s1"]?.isStarting == true)
        origins[0].desk.release()
        #expect(try eventually { try TestClient(endpoint).get("/x").status == 200 })
        #expect(try ask { $0.listeners = ["web"] }.servers["web"]?["s1"]?.isStarting == false)
    }

    @Test
    func `A writer's session is busy while its client awaits an answer, and ends with the withdrawal`() throws {
        var planned = PlannedListener(
            .test(endpoint, origins, mode: .tcp) {
                $0.stick = Stickiness(.destination)
                $0.balance = .first
            }
        )
        try proxy.apply([planned])
        let client = try TestClient(endpoint)
        _ = try client.get("/x")
        #expect(try proxy.listener("raw").servers.map(\.isWriter) == [true, nil])
        #expect(try eventually { try load(of: "raw")?.sessions == 0 })
        try client.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try eventually { try load(of: "raw").map { $0.sessions == 1 && $0.quiet ?? 0 > 100 } == true })
        origins[0].desk.release()
        _ = try client.response()
        #expect(try eventually { try load(of: "raw").map { $0.sessions == 0 && $0.quiet ?? .max < 5000 } == true })
        planned.withdraw("s1")
        try proxy.apply([planned])
        #expect(client.isClosed())
        #expect(try TestClient(endpoint).get("/x")["x-server"] == "s2")
        #expect(try proxy.listener("raw").servers.map(\.isWriter) == [nil, true])
    }

    @Test
    func `A paused writer loses its sessions between queries, and new clients wait for its successor`() throws {
        var planned = PlannedListener(
            .test(endpoint, origins, mode: .tcp) { ($0.stick, $0.balance) = (Stickiness(.destination), .first) }
        )
        try proxy.apply([planned])
        func pause() throws -> InFlight? {
            try ask { ($0.listeners, $0.pausing) = (["raw"], ["raw": ["s1"]]) }.servers["raw"]?["s1"]?.load
        }
        let (idle, busy) = (try TestClient(endpoint), try TestClient(endpoint))
        _ = try idle.get("/x")
        try busy.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try eventually { origins[0].desk.present == 1 })
        #expect(try eventually { try pause()?.sessions == 1 && proxy.listener("raw").connections == 1 })
        #expect(idle.isClosed())
        let late = try TestClient(endpoint)
        try late.send("GET /x HTTP/1.1\r\nHost: a\r\n\r\n")
        origins[0].desk.release()
        #expect(try busy.response()["x-server"] == "s1")
        #expect(try eventually { try pause() == InFlight() })
        planned.withdraw("s1")
        try proxy.apply([planned])
        _ = try ask { _ in }
        #expect(try late.response()["x-server"] == "s2")
    }

    @Test
    func `A drained address finishes its requests, ends keep-alive and closes idle connections`() throws {
        let other = try TestNet.freeEndpoint()
        try proxy.apply([PlannedListener(.test(endpoint, [origins[0]]) { $0.binds.append(other) })])
        let (idle, busy, elsewhere) = (try TestClient(endpoint), try TestClient(endpoint), try TestClient(other))
        _ = try (idle.get("/x"), elsewhere.get("/x"))
        try busy.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try eventually { try origins[0].desk.present == 1 && drain(.nothing).requests == 1 })
        #expect(try TestClient(endpoint).get("/x")["connection"] == "close")
        _ = try drain(.http)
        #expect(try idle.readAll().isEmpty)
        origins[0].desk.release()
        #expect(try busy.response()["connection"] == "close")
        #expect(try eventually { try drain(.http) == InFlight() })
        _ = try ask { _ in }
        #expect(try elsewhere.get("/x")["connection"] == nil)
    }

    @Test(arguments: [false, true])
    func `HTTP listeners are held before TCP listeners, and only at the drained address`(isV6: Bool) throws {
        let web = isV6 ? try TestNet.freeV6Endpoint() : endpoint
        let raw = isV6 ? try TestNet.freeV6Endpoint() : Endpoint(address: web.address, port: 8081)
        let other = try TestNet.freeEndpoint()
        try proxy.apply([
            PlannedListener(.test(web, origins) { $0.binds.append(other) }),
            PlannedListener(.test(raw, origins, mode: .tcp)),
        ])
        for (hold, held) in [(DrainQuery.Hold.nothing, 0), (.http, 1), (.all, 2), (.nothing, 0)] {
            _ = try drain(hold, web.address)
            #expect(try [web, raw, other].map(isHeld) == [held > 0, held > 1, false], "\(hold)")
        }
        _ = try ask { $0.stopping = [web.address] }
        #expect(try isHeld(web) && isHeld(raw))
        _ = try ask { _ in }
        #expect(try !isHeld(web) && !isHeld(raw))
    }

    @Test
    func `A wildcard listener is drained for the one address alone`() throws {
        let port = try TestNet.freeV6Endpoint().port
        let (drained, other) = (endpoint.address, try TestNet.freeEndpoint().address)
        try proxy.apply([PlannedListener(.test(Endpoint(address: .unspecified, port: port), [origins[0]]))])
        let clients = try [drained, other].map { try TestClient(Endpoint(address: $0, port: port)) }
        for client in clients { try client.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n") }
        #expect(try eventually { origins[0].desk.present == 2 })
        #expect(try drain(.all).requests == 1)
        #expect(try [drained, other].map { try isHeld(Endpoint(address: $0, port: port)) } == [true, false])
        withExtendedLifetime(clients) {}
    }

    @Test
    func `The proxy ends a hold whose agent has fallen silent`() throws {
        try proxy.apply([PlannedListener(.test(endpoint, origins))])
        _ = try drain(.all)
        #expect(try isHeld(endpoint))
        #expect(try eventually { try !isHeld(endpoint) })
        #expect(try TestClient(endpoint).get("/x")["connection"] == nil)
        // The agent was only slow.
        _ = try drain(.all)
        #expect(try isHeld(endpoint))
    }

    @Test
    func `A proxy that is late but busy does not time out`() throws {
        try proxy.apply([PlannedListener(.test(endpoint, origins))])
        proxy.client.tolerateStarvation(StarvationTolerance(allowance: .seconds(30)))
        // The proxy is part of this process, which counts as busy while it asks.
        for _ in 0..<20 { #expect(try proxy.client.drain(DrainQuery(), deadline: .zero) == DrainReport()) }
    }

    @Test
    func `A heartbeat waits for a busy proxy, and leaves the tolerance of other requests as it was`() throws {
        proxy.client.tolerateStarvation(StarvationTolerance(allowance: .seconds(30)))
        for _ in 0..<20 {
            try proxy.client.heartbeat(patience: .zero, busyPatience: .seconds(30))
            #expect(try proxy.client.drain(DrainQuery(), deadline: .zero) == DrainReport())
        }
    }
}
