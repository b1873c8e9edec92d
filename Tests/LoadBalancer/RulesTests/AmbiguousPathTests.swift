import LoadBalancerModel
import Testing

@testable import Rules

/// An ambiguous path is refused only where access depends on its reading.
@Suite
struct AmbiguousPathTests {
    private static let condition = "if { path_beg /api/ } || { path_end .css }"
    private static let paths = ["//api/v1", "/shop/site.css;jsessionid=1F", "/%61pi/v1"]

    @Test(arguments: [
        "use_backend p", "http-request set-header X-Static 1", "http-request del-header Cookie",
        "http-request set-var(txn.static) bool(1)", "http-request return status 200", "http-request allow",
        "http-request set-timeout server 5s", "http-request replace-path (.*) /v2\\1",
    ])
    func `Rules that restrict nothing follow the path as it was sent`(action: String) throws {
        let site = try Site("\(action) \(Self.condition)", pools: ["p": ""])
        for path in Self.paths { #expect(try site.ask(path).request?.first == "GET \(path) HTTP/1.1") }
    }

    @Test(arguments: [
        ("http-request set-header X-Zone api", "http-request deny if { hdr(x-zone) api }", true),
        ("http-request set-header X-Zone api", "http-request deny if { hdr(user-agent) bot }", false),
        ("http-request set-var(txn.a) bool(1)", "http-request deny if { var(txn.a) -m found }", true),
        ("http-request set-var(txn.a) bool(1)", "http-request deny if { var(txn.b) -m found }", false),
        ("http-request set-path /inner", "http-request deny if { path /inner }", true),
        ("http-request set-src str(192.0.2.9)", "http-request deny if { src 192.0.2.9 }", true),
        ("http-request allow", "http-request deny if { hdr(user-agent) bot }", true),
        ("http-request redirect location /login", "", true), ("http-request return status 403", "", true),
        (
            "http-request set-header A 1",
            "http-request set-var(txn.a) req.hdr(a)\nhttp-request set-header B %[var(txn.a)]\n"
                + "http-request deny if { hdr(b) 1 }", true
        ),
    ])
    func `A restriction cannot be bypassed through an earlier rule`(first: String, then: String, refuses: Bool) throws {
        let site = try Site("\(first) \(Self.condition)\n\(then)")
        for path in Self.paths { #expect(try site.ask(path).outcome == (refuses ? .ambiguousPath : .forwarded)) }
    }

    @Test(arguments: [
        ("http-request auth", true), ("http-request deny if { src 192.0.2.0/30 }", true),
        ("http-request deny if { path_beg /api/ } || { path_end .css }", true),
        ("http-request set-var(txn.a) bool(1)\nhttp-request deny if { var(txn.a) -m found }", true),
        ("http-request deny unless { src 192.0.2.0/30 }", false), ("http-request set-header A b", false),
        ("http-request allow if { method GET }\nhttp-request deny", false),
    ])
    func `A route is refused only if it avoids a pool that would refuse`(pool: String, refuses: Bool) throws {
        let site = try Site("use_backend p \(Self.condition)", pools: ["p": pool])
        for path in Self.paths { #expect(try site.ask(path).outcome == (refuses ? .ambiguousPath : .forwarded)) }
    }

    @Test
    func `A route cannot leave the only paths that have a server`() throws {
        var site = try Site("use_backend p if { path_beg /api/ }", pools: ["p": ""])
        #expect(try site.ask("/api/../internal").outcome == .forwarded)
        site.listeners[0].servers = []
        #expect(try site.ask("/api/../internal").outcome == .ambiguousPath)
    }

    @Test
    func `A redirect that applies to the path as it was sent is answered`() throws {
        let site = try Site("http-request redirect scheme https unless { path_beg /open/ }")
        #expect(try site.ask("//open/x").outcome == .redirected)
        #expect(try site.ask("/open/../x").outcome == .ambiguousPath)
    }
}
