import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

@testable import HavenCommands

/// `lb pool`, `lb rule`, `lb file` and `lb user`.
@Suite
struct RuleCommandTests {
    private let cluster = CommandLineHarness()

    init() {
        for line in [
            "resource create VIP IPaddr2 ip=10.0.0.9 cidr_netmask=24",
            "lb pool create api mode=http default-server='check inter 1s'", "lb server add api s1 10.0.0.1:80 fall 5",
            "lb listener create web bind=10.0.0.9:80 mode=http default_backend=api",
        ] {
            #expect(cluster.run(line).errors == "")
        }
    }

    @Test
    func `A pool is managed like a listener, without client-side options`() {
        #expect(cluster.run("lb pool update api balance=leastconn").code == 0)
        #expect(
            cluster.run("lb pool config").output == """
                Pool: api
                  Options: mode=http balance=leastconn default-server='check inter 1s'
                  Servers:
                    s1 10.0.0.1:80 check inter 1s fall 5
                """
        )
        #expect(cluster.run("lb pool set api crt=/a.pem").errors.contains("set it on the listeners that route to"))
        #expect(cluster.run("lb pool delete api").errors.contains("pool \"api\" is in use by web"))
        #expect(cluster.run("lb pool delete web").errors.contains("there is no pool \"web\""))
        #expect(
            cluster.run("lb listener create api bind=10.0.0.9:81 acl='a src 10.0.0.1'").errors.contains(
                "already exists"
            )
        )
        #expect(
            cluster.run("lb rule remove web default_backend").code == 0 && cluster.run("lb pool delete api").code == 0
        )
    }

    @Test
    func `A pool that a map routes to cannot be deleted`() {
        cluster.files["/hosts.map"] = "a.example.org one\n"
        for pool in ["one", "two", "three"] { #expect(cluster.run("lb pool create \(pool) mode=http").code == 0) }
        #expect(cluster.run("lb rule add web 'use_backend %[req.hdr(host),map(/hosts.map,two)]'").code == 0)
        #expect(cluster.run("lb rule add web 'use_backend %[req.hdr(x-pool)]'").code == 0)
        #expect(cluster.run("lb pool delete one").errors.contains("pool \"one\" is in use by web"))
        #expect(cluster.run("lb pool delete two").errors.contains("pool \"two\" is in use by web"))
        #expect(cluster.run("lb pool delete three").code == 0)
    }

    @Test
    func `Rules are added and removed one line at a time`() {
        for line in [
            "'http-request deny if { path_beg /admin }'", "'acl office src 10.0.0.0/8'",
            "'http-request allow if office' --position 1", "http-response set-header A 'b c'", "'monitor-uri /up'",
        ] {
            #expect(cluster.run("lb rule add web \(line)").errors == "")
        }
        #expect(
            cluster.run("lb rule list web").output == """
                   1  acl office src 10.0.0.0/8
                      monitor-uri /up
                   1  http-request allow if office
                   2  http-request deny if { path_beg /admin }
                      default_backend api
                   1  http-response set-header A "b c"
                """
        )
        let before = cluster.configuration
        for line in [
            "add web 'http-reqest deny'", "add web 'http-request deny' --position 4", "add web 'http-request dney'",
            "remove web 'http-request deny'", "remove web http-request", "remove web acl --position 1",
        ] {
            #expect(cluster.run("lb rule \(line)").code == 2 && cluster.configuration == before, "\(line)")
        }
        #expect(cluster.run("lb rule remove web 'http-request  deny if { path_beg \"/admin\" }'").code == 0)
        #expect(cluster.run("lb rule remove web http-request --position 1").code == 0)
        #expect(cluster.configuration.listeners[0][.httpRequest] == [])
    }

    @Test
    func `A file is read when a rule first names it, and again when it is loaded`() {
        let add = "lb rule add web 'http-request deny if { src -f /bad.lst }'"
        #expect(cluster.run(add).errors.contains("/bad.lst: no such file"))
        cluster.files["/bad.lst"] = "10.0.0.1\n"
        #expect(cluster.run(add).errors.contains("read /bad.lst from this host"))
        cluster.files["/bad.lst"] = "10.0.0.2\n"
        #expect(cluster.run(add).errors == "" && cluster.run("lb file show /bad.lst").output == "10.0.0.1")
        #expect(cluster.run("lb file load /bad.lst").errors == "")
        #expect(cluster.run("lb file show /bad.lst").output == "10.0.0.2")
        #expect(cluster.run("lb file load /typo.lst --from /bad.lst").errors == "note: no rule reads /typo.lst yet")
        #expect(cluster.run("lb file list").output == "/bad.lst: 9 bytes, used by web\n/typo.lst: 9 bytes, unused")
        #expect(cluster.run("lb file remove /bad.lst").code == 1 && cluster.run("lb file remove /typo.lst").code == 0)
    }

    @Test
    func `Apply reads files and passwords, and keeps the stored ones where it has none`() {
        let yaml = """
            cluster: openstack
            listeners:
              - name: web
                bind: 10.0.0.9:80
                mode: http
                http-request:
                  - auth unless { http_auth(admins) }
                  - deny if { src -f /bad.lst }
            userlists:
              - {name: admins, users: [{name: alice, insecure-password: "@/alice"}]}
            """
        cluster.files = ["c.yaml": yaml, "/alice": "hunter2\n"]
        #expect(cluster.run("apply -f c.yaml").errors.contains("c.yaml:8:9: listener \"web\": the file /bad.lst"))
        cluster.files["/bad.lst"] = "10.0.0.1\n"
        let first = cluster.run("apply -f c.yaml").output
        #expect(first.contains("+ rule 2 of web: http-request deny") && first.contains("+ file /bad.lst (9 bytes)"))
        #expect(first.contains("- pool api") && first.contains("+ user admins/alice") && !first.contains("hunter2"))
        cluster.files = ["c.yaml": yaml.replacing("@/alice", with: "****")]
        #expect(cluster.run("apply -f c.yaml").output == "nothing changes")
        cluster.files["/bad.lst"] = "10.0.0.22\n"
        #expect(cluster.run("apply -f c.yaml").output == "~ file /bad.lst: content differs (9 -> 10 bytes)")
        #expect(cluster.configuration.userLists?[0].users[0].password == Secret("hunter2"))
    }

    @Test
    func `Passwords come from standard input or a file, and are never shown`() {
        let hash = "$1$differen$8QfMLQ2tXXqagQ4rZd5FF0"
        cluster.files = ["-": "\(hash)\n", "/bob": "hunter2\n"]
        #expect(cluster.run("lb user add admins alice --group a,b").code == 0)
        #expect(cluster.run("lb user add admins bob --password-file /bob").code == 0)
        #expect(cluster.configuration.userLists?[0].users.map(\.password.exposed) == [hash, "hunter2"])
        #expect(
            cluster.run("lb user list").output
                == "User list: admins\n  alice password **** groups a,b\n  bob insecure-password ****"
        )
        #expect(cluster.run("lb user add admins a:b").code == 1 && cluster.run("lb user remove admins").code == 2)
        #expect(cluster.run("lb user add admins bob --password-file /bob --hashed").errors.contains("is not a hash"))
        #expect(cluster.run("lb user remove admins bob").code == 0)
        #expect(cluster.run("lb user remove admins --all").code == 0 && cluster.configuration.userLists == nil)
    }

    @Test
    func `Status shows the pools of a listener without servers`() throws {
        let endpoint = try #require(Endpoint("10.0.0.9:80"))
        var web = ListenerView(name: "web", binds: [endpoint], mode: .http)
        web.pools = ["api"]
        var api = ListenerView(name: "api", binds: [], mode: .http)
        (api.isPool, api.servers) = (true, [ServerView(name: "s", endpoint: endpoint, health: .up)])
        #expect(
            LoadBalancerText.lines([web, api]).prefix(3) == [
                "  web 10.0.0.9:80 http: 0 connections", "    routes to api: 1 of 1 server serve",
                "  api (pool) http: 1 of 1 server serve, 0 connections",
            ]
        )
    }
}
