import ClusterModel
import ImportReport
import KeepalivedConfig
import Primitives
import Testing

@Suite
struct ConversionTests {
    @Test
    func `Address options become parameters`() throws {
        let lines = """
            10.0.0.30/24 brd + dev eth2 label eth2:api noprefixroute
            fd00::30 preferred_lft forever -nodad
            10.0.0.31 label api peer 10.0.0.1
            api.example.org
            224.0.0.9
            """
        let result = try nodes(instance("garp_master_refresh 60\ngarp_master_refresh_repeat 2", address: lines))
        let (first, second) = (result.virtualIPs[0].options, result.virtualIPs[1].options)
        #expect(result.addresses.prefix(3) == ["10.0.0.30/24 eth2", "fd00::30/128 eth1", "10.0.0.31/32 eth1"])
        #expect(first?.label == "api" && first?.broadcast == .highest && first?.noPrefixRoute == true)
        #expect(first?.arpRefreshCount == 2 && second?.noDAD == false && second?.preferredLifetime == .max)
        #expect(result.listed(.missing) == ["8 peer of 10.0.0.31", "9 api.example.org"])
        #expect(result.virtualIPs[2].options?.wholeLabel == "api" && result.virtualIPs[2].options?.label == nil)
        #expect(result.listed(.fault) == ["10 resource \"VI-224.0.0.9\""])
        #expect(result.groups.first?.resources.prefix(2) == ["VI-10.0.0.30", "VI-fd00__30"])
    }

    @Test
    func `Differences between nodes are reconciled or listed`() throws {
        let result = try nodes(
            instance(),
            instance(address: "10.0.0.30/24 dev bond0"),
            instance(address: "10.0.0.30/16")
        )
        #expect(result.addresses == ["10.0.0.30/24 -"])
        #expect(result.listed(.warning) == ["1 interface eth1 of VI", "5 10.0.0.30"])
        #expect(result.listed(.missing) == ["5 10.0.0.30"])
    }

    @Test
    func `Names and addresses of a CIB are not used again`() throws {
        var existing = cluster("n1")
        let address = VirtualIP(address: try #require(IPAddress("10.0.0.9")), prefixLength: 24)
        existing.resources = [Resource(name: "VI", kind: .virtualIP(address))]
        let text = instance() + instance(name: "B", address: "10.0.0.9") + instance(name: "_ü x", address: "10.0.0.8")
        let result = try ImportedVirtualIPs(
            files: [KeepalivedFile(name: "f", text: text, node: "n1")],
            existing: existing
        )
        #expect(result.resources.map(\.name) == ["VI-2", "vip"] && result.listed(.missing) == ["12 10.0.0.9"])
    }

    @Test
    func `The files of kolla-ansible lose nothing, and give the nodes`() throws {
        let files = (1...3).map { number in
            let peers = (1...3).filter { $0 != number }.map { "10.0.0.1\($0)" }.joined(separator: "\n")
            let settings = """
                state BACKUP\nnopreempt\nvirtual_router_id 51\npriority \(number)\nadvert_int 1
                unicast_src_ip 10.0.0.1\(number)\nunicast_peer {\n\(peers)\n}\ntrack_interface {\neth2\n}
                authentication {\nauth_type PASS\nauth_pass x\n}\ntrack_script {\ncheck_alive\n}
                """
            let script = "vrrp_script check_alive {\nscript \"/check_alive.sh\"\ninterval 2\nfall 2\nrise 10\n}\n"
            let addresses = "10.0.0.30 dev eth1\n192.0.2.30 dev eth2"
            return KeepalivedFile(
                name: "f\(number)",
                text: script + instance(settings, name: "kolla_51", address: addresses)
            )
        }
        let servers = Dictionary(uniqueKeysWithValues: (1...3).map { (IPAddress("10.0.0.1\($0)")!, Set(["ctl\($0)"])) })
        let result = try ImportedVirtualIPs(files: files, servers: servers)
        #expect(
            result.findings.filter { $0.kind != .note }.map { $0.reason.contains("ProxySQL") } == [true, true, true]
        )
        #expect(result.listed(.missing) == [] && result.checks.map(\.resources) == [["kolla_51"]])
        #expect(result.addresses == ["10.0.0.30/32 eth1", "192.0.2.30/32 eth2"] && result.groups.count == 1)
        #expect(result.scores == ["ctl1=100", "ctl2=200", "ctl3=300"])
        let peers = try ImportedVirtualIPs(files: [files[1]], servers: servers).peers
        #expect(peers.map(\.name) == ["ctl2", "ctl1", "ctl3"] && peers[2].address == IPAddress("10.0.0.13"))
    }

    @Test
    func `A sync group stays together, and only checks of HAProxy are replaced, as in openstack-ansible`() throws {
        let head = """
            vrrp_sync_group haproxy {\ngroup {\nexternal\ninternal\n}\nnotify "/etc/keepalived/haproxy_notify.sh"\n}
            vrrp_script alive {\nscript "/etc/keepalived/haproxy_check.sh"\n}
            vrrp_script pingable {\nscript "/etc/haproxy/ping.sh 1 10.0.0.1"\n}
            vrrp_script unused {\nscript /bin/true\n}\n
            """
        let track = "track_script {\nalive\npingable\n}"
        let text = head + instance(track, name: "external") + instance(name: "internal", address: "10.0.1.30")
        let result = try ImportedVirtualIPs(
            files: [KeepalivedFile(name: "f1", text: text, node: "n1")],
            replacesHAProxy: true
        )
        var group = ResourceGroup(name: "haproxy", resources: ["external", "internal"])
        group.ordered = false
        #expect(result.groups == [group])
        #expect(result.listed(.missing) == ["6 notify"] && result.checks.map(\.name) == ["pingable"])
        #expect(result.report.contains("f1:14: note: vrrp_script unused (to line 16): no instance tracks it"))
    }

    @Test
    func `A sync group without its braces is read, as Red Hat's guide writes it`() throws {
        let text = instance() + instance(name: "B", address: "10.0.0.31") + "vrrp_sync_group VG1\ngroup {\nVI\nB\n}\n"
        let result = try nodes(text)
        #expect(result.groups.map(\.name) == ["VG1"] && result.listed(.missing).isEmpty)
    }

    @Test
    func `Everything else is listed with its line`() throws {
        let text = """
            global_defs {\nsnmp_socket 10.0.0.1\nvrrp_strict\nscript_user root\nvrrp_version 3\n}
            virtual_server 10.0.0.30 80 {\nreal_server 10.0.0.11 80 {\nweight 1\n}\n}\n
            """
        let settings =
            "advert_int 1\nvirtual_routes {\ndefault via $(id)\n}\ntrack_interface {\neth7\n}\npriority x\nnew"
        let result = try nodes(text + instance(settings))
        #expect(
            result.listed(.missing) == [
                "2 snmp_socket", "7 virtual_server 10.0.0.30 80 (to line 11)", "16 virtual_routes",
                "19 track_interface eth7", "21 priority", "22 new",
            ]
        )
        #expect(result.findings.filter { $0.kind == .note }.map(\.lines) == [[5, 14]])
        #expect(result.listed(.warning).first == "3 vrrp_strict")
    }

    @Test(arguments: [
        ("", "smtp_alert", true), ("smtp_alert", "", true), ("", "", false), ("smtp_alert", "smtp_alert no", false),
        ("smtp_alert_vrrp off\nsmtp_alert on", "", false),
    ])
    func `Mail settings become an alert, enabled if keepalived sent mail`(
        global: String,
        own: String,
        sends: Bool
    ) throws {
        func file(_ recipient: String) -> String {
            "global_defs {\nnotification_email {\nroot\n\(recipient)\n}\nnotification_email_from lb@x.test\n"
                + "smtp_server fd00::1 2525\nsmtp_helo_name lb\nsmtp_connect_timeout 30\n\(global)\n}\n" + instance(own)
        }
        let result = try nodes(file("a@x.test"), file("\"B B <b@x.test>\""))
        let alert = try #require(result.alert)
        #expect(result.listed(.missing) == [] && alert.level == 5)
        #expect(alert.recipients.map(\.value) == ["a@x.test", "b@x.test", "root"])
        #expect(alert.settings.options == ["server": "[fd00::1]:2525", "from": "lb@x.test", "helo": "lb"])
        #expect((alert.settings.meta.enabled ?? true) == sends)
    }

    @Test
    func `An invalid mail server is a loss`() throws {
        let result = try nodes(
            "global_defs {\nsmtp_server a 99999\nnotification_email {\nroot\n}\n}\n" + instance("smtp_alert")
        )
        #expect(result.alert == nil && result.listed(.missing) == ["2 smtp_server"])
    }

    @Test(arguments: [
        ("default via 10.0.0.1 dev eth1", "default via 10.0.0.1 dev eth1"),
        ("src 10.0.0.30 to 10.8.0.0/16 gw 10.0.0.1 no_track", "10.8.0.0/16 src 10.0.0.30 via 10.0.0.1"),
    ])
    func `Routes follow the master`(line: String, route: String) throws {
        let result = try nodes(instance("virtual_routes {\n\(line)\n}"))
        let script = try #require(result.notifyScripts.first)
        #expect(result.listed(.missing).isEmpty)
        #expect(script.master?.last?.contains("ip route prepend proto 18 \(route) ") == true)
        for command in [script.backup, script.fault, script.stop] {
            #expect(command?.last == "ip route del proto 18 \(route) 2>/dev/null; true")
        }
    }
}
