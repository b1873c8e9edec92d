import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import RuleLanguage
import Testing

/// HTTP/2 with curl, nghttp, h2load and nghttpd, negotiated by ALPN.
@Suite
struct HTTP2ProgramTests {
    private static let content = String(repeating: "0123456789abcdef", count: 131_072)
    private let authority: TestAuthority
    private let certificate: PlannedFile
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws {
        authority = try TestAuthority()
        certificate = try authority.certificate("a.test")
        (proxy, endpoint) = (try TestProxy(threads: 1), try TestNet.freeEndpoint())
    }

    private func listener(
        at endpoint: Endpoint,
        alpn: [String]?,
        to server: Endpoint,
        serverALPN: [String]? = nil
    )
        -> PlannedListener
    {
        var planned = PlannedListener(.test(endpoint, []))
        planned.listener.tls = ListenerTLS(certificates: [certificate.path])
        planned.listener.tls?.protocols = alpn
        planned.tls = PlannedTLS(certificates: [certificate])
        planned.listener.servers = [Server(name: "s", endpoint: server)]
        guard let serverALPN else { return planned }
        planned.listener.servers[0].tls = ServerTLS()
        planned.listener.servers[0].tls?.isVerified = false
        planned.listener.servers[0].tls?.protocols = serverALPN
        planned.serverTLS = ["s": PlannedServerTLS()]
        return planned
    }

    private func run(_ program: String, _ words: [String], _ path: String) throws -> String {
        let options = program == "curl" ? ["--silent", "--show-error", "--insecure", "--noproxy", "*"] : []
        return try TestAuthority.run(
            try #require(Invocation.find(program)),
            options + words + ["https://\(endpoint)\(path)"]
        )
    }

    @Test
    func `A listener offers HTTP2 only if alpn names it, and falls back to HTTP1`() throws {
        let origin = try Origin("s1")
        let version = ["--output", "/dev/null", "--write-out", "%{http_version}"]
        try proxy.apply([listener(at: endpoint, alpn: nil, to: origin.endpoint)])
        #expect(try run("curl", version, "/") == "1.1")
        try proxy.apply([listener(at: endpoint, alpn: ["h2", "http/1.1"], to: origin.endpoint)])
        #expect(try run("curl", version, "/") == "2")
        #expect(try run("curl", version + ["--no-alpn"], "/") == "1.1")
        #expect(try run("curl", [], "/").contains("X-Forwarded-Proto: https\r\n"))
        let upload = authority.path("upload")
        try TestAuthority.run("/usr/bin/truncate", ["--size", "20M", upload])
        var denying = listener(at: endpoint, alpn: ["h2"], to: origin.endpoint)
        denying.listener.rules = ListenerRules()
        denying.listener.rules?.httpRequest = ["deny if { path /no }"]
        try proxy.apply([denying])
        #expect(try run("curl", ["--upload-file", upload], "/no").contains("403"))
        let load = try run("h2load", ["-n", "300", "-c", "3", "-m", "10"], "/big?3000")
        #expect(load.contains("Application protocol: h2") && load.contains("300 2xx"), "\(load)")
    }

    @Test
    func `Large bodies and trailers pass to and from nghttpd for clients of both versions`() throws {
        let behind = try TestNet.freeEndpoint()
        let server = try PeerProgram(
            try #require(Invocation.find("nghttpd")),
            ["--address", "\(behind.address)", "--htdocs", "@@", "--echo-upload", "--trailer", "x-end: 1"]
                + ["--max-concurrent-streams", "7", "\(behind.port)", certificate.path, certificate.path],
            file: "large",
            Self.content
        )
        try #require(server.listens(on: behind))
        try proxy.apply([listener(at: endpoint, alpn: ["h2", "http/1.1"], to: behind, serverALPN: ["h2"])])
        // The first burst does not know the server's limit.
        let load = try run("h2load", ["-n", "200", "-c", "2", "-m", "20", "-d", certificate.path], "/echo")
        #expect(load.contains("200 2xx"), "\(load)")
        let file = authority.path("large")
        for version in ["--http2", "--http1.1"] {
            _ = try run("curl", [version, "--output", file], "/large")
            let isEchoed = try run("curl", [version, "--data-binary", "@\(file)"], "/echo") == Self.content
            #expect(isEchoed, "\(version)")
        }
        #expect(try run("nghttp", ["--verbose", "--null-out"], "/large").contains("x-end: 1"))
        #expect(try proxy.listener().answers.isEmpty)
        withExtendedLifetime(server) {}
    }

    @Test
    func `An upgrade uses HTTP1 towards a server that prefers HTTP2`() throws {
        let (origin, behind) = (try Origin("s1"), try TestNet.freeEndpoint())
        var back = listener(at: behind, alpn: ["h2", "http/1.1"], to: origin.endpoint)
        back.listener.name = "back"
        back.listener.rules = ListenerRules()
        back.listener.rules?.httpRequest = ["set-header X-Version %[req.ver]"]
        try proxy.apply([
            listener(at: endpoint, alpn: ["h2", "http/1.1"], to: behind, serverALPN: ["h2", "http/1.1"]), back,
        ])
        let client = try TestClient(endpoint)
        try client.encrypt(authority.clientContext())
        let upgrade = "Connection: Upgrade\r\nUpgrade: echo\r\n"
        #expect(try client.get("/", upgrade).text.contains("X-Version: 1.1"))
        #expect(try client.get("/").text.contains("X-Version: 2.0"))
        #expect(try client.get("/upgrade", upgrade).status == 101)
        try client.send("ping")
        #expect(try client.read(10) == Array("hello\nping".utf8))
    }
}
