import ClusterModel
import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

@testable import HavenCommands

/// `haven lb sync` as one node sees it.
@Suite
struct SyncCommandTests {
    private let site = SyncedSite()
    private static let extra = """
        userlist ops
          user eve insecure-password x
        listen extra
          bind 10.0.0.30:81
          errorfile 503 /etc/haproxy/503.http
          server a 10.0.0.1:81

        """

    @Test
    func `What the files no longer have is removed, and everything else stays`() {
        site.cluster.run("lb listener create mine bind=10.0.0.30:99 mode=tcp")
        site.cluster.run("property set stats-socket=/run/mine.sock")
        site.files[1]?["/etc/haproxy/503.http"] = "HTTP/1.0 503 Busy\r\n\r\n"
        site.deploy(SyncedSite.template + Self.extra)
        #expect(site.sync().errors.contains("leaves alone what no sync has created: mine"))
        #expect(site.names == ["mine", "stats", "front", "extra", "api"])
        #expect(site.configuration.properties.statsSockets == ["/run/mine.sock", "/run/haproxy.stat"])

        let version = site.cluster.version
        site.deploy(SyncedSite.template.replacing("stats socket", with: "#"))
        #expect(site.sync().output.contains("- listener extra"))
        #expect(site.names == ["mine", "stats", "front", "api"] && site.cluster.version == version + 1)
        #expect(site.configuration.ruleFiles?.map(\.path) == ["/etc/haproxy/paths.map"])
        #expect(site.configuration.userLists?.map(\.name) == ["stats-users"])
        #expect(site.configuration.properties.statsSockets == ["/run/mine.sock"])
    }

    @Test
    func `A listener that an operator has recreated is no longer the sync's, nor is a file that it reads removed`() {
        site.files[1]?["/etc/haproxy/503.http"] = "HTTP/1.0 503 Busy\r\n\r\n"
        site.deploy(SyncedSite.template + Self.extra)
        site.sync()
        site.cluster.run("lb listener delete extra")
        site.cluster.run("lb listener create extra bind=10.0.0.30:82 mode=http 'errorfile=503 /etc/haproxy/503.http'")
        site.deploy(SyncedSite.template)
        #expect(site.sync().code == 0)
        #expect(site.binds("extra") == ["10.0.0.30:82"] && site.configuration.ruleFiles?.count == 2)
    }

    @Test
    func `Drains and links to resources stay, and other edits are undone`() throws {
        site.sync()
        for line in ["drain a --within 10m", "server set api b weight=7 resource vip", "pool set api retries=9"] {
            #expect(site.cluster.run("lb \(line)").code == 0)
        }
        let drain = site.configuration.listener(named: "api")?.servers[0].drain
        site.deploy(SyncedSite.template.replacing("50s", with: "70s"))
        site.sync()
        let api = try #require(site.configuration.listener(named: "api"))
        #expect(api.timeouts.server == 70_000 && api.retries == 3)
        #expect(api.servers[0].state == .drain && drain != nil && api.servers[0].drain == drain)
        #expect(api.servers[1].weight == 1 && api.servers[1].resource == "vip")
    }

    @Test
    func `The keyword disabled counts when it comes or goes`() {
        func state() -> ServerAdminState? { site.configuration.listener(named: "api")?.servers[1].state }
        let disabled = SyncedSite.template.replacing("2:5000", with: "2:5000 disabled")
        for (template, expected) in [(SyncedSite.template, ServerAdminState.ready), (disabled, .maint)] {
            site.deploy(template)
            site.sync()
            #expect(state() == expected)
        }
        site.cluster.run("lb server set api b state=ready")
        #expect(site.sync().output == "nothing changes" && state() == .ready)
        site.cluster.run("lb server set api b state=maint")
        site.deploy(SyncedSite.template)
        site.sync()
        #expect(state() == .ready)
    }

    @Test
    func `A changed password or map is a change, and no password is printed`() {
        let first = site.sync()
        site.deploy(SyncedSite.template.replacing("hunter2", with: "hunter3"))
        site.files[1]?["/etc/haproxy/paths.map"] = "/v4 api\n"
        let second = site.sync()
        #expect(second.output.contains("user stats-users/admin: password differs"), "\(second.output)")
        #expect(site.configuration.userLists?.first?.users.first?.password == Secret("hunter3"))
        #expect(site.configuration.ruleFiles?.first?.content == "/v4 api\n")
        #expect(!"\(first)\(second)".contains("hunter"))
    }

    @Test
    func `A loss is refused, and if accepted it does not take a running listener down`() {
        site.sync()
        let before = site.configuration
        let lossy = SyncedSite.template.replacing("  default_backend", with: "  http-request lua.x\n  default_backend")
        site.deploy(lossy.replacing("50s", with: "70s"))
        let refused = site.sync()
        #expect(refused.code == 1 && refused.errors.contains("h.cfg:16: not carried over"), "\(refused.errors)")
        #expect(site.configuration == before)
        let accepted = site.sync(1, "--accept-losses h.cfg")
        #expect(accepted.code == 0 && accepted.errors.contains("previous settings stay in effect for front"))
        #expect(site.configuration.listener(named: "front") == before.listener(named: "front"))
        #expect(site.configuration.listener(named: "api")?.timeouts.server == 70_000)
        #expect(site.configuration.ruleFiles == before.ruleFiles)

        site.deploy(SyncedSite.template.replacing("  default_backend", with: "  disabled\n  default_backend"))
        #expect(site.sync().code == 0 && site.names == ["stats", "api"])
    }

    @Test(arguments: [true, false])
    func `Force accepts a missing certificate and a missing last line end`(lacksCertificate: Bool) throws {
        let whole = try #require(site.files[1]?["h.cfg"])
        site.files[1]?["h.cfg"] =
            lacksCertificate ? whole.replacing("lb_n1-vip", with: "other") : String(whole.dropLast())
        #expect(site.sync().errors.contains("--force accepts this") && site.names.isEmpty)
        let result = site.sync(1, "--force h.cfg")
        #expect(result.code == 0 && site.names.contains("front"), "\(result.errors)")
    }

    @Test(arguments: [
        ("d", "not a haproxy.cfg"), ("zero", "the file is empty"), ("main d", "d is empty, and the sync would remove"),
        ("main zero", "zero is empty"), ("cut", "may be truncated"), ("global", "no frontend, backend or listen"),
        ("gone", "no such file"), ("nocert", "the TLS file /ssl/other.pem is missing"),
        ("h.cfg clash", "also used by listener"), ("--accept-losses h.cfg clash", "also used by listener"),
    ])
    func `Incomplete or invalid files change nothing`(arguments: String, message: String) throws {
        site.cluster.run("lb listener create mine bind=10.0.0.30:99 mode=tcp")
        site.sync()
        let whole = try #require(site.files[1]?["h.cfg"])
        let more = [
            "d/README": "x", "zero": "", "main": String(whole.split(separator: "frontend")[0]),
            "cut": String(whole.dropLast(9)), "global": "global\n  daemon\n",
            "nocert": whole.replacing("lb_n1-vip", with: "other"), "clash": "listen x\n  bind 10.0.0.30:99\n",
        ]
        site.files[1]?.merge(more) { $1 }
        let version = site.cluster.version
        for flag in ["", "--check "] {
            let result = site.sync(1, flag + arguments)
            #expect(result.code == 1 && result.errors.contains(message), "\(result.errors)")
        }
        #expect(site.cluster.version == version)
    }

    @Test
    func `A check shows the changes and makes none, also without quorum`() {
        let version = site.cluster.version
        let result = site.sync(1, "--check h.cfg")
        #expect(result.code == 0 && result.output.contains("+ listener front"))
        site.hasLeader = false
        #expect(site.sync(1, "--check h.cfg").output == "the files are valid")
        #expect(site.sync().code == 3)
        (site.hasLeader, site.level) = (true, 3)
        #expect(site.sync().errors.contains("needs protocol level 4, but the cluster is at level 3"))
        #expect(site.cluster.version == version && site.files[1]?.count == 2)
    }

    @Test
    func `A file that a stored certificate hides is reported`() {
        site.storedCertificates = ["/ssl/lb_n1-vip.pem"]
        #expect(!site.sync().errors.contains("stored certificate"))
        site.files[1]?["/ssl/lb_n1-vip.pem"] = "renewed"
        #expect(site.sync().errors.contains("run haven lb cert load /ssl/lb_n1-vip.pem"))
    }

    @Test
    func `An export can be applied, and a cluster file without the listeners leaves them alone`() {
        let bare = site.cluster.run("config export").output
        site.syncAll()
        let before = site.configuration
        for text in [site.cluster.run("config export").output, bare] {
            site.cluster.files["c.yaml"] = text.replacing("cidr_netmask: 24", with: "cidr_netmask: 25") + "\n"
            let result = site.cluster.run("apply --force -f c.yaml")
            #expect(result.code == 0, "\(result.errors)")
            #expect(site.configuration.sync == before.sync && site.configuration.listeners == before.listeners)
            site.expectSettled()
        }
        #expect(site.configuration.resources != before.resources)
    }

    @Test
    func `A loss that is accepted by name accepts no other`() {
        let lossy = SyncedSite.template + " option nolinger\n server c 10.0.0.3:5000 source 10.0.0.9\n"
        site.deploy(lossy)
        let flags = "--accept-loss option.nolinger --accept-loss server.source"
        #expect(site.sync().errors.contains(flags))
        #expect(site.sync(1, "\(flags) h.cfg").code == 0)
        site.deploy(lossy + " server d 10.0.0.4:5000 source 10.0.0.9 tcp-ut 1s\n")
        let result = site.sync(1, "\(flags) h.cfg")
        #expect(result.code == 1 && result.errors.contains("add --accept-loss server.tcp-ut\n"))
    }

    @Test
    func `A file that was always empty does not block a removal`() {
        site.files[1]?["empty.cfg"] = ""
        site.deploy(SyncedSite.template + "listen extra\n bind 10.0.0.30:81\n")
        #expect(site.sync(1, "h.cfg empty.cfg").code == 0)
        site.deploy(SyncedSite.template)
        #expect(site.sync(1, "h.cfg empty.cfg").output.contains("- listener extra"))
    }

    @Test
    func `A property follows the files from protocol level 5, and the operator's own stays`() {
        site.cluster.run("property set hard-stop-after=1h")
        site.deploy(SyncedSite.template + "global\n nbthread 16\n")
        #expect(site.sync().code == 0 && site.configuration.properties.proxyThreads == nil)
        site.level = 5
        #expect(site.sync().code == 0 && site.configuration.properties.proxyThreads == 16)
        site.deploy(SyncedSite.template)
        #expect(site.sync().code == 0 && site.configuration.properties.proxyThreads == nil)
        #expect(site.configuration.properties.hardStopAfter == 3_600_000)
    }

    @Test
    func `Nodes whose files differ only in nbthread do not conflict`() {
        site.level = 5
        for node in 1...2 { site.files[node]?["h.cfg"]? += "global\n nbthread \(16 / node)\n" }
        #expect([1, 2, 1, 2].map { site.sync($0).code } == [0, 0, 0, 0])
        #expect(site.configuration.properties.proxyThreads == 16)
    }

    @Test
    func `Ciphers cannot be forced, but an offline check of several nodes does not try them`() {
        site.deploy(SyncedSite.template + " server c 10.0.0.3:5000 ssl verify none ciphers FOO\n")
        let forced = site.sync(1, "--force h.cfg")
        #expect(forced.code == 1 && forced.errors.contains("OpenSSL refuses"))
        site.hasLeader = false
        #expect(site.sync(1, "--check n1=h.cfg n2=h.cfg").output == "the files are valid")
    }

    @Test
    func `A missing error page can be accepted as a loss`() {
        site.deploy(SyncedSite.template + Self.extra)
        #expect(site.sync(1, "--force h.cfg").code == 1)
        let result = site.sync(1, "--accept-losses h.cfg")
        #expect(result.code == 0 && result.errors.contains("503.http") && site.names.contains("extra"))
    }

    @Test(arguments: [
        "option prefer-last-server", "http-after-response set-header a b", "http-request set-timeout server 5s",
        "server c 10.0.0.3:5000 check init-state down ssl verify none curves X25519 sni req.hdr(host)",
        "server-template t 2 db.test:80 init-addr none resolve-prefer ipv6",
    ])
    func `A line that needs protocol level 5 is a loss until then`(line: String) {
        func level() -> UInt8? { site.configuration.listener(named: "api")?.level(atLeast: 4) }
        site.deploy(SyncedSite.template + " \(line)\n")
        #expect(site.sync().errors.contains("--accept-loss protocol-level"))
        #expect(site.sync(1, "--accept-losses h.cfg").code == 0 && level() == 4)
        site.level = 5
        #expect(site.sync().code == 0 && level() == 5)
    }

    @Test
    func `Below protocol level 6, set-src is a loss under the name of either release`() {
        func rules() -> [String]? { site.configuration.listener(named: "api")?[.httpRequest] }
        site.level = 5
        site.deploy(SyncedSite.template + " http-request set-src hdr(x-client)\n")
        #expect(site.sync().errors.contains("--accept-loss http-request.set-src"))
        for flag in ["--accept-losses", "--accept-loss http-request.set-src", "--accept-loss protocol-level"] {
            #expect(site.sync(1, "\(flag) h.cfg").code == 0 && rules() == [])
        }
        site.level = 6
        #expect(site.sync(1, "--accept-loss http-request.set-src h.cfg").code == 0)
        #expect(rules() == ["set-src hdr(x-client)"])
    }

    @Test
    func `Files that only a newer release reads differently are not older than the cluster's`() {
        let files = SyncedSite.template + " http-request set-src hdr(x-client)\n"
        site.level = 5
        for (node, text) in [(2, files), (1, files + " balance source\n"), (1, files)] {
            site.deploy(text, to: [node])
            #expect(site.sync(node, "--accept-losses h.cfg").code == 0)
        }
        site.level = 6
        #expect(site.sync(2).code == 0)
        #expect(site.configuration.listener(named: "api")?[.httpRequest] == ["set-src hdr(x-client)"])
    }

    @Test
    func `Accepting the loss of set-src does not weaken a rule that tests the address`() {
        site.level = 5
        site.syncAll()
        site.deploy(
            SyncedSite.template + " http-request set-src hdr(x-client)\n http-request deny if { src 10.0.0.1 }\n"
        )
        for flag in ["--accept-loss http-request.set-src", "--accept-loss protocol-level"] {
            #expect(site.sync(1, "\(flag) h.cfg").code == 1)
        }
        #expect(site.configuration.listener(named: "api")?[.httpRequest] == [])
    }

    @Test(
        arguments: [
            (nil, [], "/jail/s"), (nil, ["/s"], "/s"), (nil, ["/s", "/jail/s"], "/jail/s"), ("/s", [], "/s"),
            ("/s", ["/s", "/jail/s"], "/s"), ("/s", ["/jail/s"], "/jail/s"), ("/jail/s", ["/s"], "/jail/s"),
        ] as [(String?, Set<String>, String)]
    )
    func `With chroot, a server's socket stays where it works`(stored: String?, sockets: Set<String>, path: String) {
        if let stored {
            site.deploy(SyncedSite.template + " server local \(stored)\n")
            site.syncAll()
        }
        site.sockets = sockets
        site.deploy("global\n chroot /jail\n" + SyncedSite.template + " server local /s\n")
        site.syncAll()
        #expect(site.configuration.listener(named: "api")?.servers.last?.path == path)
    }
}
