import HAProxyConfig
import ImportReport
import Testing

/// The HTTP versions of imported binds, and `abortonclose`.
@Suite
struct BindVersionTests {
    private func options(bind: String, front: String = "", back: String) throws -> [String: String] {
        let imported: ImportedProxies = importFile(
            "defaults\n mode http\nfrontend web\n bind :443 \(bind)\n \(front)\n default_backend b\nbackend b\n \(back)\n"
        )
        try imported.expectApplicable()
        #expect(imported.lines(.missing).isEmpty)
        return imported.options(of: "web").merging(imported.options(of: "b").map { ("b." + $0, $1) }) { $1 }
    }

    @Test(
        arguments: [
            ("", "server s 192.0.2.1:80 proto h2", "h2,http/1.1"),
            ("", "default-server ssl verify none alpn h2,http/1.1\n server s 192.0.2.1:80", "h2,http/1.1"),
            ("", "http-request deny unless HTTP_2.0", "h2,http/1.1"),
            ("", "server s 192.0.2.1:80", nil), ("no-alpn", "server s 192.0.2.1:80 proto h2", nil),
            ("alpn http/1.1", "server s 192.0.2.1:80 proto h2", "http/1.1"),
        ] as [(String, String, String?)]
    )
    func `A TLS bind without alpn offers h2 if the file relies on it`(bind: String, back: String, alpn: String?) throws
    {
        #expect(try options(bind: "ssl crt /a.pem \(bind)", back: back)["alpn"] == alpn)
    }

    @Test
    func `disable-h2-upgrade becomes proto h1, and abortonclose belongs to the pool`() throws {
        let result = try options(bind: "", front: "option disable-h2-upgrade", back: "option abortonclose")
        #expect(result["bind"] == "0.0.0.0:443 proto h1")
        #expect(result["b.abortonclose"] == "true" && result["abortonclose"] == nil)
    }
}
