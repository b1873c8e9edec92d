import HAProxyConfig
import ImportReport
import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

@Suite
struct StatsPageTests {
    @Test
    func `Every line of the page is carried over, with its accounts in a user list`() throws {
        let imported = try importListen(
            """
            stats uri /admin?stats
            stats realm Haproxy\\ Statistics
            stats auth ann:first
            stats auth bob:sec:ond
            stats refresh 15
            stats scope .
            stats scope api
            stats hide-version
            acl office src 10.0.0.0/8
            stats http-request allow if office
            stats admin if TRUE
            http-request use-service prometheus-exporter if { path /metrics }
            frontend api
                bind :81
            backend api
            """
        )
        #expect(
            imported.options(of: "web").filter { $0.key.hasPrefix("stats") } == [
                "stats-uri": "/admin?stats", "stats-realm": "Haproxy Statistics", "stats-auth": "web-users",
                "stats-refresh": "15s", "stats-scope": ".,api-front,api", "stats-hide-version": "true",
                "stats-http-request": "allow if office", "stats-hide-addresses": "true",
            ]
        )
        #expect(imported["web"]?.rules?.httpRequest == ["use-service prometheus-exporter if { path /metrics }"])
        let users = [("ann", "first"), ("bob", "sec:ond")].map {
            UserList.User(name: $0, password: Secret($1), isHashed: false)
        }
        #expect(imported.userLists == [UserList(name: "web-users", users: users)])
        #expect(imported.lines(.missing).isEmpty && imported.lines(.note).contains(13))
        #expect(imported.report.contains("the dashboard is read-only"))
        #expect(!imported.report.contains("first") && !imported.report.contains("sec:"))
    }

    @Test
    func `Proxies share the page of their defaults, unless they have their own or are in TCP mode`() throws {
        let imported = try importSections(
            """
            userlist stats-users
            defaults
                mode http
                stats auth ann:first
            listen one
                bind :1
            backend two
            listen own
                bind :3
                stats uri /own
            listen raw
                bind :4
                mode tcp
            """
        )
        #expect(imported.userLists.map(\.name) == ["stats-users", "stats-users-2"])
        #expect(imported.listeners.map(\.rules?.statsAuth) == ["stats-users-2", "stats-users-2", nil, nil])
        #expect(imported.listeners.map(\.rules?.statsPrefix) == ["/haproxy?stats", "/haproxy?stats", "/own", nil])
        #expect(imported.report.contains("without a password"))
    }

    @Test(arguments: [
        "stats auth admin", "stats auth 'a:b", "stats http-request deny if { src_is_local }", "stats ath a:b",
    ])
    func `A page whose restriction cannot be kept is left out, and its proxy stays`(line: String) throws {
        let imported = try importListen("stats enable\n\(line)\n server a 192.0.2.2:80")
        #expect(imported["web"]?.hasService == false)
        #expect(imported.lines(.missing) == [3, 4])
        #expect(imported.userLists.isEmpty)
    }

    @Test
    func `A scoped page with show-legends keeps its addresses`() throws {
        #expect(try importListen("stats scope .\nstats show-legends").options(of: "web")["stats-hide-addresses"] == nil)
    }
}
