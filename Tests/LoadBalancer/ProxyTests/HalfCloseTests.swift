import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// `timeout-client-fin` and `timeout-server-fin`.
@Suite
struct HalfCloseTests {
    @Test(arguments: [false, true])
    func `The side that stays silent after the other's FIN is closed by its own timeout`(isClient: Bool) throws {
        let (listening, endpoint) = try TestNet.listen()
        let rig = try SingleServerRig(endpoint, mode: .tcp) { listener in
            listener.timeouts.tunnel = 3_600_000
            if isClient { listener.timeouts.clientFin = 50 } else { listener.timeouts.serverFin = 50 }
        }
        let client = try rig.connect()
        try client.send("a")
        let server = try TestClient(acceptingFrom: listening)
        #expect(try server.read(1) == Array("a".utf8))
        let (closing, silent) = isClient ? (server, client) : (client, server)
        try closing.send("last")
        closing.finish()
        #expect(try rig.proxy.exchanges(1).map(\.answer) == [isClient ? .clientTimeout : .serverTimeout])
        if isClient { #expect(try silent.readAll() == Array("last".utf8)) }
    }
}
