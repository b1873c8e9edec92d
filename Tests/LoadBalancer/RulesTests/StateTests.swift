import LoadBalancerModel
import RuleLanguage
import Rules
import Testing

/// What the differential test cannot show of variables, counters and `forwarded`.
@Suite
struct StateTests {
    @Test(arguments: ["/%61dmin", "//admin", "/x/../admin"])
    func `A path in a variable is as safe to test as the path`(target: String) throws {
        let site = try Site(
            """
            http-request set-var(txn.path) path,lower
            http-request set-var-fmt(txn.copy) %[var(txn.path)]
            http-request deny if { var(txn.copy) -m beg /admin }
            """
        )
        #expect(try site.ask(target).outcome == .ambiguousPath)
        #expect(try site.ask("/Admin").outcome == .denied)
        #expect(try site.ask("/objects/a%20b").outcome == .forwarded)
    }

    @Test
    func `Variables past their limit fail the request instead of missing in a later test`() throws {
        let site = try Site((0..<30).map { "http-request set-var(txn.v\($0)) req.fhdr(big)" }.joined(separator: "\n"))
        #expect(try site.ask("/", ["Big: small"]).outcome == .forwarded)
        #expect(try site.ask("/", ["Big: " + String(repeating: "x", count: 10_000)]).outcome == .ruleFailed)
    }

    @Test
    func `A condition that runs for each reading of a path counts once`() throws {
        var site = try Site(
            """
            http-request track-sc0 src
            http-request deny if { sc_inc_gpc0(0) gt 5 } || { path /never }
            http-request set-header Count %[sc_get_gpc0(0)]
            """
        )
        site.listeners[0].rules?.counterTable = CounterTableSettings(size: 9, columns: [.init(.general0)])
        #expect(try site.ask("/a%20b").values("Count") == ["1"])
    }

    @Test(arguments: [
        ("proto for", "192.0.2.1", "proto=http;for=192.0.2.1"),
        ("for", "2001:db8::1", #"for="[2001:db8::1]""#),
        ("for for_port by host", "192.0.2.1", #"host="example.org";by=10.0.0.1;for="192.0.2.1:32768""#),
        ("for-expr req.fhdr(x) host-expr req.fhdr(x)", "192.0.2.1", #"host="a;b";for=_ab"#),
        ("for-expr req.hdr(absent)", "192.0.2.1", "for=unknown"),
    ])
    func `Forwarded follows RFC 7239, whatever the client sends`(parameters: String, from: String, value: String) throws
    {
        var site = try Site("")
        site.listeners[0].rules?.forwarded = parameters
        let result = try site.ask("/", ["Forwarded: for=\"", "X: a\";b"], from: from)
        #expect(result.values("Forwarded") == ["for=\"", value])
    }

    @Test(arguments: [
        ("set-header A %[src]", false), ("set-header A %[path,hex]", true), ("deny if WAIT_END", true),
        ("unset-var(txn.a)", true), ("deny if { ssl_c_used }", true),
    ])
    func `Rules that older nodes cannot parse need protocol level 4`(rule: String, isNew: Bool) throws {
        #expect(try Site("http-request \(rule)").listeners[0].level(atLeast: 1) == (isNew ? 4 : 3))
    }
}
