import ClusterModel
import Primitives
import StandbyChecks
import Testing

@Suite
struct DefinitionTests {
    @Test
    func `Paths and users are found in any syntax, and not in comments, URLs or variables`() {
        let text = """
            # ssl_certificate /etc/old.pem;\r
            server { root /srv//www/; ssl_certificate "/etc/a.pem"; }\r
            ssl_cert = </etc/b.pem # /etc/c.pem
            ; /etc/d.pem
            alias_maps = hash:/etc/aliases, http://host/path $dir/file /etc/\u{1B}x
            IncludeOptional sites-enabled/*.conf
            uid = app
            types text/html
            """
        let found = ConfigurationReferences(in: Array(text.utf8), directory: "/etc/web")
        let paths = ["/srv/www", "/etc/a.pem", "/etc/b.pem", "/etc/aliases", "/etc/web/sites-enabled/*.conf"]
        #expect(found.paths.map(\.text) == paths && found.users == ["app"])
        #expect(found.paths.filter(\.isIncluded).count == 1)
    }

    @Test(arguments: ["LABEL=data", "-L data", "--label=data", "/dev/disk/by-label/data"])
    func `A file system needs its device, and makes its mount point`(device: String) {
        let resource = agent("Filesystem", ["device": device, "directory": "/srv/data"])
        #expect(resource.references().paths.map(\.text) == ["/dev/disk/by-label/data"])
    }

    @Test(arguments: [("/mnt/source/", ["/mnt/source"]), ("//files/share", []), ("files:/export", [])])
    func `A bind mount needs its source, and a network file system nothing local`(device: String, paths: [String]) {
        #expect(agent("Filesystem", ["device": device]).references().paths.map(\.text) == paths)
    }

    @Test(arguments: [
        ("\t\ttcp dport { 22, 80 } reject with tcp reset", true), ("\t\ttcp dport 113 reject with tcp reset", false),
        ("-A INPUT -p tcp -j REJECT --reject-with tcp-reset", true), ("\t\ttcp dport 80 reject", false),
        ("-A INPUT -p tcp -m tcp --dport 1:1024 -j REJECT --reject-with tcp-reset", true),
    ])
    func `A firewall's resets are found in either syntax`(rule: String, resets: Bool) {
        #expect(FirewallRules(rule).mayReset(80) == resets)
    }

    @Test
    func `A script needs its interpreter, and a file system its mount helper`() {
        let script = ConfigurationReferences(in: Array("#!/opt/venv/bin/python3 -u\n#!/no\n".utf8))
        #expect(script.paths.map(\.text) == ["/opt/venv/bin/python3"])
        #expect(agent("Filesystem", ["fstype": "nfs"]).references().paths.map(\.text) == ["/sbin/mount.nfs"])
    }

    @Test
    func `Haven's own tables are no rule for an address`() throws {
        let address = try #require(IPAddress("192.0.2.3"))
        let own = "table inet haven {\n\telements = { 192.0.2.3 }\n}\n"
        #expect(!FirewallRules(own + "-A INPUT -d 192.0.2.30/32 -j ACCEPT").names(address))
        #expect(FirewallRules(own + "-A INPUT -d 192.0.2.3/32 -j ACCEPT").names(address))
    }

    @Test
    func `A configuration test reads the file that the agent would use`() {
        #expect(ConfigurationTest(of: agent("nginx", ["configfile": "/etc/a"]))?.arguments == ["-c", "/etc/a", "-tq"])
        #expect(
            ConfigurationTest(of: agent("mysql", ["config": "/a"]))?.arguments == [
                "--defaults-file=/a", "--help", "-v",
            ]
        )
        #expect(ConfigurationTest(of: agent("Squid"))?.arguments == ["-k", "parse"])
        #expect(ConfigurationTest(of: agent("named", ["named_config": "/a"]))?.arguments == ["/a"])
        #expect(ConfigurationTest(of: agent("Dummy")) == nil)
    }

    @Test
    func `An earlier resource provides only its own paths`() {
        let link = agent("symlink", ["link": "/etc/app/conf", "target": "/srv/data/conf"])
        #expect(link.references().paths.map(\.text) == ["/etc/app", "/srv/data/conf"])
        let plain = Provisions(of: [link, agent("Filesystem", ["directory": "/srv/data/"])])
        #expect(plain.locate("/etc/app/conf/x") == "/srv/data/conf/x")
        let paths = ["/etc/app/conf/x", "/srv/data/x", "/srv/database", "/etc/x"]
        #expect(paths.map(plain.mayProvide) == [true, true, false, false])
        #expect(paths.map(Provisions(of: [agent("ZFS")]).mayProvide) == [false, true, true, false])
    }
}
