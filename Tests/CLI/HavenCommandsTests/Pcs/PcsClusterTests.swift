import AdminAPI
import ClusterModel
import ConfigurationSchema
import Primitives
import Testing

@Suite
struct PcsClusterTests {
    private let cluster = CommandLineHarness.forPcs()

    @Test
    func `Properties of Pacemaker are mapped, noted or refused`() {
        let notes = cluster.script(
            """
            property set fencing-enabled=false fencing-timeout=90s stonith-action=poweroff pe-warn-series-max=1000
            property set default-resource-stickiness=5 cluster-recheck-interval=3min enable-acl=false --force
            resource defaults set create id=all meta migration-threshold=5
            resource defaults update requires=fencing
            property set --node ctl2 osprole=controller
            """
        )
        var expected = ClusterProperties()
        (expected.stonithEnabled, expected.stonithTimeout, expected.fencedNodes) = (false, 90_000, .off)
        (expected.resourceStickiness, expected.migrationThreshold) = (Score(5), 5)
        #expect(cluster.configuration.properties == expected)
        #expect(cluster.configuration.nodes[1].attributes == ["osprole": "controller"])
        #expect(notes.split(separator: "\n").count == 4 && notes.contains("Note: pe-warn-series-max is ignored"))
        #expect(cluster.script("property show fencing-enabled") == "stonith-enabled=false")
        #expect(cluster.script("property defaults stonith-enabled") == "stonith-enabled=true (default)")
        #expect(cluster.script("property describe stonith-enabled").contains("Whether a lost node is fenced"))
        cluster.script("property unset fencing-enabled")
        #expect(cluster.configuration.properties.stonithEnabled)
        cluster.refuses("property set maintenance-mode=true no-quorum-policy=ignore", advising: "run everything twice")
        cluster.refuses("property set stop-all-resources=true", advising: "haven resource disable")
        cluster.refuses("resource defaults is-managed=false", advising: "maintenance-mode=true")
        cluster.refuses("resource defaults set create meta priority=1 rule resource ::Dummy", advising: "resource meta")
    }

    @Test
    func `Properties that require each other are set in any order, or not at all`() {
        cluster.script("property set no-quorum-policy=freeze\nproperty set stonith-enabled=false no-quorum-policy=stop")
        #expect(!cluster.configuration.properties.stonithEnabled)
        cluster.refuses("property set stonith-timeout=70 no-quorum-policy=freeze", advising: "requires fencing")
    }

    @Test
    func `Fence devices take the arguments of a Pacemaker resource`() throws {
        cluster.script(
            """
            stonith create a fence_virsh ip=h passwd=@/pw pcmk_host_list=ctl1,ctl2 action=off op monitor interval=60s
            stonith create b fence_apc pcmk_host_map=ctl1:1;ctl2:2 pcmk_reboot_timeout=90 meta target-role=Stopped
            stonith create c fence_apc pcmk_host_list=ctl3 --disabled --group fencing
            """
        )
        let devices = cluster.configuration.fenceDevices
        #expect(
            devices.map(\.parameters) == [["ip": "h"], [:], [:]] && devices.map(\.fencedNodes) == [.off, nil, nil]
        )
        #expect(devices.map(\.disabled) == [nil, .byOperator, .byOperator])
        cluster.script("stonith fence ctl1 --off")
        #expect(cluster.requests.last == .fence(node: "ctl1"))
        cluster.script("resource enable b\nstonith meta c target-role=Started")
        #expect(cluster.configuration.fenceDevices.allSatisfy { $0.disabled == nil })
        cluster.refuses("stonith fence ctl3 --off", advising: "stonith-action=off")
        #expect(cluster.requests.last != .fence(node: "ctl3"))
        cluster.script(
            """
            stonith level add 1 regexp%ctl[12] a
            stonith level add 2 node%ctl1 b
            stonith level add 2 ctl2 a,b
            stonith level add 1 ctl3 c
            stonith level remove 1 target ctl2 stonith a
            stonith level clear a,b
            stonith level clear ctl3
            """
        )
        #expect(cluster.configuration.fencingLevels?.map { "\($0.node) \($0.number)" } == ["ctl1 1", "ctl1 2"])
        cluster.script("stonith level clear\nstonith delete a b\nresource delete c")
        #expect(cluster.configuration.fenceDevices.isEmpty && cluster.configuration.fencingLevels == nil)
    }

    @Test
    func `Resource commands take the name of a fence device`() {
        cluster.script("stonith create d fence_apc pcmk_host_list=ctl1 priority=1\nresource update d delay=3")
        cluster.script("resource meta d target-role=Stopped")
        let device = cluster.configuration.fenceDevices.first
        #expect(device?.parameters == ["delay": "3"] && device?.disabled == .byOperator)
        #expect(cluster.script("resource clone d").contains("runs on no particular node"))
        #expect(cluster.configuration.clones == nil)
        #expect(cluster.script("resource op add d monitor interval=60s").contains("have no operations"))
        cluster.script("resource create a Dummy\nresource unmanage d")
        cluster.refuses("resource unmanage d a", advising: "no resource \"d\"")
        cluster.refuses("resource update d bad=1", advising: "no parameter \"bad\"")
        cluster.refuses("resource update e delay=3", advising: "no resource \"e\"")
    }

    @Test
    func `A check without devices prints only JSON`() {
        cluster.answer = { if case .fencing(.check) = $0 { .fencing(.checks([])) } else { nil } }
        #expect(cluster.script("stonith check --json").filter { !$0.isWhitespace } == "[]")
    }

    @Test(arguments: ["fence_scsi", "stonith:fence_mpath", "fence_brocade", "fence_kdump"])
    func `An agent that leaves the node running is refused, also with --force and in a file`(agent: String) {
        let advice = "could keep running its resources; use a power fence agent"
        cluster.refuses(
            "stonith create d \(agent) pcmk_host_list=ctl1 meta provides=unfencing --force",
            advising: advice
        )
        let device = FenceDevice(name: "d", agent: String(agent.trimmingPrefix("stonith:")), targets: ["ctl1": ""])
        var wanted = cluster.configuration
        wanted.fenceDevices = [device]
        #expect(wanted.validate().contains { $0.description.contains(advice) })
    }

    @Test(arguments: [
        ("resource", "resource status"), ("resource show", "resource status"), ("status resources", "resource status"),
        ("resource show --full", "resource config"), ("stonith", "stonith status"), ("stonith show", "stonith status"),
        ("stonith show --full", "stonith config"), ("constraint --full", "constraint config"),
        ("--full constraint list", "constraint config"), ("constraint order", "constraint order config"),
        ("property", "property show"), ("property list --all", "property show"),
        ("status groups", "resource group list"),
        ("status corosync", "quorum status"), ("status cluster", "cluster status"),
        ("cluster corosync", "cluster config"),
        ("resource help", "resource --help"), ("stonith history show", "stonith history"),
        ("resource help create", "resource create --help"), ("resource show d", "stonith config d"),
        ("resource list dummy", "resource list Dummy"), ("status --brief --json", "status --json"),
    ])
    func `A spelling of pcs prints what Haven's prints`(pcs: String, haven: String) {
        cluster.script("resource create a Dummy --group g\nstonith create d fence_apc pcmk_host_list=ctl1")
        let expected = cluster.script(haven)
        #expect(cluster.script(pcs) == expected && !expected.isEmpty)
    }

    @Test
    func `Parts of the status are shown`() {
        #expect(
            cluster.script("status nodes") == """
                Nodes:
                 Online: controller1
                 Standby: controller2
                 Maintenance:
                 Offline: controller3
                """
        )
        cluster.script("node attribute ctl1 rack=7 zone=a")
        #expect(cluster.script("status --full").contains("Node attributes:\n  ctl1:\n    rack: 7\n    zone: a"))
        #expect(cluster.script("node attribute ctl1 --name rack") == "Node: ctl1\n  rack=7")
        let xml = cluster.script("status xml")
        #expect(xml.hasPrefix("<pacemaker-result ") && xml.contains("<resource id=\"VirtualIP\""))
        let here = cluster.script("status resources node=controller1")
        #expect(here.contains("VirtualIP") && !here.contains("App ("))
        #expect(!cluster.script("cluster status").contains("VirtualIP"))
        #expect(cluster.script("cluster verify --full").contains("no fence device can fence ctl2"))
        cluster.configuration.locations = [.init(id: "x", resource: "gone", node: "ctl1", score: .infinity)]
        cluster.refuses("cluster verify", advising: "gone")
    }

    @Test(arguments: [
        ("resouce create a Dummy", "haven resource"), ("resource creat a Dummy", "haven resource create"),
        ("resource shwo", "haven resource show"), ("status node", "haven status nodes"),
        ("cluster stnadby ctl1", "haven cluster standby"),
        ("constraint colo add a with b", "haven constraint colocation"),
        ("constraint location conifg", "haven constraint location config"),
        ("resource op defautls timeout=1", "haven resource op defaults"),
        ("resource failcount rest", "haven resource failcount reset"),
        ("stonith level ad 1 ctl1 d", "haven stonith level add"), ("lb server darin a b", "haven lb server drain"),
    ])
    func `A mistyped subcommand gets a suggestion`(line: String, meant: String) {
        cluster.refuses(line, advising: "did you mean \"\(meant)\"?")
    }

    @Test
    func `Without a similar subcommand all are listed`() {
        cluster.refuses("property xyzzy", advising: "subcommands: set, unset, show, describe")
        cluster.refuses("resource group update g a", advising: "subcommands: add, remove, list")
        #expect(!cluster.run("constraint order ad then b").errors.contains("haven constraint order add"))
    }
}
