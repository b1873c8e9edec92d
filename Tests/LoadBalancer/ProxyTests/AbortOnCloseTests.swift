import LoadBalancerModel
import ProxyControl
import Testing

/// `abortonclose`.
@Suite
struct AbortOnCloseTests {
    private static let get: String = "GET /hold HTTP/1.1\r\nHost: a\r\n\r\n"

    @Test(arguments: [false, true], [false, true])
    func `A client that closes frees its connection slot`(usesTLS: Bool, hasBody: Bool) throws {
        let origin: Origin = try Origin("s")
        let rig: SingleServerRig = try SingleServerRig(origin.endpoint, tls: usesTLS) { listener in
            (listener.abortsOnClose, listener.servers[0].maxConnections) = (true, 1)
        }
        let client: TestClient = try rig.connect()
        try client.send(hasBody ? "PUT /hold HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n" : Self.get)
        #expect(try rig.proxy.eventually { $0.listeners[0].servers[0].connections == 1 })
        if hasBody { try client.send("x") }
        #expect(try rig.proxy.eventually { _ in origin.desk.present == 1 })
        client.finish()
        #expect(try rig.connect().get("/").status == 200)
        #expect(try rig.proxy.listener().answers == ["client-closed": 1])
        origin.desk.release()
    }

    @Test(arguments: [(false, 200), (true, 400)])
    func `A half-close right behind the request ends it only with the option`(aborts: Bool, status: Int) throws {
        let origin: Origin = try Origin("s")
        let rig: SingleServerRig = try SingleServerRig(origin.endpoint) { $0.abortsOnClose = aborts ? true : nil }
        let client: TestClient = try rig.connect()
        try client.send(Self.get)
        client.finish()
        try rig.proxy.comeRound()
        if !aborts { origin.desk.release() }
        #expect(try client.response().status == status)
        origin.desk.release()
    }

    @Test
    func `A TCP client may still close its sending side`() throws {
        let origin: Origin = try Origin("s")
        let rig: SingleServerRig = try SingleServerRig(origin.endpoint, mode: .tcp) { $0.abortsOnClose = true }
        let client: TestClient = try rig.connect()
        try client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
        client.finish()
        #expect(try client.response().status == 200)
    }
}
