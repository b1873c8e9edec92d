import HAProxyConfig
import ImportReport
import LoadBalancerModel
import Testing

/// Lines that need protocol level 7, and lines that change nothing for clients.
@Suite
struct Level7Tests {
    private static let server = " server a 192.0.2.11:80\n"
    private static let lines: [(lines: String, expected: String)] = [
        (" balance hdr(X-Tenant)", "balance-hash=req.hdr(X-Tenant,1)"),
        (" balance url_param user", "balance-hash=url_param(user)"),
        (" stick-table type string size 1k\n stick on req.cook(ID) table web", "stick-table=len 32 size 1024"),
        (
            " stick-table type string len 64 size 1k\n stick store-response res.cook(ID)\n stick match req.cook(ID)",
            "stick=store-response res.cook(ID); match req.cook(ID)"
        ),
        (" stick-table type ip size 1k\n stick store-request src", "stick=store-request src"),
        (" stick-table type ip size 1k\n stick on src if { path /a }", "stick=on src if { path /a }"),
        (" http-response del-header A if { res.cook(ID) -m found }", "res.cook(ID)"),
        (" http-request del-header A if { path -M -f /paths.map }", "-M -f /paths.map"),
        (" option httpchk\n http-check send hdr Connection Upgrade", "http-check=send hdr Connection Upgrade"),
        (" server b 192.0.2.11:80", "a 192.0.2.11:80 shared-address"),
        (" option log-health-checks", "log-health-checks=true"), (" timeout server 9s", "tunnel-side-timeouts=true"),
        (
            " server b b.example.org:80 resolvers r\nresolvers r\n nameserver a 192.0.2.53:53\nbackend b",
            "resolve-interval 1s"
        ),
        (" default_backend b\nbackend b\n log 192.0.2.5:514 local1", "log=192.0.2.5:514 local1"),
    ]

    private static func file(_ lines: String) -> String {
        "defaults\n mode http\n timeout connect 1s\n timeout client 1s\n timeout server 1s\n"
            + "listen web\n bind 192.0.2.1:80\n\(lines)\n\(server)"
    }

    private static func imported(_ text: String, level: UInt8 = .max) -> ImportedProxies {
        var host = HAProxyHost(readFile: { $0 == "/paths.map" ? "/a pool\n" : nil })
        host.protocolLevel = level
        return ImportedProxies(files: [HAProxyFile(name: "haproxy.cfg", text: text)], host: host)
    }

    @Test(arguments: lines)
    func `A line is carried over, but not while older nodes would reject it`(lines: String, expected: String) throws {
        let result = Self.imported(Self.file(lines))
        try result.expectApplicable()
        let settings = result.names.flatMap { result.options(of: $0).map { "\($0)=\($1)" } + result.servers(of: $0) }
        #expect(settings.contains { $0.contains(expected) }, "\(settings)")
        #expect(result.lines(.missing) == [], "\(result.report)")
        #expect(result.listeners.map { $0.level(atLeast: 6) }.max() == 7)
        let older = Self.imported(Self.file(lines), level: 6)
        try older.expectApplicable()
        #expect(older.listeners.map { $0.level(atLeast: 6) }.max() == 6)
    }

    @Test(arguments: [
        " http-request set-log-level silent if { path /a }", " option http-ignore-probes", " option socket-stats",
        " error-log-format %ci", " option h1-case-adjust-bogus-server", " declare capture request len 8",
        "global\n tune.ssl.lifetime 600\nbackend b", "global\n tune.ssl.maxrecord 1400\nbackend b",
        "global\n h1-case-adjust host Host\nbackend b", "global\n tune.h2.initial-window-size 65536\nbackend b",
    ])
    func `A line that changes nothing for clients is listed, and is no loss`(lines: String) {
        let result = Self.imported(Self.file(lines))
        let listed = result.lines(.note) + result.lines(.warning)
        #expect(result.lines(.missing) == [] && listed.contains(lines.hasPrefix("global") ? 9 : 8), "\(result.report)")
    }
}
