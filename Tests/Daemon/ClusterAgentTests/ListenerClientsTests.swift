import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Testing

@testable import ClusterAgent

@Suite
struct ListenerClientsTests {
    @Test
    func `Only recent clients that have connected to the address themselves count`() throws {
        let (own, other) = (try #require(IPAddress("192.0.2.10")), try #require(IPAddress("192.0.2.11")))
        var listeners = [("web", [own]), ("both", [own, other]), ("relayed", [own]), ("cdn", [own])].map {
            name,
            binds in
            Listener(name: name, binds: binds.map { Endpoint(address: $0, port: 443) }, mode: .http)
        }
        listeners[2].acceptsProxy = true
        listeners[3].changeRules { $0.httpRequest = ["set-src hdr(X-Client)"] }
        let seen: [(String, String, Int64)] = [
            ("web", "198.51.100.1", 7_200_000), ("web", "198.51.100.2", 9), ("web", "unix", 8),
            ("both", "198.51.100.3", 7), ("relayed", "198.51.100.4", 6), ("cdn", "198.51.100.5", 5),
            ("web", "198.51.100.6", 4),
        ]
        let exchanges = seen.map { listener, client, ago in
            var exchange = Exchange(client: client == "unix" ? client : "\(client):4711", ago: ago, total: 1)
            exchange.listener = listener
            return exchange
        }
        let found = ListenerClients(of: own, among: listeners).addresses(in: exchanges)
        #expect(found.map(\.description) == ["198.51.100.6", "198.51.100.2"])
    }
}
