import CLinux
import LinuxIO
import Netlink
import Primitives
import Testing

@Suite
struct HandshakeTests {
    @Test(arguments: [false, true])
    func `Only a connection that the server has not completed is a handshake`(isDeferred: Bool) throws {
        let address: IPAddress = try #require(IPAddress(isDeferred ? "127.77.1.1" : "127.77.1.2"))
        let endpoint: Endpoint = Endpoint(address: address, port: 7701)
        let listening: Descriptor = try StreamSocket.listen(on: endpoint, StreamSocket.ListenOptions())
        // The kernel then ignores the last ACK of the handshake until data arrives.
        _ = haven_setsockopt_int(listening.number, Int32(IPPROTO_TCP), TCP_DEFER_ACCEPT, isDeferred ? 60 : 0)
        let client: Descriptor = try StreamSocket.connect(to: endpoint)
        #expect(haven_poll_one(client.number, Int16(POLLOUT), 30_000) == 1)
        if !isDeferred { #expect(haven_poll_one(listening.number, Int16(POLLIN), 30_000) == 1) }
        var sockets: TCPSockets = try TCPSockets()
        #expect(try sockets.handshakes(at: [address]).map(\.local) == (isDeferred ? [endpoint] : []))
        #expect(listening.number != client.number)
    }
}
