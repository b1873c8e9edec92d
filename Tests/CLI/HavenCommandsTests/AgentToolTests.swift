import AdminAPI
import AdminIO
import ClusterModel
import Primitives
import ReplicatedState
import Testing

/// Output and exit codes are those that Pacemaker 2.1.5 gave for the same.
@Suite
struct AgentToolTests {
    private static func check(
        _ cluster: CommandLineHarness,
        _ calls: [(line: String, code: Int32, output: String)],
        at location: SourceLocation = #_sourceLocation
    ) {
        for call in calls {
            let result = cluster.tool(call.line)
            #expect(
                result.code == call.code && result.output == call.output,
                "\(call.line): \(result)",
                sourceLocation: location
            )
            if call.code != 0 { #expect(!result.errors.isEmpty, "\(call.line)", sourceLocation: location) }
        }
    }

    @Test
    func `crm_attribute keeps attributes of nodes and options of the cluster`() {
        let cluster = CommandLineHarness()
        Self.check(
            cluster,
            [
                ("crm_attribute -N controller1 -n rack -G", 105, ""),
                ("crm_attribute -N controller1 -n rack -v 7", 0, ""),
                ("crm_attribute -N controller1 -n rack -G", 0, "scope=nodes  name=rack value=7"),
                ("crm_attribute -N controller1 -n rack -l forever --query -q", 0, "7"),
                ("crm_attribute -N controller1 -l reboot --name rack --quiet", 105, ""),
                ("crm_attribute -n runs -v 1 -l reboot", 0, ""),
                ("crm_attribute --node=controller1 --lifetime=reboot -n runs", 0, "scope=status  name=runs value=1"),
                ("crm_attribute -N controller1 -n nope -Gq -d 5", 0, "5"),
                ("crm_attribute --type crm_config --name R -s redis_replication -v 'a|b' -q", 0, ""),
                ("crm_attribute --type crm_config --name R -s redis_replication --query -q", 0, "a|b"),
                ("crm_attribute --type=crm_config --name=stonith-enabled --query --quiet --default=x", 0, "true"),
                ("crm_attribute --type crm_config --name stonith-enabled -v false", 64, ""),
                ("crm_attribute -N controller1 -n rack -D", 0, ""),
                ("crm_attribute -N controller1 -n rack -D", 0, ""),
                ("crm_attribute -N controller1 -n rack -Gq", 105, ""), ("crm_attribute -N n9 -n rack -G", 105, ""),
                ("crm_attribute --quiet -t nodes --node controller1 -z -n cpu", 105, ""),
                ("crm_attribute -t nodes --node controller1 -z -n cpu -v 8", 0, ""),
                ("crm_attribute --quiet -t nodes --node controller1 -z -n cpu", 0, "8"),
                ("crm_attribute --utilization -N controller1 -n cpu -G", 0, "scope=nodes  name=cpu value=8"),
                ("crm_attribute -t nodes --node controller1 -n cpu -Gq", 105, ""),
                ("crm_attribute -t status --node controller1 -z -n cpu -v 8", 64, ""),
            ]
        )
        #expect(cluster.recorded.utilization == [NodeID(1): ["cpu": "8"]])
        // An operator who knows better is heard until the agent looks again.
        #expect(cluster.run("node utilization controller1 cpu=6 memory=100").code == 0)
        #expect(cluster.run("node utilization").output == "Node Utilization:\n  controller1: cpu=6 memory=100")
        #expect(cluster.configuration.nodes[0].utilization == ["memory": 100])
    }

    @Test
    func `The promotion score is that of the calling resource`() {
        let cluster = CommandLineHarness()
        Self.check(
            cluster,
            [
                ("crm_attribute -p -v 10", 0, ""), ("crm_attribute --promotion -Gq", 0, "10"),
                ("crm_attribute -p -N controller2 -v -INFINITY", 0, ""),
                ("crm_attribute --promotion=db -N controller2 -G", 0, "scope=status  name=master-db value=-INFINITY"),
                ("crm_master -l reboot -G", 0, "scope=status  name=master-db value=10"),
                ("crm_master -Q -l reboot -v 5", 0, ""), ("crm_master -Q -l reboot -G", 0, "5"),
                ("crm_master -l reboot -D", 0, ""), ("crm_attribute -p -G", 105, ""),
            ]
        )
        #expect(cluster.recorded.transient == [NodeID(2): ["master-db": "-INFINITY"]])
        #expect(cluster.tool("crm_attribute -p -v 1", resource: nil).code == 64)
        #expect(cluster.tool("crm_master -v 1", resource: nil).code == 64)
    }

    @Test
    func `attrd_updater tells what it knows in words that a shell can read`() {
        let cluster = CommandLineHarness()
        Self.check(
            cluster,
            [
                ("attrd_updater -n ping -Q", 105, ""), ("attrd_updater -n ping -B 1000 -d 5s", 0, ""),
                ("attrd_updater -p --name ping --query", 0, "name=\"ping\" host=\"controller1\" value=\"1000\""),
                ("attrd_updater -n ping -N controller2 -Q", 0, "name=\"ping\" host=\"controller2\" value=\"\""),
                ("attrd_updater -d 0s -S status -n ping -U 2000", 0, ""),
                ("attrd_updater -n ping -A -Q", 0, "name=\"ping\" host=\"controller1\" value=\"2000\""),
                ("attrd_updater -D -n ping -d 5", 0, ""), ("attrd_updater -n ping -Q", 105, ""),
                ("attrd_updater -n ping -U ping++", 64, ""), ("attrd_updater -R", 64, ""),
            ]
        )
        #expect(cluster.requests.contains { if case .note(_, delay: 5000) = $0 { true } else { false } })
    }

    @Test
    func `The rarer forms of installed agents work`() {
        let cluster = CommandLineHarness()
        Self.check(
            cluster,
            [
                ("crm_attribute -N CONTROLLER1 -t status -l forever -n a -v 1", 0, ""),
                ("crm_attribute -N controller1 -n a -G", 0, "scope=nodes  name=a value=1"),
                ("attrd_updater -n ping -U 1 -d 2500msec -VV", 0, ""), ("attrd_updater -n ping -U 2 -d PT1M", 0, ""),
                ("crm_attribute -t nodes -N controller1 -n standby -v on --lifetime=forever", 0, ""),
            ]
        )
        #expect(cluster.configuration.nodes[0].standby)
        #expect(cluster.requests.contains { if case .note(_, delay: 2500) = $0 { true } else { false } })
        let cib = cluster.tool("cibadmin -Q")
        #expect(cib.code == 0 && cib.errors.isEmpty && cib.output.hasPrefix("<cib "))
        #expect(cib.output.contains(#"<nvpair id="status-1-ping" name="ping" value="2"/>"#))
    }

    @Test
    func `crm_node names the nodes`() {
        let cluster = CommandLineHarness(nodes: ["controller1", "controller2", "controller3"])
        Self.check(
            cluster,
            [
                ("crm_node -n", 0, "controller1"), ("crm_node -i", 0, "1"), ("crm_node -q", 0, "1"),
                ("crm_node -l", 0, "1 controller1 member\n2 controller2 member\n3 controller3 lost"),
                ("crm_node -l -p", 0, "controller1 controller2 "), ("crm_node --name-for-id=2", 0, "controller2"),
                ("crm_node -R controller3", 64, ""), ("crm_node", 64, ""),
            ]
        )
    }

    @Test
    func `crm_resource and crm_mon say where resources run`() {
        let cluster = CommandLineHarness()
        Self.check(
            cluster,
            [
                ("crm_resource -r VirtualIP --locate", 0, "resource VirtualIP is running on: controller1"),
                ("crm_resource -Q -r VirtualIP -W", 0, "controller1"), ("crm_resource -Q -r Job -W", 0, ""),
                ("crm_resource -r nobody -W", 105, ""), ("crm_resource -l", 0, "VirtualIP\nApp\nJob"),
                ("crm_resource -B -r VirtualIP -N controller1 -Q", 0, ""), ("crm_mon -1", 64, ""),
            ]
        )
        #expect(cluster.requests.contains(.ban(resource: "VirtualIP", node: "controller1", for: nil)))
        #expect(cluster.run("resource create vm process command=/bin/vm --force").code == 0)
        Self.check(
            cluster,
            [
                ("crm_resource -Q -r vm -z -g cpu", 0, ""), ("crm_resource -r vm -z -p cpu -v 2", 0, ""),
                ("crm_resource -Q -r vm -z -g cpu", 0, "2"),
                ("crm_resource --resource=vm --utilization --delete-parameter=cpu", 0, ""),
                ("crm_resource -Q -r vm -z -g cpu", 0, ""), ("crm_resource -r x -z -g cpu", 105, ""),
            ]
        )
        let (text, result) = (cluster.tool("crm_mon -1X").output, cluster.tool("crm_mon -1 --output-as=xml").output)
        #expect(text.hasPrefix("<crm_mon version=\"2.1.5\">") && result.hasPrefix("<pacemaker-result "))
        for part in [
            "<node name=\"controller1\" id=\"1\" online=\"true\" standby=\"false\"",
            "online=\"false\" standby=\"false\" standby_onfail=\"false\" maintenance=\"false\" pending=\"false\" unclean=\"true\"",
            "<resource id=\"VirtualIP\" resource_agent=\"ocf:heartbeat:IPaddr2\" role=\"Started\" active=\"true\"",
            "<resource id=\"Job\" resource_agent=\"ocf:heartbeat:Dummy\" role=\"Stopped\" active=\"false\"",
        ] {
            #expect(text.contains(part) && result.contains(part), "\(part)")
        }
    }

    @Test
    func `Copies are known by the name of what is cloned, with their roles`() {
        let cluster = CommandLineHarness()
        cluster.answer = { request in
            guard case .status = request else { return nil }
            var status = exampleStatus()
            status.resources = ["controller1", "controller2", nil].map { home in
                var copy = ResourceView(
                    name: "db:\(home ?? "promoted")",
                    agentName: "ocf::heartbeat:redis",
                    enabled: true,
                    state: .started,
                    node: home ?? "controller1"
                )
                copy.copy = .init(clone: "db-clone", resource: "db", home: home)
                return copy
            }
            return .status(status)
        }
        Self.check(
            cluster,
            [
                (
                    "crm_resource -r db -W", 0,
                    "resource db is running on: controller1 Promoted\nresource db is running on: controller2"
                ),
                ("crm_resource -r db-clone -W -Q", 0, "controller1\ncontroller2"),
            ]
        )
        let text = cluster.tool("crm_mon -1X").output
        // What the agent for Redis looks for.
        let place = "<resource id=\"db\" resource_agent=\"ocf:heartbeat:redis\" role="
        let rest = " active=\"true\" orphaned=\"false\" blocked=\"false\" managed=\"true\" failed=\"false\""
        #expect(text.contains("\(place)\"Promoted\"\(rest)") && text.contains("\(place)\"Unpromoted\"\(rest)"))
        #expect(text.contains("<clone id=\"db-clone\" multi_state=\"true\"") && !text.contains("db:promoted"))
    }

    @Test
    func `A primary that may still run stays promoted, and is not offered as healthy`() {
        let cluster = CommandLineHarness()
        cluster.answer = { request in
            guard case .status = request else { return nil }
            var status = exampleStatus()
            status.resources = ["controller2", nil].map { home in
                let name: String = "db:\(home ?? "promoted")"
                var unit = ResourceView(name: name, agentName: "x", enabled: true, state: .blocked, node: "controller2")
                unit.copy = .init(clone: "db-clone", resource: "db", home: home)
                unit.isUnconfirmed = true
                return unit
            }
            return .status(status)
        }
        let expected = #"role="Promoted" active="true" orphaned="false" blocked="true" managed="true" failed="true""#
        #expect(cluster.tool("crm_mon -1X").output.contains(expected))
    }

    @Test
    func `Without an agent the exit code says so, and every tool has a version`() {
        let cluster = CommandLineHarness()
        #expect(cluster.tool("pacemakerd -$").output.hasPrefix("Pacemaker 2.1.5\n"))
        cluster.answer = { _ throws(AdminClientError) in throw .agentDown(path: "x") }
        for tool in ["crm_node -n", "crm_attribute -n x -G", "attrd_updater -n x -U 1", "crm_mon -1X"] {
            #expect(cluster.tool(tool).code == 102, "\(tool)")
        }
        #expect(cluster.tool("haven status").code == 3)
    }
}
