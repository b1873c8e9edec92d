import CLinux
import CTLS
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// How encrypted connections end, and what is left of their sessions.
@Suite
struct TLSEndTests {
    private let authority: TestAuthority
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws {
        authority = try TestAuthority()
        (proxy, _, endpoint) = try TestProxy.withOrigin(threads: 1)
    }

    private func listen(_ mode: ListenerMode, verifies: Bool = false) throws {
        var planned = try authority.securing(.test(endpoint, proxy.origins, mode: mode))
        if verifies {
            planned.listener.tls?.verify = .required
            planned.tls?.authority = try authority.own
        }
        try proxy.apply([planned])
    }

    @Test
    func `A client of a stream that ends its side without a good-bye gets its answer`() throws {
        try listen(.tcp)
        let client = try TestClient(endpoint)
        try client.encrypt(authority.clientContext())
        try client.send("GET /big?3000000 HTTP/1.1\r\nHost: a.test\r\n\r\n")
        client.finish()
        #expect(try client.response().body == Origin.pattern(3_000_000))
    }

    @Test
    func `A tunnel whose server ends without a good-bye ends for its client like any other`() throws {
        let behind = try TestNet.freeEndpoint()
        let script = """
            import socket, ssl, sys
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(sys.argv[1])
            listening = socket.create_server(("\(behind.address)", \(behind.port)))
            while True:
                try:
                    with context.wrap_socket(listening.accept()[0], server_side=True) as peer:
                        peer.recv(4096)
                        peer.sendall(b"HTTP/1.1 101 Go\\r\\nConnection: Upgrade\\r\\nUpgrade: echo\\r\\n\\r\\nlast words")
                except OSError:
                    pass
            """
        let both = try authority.certificate("back.test").content.exposed
        let peer = try PeerProgram("/usr/bin/python3", ["-c", script, "@@/own.pem"], file: "own.pem", both)
        defer { withExtendedLifetime(peer) {} }
        #expect(peer.listens(on: behind))
        var planned = PlannedListener(.test(endpoint, []))
        planned.listener.servers = [Server(name: "s", endpoint: behind)]
        planned.listener.servers[0].tls = ServerTLS()
        planned.listener.servers[0].tls?.serverName = "back.test"
        planned.serverTLS = ["s": PlannedServerTLS(authority: try authority.own)]
        try proxy.apply([planned])
        let client = try TestClient(endpoint)
        #expect(try client.get("/", "Connection: Upgrade\r\nUpgrade: echo\r\n").status == 101)
        #expect(try client.readAll() == Array("last words".utf8))
    }

    @Test(arguments: [false, true])
    func `A used ticket of TLS 1.3 is followed by another, unless it spares a client its certificate`(
        verifies: Bool
    ) throws {
        try listen(.http, verifies: verifies)
        let context = try authority.clientContext()
        let own = authority.path("client.both")
        try Descriptor.open(own, O_WRONLY | O_CREAT, mode: 0o600).writeAll(
            Array(authority.certificate("client").content.exposed.utf8)
        )
        #expect(SSL_CTX_use_certificate_chain_file(context.pointer, own) == 1)
        #expect(SSL_CTX_use_PrivateKey_file(context.pointer, own, SSL_FILETYPE_PEM) == 1)
        #expect(haven_tls_keep_sessions(context.pointer, 3600) == 0)
        let resumed = try (0..<6).map { _ in
            let client = try TestClient(endpoint)
            try client.encrypt(context, resumes: true)
            #expect(try client.get("/").status == 200)
            let session = try #require(client.session)
            haven_tls_say_end(session)
            return SSL_session_reused(session) == 1
        }
        #expect(resumed == [false, true, true, !verifies, true, true], "a whole handshake brings two tickets")
    }
}
