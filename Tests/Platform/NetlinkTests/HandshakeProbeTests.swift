import CLinux
import LinuxIO
import Netlink
import Primitives
import Testing

@Suite
struct HandshakeProbeTests {
    @Test(.enabled(if: geteuid() == 0), arguments: ["127.77.2.1", "::1"])
    func `An open port answers without getting a connection, and a closed one does not`(host: String) throws {
        let address = try #require(IPAddress(host))
        let listening = try StreamSocket.listen(on: Endpoint(address: address, port: 0), StreamSocket.ListenOptions())
        let open = Endpoint(
            address: address,
            port: try #require(SocketAddress.local(of: listening.number)?.endpoint).port
        )
        #expect(try HandshakeProbe.reply(of: open, within: .seconds(30)) == .accepted)
        #expect(try HandshakeProbe.reply(of: Endpoint(address: address, port: 1), within: .seconds(30)) == .refused)
        let waiting = haven_poll_one(listening.number, Int16(POLLIN), 0)
        #expect(waiting == 0)
    }
}
