import AdminAPI
import AdminIO
import ClusterModel
import LoadBalancerModel
import Primitives
import Testing

/// Listeners and servers that are changed in the place of being made anew.
@Suite
struct ListenerChangeTests {
    private func cluster() throws -> CommandLineHarness {
        let cluster = CommandLineHarness()
        for line in [
            """
            lb listener create horizon bind=192.168.0.30:80 mode=http cookie='C insert indirect nocache dynamic' \
            timeout-client=180s httpchk='GET /' expect-status=200
            """,
            "lb listener create nova bind=192.168.0.30:8774 mode=http",
            "lb server add horizon controller1 192.168.0.10:80 check inter 1s rise 4 slowstart 10s",
            "lb server add horizon controller2 192.168.0.11:80 check",
            "lb server add nova controller1 192.168.0.10:8774 check",
        ] {
            let result = cluster.run(line)
            try #require(result.code == 0, "\(line): \(result.errors)")
        }
        // As the agent does when the cookie is configured.
        cluster.configuration.listeners[0].cookie?.dynamicKey = Secret("0123456789abcdef0123456789abcdef")
        return cluster
    }

    @Test
    func `A listener keeps what is not named, with its servers and the key of its cookies`() throws {
        let cluster = try cluster()
        var wanted = cluster.configuration.listeners[0]
        wanted.timeouts.client = 300_000
        wanted.balance = .leastConnections
        wanted.httpCheck = nil
        let result = cluster.run("lb listener set horizon timeout-client=300s balance=leastconn --unset httpchk")
        #expect(result.code == 0, "\(result.errors)")
        #expect(cluster.configuration.listeners[0] == wanted)
        #expect(cluster.run("lb listener set horison retries=2").errors.contains("listeners: horizon, nova"))
    }

    @Test
    func `A server keeps what is not named, and its drain`() throws {
        let cluster = try cluster()
        #expect(cluster.run("lb server drain horizon controller1 --within 1h").code == 0)
        var wanted = cluster.configuration.listeners[0].servers[0]
        wanted.endpoint = try #require(Endpoint("192.168.0.20:81"))
        wanted.check?.inter = 2000
        wanted.maxConnections = 200
        wanted.slowStart = nil
        let result = cluster.run(
            "lb server set horizon controller1 192.168.0.20:81 inter 2s maxconn 200 --unset slowstart"
        )
        #expect(result.code == 0, "\(result.errors)")
        #expect(cluster.configuration.listeners[0].servers[0] == wanted)
        #expect(cluster.run("lb server set horizon controller1 state=ready cookie c1").code == 0)
        #expect(cluster.configuration.listeners[0].servers[0].drain == nil)
        #expect(cluster.configuration.listeners[0].servers[0].state == .ready)
    }

    @Test
    func `Who was faster keeps his change`() throws {
        let cluster = try cluster()
        var isFirst = true
        cluster.answer = { request throws(AdminClientError) in
            guard case .edit = request, isFirst else { return nil }
            isFirst = false
            cluster.configuration.listeners[0].retries = 7
            cluster.version += 1
            return nil
        }
        #expect(cluster.run("lb listener set horizon maxconn=500").code == 0)
        #expect(cluster.configuration.listeners[0].retries == 7)
        #expect(cluster.configuration.listeners[0].maxConnections == 500)
    }

    @Test
    func `One drain is for all listeners that have the server, and so is the way back`() throws {
        let cluster = try cluster()
        let version = cluster.version
        #expect(cluster.run("lb drain controller1 --within 10m").code == 0)
        #expect(cluster.version == version + 1)
        func states() -> [[ServerAdminState]] { cluster.configuration.listeners.map { $0.servers.map(\.state) } }
        #expect(states() == [[.drain, .ready], [.drain]])
        #expect(cluster.run("lb undrain controller1").code == 0)
        #expect(states() == [[.ready, .ready], [.ready]])
        #expect(cluster.run("lb drain controler1").errors.contains("servers: controller1, controller2"))
    }
}
