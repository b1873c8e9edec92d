import Balancing
import CLinux
import LoadBalancerModel
import Primitives
import ProxyControl
import TestSupport
import Testing

/// Servers at Unix sockets.
@Suite
struct LocalServerTests {
    private let directory: TemporaryDirectory
    private var path: String { "\(directory)/local.sock" }

    init() throws { directory = try TemporaryDirectory() }

    private func listener(_ endpoint: Endpoint, _ mode: ListenerMode) -> Listener {
        var listener = Listener.test(endpoint, [], mode: mode)
        listener.servers = [Server(name: "local", path: path)]
        listener.servers[0].check = ServerCheck()
        listener.servers[0].check?.inter = 50
        listener.servers[0].check?.fall = 1
        listener.servers[0].check?.rise = 1
        return listener
    }

    @Test(arguments: [ListenerMode.http, .tcp])
    func `Requests and streams of all sizes pass`(mode: ListenerMode) throws {
        let proxy = try TestProxy(threads: 1)
        proxy.origins = [try Origin("local", path: path)]
        let endpoint = try TestNet.freeEndpoint()
        try proxy.apply([PlannedListener(listener(endpoint, mode))])
        let client = try TestClient(endpoint)
        for size in [0, 1, 100_000, 5_000_000] {
            #expect(try client.get("/big?\(size)").body == Origin.pattern(size))
            try client.send("POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: \(size)\r\n\r\n")
            try client.send(Origin.pattern(size))
            #expect(try client.response().body.suffix(size) == Origin.pattern(size)[...])
        }
        #expect(try TestClient(endpoint).get("/until-close?70000").body == Origin.pattern(70_000))
    }

    @Test
    func `Its socket is checked, and a server that comes back is served again`() throws {
        let proxy = try TestProxy(threads: 1)
        let endpoint = try TestNet.freeEndpoint()
        var listener = listener(endpoint, .http)
        listener.httpCheck = HTTPCheck(method: "GET", uri: "/health")
        listener.retries = 0
        try proxy.apply([PlannedListener(listener)])
        #expect(try proxy.eventually { $0.listeners[0].servers[0].status == .down })
        #expect(try TestClient(endpoint).get("/").status == 503)
        let origin = try Origin("local", path: path)
        #expect(try proxy.eventually { $0.listeners[0].servers[0].lastCheck?.httpStatus == 200 })
        #expect(try proxy.eventually { $0.listeners[0].servers[0].status == .up })
        #expect(try TestClient(endpoint).get("/")["x-server"] == "local")
        origin.stop()
        #expect(try proxy.eventually { $0.listeners[0].servers[0].status == .down })
        // A path that was there and is gone, and one that nobody listens at, fail alike.
        unlink(path)
        #expect(try TestClient(endpoint).get("/").status == 503)
    }
}
