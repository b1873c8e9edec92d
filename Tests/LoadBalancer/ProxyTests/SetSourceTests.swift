import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Testing

/// `set-src` in the running proxy; the differential test has its meaning for a single request.
@Suite
struct SetSourceTests {
    @Test
    func `The address lasts for one request, and each gets a server connection with its own PROXY header`() throws {
        let (front, behind) = (try TestNet.freeEndpoint(), try TestNet.freeEndpoint())
        var back = PlannedListener(.test(behind, []) { ($0.name, $0.acceptsProxy) = ("back", true) })
        back.listener[.httpRequest] = ["return hdr X-Source %[src] hdr X-Forwarded %[req.hdr(x-forwarded-for)]"]
        var first = PlannedListener(.test(front, []) { $0.forwardFor = true })
        first.listener.servers = [Server(name: "back", endpoint: behind)]
        first.listener.servers[0].sendProxy = .v2
        first.listener[.httpRequest] = ["set-src hdr(x-client)"]
        let proxy = try TestProxy(threads: 1)
        try proxy.apply([first, back])
        let client = try TestClient(front)
        let steps = [
            ("192.0.2.7", "192.0.2.7"), ("unknown", "127.0.0.1"), ("2001:db8::7", "2001:db8::7"),
            ("10.0.0.1, 192.0.2.8", "192.0.2.8"), ("", "127.0.0.1"),
        ]
        for (header, source) in steps {
            let response = try client.get("/", "X-Client: \(header)\r\n")
            #expect(response["x-source"] == source && response["x-forwarded"] == source)
        }
        withExtendedLifetime(proxy) {}
    }
}
