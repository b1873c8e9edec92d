import RuleLanguage
import Testing

@Suite
struct ConditionTests {
    private func criteria(_ text: String) throws -> [Criterion] {
        try #require(parse("http-request deny if { \(text) }").request[0].condition).alternatives[0][0].criteria
    }

    private static func header(
        _ occurrence: Int? = nil,
        in message: HeaderSelector.Message = .current
    ) -> HeaderSelector {
        HeaderSelector(name: "a", message: message, occurrence: occurrence)
    }

    static let spellings: [(String, Fetch, MatchMethod)] = [
        ("path /", .path, .exact), ("path_beg /", .path, .prefix), ("path -m end /", .path, .suffix),
        ("path_beg -m sub /", .path, .substring), ("url_dir a", .url, .directory), ("base_dom a", .base, .domain),
        ("hdr_reg(a) ^a", .header(header()), .regex), ("hdr_len(a,0) 1", .header(header()), .length),
        ("req.hdr(a,-1) -m found", .header(header(-1, in: .request)), .found),
        ("req.fhdr(a) b", .header(.init(name: "a", message: .request, splitsAtCommas: false)), .exact),
        ("hdr_cnt(a) 1", .headerCount(header()), .integer), ("hdr_val(a) 1", .headerInteger(header()), .integer),
        ("req.hdr_ip(a,2) ::1", .headerAddress(header(2, in: .request)), .address),
        ("cook_sub(a) b", .cookie("a"), .substring), ("urlp_beg(a) b", .urlParameter("a"), .prefix),
        ("ssl_fc", .isTLS, .boolean), ("ssl_fc 1", .isTLS, .boolean), ("ssl_fc_sni_end a", .serverName, .suffix),
        ("nbsrv lt 1", .usableServers(pool: nil), .integer), ("dst -n ::1", .destination, .address),
        ("http_auth(u)", .isAuthenticated(userList: "u"), .boolean),
        ("http_auth_group(u) g", .groups(userList: "u"), .exact),
        ("src,map_ip(/m) a", .source, .exact), ("path_beg,lower /a", .path, .exact),
        ("path_beg,lower -m beg /a", .path, .prefix),
    ]

    @Test(arguments: spellings)
    func `A criterion has HAProxy's fetch and match method`(text: String, fetch: Fetch, method: MatchMethod) throws {
        let found = try criteria(text)
        #expect(found.map(\.expression.fetch) == [fetch] && found.map(\.method) == [method])
    }

    @Test
    func `An operator applies to the single numbers after it`() throws {
        let ranges: [ClosedRange<Int64>] = [
            80...80, 1...9, 2...3, .min...4, 5...(.max), 7...(.max), 8...(.max), 1...2, .min...8, .min...9, 3...3,
        ]
        let text = "dst_port 80 1:9 2-3 :4 5: gt 6 7 1:2 lt 9 le 9 eq 3"
        #expect(try criteria(text)[0].patterns == ranges.map(MatchPattern.range))
    }

    @Test
    func `Networks are masked`() throws {
        let zeros = [UInt8](repeating: 0, count: 14)
        let expected: [MatchPattern] = [
            .network(address: [10, 1, 2, 3], mask: [255, 255, 255, 255]),
            .network(address: [172, 16, 0, 0], mask: [255, 240, 0, 0]),
            .network(address: [10, 0, 2, 0], mask: [255, 0, 255, 0]),
            .network(address: [0, 0, 0, 0], mask: [0, 0, 0, 0]),
            .network(address: [0xFE, 0x80] + zeros, mask: [0xFF, 0xC0] + zeros),
        ]
        #expect(
            try criteria("src 10.1.2.3 172.17.0.1/12 10.1.2.3/255.0.255.0 1.1.1.1/0 fe80::1/10")[0].patterns == expected
        )
    }

    @Test
    func `The flag -i applies to what follows it, and flags end at the first pattern`() throws {
        #expect(
            try criteria("path -f /a -i -f /b -- -x -i") == [
                Criterion(.init(.path), method: .exact, files: ["/a"]),
                Criterion(
                    .init(.path),
                    method: .exact,
                    ignoresCase: true,
                    patterns: [.text("-x"), .text("-i")],
                    files: ["/b"]
                ),
            ]
        )
    }

    @Test
    func `As in HAProxy, -i affects standard methods only with -m str`() throws {
        let found = try criteria("method -i get patch")
        #expect(
            found.map(\.patterns) == [[.text("get")], [.text("patch")]] && found.map(\.ignoresCase) == [false, true]
        )
        #expect(try criteria("method -m str -i get").map(\.ignoresCase) == [true])
    }

    @Test
    func `Terms are joined by and, which binds more tightly than or`() throws {
        let parsed = try parse(
            "acl a path /1",
            "acl a url /2",
            "acl TRUE ssl_fc",
            "http-request deny unless a !{ query b } OR ! !TRUE || ! METH_GET"
        )
        let condition = try #require(parsed.request[0].condition)
        let fetches = condition.alternatives.map { $0.map { $0.criteria.map(\.expression.fetch) } }
        #expect(fetches == [[[.path, .url], [.query]], [[.isTLS]], [[.method]]])
        #expect(condition.alternatives.map { $0.map(\.isNegated) } == [[false, true], [false], [true]])
        #expect(condition.alternatives[2][0].criteria[0].patterns == [.text("GET"), .text("HEAD")])
        #expect(condition.isInverted)
    }

    @Test
    func `Arguments have their own quoting`() throws {
        let text = #"'path,regsub("(a,b)]",\1,gi),word(-1,/),map_beg(/m,)' x"#
        #expect(
            try criteria(text)[0].expression.converters == [
                .substitute(regex: "(a,b)]", replacement: #"\1"#, ignoresCase: true, isGlobal: true),
                .field(-1, delimiters: "/", skipsEmpty: true), .map(.prefix, path: "/m", fallback: ""),
            ]
        )
    }

    @Test
    func `References include those of unused ACLs, once each`() throws {
        let references = try parse(
            "acl unused nbsrv(spare) 0",
            "acl unused http_auth(staff)",
            "acl office src -f /office",
            "use_backend web if office { src -f /office }",
            "use_backend web",
            "http-request set-header A %[path,map(/paths)]",
            "errorfile 503 /busy"
        ).references
        #expect(references.pools == ["spare", "web"] && references.userLists == ["staff"])
        #expect(references.files == ["/office", "/paths", "/busy"])
        let computed = try parse("use_backend web_%[hdr(host)]").references
        #expect(computed.pools.isEmpty)
    }
}
