import CTLS
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Sessions with servers that go on in later connections, as the openssl program sees them.
@Suite
struct ResumptionTests {
    private let authority: TestAuthority

    init() throws { authority = try TestAuthority() }

    private func plan(_ front: Endpoint, _ back: Endpoint, verifies host: String? = nil) throws -> PlannedListener {
        var planned = PlannedListener(.test(front, []) { $0.reuse = .never })
        var server = Server(name: "s", endpoint: back)
        server.tls = ServerTLS()
        server.tls?.serverName = "back.test"
        server.tls?.verifiedHost = host
        planned.listener.servers = [server]
        planned.serverTLS = ["s": PlannedServerTLS(authority: try authority.own)]
        return planned
    }

    private func start(_ version: String, on endpoint: Endpoint) throws -> PeerProgram {
        let certificate = try authority.certificate("back.test", "other.test")
        let server = try PeerProgram(
            "/usr/bin/openssl",
            ["s_server", "-www", version, "-accept", "\(endpoint)", "-cert", "@@/own.pem"],
            file: "own.pem",
            certificate.content.exposed
        )
        #expect(server.listens(on: endpoint))
        return server
    }

    /// What the program says of the session that a request came in.
    private static func beginning(_ text: String) -> String {
        text.contains("\nReused, ") ? "reused" : text.contains("\nNew, ") ? "new" : text
    }

    @Test(arguments: ["-tls1_2", "-tls1_3"])
    func `No session goes on for longer than it may, however often it was taken up`(version: String) throws {
        let endpoint = try TestNet.freeEndpoint()
        let server = try start(version, on: endpoint)
        defer { withExtendedLifetime(server) {} }
        for (seconds, wanted) in [(3600, ["new", "reused", "reused"]), (0, ["new", "new", "new"])] {
            let context = try authority.clientContext()
            #expect(haven_tls_keep_sessions(context.pointer, seconds) == 0)
            let begins = try (0..<3).map { _ in
                let client = try TestClient(endpoint)
                try client.encrypt(context, name: "back.test", resumes: true)
                try client.send("GET / HTTP/1.0\r\n\r\n")
                let text = String(decoding: try client.readAll(), as: UTF8.self)
                // A session whose connection ends without a good-bye is not taken up again.
                if let session = client.session { haven_tls_say_end(session) }
                return Self.beginning(text)
            }
            #expect(begins == wanted)
        }
    }

    @Test(arguments: ["-tls1_2", "-tls1_3"])
    func `The second connection goes on with the session of the first, until settings change`(version: String) throws {
        let (front, back) = (try TestNet.freeEndpoint(), try TestNet.freeEndpoint())
        let server = try start(version, on: back)
        defer { withExtendedLifetime(server) {} }
        let proxy = try TestProxy(threads: 1)
        try proxy.apply([plan(front, back)])
        // The program tells how the session began: each request has a connection of its own.
        func begins() throws -> String {
            Self.beginning(try TestClient(front).get("/").text)
        }
        #expect(try [begins(), begins(), begins()] == ["new", "reused", "reused"])
        // The same server under another name is to be verified anew.
        try proxy.apply([plan(front, back, verifies: "other.test")])
        #expect(try [begins(), begins()] == ["new", "reused"])
        try proxy.apply([plan(front, back, verifies: "other.test")])
        #expect(try begins() == "reused")
    }
}
