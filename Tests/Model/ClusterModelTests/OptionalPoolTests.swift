import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

/// Which pools are idle by design, behind a frontend with the pools `app` and the one under test.
@Suite
struct OptionalPoolTests {
    private static let challenge = "/.well-known/acme-challenge/"

    private func isOptional(
        _ name: String,
        routes: [String],
        fallback: String? = "app",
        map: String = "",
        _ edit: (inout Listener) -> Void = { _ in }
    ) -> Bool {
        var front = Listener(name: "www", binds: [Endpoint(address: .unspecified, port: 80)], mode: .http)
        var rules = ListenerRules()
        (rules.acls, rules.useBackend, rules.defaultBackend) = (
            ["renewal path_beg \(Self.challenge)"], routes, fallback
        )
        front.rules = rules
        var pools = ["app", name].map { (name: String) in
            var pool = Listener(name: name, binds: [], mode: .http)
            pool.servers = [Server(name: "s", host: "s", port: 80)]
            pool.rules = ListenerRules()
            pool.rules?.errorFiles = ["503 /etc/site/sorry.http"]
            return pool
        }
        edit(&pools[1])
        #expect(front.parsedRules != nil)
        let routing = PoolRouting([front] + pools, files: [RuleFile(path: "/paths", content: map)])
        return routing.isOptional(pools[1], among: [front] + pools)
    }

    @Test(arguments: [
        ("if renewal", true), ("if { path_reg ^\(challenge).+ } METH_GET", true), ("if FALSE", true),
        ("if { nbsrv(app) lt 1 }", true), ("unless { nbsrv(app) gt 0 }", true), ("if !{ nbsrv(app) ge 1 }", true),
        ("if { path_beg /api }", false), ("unless renewal", false), ("if !renewal", false),
        ("if renewal || { path_beg /api }", false), ("if { path_beg \(challenge) /api }", false),
        ("if { nbsrv(app) lt 2 }", false), ("if { nbsrv(app) gt 0 }", false), ("if { nbsrv(app),sub(5) lt 1 }", false),
        ("if { path_reg ^\(challenge)|^/api }", false), ("if { hdr(host) acme-challenge.example.org }", false),
    ])
    func `A route decides`(condition: String, expected: Bool) {
        #expect(isOptional("other", routes: ["other \(condition)"]) == expected)
        #expect(!isOptional("other", routes: ["other \(condition)", "other if { path /api }"]))
    }

    @Test(arguments: ["", "/api other\n"])
    func `A map decides`(more: String) {
        let map = "\(Self.challenge) other\n\(more)"
        #expect(isOptional("other", routes: ["%[path,map_beg(/paths)]"], map: map) == more.isEmpty)
    }

    @Test(arguments: [
        ("letsencrypt-back", true), ("be_certbot", true), ("Maintenance_page", true), ("maintenance-api", false),
        ("acme", false), ("backend", false), ("blackhole", false),
    ])
    func `A name decides only if all of it fits`(name: String, expected: Bool) {
        #expect(isOptional(name, routes: ["\(name) if { hdr(host) a }"]) == expected)
    }

    @Test
    func `An empty pool is a fault unless it is there to refuse`() {
        let route = ["other if { hdr(host) a }"]
        #expect(!isOptional("other", routes: route) { $0.servers = [] })
        #expect(!isOptional("other", routes: [], fallback: "other") { $0.servers = [] })
        #expect(isOptional("other", routes: ["app if { hdr(host) a }"], fallback: "other") { $0.servers = [] })
        #expect(isOptional("deny", routes: ["deny if { hdr(host) a }"]) { $0.servers = [] })
        #expect(
            isOptional("other", routes: route) {
                $0.servers = []
                $0.rules?.errorFiles = ["503 /etc/site/403.http"]
            }
        )
    }

    @Test
    func `The option wins either way`() {
        #expect(!isOptional("certbot", routes: ["certbot if renewal"]) { $0.isCritical = true })
        #expect(isOptional("other", routes: [], fallback: "other") { $0.isCritical = false })
    }
}
