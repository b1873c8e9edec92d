import CLinux
import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Synchronization
import Testing

@testable import ClusterAgent

/// Host names that are resolved by the DNS servers of `resolvers`.
@Suite
struct HostQueryTests {
    /// Answers `v4.test` and `v6.test` behind a CNAME, `cut.test` with a truncated record, and others with NXDOMAIN.
    private final class NameServer: Sendable {
        let endpoint: Endpoint
        private let socket: DatagramSocket
        private let isStopped = Atomic(false)

        init(_ text: String) throws {
            let address = try #require(IPAddress(text))
            socket = try DatagramSocket(binding: address, port: 0)
            let number = socket.descriptor.number
            endpoint = Endpoint(address: address, port: try #require(SocketAddress.local(of: number)?.endpoint).port)
            Thread { [self] in
                var buffer = [UInt8](repeating: 0, count: DatagramSocket.largest)
                while !isStopped.load(ordering: .relaxed) {
                    _ = haven_wait_readable(number, 100)
                    guard let (count, peer) = socket.receive(into: &buffer) else { continue }
                    _ = socket.send(Self.response(to: Array(buffer[..<count])), to: peer)
                }
            }.start()
        }

        func stop() { isStopped.store(true, ordering: .relaxed) }

        private static func response(to query: [UInt8]) -> [UInt8] {
            let end = (query[12...].firstIndex(of: 0) ?? 0) + 5
            let label = String(decoding: query[13..<13 + Int(query[12])], as: UTF8.self)
            func record(_ type: UInt8, _ data: [UInt8]) -> [UInt8] {
                [0xC0, 12, 0, type, 0, 1, 0, 0, 0, 5, 0, UInt8(data.count)] + data
            }
            let alias = record(5, [1, 0x61, 0])
            let records: [[UInt8]] =
                switch (label, query[end - 3]) {
                case ("v4", 1): [alias, record(1, [192, 0, 2, 7]), record(1, [192, 0, 2, 8])]
                case ("v6", 28): [alias, record(28, IPAddress("2001:db8::7")?.bytes ?? [])]
                case ("cut", _): [record(1, [192, 0, 2, 7]).dropLast(2)]
                default: []
                }
            let code: UInt8 = ["v4", "v6", "cut"].contains(label) ? 0 : 3
            let header: [UInt8] = [query[0], query[1], 0x81, 0x80 | code, 0, 1, 0, UInt8(records.count), 0, 0, 0, 0]
            return header + Array(query[12..<end]) + records.flatMap { $0 }
        }
    }

    private func server(_ host: String, _ nameServers: [Endpoint]?) -> Server {
        var server = Server(name: host, host: host, port: 80)
        server.nameServers = nameServers
        return server
    }

    @Test(arguments: ["127.0.0.1", "::1"])
    func `The named DNS server is asked, after one that refuses`(address: String) throws {
        let dns = try NameServer(address)
        defer { dns.stop() }
        let refusing = try DatagramSocket(binding: dns.endpoint.address, port: 0)
        // A connected socket takes nothing from other peers, so the kernel refuses the query.
        try refusing.connect(to: dns.endpoint.address, port: dns.endpoint.port)
        let port = try #require(SocketAddress.local(of: refusing.descriptor.number)?.endpoint).port
        let servers = [Endpoint(address: dns.endpoint.address, port: port), dns.endpoint]
        let answers = try ["v4.test", "v6.test", "other.test", "cut.test"].map {
            HostQuery.ask(try #require(HostQuery.text(for: server($0, servers))))
        }
        #expect(answers[0] == .addresses(["192.0.2.7", "192.0.2.8"].compactMap { IPAddress($0) }))
        #expect(answers[1] == .addresses(["2001:db8::7"].compactMap { IPAddress($0) }))
        #expect(answers[2] == .fault("its DNS servers have no address for it"))
        #expect(answers[3] == .fault("its DNS servers gave no usable response"))
        _ = consume refusing
    }

    @Test
    func `One name has an address for each set of DNS servers, also after a restart`() throws {
        var listener = Listener(name: "web", binds: [], mode: .http)
        listener.servers = [server("db", nil), server("db", [try #require(Endpoint("[::1]:8600"))])]
        var table = NameTable()
        for (server, address) in zip(listener.servers, ["192.0.2.1", "192.0.2.2"]) {
            let query = try #require(HostQuery.text(for: server))
            _ = table.receive(.addresses([try #require(IPAddress(address))]), for: query)
        }
        let servers = NameTable(table.text).complete(PlannedListener(listener)).listener.servers
        #expect(servers.map(\.endpoint.description) == ["192.0.2.1:80", "192.0.2.2:80"])
    }
}
