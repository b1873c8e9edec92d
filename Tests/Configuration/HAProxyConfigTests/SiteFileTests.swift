import FoundationEssentials
import HAProxyConfig
import ImportReport
import LoadBalancerModel
import Primitives
import RuleLanguage
import TestSupport
import Testing

private let folder = Checkout.shared + "/data/haproxy/more-configs"

/// The keywords of generated files: rate limits, variables, and the choice of a server.
@Suite
struct SiteFileTests {
    @Test(.enabled(if: FileManager.default.fileExists(atPath: folder), "needs ../shared/data/haproxy/more-configs"))
    func `Stock files of deployment tools import without loss`() throws {
        let names = try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasSuffix(".cfg") }
        #expect(names.count >= 4)
        for name in names {
            let host = HAProxyHost(readFile: { _ in ".* horizon-back\n" }, resolve: { _ in .init("127.0.0.1") })
            let text = try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8)
            let imported = ImportedProxies(files: [HAProxyFile(name: "haproxy.cfg", text: text)], host: host)
            try imported.expectApplicable()
            #expect(imported.lines(.missing) == [], "\(name): \(imported.report)")
        }
    }

    @Test
    func `A rate limit is kept with its table, under the table's new name`() throws {
        let imported = try importSections(
            """
            frontend api
             bind 192.0.2.1:80
             stick-table type ip size 100k expire 30000 store http_req_rate(10s),server_id store conn_cur
             default_backend api
            backend api
             http-request track-sc1 src table api
             http-request deny deny_status 429 if { sc_http_req_rate(1,api) gt 20 } || { src_conn_cur(api) gt 9 }
             server a 192.0.2.2:80
            """
        )
        let table = "type ip size 102400 expire 30s store http_req_rate(10s),conn_cur"
        #expect(imported.options(of: "api-front")["stick-table"] == table)
        #expect(
            imported["api"]?.rules?.httpRequest == [
                "track-sc1 src table api-front",
                "deny deny_status 429 if { sc_http_req_rate(1,api-front) gt 20 } || { src_conn_cur(api-front) gt 9 }",
            ]
        )
        #expect(imported.lines(.missing) == [])
    }

    @Test
    func `Only a backend that a condition chooses may be empty on purpose`() throws {
        let imported = try importSections(
            """
            frontend web
             bind 192.0.2.1:80
             use_backend acme if { path_beg /.well-known/acme-challenge/ }
             default_backend horizon
            backend acme
            backend horizon
            """
        )
        #expect(imported["acme"]?.rules?.httpRequest == ["return status 503 default-errorfiles if { nbsrv eq 0 }"])
        #expect(try #require(imported["horizon"]).rules == nil)
    }

    @Test
    func `A restriction does not outlive the variable that it tests`() throws {
        let lines = "http-request set-var(txn.a) fe_req_rate\n http-request deny if { var(txn.a) -m int gt 5 }"
        #expect(try importListen(lines)["web"] == nil)
    }

    @Test
    func `Options of servers' choice, headers, bodies and half-closed connections are kept`() throws {
        let imported = try importListen(
            """
            timeout client-fin 1s
            timeout server-fin 2s
            option forwarded
            filter compression
            compression algo gzip
            ignore-persist if { path /static }
            use-server a:1 if { srv_is_up(web/a:1) }
            server a:1 192.0.2.2:80/unused check fall 2s
            """
        )
        let options = imported.options(of: "web")
        #expect(options["timeout-client-fin"] == "1s" && options["timeout-server-fin"] == "2s")
        #expect(options["forwarded"] == "proto for" && imported["web"]?.rules?.compression == ["algo gzip"])
        #expect(imported["web"]?.rules?.useServer == ["a_1 if { srv_is_up(web/a_1) }"])
        #expect(imported["web"]?.rules?.ignorePersist == ["if { path /static }"])
        #expect(imported.servers(of: "web") == ["a_1 192.0.2.2:80 check fall 2"])
        #expect(imported.lines(.missing) == [])
    }

    @Test
    func `Addresses expand variables without quotes, and other arguments do not`() {
        let text =
            "listen web\n mode http\n bind ${VIP}:80\n server a $NODE:${PORT-81}\n http-request set-header A ${VIP}"
        let imported = importFile(text, environment: ["VIP": "192.0.2.1", "NODE": "192.0.2.2"])
        #expect(imported.options(of: "web")["bind"] == "192.0.2.1:80")
        #expect(imported.servers(of: "web") == ["a 192.0.2.2:81"])
        #expect(imported["web"]?.rules?.httpRequest == ["set-header A ${VIP}"])
        #expect(importFile(text).report.contains("the variable VIP is not set"))
    }

    @Test
    func `A single writer may have a wildcard bind`() throws {
        let imported = try importSections(
            "listen db\n mode tcp\n bind :::3306\n stick-table type ip size 1\n stick on dst\n server a 192.0.2.2:1 check"
        )
        #expect(imported["db"]?.sticksTogether == true && imported.lines(.missing) == [])
    }

    @Test(arguments: [
        "option nolinger", "dynamic-cookie-key x", "bind 192.0.2.1:81 mss 1400",
        "server a 192.0.2.2:80 max-reuse 5", "server a 192.0.2.2:80 pool-max-conn 0",
        "server a a.example.org:80 resolve-net 10.0.0.0/8", "server a a.example.org:80 init-addr libc,192.0.2.9",
        "stick-table type ip size 1k peers site store conn_cur", "stick-table type ip size 1k store conn_cur,gpc(2)",
    ])
    func `A difference that clients or servers can see is a loss, not a note`(line: String) throws {
        let imported = try importListen(line)
        #expect(imported.names == ["web"] && imported.lines(.missing) == [3])
    }
}
