import Balancing
import CLinux
import CTLS
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Binds of one listener that differ in TLS, PROXY protocol and interface.
@Suite
struct BindSettingsTests {
    private let authority: TestAuthority
    private let proxy: TestProxy
    private let endpoints: [Endpoint]
    private static let header = "PROXY TCP4 192.0.2.7 192.0.2.1 1000 443\r\n"

    init() throws {
        authority = try TestAuthority()
        proxy = try TestProxy(threads: 2)
        proxy.origins = [try Origin("s1")]
        endpoints = try (0..<3).map { _ in try TestNet.freeEndpoint() }
    }

    /// Applies one `bind` line per endpoint; `files` has the contents of each `crt`.
    @discardableResult
    private func apply(_ keywords: [String], files: [String: PlannedFile] = [:]) throws -> PlanResult {
        var planned = PlannedListener(.test(endpoints[0], proxy.origins))
        let lines = try zip(endpoints, keywords).map { endpoint, text in
            var line = try BindLine(addresses: endpoint.description)
            var rest = text.split(separator: " ").map(String.init)[...]
            while let keyword = rest.popFirst() { try #require(try line.read(keyword, from: &rest)) }
            return line
        }
        planned.listener.setBinds(lines)
        for settings in planned.listener.tlsInUse {
            let certificates = settings.certificates.map { files[$0] ?? PlannedFile(path: $0, fault: "it is missing") }
            planned.setFiles(PlannedTLS(certificates: certificates), for: settings)
        }
        return try proxy.client.apply(proxy.plan([planned]), deadline: TestProxy.soon)
    }

    private func connect(_ index: Int, name: String? = nil, announces: Bool = false) throws -> TestClient {
        let client = try TestClient(endpoints[index])
        if announces { try client.send(Self.header) }
        if let name {
            let context = try authority.clientContext()
            X509_VERIFY_PARAM_set1_host(SSL_CTX_get0_param(context.pointer), name, 0)
            try client.encrypt(context, name: "unknown.test")
        }
        return client
    }

    private func seen(by client: TestClient) throws -> String {
        String(decoding: try client.get("/").body, as: UTF8.self)
    }

    @Test
    func `Each bind has its own TLS and PROXY protocol, and a change keeps open connections`() throws {
        let files = try ["/a": authority.certificate("a.test"), "/b": authority.certificate("b.test")]
        try apply(["", "ssl crt /a", "ssl crt /b accept-proxy"], files: files)
        let open = try [connect(0), connect(1, name: "a.test"), connect(2, name: "b.test", announces: true)]
        let texts = try open.map(seen(by:))
        #expect(texts.map { $0.contains("X-Forwarded-Proto: https") } == [false, true, true])
        #expect(texts.map { $0.contains("192.0.2.7") } == [false, false, true])
        #expect(throws: (any Error).self) { try connect(1, name: "b.test") }
        // This client is accepted under the old settings, and sends its header under the new ones.
        let waiting = try connect(2)
        try #require(try proxy.eventually { $0.listeners[0].accepted == 5 })
        try apply(["ssl crt /b", "accept-proxy", ""], files: files)
        #expect(try open.map(seen(by:)) == texts)
        try waiting.send(Self.header)
        try waiting.encrypt(authority.clientContext())
        for client in try [waiting, connect(0, name: "b.test"), connect(1, announces: true), connect(2)] {
            #expect(try client.get("/").status == 200)
        }
    }

    @Test
    func `An unusable certificate affects only its bind, which never serves clear text`() throws {
        let good = try ["/a": authority.certificate("a.test")]
        let result = try apply(["", "ssl crt /a", "ssl crt /b"], files: good)
        #expect(result.faults == ["listener web cannot serve clients on \(endpoints[2]): /b: it is missing"])
        #expect(throws: (any Error).self) { try connect(2).get("/") }
        #expect(try apply(["", "ssl crt /c", "ssl crt /b"]).faults.first?.contains("keeps its previous") == true)
        #expect(try connect(0).get("/").status == 200 && connect(1, name: "a.test").get("/").status == 200)
        #expect(throws: (any Error).self) { try connect(2, name: "a.test") }
    }

    @Test(.enabled(if: geteuid() == 0, "changing a socket's interface needs root"))
    func `The interface of an open bind changes, and a missing one admits no client`() throws {
        #expect(try apply(["interface lo", "interface nosuch0"]).failedBinds.map(\.place) == [.network(endpoints[1])])
        let open = try connect(0)
        #expect(try open.get("/").status == 200)
        #expect(try apply(["interface nosuch0"]).failedBinds.first?.reason.contains("nosuch0") == true)
        #expect(throws: (any Error).self) { try connect(0) }
        #expect(try open.get("/").status == 200)
        // A restarted agent learns of the restriction from the proxy.
        try proxy.reconnect()
        #expect(try apply([""]).failedBinds.isEmpty)
        #expect(try connect(0).get("/").status == 200)
    }

    @Test
    func `An abstract socket has the padded name that HAProxy gives it`() throws {
        let name = "haven-test-\(getpid())"
        var listener = Listener.test(endpoints[0], proxy.origins)
        listener.setBinds([try BindLine(addresses: "abns@\(name)")])
        for _ in 0..<2 { try proxy.apply([PlannedListener(listener)]) }
        let socket = try StreamSocket.connectUnix(path: "\0\(name)")
        #expect(try proxy.eventually { $0.listeners[0].accepted == 1 })
        _ = consume socket
    }

    @Test
    func `A server on an abstract socket is checked and gets requests`() throws {
        let name = "haven-test-server-\(getpid())"
        var inner = Listener.test(endpoints[1], proxy.origins) { $0.name = "inner" }
        inner.setBinds([try BindLine(addresses: "abns@\(name)")])
        var outer = Listener.test(endpoints[0], [])
        outer.servers = [Server(name: "local", path: "@\(name)")]
        outer.servers[0].check = ServerCheck()
        try proxy.apply([PlannedListener(outer), PlannedListener(inner)])
        #expect(try proxy.eventually { $0.listeners[0].servers[0].status == .up })
        #expect(try TestClient(endpoints[0]).get("/").status == 200)
    }
}
