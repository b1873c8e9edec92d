import HAProxyConfig
import ImportReport
import LoadBalancerModel
import RuleLanguage
import Testing

@Suite
struct RestrictionTests {
    @Test(arguments: [
        "http-request deny if { fe_req_rate gt 10 }", "tcp-request content reject if { src_conn_cur gt 3 }",
        "acl ok src 10.0.0.1\n acl ok src_is_local\n http-request deny if !ok",
        "http-request deny if { src -f /absent }",
        "http-request deny if { src -f /broken.lst }", "http-request auth unless { http_auth(absent) }",
        "redirect scheme https if !{ src_is_local }", "http-request lua.check", "filter spoe config /waf.conf",
        "http-response deny if { res.body -m sub x }", "tcp-response content reject", #"reqdeny ^GET\ /admin"#,
        "http-request set-header X-Role %[ssl_f_s_dn]\n http-request deny unless { hdr(x-role) admin }",
        "http-request normalize-uri path-merge-slashes\n acl a path_beg /admin\n http-request deny if a",
        "http-request set-src-port hdr(x-port)\n http-request deny if { src_port 1 }",
        "option http-restrict-req-hdr-names reject", "server a 192.0.2.2:80 ssl ca-file relative.pem",
    ])
    func `A backend whose restriction cannot be kept is left out with what routes to it`(lines: String) throws {
        let imported = try importSections(
            """
            frontend direct
                bind :1
                use_backend guarded if { path /a }
                default_backend open
            frontend mapped
                bind :2
                use_backend %[path,map(/paths.map)]
            frontend other
                bind :3
                default_backend open
            backend open
            backend guarded
            \(lines)
            """,
            files: ["/paths.map": "/a guarded\n", "/broken.lst": "not an address\n"]
        )
        #expect(imported.names == ["other", "open"])
        #expect(imported.lines(.missing).starts(with: [1, 2, 3, 4, 5, 6, 7, 12, 13]))
    }

    @Test(arguments: [
        "bind :443 ssl crt /a.pem verify required ca-file relative.pem", "bind :81 namespace blue",
        "use_backend b if !{ src_is_local }\n server a 192.0.2.2:80\nbackend b", "use_backend absent",
        "http-request replace-uri ^/a /b\n default_backend b\nbackend b\n http-request deny if { path /b }",
        "stats uri /\n stats auth admin\n server a 192.0.2.2:80", "default_backend b\nbackend b\n mode tcp",
    ])
    func `A frontend that would admit more is left out`(lines: String) throws {
        #expect(try importListen(lines)["web"] == nil)
    }

    @Test(arguments: [
        ("tarpit if METH_PUT", "deny deny_status 500 if METH_PUT"), ("silent-drop if METH_PUT", "reject if METH_PUT"),
        ("set-header X-User %[ssl_f_s_dn]", "del-header X-User"),
        ("del-header X-User if !{ src_is_local }", "del-header X-User"),
    ])
    func `A restriction with a stricter equivalent is kept in that form, and listed`(rule: String, kept: String) throws
    {
        let imported = try importListen("http-request \(rule)")
        #expect(imported["web"]?.rules?.httpRequest == [kept])
        #expect(imported.lines(.missing) == [3])
    }

    @Test
    func `A rewrite that no restriction tests does not cost the proxy`() throws {
        let imported = try importListen("http-request replace-uri ^/a /b\n redirect scheme https if !{ ssl_fc }")
        #expect(imported["web"]?.rules?.redirects == ["scheme https if !{ ssl_fc }"])
    }

    @Test(arguments: [
        "stats auth admin:hunter2", "stats auth 'admin:hunter2", "dynamic-cookie-key hunter2", "stats auth \"a:$PASS\"",
        "http-request set-header Authorization \"Basic hunter2 %[nope]\"",
        "http-request set-header X-A %[hunter2] if \"$PASS\"",
        "acl a hdr(X-Auth-Token) -m ip hunter2\n http-request deny if a", "option httpchk GET / HTTP/1.0\\r\\nhunter2",
        "option httpchk\n http-check send hdr Authorization Basic hunter2", "tcp-check send AUTH\\ hunter2",
        "option tcp-check\n tcp-check send AUTH hunter2", "server a 192.0.2.2:80 agent-send hunter2",
        "userlist u\n user a pasword hunter2", "userlist u\n user a password 'hunter2",
        ".if 0\n stats auth a:hunter2\n.endif",
        "program p\n command /bin/api -p hunter2", "rspirep hunter2 x",
    ])
    func `Secrets stay out of the report`(lines: String) {
        let text = "listen web\n bind :80\n mode http\n server s 192.0.2.3:80\n\(lines)"
        let imported = importFile(text, environment: ["PASS": "hunter2"])
        #expect(imported.findings.contains { $0.lines.contains { $0 >= 5 } })
        #expect(!imported.report.contains("hunter2"))
    }
}
