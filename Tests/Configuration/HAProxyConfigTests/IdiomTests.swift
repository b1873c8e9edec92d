import HAProxyConfig
import ImportReport
import LoadBalancerModel
import RuleLanguage
import Testing

/// Common lines that Haven expresses in other words.
@Suite
struct IdiomTests {
    @Test(arguments: [
        (#"reqrep ^([^\ :]*)\ /shop/(.*) \1\ /\2"#, [#"^/shop/(.*)"#, #"/\1"#]),
        (#"reqirep ^([^\ ]*)\ /shop[/]?(.*) \1\ /v2/\2 if TRUE"#, [#"(?i)^/shop[/]?(.*)"#, #"/v2/\1"#, "if", "TRUE"]),
        (#"reqrep ^([^\ ]*\ /)shop(/)?(.*) \1\3"#, [#"^/shop(/)?(.*)"#, #"/\2"#]),
        (#"reqrep ^([^\ ]+)\ /shop(/.*) \1\ \2"#, [#"^/shop(/.*)"#, #"\1"#]),
        (#"http-request replace-uri ^/shop/(.*)$ /\1 if TRUE"#, [#"^/shop/(.*)$"#, #"/\1"#, "if", "TRUE"]),
    ])
    func `An exchange of the path's prefix becomes replace-path`(line: String, arguments: [String]) throws {
        let imported = try importListen(line)
        #expect(
            try imported["web"]?.rules?.httpRequest?.map { try RuleText.words($0) } == [["replace-path"] + arguments]
        )
        #expect(imported.lines(.missing) == [])
    }

    @Test(arguments: [
        #"reqrep ^([^\ :]*)\ /a/(.*) \1\ /\2/b"#, #"reqrep ^([^\ :]*)\ /a/(.*) \1\ /?p=\2"#,
        #"reqrep ^([^\ :]*)\ /a/(.*) POST\ /\2"#, #"reqrep ^([^\ :]*)\ /a\?b(.*) \1\ /\2"#,
        #"reqrep ^([^\ :]*)\ /(.*)/a/(.*) \1\ /\3"#, #"http-request replace-uri /a/(.*) /\1"#,
        #"http-request replace-uri ^/a/(.*) /\1/\1"#, #"rsprep ^([^\ :]*)\ /a/(.*) \1\ /\2"#,
    ])
    func `A rewrite that reaches beyond the path is listed`(line: String) throws {
        let imported = try importListen(line)
        #expect(try #require(imported["web"]).rules == nil)
        #expect(imported.lines(.missing) == [3])
    }

    @Test
    func `Text is appended to a header`() throws {
        let rules = try importListen(#"rspirep ^(set-cookie:.*) \1;\ Secure"#)["web"]?.rules?.httpResponse
        #expect(
            try rules?.map { try RuleText.words($0) } == [["replace-header", "set-cookie", "(.*)", #"\1; Secure"#]]
        )
    }

    @Test
    func `A computed sni does not end the check of a certificate's name`() throws {
        let options = "ssl ca-file /ca.pem sni req.hdr(host)"
        #expect(try importListen("server a 192.0.2.2:443 \(options)")["web"] == nil)
        #expect(try importListen("server a 192.0.2.2:443 \(options) verify none")["web"] != nil)
        let passing = try importListen("server a 192.0.2.2:443 ssl verify none sni ssl_fc_sni")
        #expect(try #require(passing["web"]?.servers.first?.tls).serverName == nil)
        for server in ["api.example.org:443", "192.0.2.2:443 verifyhost api.example.org"] {
            let imported = try importListen("server a \(server) \(options)")
            let tls = try #require(imported["web"]?.servers.first?.tls)
            #expect(tls.verifiedName == "api.example.org")
            #expect(tls.verifiesCAOnly != true)
            #expect(imported.lines(.missing) == [3])
        }
    }
}
