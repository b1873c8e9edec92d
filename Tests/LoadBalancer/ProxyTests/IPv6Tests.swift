import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// All that has to do with addresses, over IPv6.
@Suite
struct IPv6Tests {
    @Test(arguments: [nil, ProxyHeaderVersion.v1, .v2])
    func `Binds, servers, checks, headers and reports know IPv6`(version: ProxyHeaderVersion?) throws {
        let origin = try Origin("s1")
        let (front, behind) = (try TestNet.freeV6Endpoint(), try TestNet.freeV6Endpoint())
        let proxy = try TestProxy(threads: 2)
        proxy.origins = [origin]
        var back = PlannedListener(.test(behind, [origin]) { $0.name = "back" })
        back.listener.acceptsProxy = version.map { _ in true }
        var first = PlannedListener(.test(front, []) { $0.forwardFor = version == nil })
        first.listener.balance = .source
        first.listener.httpCheck = HTTPCheck(method: "GET", uri: "/health")
        first.listener.servers = [Server(name: "back", endpoint: behind)]
        first.listener.servers[0].sendProxy = version
        first.listener.servers[0].check = ServerCheck()
        first.listener.servers[0].check?.inter = 50
        try proxy.apply([first, back])
        #expect(try proxy.eventually { $0.listeners[0].servers[0].lastCheck?.httpStatus == 200 })
        let client = try TestClient(front)
        let own = try #require(SocketAddress.local(of: client.number)?.endpoint)
        let text = try client.get("/x").text
        // With a header the middle listener tells of the client, without one the first.
        #expect(text.contains("\r\nX-Forwarded-For: ::1\r\n"))
        #expect(try proxy.exchanges(1, of: "web").first?.client == "[::1]:\(own.port)")
        if version != nil {
            let name = "[::1]:\(own.port)"
            #expect(try proxy.eventually { _ in (try? proxy.clients(of: "back"))?.contains(name) == true })
            #expect(try proxy.listener("back").unannounced == nil)
        }
    }
}
