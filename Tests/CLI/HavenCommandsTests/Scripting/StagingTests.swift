import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives
import Testing

/// `cluster cib`, `-f` and `cluster cib-push`.
@Suite
struct StagingTests {
    private func staged() throws -> CommandLineHarness {
        let harness = try CommandLineHarness.populated()
        try harness.succeed("cluster cib new")
        return harness
    }

    @Test
    func `Staged commands give what live ones give, in one edit and with their secrets`() throws {
        let harness = CommandLineHarness.withSecrets()
        harness.files["new"] = try harness.succeed("cluster cib") + "\n"
        for line in CommandLineHarness.creations { try harness.succeed("-f new \(line)") }
        try harness.succeed("stonith update ipmi1 ip=10.0.0.1 -f new")
        #expect(!harness.requests.contains { $0.declaration.isChange })
        let shown = try ["stonith config", "lb user list", "alert config", "plan", "resource status"]
            .map { try harness.succeed("-f new \($0)") }.joined()
        #expect(shown.contains("ipmi1") && shown.contains("Job (process): Stopped") && !shown.contains("-secret"))

        try harness.succeed("cluster cib-push new --config")
        #expect(harness.version == 2)
        #expect(harness.configuration == (try CommandLineHarness.populated().configuration))
        #expect(harness.files["new"]?.contains("-secret") == false)
    }

    @Test
    func `A file can be pushed twice, and staged on`() throws {
        let harness = try staged()
        try harness.succeed("resource -f new create New process command=/bin/new")
        harness.files["copy"] = harness.files["new"]
        try harness.succeed("cluster cib-push new scope=configuration")
        let version = harness.version
        for file in ["new", "copy"] {
            #expect(try harness.succeed("cluster cib-push \(file)").contains("nothing changes"))
        }
        #expect(harness.version == version)
        try harness.succeed("-f new resource disable New")
        try harness.succeed("cluster cib-push new")
        #expect(harness.configuration.resource(named: "New")?.enabled == false)
        try harness.succeed("-f new resource delete New")
        try harness.succeed("cluster cib-push new")
        #expect(harness.configuration.resource(named: "New") == nil)
    }

    @Test
    func `Changes to different objects are combined`() throws {
        let ours = [
            "resource disable Job", "property set migration-threshold=5", "node standby controller1",
            "node attribute controller2 rack=7", "lb server set web one weight=3", "constraint delete pin",
            "alert recipient update mail-recipient description=pager",
        ]
        let theirs = [
            "resource disable Web", "property set stonith-timeout=90s", "node attribute controller1 rack=1",
            "node attribute controller2 zone=b", "lb server add web two 192.168.0.11:80", "resource delete Cache",
            "lb listener set web timeout-client=9s", "alert update mail description=mail", "resource disable Job",
            "stonith update ipmi1 password=@/alice", "lb user add admins bob --password-file /bmc",
        ]
        let (harness, expected) = (try staged(), try CommandLineHarness.populated())
        for line in ours { try harness.succeed("-f new \(line)") }
        for line in theirs { try harness.succeed(line) }
        for line in theirs + ours { try expected.succeed(line) }
        let version = harness.version
        #expect(harness.run("plan -f new").errors.contains("has changed since"))
        #expect(try harness.succeed("cluster cib-push new --dry-run").contains("migration-threshold"))
        #expect(harness.version == version)
        try harness.succeed("cluster cib-push new")
        #expect(harness.configuration == expected.configuration)
    }

    @Test(arguments: [
        ("resource meta Job priority=1", "resource meta Job priority=2", "resource Job was changed both"),
        ("resource delete Cache", "resource disable Cache", "resource Cache was deleted in the file"),
        ("resource disable Cache", "resource delete Cache", "resource Cache was changed in the file, but deleted"),
        ("resource create N process command=/a", "resource create N process command=/b", "resource N was created"),
        ("constraint location Web prefers controller1", "constraint location Web avoids controller1", "of Web on"),
        ("property set migration-threshold=5", "property set migration-threshold=6", "property migration-threshold"),
        ("lb server set web one weight=3", "lb server maint web one", "server one of listener web"),
        ("lb listener delete web", "lb server add web two 192.168.0.11:80", "listener web was deleted"),
        ("node attribute controller1 rack=1", "node attribute controller1 rack=2", "attribute rack of node"),
        ("constraint order Cache then Job", "resource delete Cache", "Cache"),
    ])
    func `A conflict names its object and pushes nothing`(ours: String, theirs: String, message: String) throws {
        let harness = try staged()
        try harness.succeed("-f new \(ours)")
        try harness.succeed(theirs)
        let (version, file) = (harness.version, harness.files["new"])
        let result = harness.run("cluster cib-push new")
        #expect(result.code == 1 && result.errors.contains("conflict: ") && result.errors.contains(message))
        #expect(harness.version == version && harness.files["new"] == file)
    }

    @Test
    func `A file that was edited by hand is merged too, also with other line ends`() throws {
        let harness = try staged()
        harness.files["new"] = harness.files["new"]?.replacing("/bin/job", with: "/bin/task").replacing(
            "\n",
            with: "\r\n"
        )
        try harness.succeed("resource disable Web")
        #expect(try harness.succeed("cluster cib-push new").split(separator: "\n").count == 1)
        #expect(try harness.succeed("resource config Job").contains("/bin/task"))
        #expect(harness.configuration.resource(named: "Web")?.enabled == false)
    }

    @Test
    func `A push is merged again when the configuration changes during it`() throws {
        let harness = try staged()
        try harness.succeed("-f new resource disable Job")
        harness.answer = { request in
            guard case .edit = request, harness.configuration.nodes[0].standby == false else { return nil }
            harness.configuration.nodes[0].standby = true
            harness.version += 1
            return nil
        }
        try harness.succeed("cluster cib-push new")
        #expect(
            harness.configuration.nodes[0].standby && harness.configuration.resource(named: "Job")?.enabled == false
        )
    }

    @Test
    func `A file without a base needs diff-against`() throws {
        let harness = CommandLineHarness()
        harness.files["old"] = "cluster: openstack\n"
        harness.files["new"] = "cluster: openstack\nproperties:\n  migration-threshold: 5\n"
        try harness.succeed("resource create Job process command=/bin/job")
        #expect(harness.run("cluster cib-push new").errors.contains("diff-against"))
        #expect(harness.run("-f new property set on-fail=stop").errors.contains("left as it is"))
        try harness.succeed("cluster cib-push new diff-against=old")
        #expect(harness.configuration.resources.count == 1 && harness.configuration.properties.migrationThreshold == 5)
    }

    @Test
    func `A missing file starts from the cluster, and a failed command leaves the file alone`() throws {
        let harness = try CommandLineHarness.populated()
        #expect(harness.run("-f new resource config").code == 1)
        #expect(harness.run("-f new resource disable Job").errors.contains("did not exist"))
        let text = harness.files["new"]
        #expect(harness.run("-f new constraint delete pin nothing").code == 1)
        #expect(harness.files["new"] == text)
    }

    @Test
    func `Pacemaker's XML and a damaged base are explained`() throws {
        let harness = try staged()
        harness.files["cib.xml"] = "\n<cib epoch=\"1\"><configuration/></cib>\n"
        #expect(harness.run("cluster cib-push cib.xml").errors.contains("haven import cib.xml"))
        harness.files["new"] = harness.files["new"].map { String($0.dropLast(40)) }
        #expect(harness.run("cluster cib-push new").errors.contains("damaged"))
    }

    @Test(arguments: [
        "-f new resource move Job", "resource move Job -f new", "-f new resource cleanup",
        "resource restart Job -f new",
        "-f new stonith fence controller2", "-f new node remove controller2", "-f new apply -f new",
        "-f new cluster cib-push new", "-f new lb stick web --clear all", "-f new alert test",
        "-f new resource disable Job --wait",
    ])
    func `What cannot be staged does not reach the cluster`(line: String) throws {
        let harness = CommandLineHarness()
        try harness.succeed("cluster cib new")
        harness.requests = []
        let result = harness.run(line)
        #expect(result.code == 2 && result.errors.contains("cannot be") && harness.requests.isEmpty)
    }

    @Test
    func `The merge knows every part of the configuration`() {
        let parts = Mirror(reflecting: ClusterConfiguration(name: "", nodes: [])).children.compactMap(\.label)
        let merged = """
            name nodes properties resources groups clones locations locationRules colocations orders orderSets \
            colocationSets fenceDevices fencingLevels listeners ruleFiles userLists alerts checks notifyScripts sync
            """
        #expect(parts.joined(separator: " ") == merged, "add the new part to ThreeWayMerge")
    }
}
