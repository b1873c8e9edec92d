import AdminAPI
import AdminIO
import ClusterModel
import LoadBalancerModel
import Primitives
import Testing

/// What operators type in the lab that taught them Pacemaker and HAProxy, with `haven` in the place of `pcs`.
@Suite
struct TranscriptTests {
    @Test
    func `The lab's lines work word by word`() {
        let cluster = CommandLineHarness()
        for line in [
            "property set stonith-enabled=false",
            "resource create VirtualIP IPaddr2 ip=192.168.0.30 cidr_netmask=24",
            "resource create HAProxy process command=/usr/sbin/haproxy",
            "constraint colocation add VirtualIP with HAProxy score=INFINITY",
            """
            lb listener create horizon bind=192.168.0.30:80 mode=http \
            cookie='SERVERID insert indirect nocache' timeout-client=180s
            """,
            "lb server add horizon controller1 192.168.0.10:80 cookie controller1 check inter 1s",
            "lb server add horizon controller2 192.168.0.11:80 cookie controller2 check inter 1s",
            "lb listener create keystone-public bind=192.168.0.30:5000 mode=tcp",
            "lb server add keystone-public controller1 192.168.0.10:5000 check inter 1s",
            "node standby controller2",
        ] {
            let result = cluster.run(line)
            #expect(result.code == 0, "\(line): \(result.errors)")
            #expect(result.output == "" && result.errors == "")
        }
        let configuration = cluster.configuration
        #expect(!configuration.properties.stonithEnabled)
        #expect(configuration.resources.map(\.kind.agentName) == ["ocf::heartbeat:IPaddr2", "process"])
        #expect(configuration.colocations.map(\.id) == ["colocation-VirtualIP-HAProxy-INFINITY"])
        #expect(configuration.listener(named: "horizon")?.cookie == CookiePersistence(name: "SERVERID"))
        #expect(configuration.listener(named: "horizon")?.timeouts.client == 180_000)
        #expect(configuration.listener(named: "horizon")?.servers.map(\.cookie) == ["controller1", "controller2"])
        #expect(configuration.nodes.map(\.standby) == [false, true])
        #expect(configuration.validate().isEmpty)
    }

    @Test
    func `A resource's place is explained`() {
        #expect(
            CommandLineHarness().run("why VirtualIP").output == """
                VirtualIP should run on controller1: no other node can run it
                  controller1: 100 - stickiness 100
                """
        )
    }

    @Test
    func `What is not named stays as it is when a resource is changed`() throws {
        let cluster = CommandLineHarness()
        #expect(cluster.run("resource create App process command=/bin/a user=app meta priority=5").code == 0)
        #expect(cluster.run("resource update App command=/bin/b user= op monitor interval=7s").errors == "")
        #expect(cluster.run("resource meta App priority= resource-stickiness=9").errors == "")
        let app = try #require(cluster.configuration.resource(named: "App"))
        #expect(app.kind == .process(ProcessSpecification(command: ["/bin/b"])))
        #expect(app.operations.monitorInterval == 7000 && app.operations.startTimeout == 20_000)
        #expect(app.priority == nil && app.stickiness == Score(9))
        #expect(cluster.run("resource meta App colour=").errors.contains("unknown meta attribute \"colour\""))
        #expect(cluster.run("resource update App command=").errors.contains("no command"))
    }

    @Test
    func `What failures lead to is said for one resource and for all`() {
        let cluster = CommandLineHarness()
        #expect(cluster.run("resource create App process command=/bin/a").code == 0)
        #expect(cluster.run("resource op App monitor interval=5s on-fail=block").errors == "")
        #expect(cluster.run("resource meta App migration-threshold=1 failure-timeout=1h").errors == "")
        #expect(cluster.run("resource defaults update migration-threshold=5 on-fail=standby").errors == "")
        #expect(
            cluster.run("resource defaults").output == """
                failure-timeout=10m (default)
                migration-threshold=5
                on-fail=standby
                resource-stickiness=100 (default)
                """
        )
        let text = cluster.run("resource config App").output
        #expect(text.contains("Meta: failure-timeout=1h migration-threshold=1"))
        #expect(text.contains("monitor: interval=5s timeout=20s on-fail=block"))
        #expect(cluster.run("resource defaults on-fail=").code == 0 && cluster.configuration.properties.onFail == nil)
        #expect(cluster.run("resource defaults profile=lan").errors.contains("there is no property \"profile\""))
        #expect(cluster.run("resource op App monitor on-fail=pray").errors.contains("on-fail cannot be \"pray\""))
        #expect(cluster.run("property set stonith-enabled=false").code == 0)
        #expect(
            cluster.run("resource op App monitor on-fail=fence").errors.contains(
                "requires fencing, but stonith-enabled=false"
            )
        )
    }

    @Test
    func `Groups are made, listed and ended in the words of pcs`() {
        let cluster = CommandLineHarness()
        for line in [
            "resource create a process command=/bin/a", "resource create b process command=/bin/b",
            "resource create c process command=/bin/c", "resource group add g a c", "resource group add g b --before c",
        ] { #expect(cluster.run(line).errors == "", "\(line)") }
        #expect(cluster.run("resource group list").output == "g: a b c")
        #expect(cluster.run("resource group remove g c").code == 0)
        #expect(cluster.run("resource group").output == "g: a b")
        #expect(cluster.run("resource group add g b --before a --after a").code != 0)
        #expect(cluster.run("resource group remove g").code == 0)
        #expect(cluster.configuration.groups == nil)
    }

    @Test
    func `A location constraint takes a pattern for all resources that match it`() {
        let cluster = CommandLineHarness()
        for name in ["api-a", "api-b", "db"] {
            #expect(cluster.run("resource create \(name) process command=/bin/a").errors == "")
        }
        let node = cluster.configuration.nodes[0].name
        #expect(cluster.run("constraint location regexp%^api- avoids \(node)").errors == "")
        #expect(cluster.configuration.locations.map(\.resource) == ["api-a", "api-b"])
        #expect(cluster.run("constraint location regexp%^web avoids \(node)").errors.contains("no resource matches"))
        #expect(cluster.run("constraint location regexp%( avoids \(node)").code == 2)
    }

    @Test
    func `A resource is created as a clone, shown as one, and goes back to one node`() {
        let cluster = CommandLineHarness()
        #expect(cluster.run("resource create a process command=/bin/a meta priority=5 clone clone-max=2").errors == "")
        #expect(cluster.configuration.clones == [ResourceClone(of: "a", maximum: 2)])
        let text = cluster.run("resource config a").output
        #expect(text.contains("  Clone: a-clone clone-max=2\n") && text.contains("Requires: nothing (default)"))
        #expect(cluster.run("resource clone a odered=true").errors.contains("did you mean \"ordered\"?"))
        #expect(cluster.run("resource clone b").errors.contains("there is no resource \"b\""))
        #expect(cluster.run("resource unclone a-clone").code == 0)
        #expect(cluster.configuration.clones == nil)
    }

    @Test
    func `A group is cloned, its members come and go, and it goes back to one node`() {
        let cluster = CommandLineHarness()
        for line in [
            "resource create a process command=/bin/a", "resource create b process command=/bin/b",
            "resource group add g a b", "resource clone g clone-max=2",
        ] { #expect(cluster.run(line).errors == "", "\(line)") }
        #expect(cluster.configuration.clones == [ResourceClone(of: "g", maximum: 2)])
        #expect(cluster.run("resource config b").output.contains("  Clone: g-clone clone-max=2\n"))
        #expect(cluster.run("resource promotable g --force").errors.contains("groups cannot be promoted"))
        #expect(cluster.run("resource group remove g").errors.contains("haven resource unclone g"))
        #expect(cluster.run("resource group remove g b").errors == "")
        #expect(cluster.run("resource group add g b --before a").errors == "")
        #expect(cluster.run("resource group").output == "g: b a")
        #expect(cluster.run("resource unclone g").errors == "")
        #expect(cluster.configuration.clones == nil && cluster.configuration.groups?.count == 1)
    }

    @Test
    func `The shipped file plans and applies, and then there is nothing to change`() throws {
        let cluster = CommandLineHarness()
        cluster.files["f.yaml"] = """
            cluster: openstack
            resources:
              - {name: VIP, agent: IPaddr2, parameters: {ip: 192.168.0.30, cidr_netmask: 24}}
            stonith:
              - name: ipmi
                agent: fence_ipmilan
                secrets: {password: "@/p"}
                nodes: [controller1]
            """
        cluster.files["/p"] = "hunter2"
        let plan = cluster.run("plan -f f.yaml")
        #expect(
            plan.output == """
                + resource VIP (ocf::heartbeat:IPaddr2) ip=192.168.0.30 cidr_netmask=24
                + fence device ipmi (fence_ipmilan) password='****' pcmk_host_list=controller1
                VirtualIP would move from controller1 to controller2: the node has the highest score
                """
        )
        #expect(
            cluster.run("plan --lost controller1").output
                == "VirtualIP would stop on controller1, and run nowhere: no node can run it"
        )
        #expect(cluster.version == 1, "plan changes nothing")
        #expect(cluster.run("apply -f f.yaml").code == 0)
        #expect(cluster.configuration.fenceDevices.first?.secrets["password"] == Secret("hunter2"))
        #expect(cluster.requests.last.map { "\($0)".contains("hunter2") } == false, "a secret shows itself in no text")
        #expect(cluster.run("plan --file f.yaml").output == "nothing would change")
    }

    @Test
    func `A bad file is told by name, line and column, and nothing is sent`() {
        let cluster = CommandLineHarness()
        cluster.files["f.yaml"] = "cluster: openstack\nresources:\n  - {name: A, agent: Dummy, typo: 1}\nlisteners: 5\n"
        let result = cluster.run("apply -f f.yaml")
        #expect(result.code == 1)
        #expect(
            result.errors == """
                Error: f.yaml:3:29: unknown key "typo" in resource "A"; keys: name, agent, parameters, secrets, operations, meta, inherited, utilization
                Error: f.yaml:4:12: "listeners" must be a list, not a string; start each item with "- "
                """
        )
        #expect(cluster.requests.isEmpty)
        cluster.files["f.yaml"] = "cluster: openstack\nconstraints: {location: [{resource: X, node: controller9}]}\n"
        let unknown = cluster.run("plan -f f.yaml")
        #expect(unknown.code == 1)
        #expect(unknown.errors.contains("f.yaml:2:37: location constraint"), "\(unknown.errors)")
        #expect(unknown.errors.contains("there is no node \"controller9\"; nodes: controller1, controller2"))
    }

    @Test
    func `What changed meanwhile is not overwritten`() {
        let cluster = CommandLineHarness()
        cluster.files["f.yaml"] = "cluster: openstack\nproperties: {stonith-enabled: false}\n"
        cluster.answer = { request throws(AdminClientError) in
            if case .edit(_, let expected) = request {
                #expect(expected == 1)
                return .failed(AdminFailure(.conflict, "version 2 is current, not 1", remedy: "plan again"))
            }
            return nil
        }
        let result = cluster.run("apply -f f.yaml")
        #expect(result.code == 1)
        #expect(result.errors == "Error: version 2 is current, not 1; plan again")
    }
}
