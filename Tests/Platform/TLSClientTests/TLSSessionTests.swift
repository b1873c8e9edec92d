import CLinux
import CTLS
import TLSClient
import Testing

/// The start of a handshake on a socket pair; the tests of checks and of Redfish complete it with real servers.
@Suite
final class TLSSessionTests {
    private let context: OpaquePointer
    private var sockets: [Int32] = [-1, -1]

    init() throws {
        context = try #require(SSL_CTX_new(TLS_client_method()))
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &sockets) == 0)
    }

    deinit {
        SSL_CTX_free(context)
        for socket in sockets { close(socket) }
    }

    @Test
    func `The hello names the server, and a response that is not TLS fails the handshake`() throws {
        let session: TLSSession = try #require(TLSSession(context: context, socket: sockets[0], serverName: "a.test"))
        #expect(session.handshake() == -Int(EAGAIN))
        var hello: [UInt8] = [UInt8](repeating: 0, count: 4096)
        #expect(haven_recv(sockets[1], &hello, 4096, 0) > 0)
        #expect(hello.firstRange(of: "a.test".utf8) != nil)
        #expect(haven_send(sockets[1], "HTTP/1.1 400", 12, 0) == 12)
        #expect(session.handshake() == -Int(EPROTO))
    }

    @Test
    func `A full send buffer is reported until the socket is writable`() throws {
        let filler: [UInt8] = [UInt8](repeating: 0, count: 4096)
        while send(sockets[0], filler, filler.count, Int32(MSG_DONTWAIT)) > 0 {}
        let session: TLSSession = try #require(TLSSession(context: context, socket: sockets[0]))
        #expect(!session.waitsToWrite)
        #expect(session.handshake() == -Int(EAGAIN))
        #expect(session.waitsToWrite)
        session.noteWritable()
        #expect(!session.waitsToWrite)
    }

    @Test
    func `A server name that is too long gives no session`() {
        let name: String = String(repeating: "a", count: 256)
        #expect(TLSSession(context: context, socket: sockets[0], serverName: name) == nil)
    }
}
