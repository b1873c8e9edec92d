import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import Testing

/// TCP keepalive, read from the proxy's own sockets, which are in this process.
@Suite
struct KeepAliveTests {
    private func options(of socket: Int32) -> [Int] {
        guard haven_getsockopt_int(socket, SOL_SOCKET, SO_KEEPALIVE) == 1 else { return [] }
        return timing(of: socket)
    }

    private func timing(of socket: Int32) -> [Int] {
        [TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT].map { haven_getsockopt_int(socket, Int32(IPPROTO_TCP), $0) }
    }

    /// The options of every socket that is connected to an endpoint.
    private func options(towards endpoint: Endpoint?) -> [[Int]] {
        (0..<Int32(8192)).filter { socket in
            var peer = SocketAddress()
            let result = peer.withMutableRaw { getpeername(socket, .init(OpaquePointer($0)), $1) }
            return result == 0 && peer.endpoint.map { Endpoint(address: $0.address, port: $0.port) } == endpoint
        }.map(options(of:))
    }

    @Test(arguments: [ListenerMode.http, .tcp])
    func `Both sides are probed by default, and a new plan changes old and new connections`(mode: ListenerMode) throws {
        let origin = try Origin("s")
        let rig = try SingleServerRig(origin.endpoint, mode: mode) {
            if mode == .http { $0.reuse = .never }
            $0.disableTimeouts()
        }
        var clients: [TestClient] = []
        func expect(client: [Int], server: [Int], at place: SourceLocation = #_sourceLocation) throws {
            // A source address of its own tells this client from those of other tests.
            clients.append(try TestClient(rig.endpoint, from: TestNet.freeEndpoint().address))
            #expect(try clients.last?.get("/").status == 200)
            let ends = clients.compactMap { SocketAddress.local(of: $0.number)?.endpoint }
            let accepted = ends.flatMap { options(towards: Endpoint(address: $0.address, port: $0.port)) }
            #expect(accepted == clients.map { _ in client }, sourceLocation: place)
            #expect(options(towards: origin.endpoint) == clients.map { _ in server }, sourceLocation: place)
        }
        let fresh = Descriptor(owning: Int32(haven_tcp_socket(AF_INET)))
        let host = timing(of: fresh.number)
        let usual = [min(60, host[0]), min(10, host[1]), host[2]]
        try expect(client: usual, server: usual)
        var (custom, off) = (TCPKeepAlive(), TCPKeepAlive())
        (custom.idle, custom.interval, custom.count, off.isEnabled) = (9_000_000, 1500, 4, false)
        try rig.apply { ($0.clientKeepAlive, $0.serverKeepAlive) = (custom, off) }
        try expect(client: [9000, 2, 4], server: [])
        try rig.apply { ($0.clientKeepAlive, $0.serverKeepAlive) = (off, custom) }
        try expect(client: [], server: [9000, 2, 4])
        try rig.apply { ($0.clientKeepAlive, $0.serverKeepAlive) = (nil, nil) }
        try expect(client: usual, server: usual)
    }
}
