import Testing

@testable import Rules

/// What a client sends stays data, and cannot get around a rule.
@Suite
struct ClientDataTests {
    @Test(arguments: [
        "/%61dmin", "//admin", "/./admin", "/x/../admin", "/x/%2e%2E/admin", "/x%2f..%2fadmin", "/%2Fadmin",
        "/x/..;/admin", "/x\\..\\admin", "/admin/../x", "/%61dmin/../x", "/x//../admin", "/;a/admin",
    ])
    func `Another spelling of a guarded path is refused`(path: String) throws {
        for rule in ["http-request deny if { path_beg /admin }", "http-request deny unless { url_beg /admin }"] {
            #expect(try Site(rule).ask(path).outcome == .ambiguousPath, "\(rule)")
        }
        let routes = ["use_backend p if { base_sub example.org/admin }", "use_backend %[path,map_beg(/m)]"]
        for rule in routes {
            let site = try Site(rule, pools: ["p": "http-request auth"], files: ["/m": "/admin p\n"])
            #expect(
                try site.ask(path).outcome == (path.hasPrefix("/admin") ? .unauthorized : .ambiguousPath),
                "\(rule)"
            )
        }
    }

    @Test(arguments: ["/v1/a//b", "/v1/a%2Fb", "/v1/a/../b", "/v1/a%20b;c", "/v1/.hidden", "/v1/%zz%"])
    func `An unusual path passes unchanged where its reading does not matter`(path: String) throws {
        let site = try Site("http-request deny if { path_beg /admin }\nhttp-request set-header A b")
        #expect(try site.ask(path).request?.first == "GET \(path) HTTP/1.1")
    }

    @Test(arguments: ["/queues/%2F", "/a%20b"])
    func `A pattern may be written with escapes`(path: String) throws {
        #expect(try Site("http-request deny if { path \(path) }").ask(path).outcome == .denied)
    }

    @Test(arguments: ["/admin/x /queues/%2F", "-f /list"])
    func `A pattern with an escape does not weaken the patterns beside it`(patterns: String) throws {
        let files = ["/list": "/queues/%2F\n/admin/x\n"]
        let denying = try Site("http-request deny if { path_beg \(patterns) }", files: files)
        #expect(try denying.ask("/admin%2Fx").outcome == .ambiguousPath)
        #expect(try denying.ask("/admin/x").outcome == .denied)
        #expect(try denying.ask("/queues/%2F").outcome == .denied)
        let allowing = try Site("http-request deny unless { path_beg \(patterns) }", files: files)
        #expect(try allowing.ask("/admin/x/..%2F..%2Fsecret").outcome == .ambiguousPath)
        #expect(try allowing.ask("/queues/%2F/q").request?.first == "GET /queues/%2F/q HTTP/1.1")
    }

    @Test(arguments: ["sub", "dir", "dom"])
    func `A long value is searched for a long list, and the first line wins`(method: String) throws {
        let lines = ["bot7/x first"] + (0..<1000).map { "bot\($0) line\($0)" } + ["bot7 again"]
        let site = try Site(
            "http-request set-header A %[req.fhdr(b),map_\(method)(/m,none)]",
            files: ["/m": lines.joined(separator: "\n")]
        )
        let padding = String(repeating: "a/", count: 4000)
        let expected = [
            "bot7/x": "first", "bot9/bot7": "line7", "bot": "none", "bot42": method == "sub" ? "line4" : "line42",
            "robot3": method == "sub" ? "line3" : "none", "bot3.x": method == "dir" ? "none" : "line3",
        ]
        for (end, value) in expected { #expect(try site.ask("/", ["B: \(padding)\(end)"]).values("A") == [value]) }
    }

    @Test(arguments: ["/../secret", "/%2e%2e/secret", "/..%2Fsecret"])
    func `A rewritten path cannot leave its prefix`(path: String) throws {
        for action in ["set-path /public%[path]", "replace-path (.*) /public\\1"] {
            #expect(try Site("http-request \(action)").ask(path).outcome == .ambiguousPath)
        }
    }

    @Test
    func `Decoded line ends split no header, path or location`() throws {
        let value = "%[url_param(v),url_dec]"
        let target = "/?v=a%0D%0AEvil:%20%3F1"
        #expect(try Site("http-request set-header X \(value)").ask(target).values("X") == ["a%0D%0AEvil: ?1"])
        #expect(
            try Site("http-request set-path /\(value)").ask(target).request?.first
                == "GET /a%0D%0AEvil:%20%3F1?v=a%0D%0AEvil:%20%3F1 HTTP/1.1"
        )
        let redirect = try Site("http-request redirect location /\(value)").ask(target)
        #expect(redirect.values("Location") == ["/a%0D%0AEvil: ?1"])
    }

    @Test(arguments: ["//evil.example", "/\\evil.example"])
    func `A redirect within the site stays there`(path: String) throws {
        for rule in ["redirect prefix / append-slash", "http-request redirect location %[path]/"] {
            #expect(try Site(rule).ask(path).values("Location") == ["/evil.example/"])
        }
    }

    @Test(arguments: [
        ("text/html", "&#60;b&#62;&#34;"), ("application/json", "\\u003Cb>\\u0022"), ("text/plain", "<b>\""),
    ])
    func `A value in a page is escaped for the page's type`(type: String, body: String) throws {
        let site = try Site("http-request return content-type \(type) lf-string <i>%[url_param(v)]")
        #expect(try site.body("/?v=<b>\"") == "<i>\(body)")
    }

    @Test
    func `A client cannot remove or shadow a header that a rule sets`() throws {
        let site = try Site("http-request set-header X-Role guest\nhttp-request del-header X-Admin- -m beg")
        let result = try site.ask("/", ["Connection: X-Role, X-Hop", "X_Role: admin", "X-Hop: 1", "X_Admin_Key: 1"])
        #expect(result.request == ["GET / HTTP/1.1", "Host: example.org", "X-Role: guest"])
    }

    @Test
    func `A backslash in a client's value is no group`() throws {
        let site = try Site("http-request replace-header A (.*) %[req.hdr(b)]")
        #expect(try site.ask("/", ["A: secret", "B: \\1"]).values("A") == ["\\1"])
    }

    @Test
    func `A long list of regular expressions does not run over a long value`() throws {
        let list = (0..<1000).map { "crawler-\($0)-[a-z]+\n" }.joined()
        let site = try Site("http-request deny if { hdr_reg(user-agent) -f /bots }", files: ["/bots": list])
        #expect(try site.ask("/", ["User-Agent: a crawler-999-x"]).outcome == .denied)
        #expect(try site.ask("/", ["User-Agent: " + String(repeating: "c", count: 15_000)]).outcome == .ruleFailed)
    }

    @Test
    func `A result beyond a limit fails the request`() throws {
        let doubling = Array(repeating: "http-request set-header A %[req.fhdr(a)]%[req.fhdr(a)]", count: 7)
        let long = ["A: " + String(repeating: "x", count: 12_000)]
        #expect(try Site(doubling.joined(separator: "\n")).ask("/", long).outcome == .ruleFailed)
        #expect(try Site("http-request allow if { hdr(a),regsub(x,y,g) z }").ask("/", long).outcome == .ruleFailed)
        #expect(try Site("http-request set-header Host %[req.hdr(a)]").ask("/", ["A: a b"]).outcome == .ruleFailed)
    }
}
