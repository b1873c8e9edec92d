import RuleLanguage
import Testing

@Suite
struct ProblemTests {
    static let badLines: [(String, String)] = [
        ("acl a pth_beg /", #"did you mean "path_beg"?"#), ("acl a path,lowr /", #"did you mean "lower"?"#),
        ("http-request set-heder A b", #"did you mean "set-header"?"#),
        ("tcp-request conection accept", "\"connection\""),
        ("http-request deny if LOCALHOTS", #"did you mean "LOCALHOST"?"#), ("acl a path -m begin /", "beg"),
        ("http-request deny deny-status 404", #"did you mean "deny_status"?"#),
        ("acl a fe_req_rate gt 1", "not supported"), ("acl a path,sha1 a", "not supported"),
        ("http-request set-var(proc.a) path", "not supported"), ("http-request replace-uri a b", "not supported"),
        ("tcp-request content accept if RDP_COOKIE", "not supported"), ("unique-id-format %Tt", "not supported"),
        ("acl a path_reg ^/(?!a)", "look-around"), ("http-request replace-path ( /", "regular expression"),
        ("acl a path,regsub(*,b) c", "regular expression"), ("acl or ssl_fc", "not a valid ACL name"),
        ("acl a hdr(b)", "-m found"), ("acl a ssl_fc 0", "takes no patterns"), ("acl a path -x", "put --"),
        ("acl a path -f /f -m beg", "-m before"), ("acl a src -m int 1", "use -m ip"), ("acl a hdr(b c", "parenthesis"),
        ("acl a src example.org", "host names"), ("acl a src 10.0.0.0/33", "from 0 to 32"),
        ("acl a dst_port 9:1", "not a number or a range"), ("acl a dst_port 99999999999999999999", "not a number"),
        ("acl a dst_port ne 1", "negate"), ("acl a dst_port gt", "number after gt"),
        ("acl a hdr(b,-11) c", "occurrence"),
        ("http-request deny if", "ACL is missing"), ("http-request deny if TRUE or", "ACL is missing"),
        ("http-request deny if TRUE or or TRUE", "ACL is missing"), ("http-request deny if TRUE !", "ACL is missing"),
        ("http-request deny if TRUE and TRUE", "with a space"), ("http-request deny if {path /}", "space on each side"),
        ("http-request deny if { path /", "closing brace"), ("http-request allow TRUE", "expected if, unless"),
        ("use_backend if TRUE", "pool is missing"), ("tcp-request inspect-delay 5s", "set the option inspect-delay"),
        ("http-request deny if { status 200 }", "not available in http-request"),
        ("http-request set-header A %[res.hdr(a)]", "not available in http-request"),
        ("http-response set-header A %[path]", "not available in http-response"),
        ("http-response deny if { req.hdr(a) b }", "not available in http-response"),
        ("http-response set-path /", "use it in http-request"), ("http-response redirect scheme https", "use location"),
        ("tcp-request connection reject if { ssl_fc }", "use tcp-request session"),
        ("tcp-request session reject if METH_GET", "use tcp-request content"),
        ("use_backend a if { req.ssl_sni a }", "ssl_fc_sni"), ("unique-id-format %ID", "itself"),
        ("http-request set-header content-LENGTH 0", "cannot change"),
        ("http-response del-header Connection", "cannot change"),
        ("http-request add-header Transfer_Encoding a", "cannot change"),
        ("unique-id-header Connection", "cannot change"),
        ("http-request del-header content- -m beg", "cannot change"),
        ("http-request del-header ^t -m reg", "cannot change"),
        ("http-request return hdr Content-Length 1", "cannot change"), ("http-request set-header A: b", "header name"),
        ("forwardfor-header a b", "header name"), (#"http-request set-header A b\r\nC:d"#, "control character"),
        (#"redirect location /\n"#, "control character"), (#"redirect prefix / set-cookie a\r"#, "control character"),
        (#"http-request auth realm a\n"#, "control character"), (#"http-response set-status 200 reason \n"#, "control"),
        ("http-request set-path '/a b'", "space"), ("http-request set-header A 5%20", "%%"),
        ("http-request set-header A %[src", "closing bracket"), ("redirect location / code 200", "301, 302"),
        ("redirect code 301", "no target"), ("http-request return string a", "content type"),
        ("http-request return status 204 content-type a string b", "cannot have a body"),
        ("http-request return content-type a string b file /f", "more than one body"),
        ("http-request deny deny_status 418", "no error page"), ("errorfile 418 /f", "no error page"),
        ("forwardfor-except all", "not an IP address"), ("http-request # nothing", "empty"),
    ]

    @Test(arguments: badLines)
    func `A bad line is refused with its reason`(line: String, reason: String) throws {
        let found = try problems([line])
        #expect(found.map(\.option) == [String(line.prefix { $0 != " " })])
        #expect(found.first?.description.contains(reason) == true, "\(found)")
    }

    @Test(arguments: [
        "http-request deny", "http-response allow", "redirect scheme https", "monitor-uri /", "errorfile 503 /f",
        "use_backend a if { path / }", "use_backend %[hdr(host)]",
    ])
    func `HTTP rules are refused in TCP mode`(line: String) throws {
        #expect(try problems([line]).isEmpty)
        #expect(try problems([line], isHTTP: false).map { $0.text.hasSuffix("not available in TCP mode") } == [true])
    }

    @Test
    func `Every bad line is reported once, and a bad ACL is not reported at its uses`() throws {
        let found = try problems([
            "acl good ssl_fc", "acl bad src x y", "http-request deny if bad", "http-request deny if god",
            "http-request nonsense", "monitor-uri a b",
        ])
        #expect(found.map(\.option) == ["acl", "http-request", "http-request", "monitor-uri"])
        #expect(found.map(\.index) == [1, 1, 2, nil])
        #expect(found[1].remedy == #"did you mean "good"?"#)
    }

    @Test
    func `The received target is not available after a rewrite`() throws {
        let (rewrite, use) = ("http-request set-path /a%HPO", "http-request set-header A %HU")
        #expect(try problems([use, rewrite]).isEmpty)
        #expect(try problems([rewrite, use]).map(\.index) == [1])
    }

    @Test(arguments: ["Bearer s3cret", "'Bearer s3cret", #"s3cret\n"#, "s3cret if nothing"])
    func `An error does not show a header's value`(rest: String) throws {
        let found = try problems(["http-request set-header Authorization \(rest)"])
        #expect(found.map { $0.description.contains("s3cret") } == [false])
    }

    @Test
    func `Each limit admits its maximum and refuses one more`() throws {
        func repeated(_ text: String, _ count: Int) -> String { String(repeating: text, count: count) }
        let limits: [(Int, (Int) -> [String])] = [
            (RuleLimits.linesPerList, { Array(repeating: "use_backend a", count: $0) }),
            (RuleLimits.bytesPerLine, { ["use_backend " + repeated("a", $0)] }),
            (RuleLimits.termsPerCondition, { ["use_backend a if" + repeated(" TRUE", $0)] }),
            (RuleLimits.convertersPerExpression, { ["acl a path" + repeated(",lower", $0) + " /"] }),
            (
                RuleLimits.regexesPerListener,
                { ["acl a path_reg" + repeated(" a", $0 - 1), "http-request replace-path a /"] }
            ),
            (RuleLimits.headersPerReply, { ["http-request return" + repeated(" hdr A b", $0)] }),
            (RuleLimits.files, { (0..<$0).map { "acl a src -f /\($0)" } }),
            (
                RuleLimits.criteriaPerListener / 256,
                { Array(repeating: "acl a ssl_fc", count: 256) + Array(repeating: "use_backend b if a", count: $0) }
            ),
        ]
        for (limit, lines) in limits {
            #expect(try problems(lines(limit)).isEmpty)
            #expect(try problems(lines(limit + 1)).map { $0.text.hasPrefix("more than") } == [true], "\(limit)")
        }
        #expect(try problems(Array(repeating: "acl a", count: 1000)).count == RuleLimits.reportedProblems)
    }
}
