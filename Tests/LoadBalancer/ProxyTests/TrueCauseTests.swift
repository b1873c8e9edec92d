import Balancing
import CLinux
import FoundationEssentials
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Reason codes and check results blame the side that is at fault.
@Suite
struct TrueCauseTests {
    private static var isRoot: Bool { geteuid() == 0 }

    /// Runs on a network of its own with only loopback; threads and programs that it starts inherit that.
    private func inEmptyNetwork(_ body: () throws -> Void) throws {
        let home = try Descriptor.open("/proc/thread-self/ns/net", O_RDONLY)
        let (number, kind) = (home.release(), Int32(0x4000_0000))
        defer { _ = haven_close(number) }
        try #require(haven_unshare(kind) == 0)
        defer { precondition(setns(number, kind) == 0) }
        _ = try TestAuthority.run("/usr/bin/ip", ["link", "set", "lo", "up"])
        try body()
    }

    private func setPorts(_ range: String) throws {
        _ = try TestAuthority.run("/bin/sh", ["-c", "echo \(range) > /proc/sys/net/ipv4/ip_local_port_range"])
    }

    @Test(.enabled(if: isRoot, "needs root for a network namespace"), arguments: [ListenerMode.http, .tcp])
    func `A lack of source ports counts against no server`(mode: ListenerMode) throws {
        try inEmptyNetwork {
            let (origin, other) = (try Origin("s"), try ScriptedServer { _ in })
            let rig = try SingleServerRig(origin.endpoint, mode: mode) { $0.retries = 0 }
            try setPorts("20000 20003")
            let holders = try (0..<4).map { _ in try TestClient(origin.endpoint) }
            try rig.apply { listener in
                listener.servers.append(Server(name: "t", endpoint: other.endpoint))
                listener.servers[1].isBackup = true
                listener.servers[0].observe = Observation(.layer4)
                listener.servers[0].observe?.errorLimit = 1
                for index in 0..<2 {
                    listener.servers[index].check = ServerCheck()
                    listener.servers[index].check?.inter = 10
                }
                // A server accepts only checks that complete the handshake.
                listener.servers[1].check?.lingers = true
            }
            let client = try? rig.connect()
            if mode == .http { #expect(try client?.get("/")["x-haven-reason"] == "no-source-port") }
            #expect(try rig.proxy.exchanges(1).last?.answer == .noSourcePort)
            // The other server's checks show that this one's were due, too.
            #expect(try rig.proxy.eventually { _ in other.connections >= 3 })
            let status = try rig.proxy.listener().servers[0]
            #expect(status.status == .up && status.lastCheck == nil && status.connectFailures == 0)
            try setPorts("20000 30000")
            #expect(try rig.connect().get("/").status == 200)
            withExtendedLifetime((holders, rig, origin)) {}
        }
    }

    @Test(.enabled(if: isRoot, "needs root for a network namespace"), arguments: ["192.0.2.1:80", "[::1]:80"])
    func `A server without a route or a source address is unreachable, and goes down`(address: String) throws {
        try inEmptyNetwork {
            // `connect` then fails with the same error as for a lack of ports.
            _ = try TestAuthority.run("/usr/bin/ip", ["-6", "address", "flush", "dev", "lo"])
            let rig = try SingleServerRig(#require(Endpoint(address))) { $0.retries = 0 }
            #expect(try rig.connect().get("/")["x-haven-reason"] == "connect-unreachable")
            try rig.apply { $0.servers[0].check = ServerCheck() }
            #expect(try rig.proxy.eventually { $0.listeners[0].servers[0].status == .down })
            let check = try rig.proxy.listener().servers[0].lastCheck
            #expect(check?.result == .refused && check?.info != nil)
        }
    }

    @Test(arguments: [String(repeating: "A: b\r\n", count: 101), "A: \(String(repeating: "b", count: 17_000))\r\n"])
    func `A response head past the limits is not called invalid`(fields: String) throws {
        let server = try ScriptedServer { peer in
            while !peer.hear().isEmpty { peer.send("HTTP/1.1 200 OK\r\n\(fields)\r\n") }
        }
        for repairs in [false, true] {
            let rig = try SingleServerRig(server.endpoint) { $0.acceptsInvalidResponses = repairs }
            let response = try rig.connect().get("/")
            #expect(response.status == 502 && response["x-haven-reason"] == "response-head-too-long")
            withExtendedLifetime((server, rig)) {}
        }
    }

    @Test
    func `A client that leaves in the middle of its body sent no bad request`() throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint)
        let client = try rig.connect()
        try client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\nhello")
        client.finish()
        #expect(try client.response().status == 400 && rig.proxy.listener().answers == ["client-closed": 1])
        #expect(try rig.proxy.exchanges(1).last?.answer == .clientClosed)
        // An agent from before this reason existed could not decode it.
        let old = try JSONDecoder().decode(ExchangeQuery.self, from: Data(#"{"last":1}"#.utf8))
        let report = try rig.proxy.client.exchanges(old, deadline: TestProxy.soon)
        #expect(report.exchanges.map(\.answer) == [nil])
        withExtendedLifetime(origin) {}
    }
}
