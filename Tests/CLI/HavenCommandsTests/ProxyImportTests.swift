import ClusterModel
import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

/// `haven import` with haproxy.cfg and keepalived.conf, and `haven apply` with its result.
@Suite
struct ProxyImportTests {
    private static let defaults = "defaults\n mode http\n timeout connect 5s\n timeout client 1m\n timeout server 1m\n"

    private static func listen(_ name: String, _ bind: String = "192.168.0.30:80", _ more: String = "") -> String {
        """
        listen \(name)
         bind \(bind)
         server controller1 192.168.0.10:8080
         server controller2 192.168.0.11:8080
         \(more)

        """
    }

    private static func keepalived(_ settings: String) -> String {
        "vrrp_instance VI {\ninterface eth0\n\(settings)\nvirtual_ipaddress {\n192.168.0.30/24\n}\n}\n"
    }

    private static func cib(_ resources: String, _ constraints: String = "") -> String {
        """
        <cib><configuration>
        <crm_config><cluster_property_set id="p"><nvpair id="n" name="cluster-name" value="openstack"/>
        </cluster_property_set></crm_config>
        <nodes><node id="1" uname="controller1"/><node id="2" uname="controller2"/></nodes>
        <resources><primitive class="ocf" id="vip" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="i"><nvpair id="ip" name="ip" value="192.168.0.30"/></instance_attributes></primitive>
        \(resources)</resources>
        <constraints>\(constraints)</constraints></configuration></cib>
        """
    }

    private func applied(_ cluster: CommandLineHarness, _ arguments: String) -> String {
        let result = cluster.run("import -o c.yaml \(arguments)")
        #expect(result.code == 0, "\(result.errors)")
        #expect(cluster.run("apply -f c.yaml").errors == "")
        return result.errors
    }

    @Test
    func `Applying an imported haproxy.cfg keeps everything else in the cluster`() {
        let cluster = CommandLineHarness()
        cluster.files = ["-": Self.defaults + Self.listen("web"), "/p": "hunter2"]
        for line in [
            "resource create VIP IPaddr2 ip=192.168.0.30 cidr_netmask=24", "property set stonith-timeout=90s",
            "stonith create ipmi fence_ipmilan ip=10.0.0.1 password=@/p pcmk_host_list=controller1",
            "constraint location VIP prefers controller2=5", "node standby controller1",
            "lb listener create web bind=192.168.0.30:81", "lb listener create other bind=192.168.0.30:82",
        ] { #expect(cluster.run(line).code == 0, "\(line)") }
        var expected = cluster.configuration
        let report = applied(cluster, "-")
        #expect(report.contains("-:6: warning: bind address 192.168.0.30 of web: no input makes it a virtual IP"))
        #expect(cluster.configuration.listeners.map { "\($0.name) \($0.binds[0].port)" } == ["web 80", "other 82"])
        expected.listeners[0] = cluster.configuration.listeners[0]
        #expect(cluster.configuration == expected)
        #expect(cluster.run("apply -f c.yaml").output == "nothing changes")
    }

    @Test
    func `A merging file changes only what it sets, and its errors have their own line`() {
        let cluster = CommandLineHarness()
        cluster.run("property set stonith-timeout=90s resource-stickiness=5")
        cluster.run("node attribute controller2 rack=7")
        cluster.run("lb listener create old bind=192.168.0.30:80")
        cluster.files["a"] = """
            merge: true
            properties: {resource-stickiness: 100}
            nodes: [{name: controller2, addresses: [192.168.0.11], attributes: {row: 1}}]
            """
        #expect(cluster.run("apply -f a").errors == "")
        let properties = cluster.configuration.properties
        #expect(properties.stonithTimeout == 90_000 && properties.resourceStickiness == Score(100))
        #expect(cluster.configuration.nodes.map(\.attributes) == [nil, ["rack": "7", "row": "1"]])
        cluster.files["b"] =
            "merge: true\nlisteners:\n  - {name: a, bind: 192.168.0.30:80}\n  - {name: b, bind: 192.168.0.30:81}"
        #expect(cluster.run("apply -f b").errors.contains("b:3:"))
        cluster.files["c"] = "merge: true\ncluster: other"
        cluster.files["d"] = "merge: false"
        #expect(cluster.run("apply -f c").code == 1 && cluster.run("apply -f d").code == 1)
    }

    @Test
    func `A directory is read as HAProxy reads it`() {
        let cluster = CommandLineHarness()
        cluster.environment = ["PORT": "83"]
        cluster.files = [
            "main": Self.defaults, "d/b.cfg": Self.listen("b", "\":${PORT}\""), "d/Z.cfg": Self.listen("Z", ":82"),
            "d/.a.cfg": "junk", "d/a.cfg.bak": "junk", "d/sub.cfg/x.cfg": "junk", "d/empty.cfg": "",
            "comment": "# none",
        ]
        #expect(!applied(cluster, "main d comment").contains("bind address"))
        let listeners = cluster.configuration.listeners.map { "\($0.name) \($0.mode) \($0.binds[0].port)" }
        #expect(listeners == ["Z http 82", "b http 83"])
    }

    @Test
    func `Files in other encodings are read, and damaged settings are listed`() {
        let cluster = CommandLineHarness()
        let text = Self.defaults + Self.listen("web", ":80")
        cluster.rawFiles = [
            "latin": Array("# Z".utf8) + [0xFC, 0x0A] + text.utf8,
            "wide": [0xFF, 0xFE] + text.replacing("\n", with: "\r\n").utf8.flatMap { [$0, 0] },
            "damaged": text.utf8 + Array(" http-request set-header X-City Z".utf8) + [0xFC, 0x0A],
        ]
        #expect(cluster.run("import latin").code == 0)
        #expect(cluster.run("import wide").output == cluster.run("import latin").output)
        #expect(cluster.run("import damaged").errors.contains("damaged:11: not carried over: bytes that are not UTF-8"))
    }

    @Test
    func `Referenced files come from the root directory, and passwords get files of their own`() {
        let cluster = CommandLineHarness()
        let rules = """
            http-request deny if { src -f /etc/haproxy/blocked.lst }
             http-request deny if { path -f paths.lst }
             http-request auth unless { http_auth(staff) }
            userlist staff
             user ../ann insecure-password hunter2
            """
        cluster.files = [
            "copy/etc/haproxy/haproxy.cfg": Self.defaults + Self.listen("web", ":80", rules),
            "copy/etc/haproxy/blocked.lst": "192.0.2.0/24\n", "/etc/haproxy/blocked.lst": "10.0.0.0/8\n",
            "copy/etc/haproxy/paths.lst": "/admin\n",
        ]
        let report = applied(cluster, "--root copy --secrets /s copy/etc/haproxy/haproxy.cfg")
        #expect(cluster.configuration.ruleFiles?.map(\.content).sorted() == ["/admin\n", "192.0.2.0/24\n"])
        #expect(cluster.configuration.userLists?.first?.users.first?.password == Secret("hunter2"))
        #expect(cluster.files["/s/..%2fann@staff.password"] == "hunter2\n")
        #expect(!(report + cluster.files["c.yaml", default: ""]).contains("hunter2"))
    }

    @Test
    func `With keepalived.conf the result has the virtual IP, and other bind addresses are reported`() {
        let cluster = CommandLineHarness()
        cluster.files = [
            "h": Self.defaults + Self.listen("web") + Self.listen("local", "192.168.0.10:81"),
            "a": Self.keepalived("priority 101\nunicast_src_ip 192.168.0.10"),
            "b/etc/keepalived/keepalived.conf": "include /etc/keepalived/{conf,other}.d/*.conf",
            "b/etc/keepalived/conf.d/vip.conf": "include ../instance",
            "b/etc/keepalived/conf.d/../instance": Self.keepalived("unicast_src_ip 192.168.0.11"),
            "b/etc/keepalived/conf.d/vip.conf.old": "junk",
        ]
        let report = applied(cluster, "a h controller2=b/etc/keepalived/keepalived.conf")
        #expect(
            cluster.configuration.locations.map { "\($0.node) \($0.score)" } == [
                "controller1 10100", "controller2 10000",
            ]
        )
        #expect(report.contains("h:11: warning: bind address 192.168.0.10 of local: it is not a virtual IP"))
        #expect(!report.contains("bind address 192.168.0.30"))
        #expect(
            cluster.files["c.yaml"]?.contains("setup --start NAME controller1=192.168.0.10 controller2=192.168.0.11")
                == true
        )
    }

    @Test(arguments: [
        #"<clone id="lb"><primitive id="h" class="systemd" type="haproxy"/></clone>"#,
        #"<primitive id="lb" class="lsb" type="haproxy"/>"#,
        #"<group id="lb"><primitive id="h" class="ocf" provider="fuel" type="ns_haproxy"/></group>"#,
    ])
    func `Haven's proxy replaces the HAProxy resource of a CIB`(resource: String) {
        let cluster = CommandLineHarness()
        let constraints = #"<rsc_colocation id="c" rsc="vip" with-rsc="lb" score="INFINITY"/>"#
        cluster.files = ["cib": Self.cib(resource, constraints), "h": Self.defaults + Self.listen("web")]
        let report = applied(cluster, "h cib")
        #expect(report.contains("cib:7: note: ") && report.contains("replaces it, with the listeners of haproxy.cfg"))
        #expect(report.contains("cib:8: note: rsc_colocation \"c\"") && !report.contains("bind address"))
        #expect(cluster.configuration.resources.map(\.name) == ["vip"] && cluster.configuration.listeners.count == 1)
    }

    @Test
    func `A set that relates other resources besides HAProxy is listed as lost`() {
        let cluster = CommandLineHarness()
        let resources =
            #"<primitive id="lb" class="systemd" type="haproxy"/>"#
            + #"<primitive id="e" class="systemd" type="haproxy-exporter"/>"#
        let members = ["vip", "lb", "e"].map { "<resource_ref id=\"\($0)\"/>" }.joined()
        let set = "<rsc_order id=\"o\"><resource_set id=\"s\">\(members)</resource_set></rsc_order>"
        cluster.files = ["cib": Self.cib(resources, set), "h": Self.defaults + Self.listen("web")]
        let result = cluster.run("import h cib")
        #expect(result.code == 4 && result.errors.contains("cib:8: not carried over: rsc_order \"o\""))
        #expect(result.output.contains("systemd:haproxy-exporter"))
    }

    @Test(arguments: [
        ("n1=cib", Int32(2), "cib: not a keepalived.conf"), ("n1=k n1=k", 2, "node n1 has a file already"),
        ("=k", 2, "expected NODE=FILE"), ("cib n9=k", 2, "use one of controller1, controller2"),
        ("--root gone h", 2, "--root gone: not a directory"), ("d", 1, "d: not a haproxy.cfg"),
        ("loop", 1, "loop:1: includes and definitions are nested"),
    ])
    func `Wrong arguments name the way out, and nothing is written`(arguments: String, code: Int32, text: String) {
        let cluster = CommandLineHarness()
        cluster.files = [
            "h": Self.defaults, "k": Self.keepalived(""), "cib": Self.cib(""), "d/x": "", "loop": "include loop",
        ]
        let result = cluster.run("import -o c.yaml \(arguments)")
        #expect(result.code == code && result.errors.contains(text), "\(result.errors)")
        #expect(cluster.files["c.yaml"] == nil)
    }
}
