import AdminAPI
import AdminIO
import ClusterModel
import HavenCommands
import LoadBalancerModel
import Primitives
import Testing

private let notified: ResourceClone = {
    var clone = ResourceClone(of: "A", promoted: 1)
    clone.notify = true
    return clone
}()

@Suite
struct GrammarTests {
    @Test(arguments: [
        ("resource move VIP", AdminRequest.move(resource: "VIP", to: nil)),
        ("resource move VIP controller2", .move(resource: "VIP", to: "controller2")),
        ("resource cleanup", .cleanup(resource: nil, node: nil)),
        ("resource cleanup VIP node=controller1", .cleanup(resource: "VIP", node: "controller1")),
        ("resource cleanup node=controller1", .cleanup(resource: nil, node: "controller1")),
        ("resource cleanup VIP --node controller1", .cleanup(resource: "VIP", node: "controller1")),
        ("stonith fence controller2 --force", .fence(node: "controller2")),
        ("cluster stop --force", .stop(everyNode: false)),
        ("cluster stop --all", .stop(everyNode: true)),
        ("cluster token ctl2", .token(node: "ctl2")),
        ("status", .status),
        ("quorum status", .quorumStatus),
        ("lb status horizon", .loadBalancerStatus(listener: "horizon", everyNode: false)),
        ("lb status --all", .loadBalancerStatus(listener: nil, everyNode: true)),
        ("lb why", .exchanges(listener: nil, last: 20)),
        ("lb why horizon --last 5", .exchanges(listener: "horizon", last: 5)),
        ("lb stick horizon", .stickTable(listener: "horizon", last: 20)),
        ("lb stick horizon --clear 192.0.2.7", .clearSticks(listener: "horizon", client: IPAddress("192.0.2.7"))),
        ("lb stick horizon --clear all", .clearSticks(listener: "horizon", client: nil)),
        ("resource enable A B", edit(.setEnabled(resources: ["A", "B"], enabled: true))),
        ("resource disable A", edit(.setEnabled(resources: ["A"], enabled: false))),
        ("resource delete A", edit(.deleteResource("A"))),
        ("resource clone A", edit(.cloneResource(ResourceClone(of: "A")))),
        ("resource clone A all clone-max=2", edit(.cloneResource(ResourceClone(of: "A", name: "all", maximum: 2)))),
        ("resource promotable A --force", edit(.cloneResource(ResourceClone(of: "A", promoted: 1)))),
        ("resource promotable A notify=true --force", edit(.cloneResource(notified))),
        (
            "constraint colocation add A with Master B-clone",
            edit(.addColocation(resource: "A", with: "B-clone", score: .infinity, id: nil, withRole: .promoted))
        ),
        (
            "constraint colocation add Promoted A with Unpromoted B 5",
            edit(
                .addColocation(
                    resource: "A",
                    with: "B",
                    score: Score(5),
                    id: nil,
                    withRole: .unpromoted,
                    role: .promoted
                )
            )
        ),
        ("resource unclone A", edit(.uncloneResource("A"))),
        ("stonith delete d", edit(.deleteFenceDevice("d"))),
        ("stonith disable d e", edit(.setFenceDevices(["d", "e"], enabled: false))),
        ("stonith enable d", edit(.setFenceDevices(["d"], enabled: true))),
        (
            "stonith level add 2 n a,b c",
            edit(.addFencingLevel(FencingLevel(node: "n", number: 2, devices: ["a", "b", "c"])))
        ),
        ("stonith level remove 2", edit(.removeFencingLevels(node: nil, number: 2))),
        ("stonith level remove 2 n", edit(.removeFencingLevels(node: "n", number: 2))),
        ("lb listener delete l", edit(.deleteListener("l"))),
        ("lb server remove l s", edit(.removeServer(listener: "l", server: "s"))),
        ("lb server drain l s", edit(.setServer(listener: "l", server: "s", weight: nil, state: .drain))),
        (
            "lb server drain l s --within 10m --cut",
            edit(.drainServer(listener: "l", server: "s", ServerDrain(within: 600_000, cuts: true)))
        ),
        (
            "lb server drain l s --within 90",
            edit(.drainServer(listener: "l", server: "s", ServerDrain(within: 90_000)))
        ),
        ("lb drain s", edit(.drainServers(named: "s", listeners: [], nil))),
        (
            "lb drain s --listener a --listener b --within 10m --cut",
            edit(.drainServers(named: "s", listeners: ["a", "b"], ServerDrain(within: 600_000, cuts: true)))
        ),
        ("lb undrain s --listener a", edit(.undrainServers(named: "s", listeners: ["a"]))),
        ("lb server maint l s", edit(.setServer(listener: "l", server: "s", weight: nil, state: .maint))),
        ("lb server ready l s", edit(.setServer(listener: "l", server: "s", weight: nil, state: .ready))),
        (
            "lb server set l s weight=0 state=drain",
            edit(.setServer(listener: "l", server: "s", weight: 0, state: .drain))
        ),
        ("node standby --all", edit(.setStandby(nodes: ["controller1", "controller2", "controller3"], standby: true))),
        ("node unstandby", edit(.setStandby(nodes: ["controller1"], standby: false))),
        ("property set maintenance-mode=true", edit(.setProperty(.maintenanceMode(true)))),
        ("node maintenance ctl1 ctl2", edit(.setMaintenance(nodes: ["ctl1", "ctl2"], maintenance: true))),
        ("node unmaintenance ctl1", edit(.setMaintenance(nodes: ["ctl1"], maintenance: false))),
        ("resource unmanage App", edit(.setManaged(resources: ["App"], managed: false))),
        ("resource manage App VirtualIP", edit(.setManaged(resources: ["App", "VirtualIP"], managed: true))),
        ("property set arbiter=", edit(.setProperty(.arbiter(nil)))),
        ("property set profile=fast", edit(.setProperty(.profile(.fast)))),
        ("property show --derived", .timing),
        ("link status", .linkStatus),
        ("key rotate", .rotateKey(force: false)),
        ("key retire --force", .retireKey(force: true)),
        ("property set stonith-timeout=2m", edit(.setProperty(.stonithTimeout(120_000)))),
        ("constraint location add A n score=5", edit(.addLocation(resource: "A", node: "n", score: Score(5), id: nil))),
        ("constraint location add id A n 5", edit(.addLocation(resource: "A", node: "n", score: Score(5), id: "id"))),
        (
            "constraint location add A n -INFINITY",
            edit(.addLocation(resource: "A", node: "n", score: .minusInfinity, id: nil))
        ),
        ("constraint location A prefers n=9", edit(.addLocation(resource: "A", node: "n", score: Score(9), id: nil))),
        (
            "constraint location A avoids n",
            edit(.addLocation(resource: "A", node: "n", score: .minusInfinity, id: nil))
        ),
        (
            "constraint colocation add A with B -INFINITY id=x",
            edit(.addColocation(resource: "A", with: "B", score: .minusInfinity, id: "x"))
        ),
        ("constraint colocation delete x", edit(.deleteConstraint(id: "x"))),
        (
            "constraint order A then B",
            edit(.addOrder(first: "A", then: "B", .mandatory, symmetrical: true, id: nil))
        ),
        (
            "constraint order start A then start B kind=optional symmetrical=false id=x",
            edit(.addOrder(first: "A", then: "B", .optional, symmetrical: false, id: "x"))
        ),
        (
            "constraint order stop A then demote B",
            edit(
                .addOrder(
                    first: "A",
                    then: "B",
                    .mandatory,
                    symmetrical: true,
                    id: nil,
                    firstAction: .stop,
                    thenAction: .demote
                )
            )
        ),
        ("constraint order remove x", edit(.deleteConstraint(id: "x"))),
        ("constraint delete x", edit(.deleteConstraint(id: "x"))),
    ])
    func `Words become the request that they mean`(line: String, request: AdminRequest) {
        let cluster = CommandLineHarness()
        let status = exampleStatus()
        cluster.answer = { request throws(AdminClientError) in
            request == .status
                ? .status(status)
                : (request.declaration.isChange && !Self.isToken(request) ? .done(version: 1, notes: []) : nil)
        }
        let result = cluster.run(line)
        #expect(result.code == 0, "\(result.errors)")
        #expect(cluster.requests.last?.withoutChecks == request)
    }

    @Test(arguments: [
        ("", 0), ("--help", 0), ("lb server add --help", 0), ("nonsense", 2), ("resource create", 2),
        ("resource create A upstart:x", 2), ("property set a", 2), ("property set arbiter=gateway", 2),
        ("property set no-such=1", 2),
        ("lb server set l s weight=300", 2), ("lb why --last 0", 2), ("lb why --last 2000", 2),
        ("lb server set l s cookie=x", 2), ("lb server set l s", 2), ("lb listener set l", 2), ("lb drain s --cut", 2),
        ("lb drain s --within 10", 1), ("lb server set l s --unset ports", 2), ("constraint colocation add A", 2),
        ("constraint colocation add Unpromoted A with B", 2),
        ("constraint order A B", 2), ("constraint order end A then B", 2), ("constraint order A then B kind=x", 2),
        ("constraint location A likes n", 2), ("constraint location add A n", 2), ("plan", 2),
        ("stonith create d fence_x password=secret pcmk_host_list=n", 2), ("node standby a --all", 2),
        ("resource delete VIP", 1), ("resource config VIP", 1), ("apply -f missing", 1),
        ("cluster setup openstack", 2), ("cluster setup o a a", 2), ("cluster setup o a=1.2.3", 2),
        ("cluster setup o a=192.0.2.1 b=192.0.2.1", 2),
        ("cluster setup o a addr=10.0.0.1 b addr=10.0.0.1", 2),
    ])
    func `Exit codes tell usage from failure`(line: String, code: Int32) {
        let result = CommandLineHarness().run(line)
        #expect(result.code == code, "\(result.output)\(result.errors)")
        #expect(code == 0 || !result.errors.isEmpty, "an error says what is wrong")
    }

    @Test
    func `No agent and no quorum are told apart from failures`() {
        let cluster = CommandLineHarness()
        cluster.answer = { _ throws(AdminClientError) in throw .agentDown(path: "/run/x") }
        let down = cluster.run("status")
        #expect(down.code == 3)
        #expect(
            down.errors.hasPrefix(
                "Error: the agent on this node is not running (/run/x); start it with haven cluster start"
            )
        )
        cluster.answer = { _ throws(AdminClientError) in .failed(AdminFailure(.noQuorum, "2 of 3 votes are needed")) }
        #expect(cluster.run("node standby controller1").code == 3)
        cluster.answer = { _ throws(AdminClientError) in throw .denied(path: "/run/x") }
        #expect(cluster.run("status").code == 1)
    }

    @Test
    func `Fence devices are checked, changed and explained`() {
        let cluster = CommandLineHarness()
        cluster.files["/p"] = "hunter2"
        #expect(cluster.run("stonith create d fence_x bad=1 pcmk_host_list=controller1").code == 1)
        #expect(cluster.configuration.fenceDevices.isEmpty)
        let line = "stonith create d fence_x bad=1 password=@/p pcmk_host_list=controller1 --force"
        #expect(cluster.run(line).code == 0)
        let update = cluster.run("stonith update d bad= ip=10.0.0.1")
        #expect(update.code == 0, "\(update.errors)")
        #expect(cluster.configuration.fenceDevices.first?.parameters == ["ip": "10.0.0.1"])
        #expect(cluster.configuration.fenceDevices.first?.secrets["password"] == Secret("hunter2"))
        #expect(cluster.run("stonith list ipmi").output == "fence_ipmilan")
        #expect(cluster.run("stonith list nothing").code == 1)
        #expect(
            cluster.run("stonith describe fence_ipmilan").output == """
                fence_ipmilan: Fence agent for IPMI
                Parameters:
                  ip (required): Address
                  cipher: Cipher suite [17]
                Actions: off status
                """
        )
        let check = cluster.run("stonith check")
        #expect(check.code == 1)
        #expect(check.output == "ipmi1: ok in 31ms; controller1 is on\nipmi2: FAILED - wrong password")
        #expect(
            cluster.run("stonith history").output == """
                controller2 at 2026-11-22 18:04:05 UTC: off and verified after 3.2s by pdu-a and pdu-b from controller1, \
                2 attempts failed before (the node is lost)
                controller3 at 2026-11-22 18:03:20 UTC: confirmed as off \
                (an operator confirmed it, user 1000 on controller1)
                """
        )
    }

    @Test
    func `A node whose power a device does not know is not one that can be powered off`() {
        let cluster = CommandLineHarness()
        cluster.files["/p"] = "hunter2"
        cluster.run("stonith create pdu fence_x password=@/p pcmk_host_map=controller1:1;controller2:22")
        func verify(_ second: FenceCheckView.Power) -> (code: Int32, output: String, errors: String) {
            let powers = [FenceCheckView.Power(node: "controller1", isOn: true), second]
            cluster.answer = { request throws(AdminClientError) in
                guard case .fencing(.check) = request else { return nil }
                return .fencing(.checks([FenceCheckView(device: "pdu", took: 31, failure: nil, nodes: powers)]))
            }
            return cluster.run("stonith level verify")
        }
        let wrong = verify(.init(node: "controller2", isOn: nil, failure: "no outlet 22"))
        #expect(wrong.code == 1)
        #expect(
            wrong.output == """
                controller1: by pdu
                controller2: CANNOT BE POWERED OFF (pdu FAILED - it cannot read the power state of controller2: no outlet 22)
                """
        )
        #expect(verify(.init(node: "controller2", isOn: false)).code == 0)
    }

    @Test
    func `A warning about a device is printed, and keeps nobody from creating it`() {
        let cluster = CommandLineHarness()
        cluster.answer = { request throws(AdminClientError) in
            guard case .fencing(.validate) = request else { return nil }
            return .fencing(.objections([], warnings: ["a long password"]))
        }
        let created = cluster.run("stonith create d fence_x pcmk_host_list=controller1")
        #expect(created.code == 0 && created.output.hasPrefix("Warning: a long password"))
        #expect(cluster.configuration.fenceDevices.count == 1)
    }

    @Test
    func `Whoever says that a node is off sees first what is known`() {
        let cluster = CommandLineHarness()
        let asked = cluster.run("stonith confirm controller3")
        #expect(asked.code == 2 && asked.output.contains("controller2 at 2026-11-22"))
        #expect(
            asked.errors.contains(
                "controller3 is fencing, last heard 1m 5s ago; after you have verified that it is off"
            )
        )
        #expect(!cluster.requests.contains(.confirmOff(node: "controller3")))
        let confirmed = cluster.run("stonith confirm controller3 --yes")
        #expect(confirmed.code == 0 && confirmed.output.contains("controller3 is fencing"))
        #expect(cluster.requests.last == .confirmOff(node: "controller3"))
    }

    @Test
    func `Resources are checked by what this node has, and get the times that their agent advises`() {
        let cluster = CommandLineHarness()
        let refused = cluster.run("resource create A systemd:missing")
        #expect(refused.code == 1)
        #expect(
            refused.errors.contains("there is no unit missing\nError: see haven resource describe systemd:missing, or")
        )
        #expect(cluster.run("resource create A systemd:missing --force").code == 0)
        #expect(cluster.run("resource create W nginx op stop timeout=7s").code == 0)
        let operations = cluster.configuration.resources.last?.operations
        #expect(operations == OperationSettings(start: 40_000, stop: 7000, monitor: 30_000, interval: 10_000))
        #expect(cluster.run("resource list Dum").output == "ocf:heartbeat:Dummy")
        #expect(cluster.run("resource list pro").output == "process")
        #expect(cluster.run("resource list nothing").code == 1)
        #expect(
            cluster.run("resource describe nginx").output == """
                ocf:heartbeat:nginx: A web server
                Parameters:
                  configfile: Its file [/etc/nginx.conf]
                Actions: start stop monitor
                Times: start 40s, stop 1m, monitor 30s every 10s
                """
        )
        #expect(cluster.run("resource describe IPaddr2").output.contains("  ip (required): The IPv4 or IPv6 address"))
        #expect(cluster.run("resource describe systemd:x").output.hasPrefix("systemd:UNIT: "))
        #expect(cluster.run("resource describe upstart:x").code == 2)
    }

    @Test
    func `Secrets come from files and are not shown again`() {
        let cluster = CommandLineHarness()
        cluster.files["/p"] = "hunter2"
        let line = "stonith create ipmi fence_ipmilan ip=10.0.0.1 password=@/p pcmk_host_list=controller1"
        #expect(cluster.run(line).code == 0)
        #expect(cluster.configuration.fenceDevices.first?.secrets["password"] == Secret("hunter2"))
        let shown = cluster.run("stonith config")
        #expect(
            shown.output == """
                Fence device: ipmi (fence_ipmilan)
                  Attributes: ip=10.0.0.1 password='****' pcmk_host_list=controller1
                """
        )
        #expect(!cluster.run("stonith config --json").output.contains("hunter2"))
    }

    @Test(arguments: [
        ("cluster setup", "name"), ("cluster setup openstack", "no nodes"),
        ("cluster setup a=10.0.0.1 b=10.0.0.2", "specify a cluster name"),
        ("cluster setup o a=x", "not an IP address"),
        ("cluster setup o a=10.0.0.1 a=10.0.0.2", "twice"),
        ("cluster setup o a=10.0.0.1 b=10.0.0.1", "already the address"),
        ("cluster setup o a=127.0.0.1 b=10.0.0.1", "loopback"), ("cluster setup --name o! a=10.0.0.1", "character"),
    ])
    func `A set-up that cannot be meant is refused before anything is done`(line: String, said: String) {
        let result = CommandLineHarness().run(line)
        #expect(result.code == 2)
        #expect(result.errors.contains(said), "\(result.errors)")
    }

    @Test
    func `Help names the commands`() {
        let help = CommandLineHarness().run("--help").output
        #expect(help.contains("stonith"))
        #expect(help.contains("failover"))
        #expect(help.contains("lab "))
    }
}

extension GrammarTests {
    static func isToken(_ request: AdminRequest) -> Bool {
        if case .token = request { return true }
        return false
    }
}

private func edit(_ edit: ConfigurationEdit) -> AdminRequest { .edit(edit, expected: nil) }
