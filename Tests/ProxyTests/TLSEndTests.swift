import CTLS
import ClusterModel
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
        proxy = try TestProxy(threads: 1)
        proxy.origins = [try Origin("s1")]
        endpoint = try TestNet.freeEndpoint()
    }

    private func listen(_ mode: ListenerMode) throws {
        let file = try authority.certificate("a.test")
        var planned = PlannedListener(
            .test(endpoint, proxy.origins, mode: mode) { $0.tls = ListenerTLS(certificates: [file.path]) }
        )
        let key = Secret(String(repeating: "11", count: PlannedTLS.ticketKeyBytes))
        planned.tls = PlannedTLS(certificates: [file], ticketKeys: [key])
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
    func `A client that has used its ticket of TLS 1.3 gets another one`() throws {
        try listen(.http)
        let context = try authority.clientContext()
        #expect(haven_tls_keep_sessions(context.pointer, 3600) == 0)
        let resumed = try (0..<6).map { _ in
            let client = try TestClient(endpoint)
            try client.encrypt(context, resumes: true)
            #expect(try client.get("/").status == 200)
            let session = try #require(client.session)
            haven_tls_say_end(session)
            return SSL_session_reused(session) == 1
        }
        #expect(resumed == [false, true, true, true, true, true])
    }
}
