import CLinux
import LinuxIO
import Netlink
import Primitives
import Testing

@Suite
struct SocketListTests {
    @Test
    func `One list has the IPv4 and the IPv6 socket of a connection, and none of another address`() throws {
        let address: IPAddress = try #require(IPAddress("127.77.2.1"))
        let other: IPAddress = try #require(IPAddress("127.77.2.2"))
        let mapped: IPAddress = try #require(
            IPAddress(bytes: Array(repeating: 0, count: 10) + [255, 255] + address.bytes)
        )
        try #require(mapped.family == .v6)
        let endpoint: Endpoint = Endpoint(address: address, port: 7702)
        let listening: Descriptor = try StreamSocket.listen(on: endpoint, StreamSocket.ListenOptions())
        let client: Descriptor = try StreamSocket.connect(to: Endpoint(address: mapped, port: endpoint.port))
        #expect(haven_poll_one(listening.number, Int16(POLLIN), 30_000) == 1)
        var sockets: TCPSockets = try TCPSockets()
        #expect(try sockets.list(local: [], remote: [address]).map(\.remote).contains(endpoint))
        let both: [TCPSockets.Entry] = try sockets.list(local: [address], remote: [address])
        #expect(both.count == 2)
        #expect(Set(both.map(\.local)) == Set(both.map(\.remote)))
        #expect(try sockets.list(local: [other], remote: [other]).isEmpty)
        #expect(try sockets.listening(at: [address, other]) == [endpoint])
        #expect(listening.number != client.number)
    }
}
