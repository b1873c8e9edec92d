import AdminAPI
import AdminIO
import ClusterModel
import Primitives
import ReplicatedState
import Testing

@Suite
struct PcsResourceTests {
    private let cluster = CommandLineHarness.forPcs()

    @Test
    func `Removing a parameter that is not set changes nothing`() {
        cluster.script("resource create probe Dummy")
        let before = cluster["probe"]
        cluster.script("resource update probe fake=")
        #expect(cluster["probe"] == before)
    }

    @Test
    func `A resource joins its group in the change that creates it`() {
        cluster.script("resource create fs Filesystem device=/dev/vg/web directory=/srv fstype=xfs --group web")
        #expect(cluster.version == 2)
        cluster.script(
            """
            resource create site apache configfile=/etc/httpd.conf --group web
            resource create lvm ocf:heartbeat:LVM-activate vgname=vg --group web --before fs
            resource create vip IPaddr2 ip=198.51.100.3 cidr_netmask=24 group web after fs --future
            resource create extra Dummy --group=web --after site --disabled
            """
        )
        #expect(cluster.configuration.groups == [.init(name: "web", resources: ["lvm", "fs", "vip", "site", "extra"])])
        #expect(cluster["extra"]?.enabled == false)
        cluster.refuses("resource create late Dummy --group web --after nothing", advising: "no member \"nothing\"")
        cluster.refuses("resource create late Dummy --group web --clone", advising: "haven resource clone web")
        cluster.script("resource create lvm ocf:heartbeat:LVM-activate vgname=vg --group web --if-not-exists")
        cluster.script("resource ungroup web extra\nresource update web resource-stickiness=7")
        #expect(cluster.configuration.resources.map(\.stickiness?.value) == [7, 7, 7, 7, nil])
        cluster.refuses("resource update web ip=198.51.100.4", advising: "specify one of them: fs, site, lvm, vip")
        cluster.script("resource ungroup web\nresource delete fs site lvm")
        #expect(cluster.configuration.groups == nil && cluster.configuration.resources.map(\.name) == ["vip", "extra"])
    }

    @Test
    func `Members of a group are shown in start order, and deleted with it`() {
        cluster.script(
            """
            resource create b Dummy --group g
            resource create other Dummy
            resource create a Dummy --group g --before b
            cluster cib staged
            """
        )
        #expect(cluster.script("resource config g").hasPrefix("Resource: a (ocf::heartbeat:Dummy)\n  Group: g\n"))
        #expect(cluster.script("-f staged status").contains("Resource group g:\n    a ("))
        cluster.refuses("resource delete other typo", advising: "no resource \"typo\"")
        cluster.script("resource delete g a")
        #expect(cluster.configuration.resources.map(\.name) == ["other"])
    }

    @Test(arguments: [
        ("create a systemd:nova-api --clone", "a-clone"),
        ("create a Dummy --clone interleave=false", "a-clone interleave=false"),
        ("create a Dummy op monitor interval=5s --clone clone-max=2 ordered=true", "a-clone clone-max=2 ordered=true"),
        ("create a Dummy clone interleave=true ordered=true op monitor interval=5s", "a-clone ordered=true"),
        ("create a Dummy clone all meta clone-max=2 clone-node-max=1", "all clone-max=2 clone-node-max=1"),
        ("create a Stateful --master", "a-master promoted-max=1"),
        ("create a Stateful meta master-max=3 ordered=true --master", "a-master promoted-max=3 ordered=true"),
        ("create a Stateful --master meta notify=true", "a-master promoted-max=1 notify=true"),
        ("create a Stateful master ms notify=true", "ms promoted-max=1 notify=true"),
        ("create a Stateful --promotable", "a-clone promoted-max=1"),
        ("create a Stateful clone promotable=true", "a-clone promoted-max=1"),
        ("create a Stateful promotable meta notify=true", "a-clone promoted-max=1 notify=true"),
        ("create a Stateful\nmaster a", "a-master promoted-max=1"),
        ("create a Stateful\nmaster ha a master-max=1 master-node-max=1 notify=true", "ha promoted-max=1 notify=true"),
        (
            "create a Stateful\npromotable a ha meta notify=true\nupdate ha promoted-max=2",
            "ha promoted-max=2 notify=true"
        ),
        ("create a Stateful clone ha\nmeta ha promotable=true", "ha promoted-max=1"),
        ("create a Stateful clone ha\nclone ha clone-max=2", "ha clone-max=2"),
    ])
    func `Clones are created in the syntax of every pcs version`(lines: String, expected: String) {
        for line in lines.split(separator: "\n") { cluster.script("resource \(line)") }
        let shown = cluster.run("resource config a").output.split(separator: "\n")
        #expect(shown.dropFirst().first == "  Clone: \(expected)")
        guard case .ocf(let agent)? = cluster["a"]?.kind else { return }
        #expect(agent.parameters.isEmpty)
    }

    @Test
    func `Cloning a promotable clone again warns that it loses the role, and says how to get it back`() {
        cluster.script("resource create a Stateful clone ha")
        #expect(cluster.script("resource clone ha clone-max=2").isEmpty)
        cluster.script("resource promotable ha")
        #expect(cluster.script("resource clone ha").hasSuffix("run: haven resource promotable ha"))
        cluster.script("resource promotable ha")
        #expect(cluster.configuration.clones?.map(\.promoted) == [1])
    }

    @Test
    func `The name of a clone stands for its resource`() {
        cluster.script(
            """
            resource create db Stateful op monitor interval=15s role=Master monitor interval=16s role=Slave
            resource master db-ha db notify=true target-role=Stopped
            resource update db-ha state=/run/db meta migration-threshold=4
            resource op db-ha start timeout=90s
            resource utilization db-ha cpu=2
            resource unmanage db-ha --monitor
            """
        )
        #expect(
            cluster["db"]?.kind
                == .ocf(.init(provider: "pacemaker", type: "Stateful", parameters: ["state": "/run/db"]))
        )
        #expect(cluster["db"]?.enabled == false && cluster["db"]?.managed == false)
        #expect(cluster["db"]?.migrationThreshold == 4 && cluster["db"]?.operations.startTimeout == 90_000)
        #expect(cluster.script("resource show db-ha").hasPrefix("Resource: db "))
        #expect(cluster.script("resource utilization db-ha").hasSuffix("db: cpu=2"))
        #expect(cluster.script("resource relations db-ha --full") == "db")
        let requests: [(String, AdminRequest)] = [
            ("move --master db-ha ctl2", .move(resource: "db-ha", to: "ctl2")),
            ("move db-ha ctl2 lifetime=PT1H30M", .move(resource: "db-ha", to: "ctl2", for: .time(5_400_000))),
            ("move-with-constraint db-ha ctl2", .move(resource: "db-ha", to: "ctl2", for: .time(2_592_000_000))),
            ("ban db-ha ctl1 --master", .ban(resource: "db-ha:promoted", node: "ctl1", for: nil)),
            ("clear db-ha ctl1", .clearOnNode(resource: "db-ha", node: "ctl1")),
            ("clear db-ha --promoted", .clear(resource: "db:promoted")),
            ("failcount reset db-ha ctl3", .cleanup(resource: "db-ha", node: "ctl3")),
            ("refresh db-ha node=ctl3 --full", .refresh(resource: "db-ha", node: "ctl3")),
            ("cleanup db-ha operation=monitor interval=15s", .cleanup(resource: "db-ha", node: nil)),
            ("debug-start db-ha --full", .debugStart("db")),
        ]
        for (line, request) in requests {
            cluster.script("resource \(line)")
            #expect(cluster.requests.last == request, "\(line)")
        }
        cluster.script("resource create plain Dummy")
        cluster.refuses("resource move plain ctl2 --master", advising: "not a promotable clone")
    }

    @Test
    func `Operations are added, disabled and removed`() throws {
        let notes = cluster.script(
            """
            resource create a Dummy op start timeout=60s start-delay=10s op reload timeout=20s op monitor interval=20s
            resource op add a monitor interval=60s depth=10 id=deep
            resource op add a stop interval=0s timeout=45s on-fail=block
            resource op add a monitor interval=9s role=Master
            """
        )
        for note in ["start-delay of op start is ignored", "op reload is ignored", "replaces the one every 20s"] {
            #expect(notes.contains(note))
        }
        var operations = try #require(cluster["a"]?.operations)
        #expect(operations.monitorInterval == 60_000 && operations.checkLevel == 10 && operations.stopTimeout == 45_000)
        cluster.refuses("resource op remove a monitor interval=5s", advising: "has no such monitor")
        cluster.script("resource op remove a-monitor-interval-9s\nresource op delete a stop interval=0s timeout=45s")
        operations = try #require(cluster["a"]?.operations)
        #expect(operations.promotedMonitor == nil && operations.monitorInterval == 60_000)
        #expect(operations.stopTimeout == 20_000 && operations.failurePolicies == nil)
        cluster.script("resource update a op monitor interval=60s enabled=false")
        #expect(cluster["a"]?.operations.monitorInterval == 0)
        cluster.script("resource update a op monitor interval=60s enabled=true")
        #expect(cluster["a"]?.operations.monitorInterval == 60_000)
        cluster.script("resource update a op monitor enabled=true")
        #expect(cluster["a"]?.operations.monitorInterval == 60_000)
        cluster.script("resource update a op monitor enabled=false\nresource update a op monitor enabled=true")
        #expect(cluster["a"]?.operations.monitorInterval == 10_000)
        cluster.script("resource op remove a monitor\nresource op remove a monitor --if-exists")
        #expect(cluster["a"]?.operations.monitorInterval == 0)
        cluster.script("resource create remove Dummy\nresource op remove start timeout=3s")
        #expect(cluster["remove"]?.operations.startTimeout == 3000)
    }

    @Test
    func `The default timeout applies wherever no other was given or advised`() {
        func timeouts(_ name: String) -> [Milliseconds?] {
            [\OperationSettings.startTimeout, \.stopTimeout, \.monitorTimeout].map {
                cluster[name]?.operations[keyPath: $0]
            }
        }
        cluster.script(
            """
            resource create old Dummy op stop timeout=7s
            resource create vip IPaddr2 ip=198.51.100.3
            resource op defaults update timeout=240s
            resource create new systemd:nginx op start timeout=9s
            resource create advised apache
            resource create unadvised apache --no-default-ops
            """
        )
        #expect(timeouts("old") == [240_000, 7000, 240_000] && timeouts("new") == [9000, 240_000, 240_000])
        #expect(timeouts("advised") == [40_000, 60_000, 30_000] && timeouts("vip") == [5000, 5000, 2000])
        #expect(timeouts("unadvised") == [240_000, 240_000, 240_000])
        #expect(cluster.script("resource op defaults") == "on-fail=restart (default)\ntimeout=4m")
        cluster.script("resource op defaults timeout=")
        #expect(timeouts("new") == [9000, 100_000, 20_000] && cluster.configuration.properties.actionTimeout == nil)
    }

    @Test
    func `Agents are found as pcs finds them`() {
        cluster.script(
            """
            resource create a ping host_list=192.0.2.1
            resource create b Dummy
            resource create c ipaddr2 ip=198.51.100.3
            resource create d service:httpd
            resource create e lsb:nfs
            """
        )
        #expect(
            cluster.configuration.resources.map(\.kind.agentName) == [
                "ocf::pacemaker:ping", "ocf::heartbeat:Dummy", "ocf::heartbeat:IPaddr2", "systemd:httpd", "systemd:nfs",
            ]
        )
        cluster.refuses("resource clone c clone-node-max=2 globally-unique=true", advising: "haven lb listener create")
        cluster.refuses("resource create f TWIN", advising: "ocf:heartbeat:twin or ocf:other:Twin")
        #expect(cluster.script("resource standards") == "ocf\nprocess\nsystemd")
        #expect(cluster.script("resource providers") == "heartbeat\nlinbit\nother\npacemaker")
        #expect(cluster.script("resource agents ocf:pacemaker") == "Dummy\nping\nStateful")
    }

    @Test
    func `Meta attributes of Pacemaker are mapped, noted or refused`() {
        let notes = cluster.script("resource create vm Dummy meta allow-migrate=true notify=true maintenance=true")
        #expect(notes.contains("allow-migrate=true is ignored") && notes.contains("notify=true is ignored"))
        #expect(cluster["vm"]?.managed == false)
        cluster.script("resource meta vm maintenance=false")
        #expect(cluster["vm"]?.managed == true)
        cluster.refuses("resource meta vm remote-node=guest1", advising: "--role satellite")
        cluster.refuses("resource meta vm requires=unfencing", advising: "use requires=fencing")
        cluster.refuses("resource meta vm resource-stickyness=1", advising: "did you mean")
    }

    @Test
    func `Relocation and a safe disable follow the forecast`() {
        cluster.script("resource create a Dummy\nresource create b Dummy\nconstraint colocation add b with a")
        var supposed: ClusterConfiguration?
        cluster.answer = { request throws(AdminClientError) in
            guard case .forecast(let supposition) = request else { return nil }
            supposed = supposition.configuration
            let target = supposed?.resources[0].enabled == true ? "ctl2" : nil
            return .forecast(
                Forecast(moves: ["a", "b"].map { .init(resource: $0, from: "ctl1", to: target, reason: "") })
            )
        }
        #expect(
            cluster.script("resource relocate show") == "a would move from ctl1 to ctl2\nb would move from ctl1 to ctl2"
        )
        cluster.script("resource relocate run a")
        #expect(supposed?.resources.map(\.stickiness) == [Score(0), nil])
        #expect(
            cluster.requests.filter { if case .move = $0 { true } else { false } } == [.move(resource: "a", to: "ctl2")]
        )
        cluster.refuses("resource safe-disable a", advising: "would also affect b")
        #expect(cluster.script("resource disable a --simulate").contains("b would stop on ctl1"))
        #expect(cluster["a"]?.enabled == true)
        cluster.script("resource disable a b --safe")
        #expect(cluster["a"]?.enabled == false)
    }

    @Test(arguments: [3, 4] as [UInt8])
    func `A refused refresh becomes a cleanup only during an upgrade`(level: UInt8) {
        var status = exampleStatus()
        status.level = level
        cluster.answer = { request in
            if case .refresh = request { return .failed(AdminFailure(.refused, "no")) }
            return request == .status ? .status(status) : nil
        }
        #expect((cluster.run("resource refresh").code == 0) == (level == 3))
        #expect(cluster.requests.contains(.cleanup(resource: nil, node: nil)) == (level == 3))
    }
}
