import AdminAPI
import ClusterModel
import Testing

/// The meta attributes of the group `shop`, whose members are `vip`, `app` and `job`.
@Suite
struct GroupMetaTests {
    private let cluster = CommandLineHarness()

    init() {
        setLevel(ProtocolLevel.newest)
        for name in ["vip", "app", "job"] { run("create \(name) Dummy --group shop") }
    }

    private func setLevel(_ level: UInt8) {
        var status = exampleStatus()
        status.level = level
        cluster.answer = { $0 == .status ? .status(status) : nil }
    }

    private func run(_ lines: String..., sourceLocation: SourceLocation = #_sourceLocation) {
        for line in lines {
            let result = cluster.run("resource \(line)")
            #expect(result.code == 0, "\(line): \(result.errors)", sourceLocation: sourceLocation)
        }
    }

    private var disabled: [String] { cluster.configuration.resources.filter { !$0.enabled }.map(\.name) }
    private var stickiness: [Int32?] { cluster.configuration.resources.map(\.stickiness?.value) }

    /// Drops what a release before protocol level 7 did not store.
    private func storeAsOlderRelease() {
        cluster.configuration.groups?[0].meta = nil
        cluster.configuration.groups?[0].ownMeta = nil
    }

    @Test(arguments: [
        (["disable job", "disable shop", "enable shop"], ["job"]),
        (["disable shop", "disable job", "enable shop", "enable shop"], ["job"]),
        (["disable vip", "disable shop", "disable shop", "enable shop", "enable shop"], ["vip"]),
        (["disable shop", "enable vip app job", "create disk Dummy --group shop"], []),
        (["meta job target-role=Stopped", "meta shop target-role=Stopped", "meta shop target-role=Started"], ["job"]),
        (["disable shop", "meta job target-role=Stopped", "update shop meta target-role="], ["job"]),
        (["clone shop", "disable job", "disable shop-clone", "enable shop-clone"], ["job"]),
        (["disable shop", "create disk Dummy --group shop --before vip"], ["vip", "app", "job", "disk"]),
        (["disable shop", "create disk Dummy --group shop", "enable shop"], []),
        (["disable shop", "create disk Dummy --group shop --disabled", "enable shop"], ["disk"]),
        (["disable shop", "group remove shop app"], ["vip", "job"]),
        (["disable job", "disable shop", "ungroup shop"], ["job"]),
        (["disable shop", "group add mail job"], ["vip", "app"]),
        (["disable shop", "group add shop vip", "enable shop"], []),
        (["disable shop", "enable vip"], ["app", "job"]),
        (["disable shop", "enable vip", "disable shop"], ["vip", "app", "job"]),
        (["disable vip app job", "enable shop"], []),
    ])
    func `A member's own target role wins`(lines: [String], expected: [String]) {
        for line in lines { run(line) }
        #expect(disabled == expected)
    }

    @Test
    func `Members inherit what they do not set themselves`() {
        run("meta app resource-stickiness=5", "meta shop resource-stickiness=200", "create late Dummy --group shop")
        #expect(stickiness == [200, 5, 200, 200])
        run("meta job resource-stickiness=200")
        #expect(cluster.run("resource meta shop resource-stickiness=70").errors.contains("app keeps its own"))
        #expect(stickiness == [70, 5, 200, 70])
        run("update app meta resource-stickiness=", "group remove shop late")
        #expect(stickiness == [70, 70, 200, nil])
        run("meta shop resource-stickiness=")
        #expect(stickiness == [nil, nil, 200, nil] && cluster.configuration.groups?[0].meta == nil)
    }

    @Test
    func `What an older release stored for a group still follows the group's commands`() {
        run("disable shop", "meta shop resource-stickiness=200")
        storeAsOlderRelease()
        run("disable shop", "enable shop", "meta shop resource-stickiness=70")
        #expect(disabled == [] && stickiness == [70, 70, 70])
    }

    @Test(arguments: ["", "--with-state", "--json", "--with-state --json"])
    func `An export changes nothing, from this release and from an older one`(flags: String) {
        run("meta app resource-stickiness=5", "meta shop resource-stickiness=200", "disable job", "disable shop")
        let before = cluster.configuration
        cluster.files["new"] = cluster.run("config export \(flags)").output
        storeAsOlderRelease()
        cluster.files["old"] = cluster.run("config export \(flags)").output
        cluster.configuration = before
        for file in ["new", "old"] {
            #expect(cluster.run("plan --detailed-exitcode -f \(file)").code == 0)
            run("create stray Dummy")
            #expect(cluster.run("apply -f \(file)").code == 0 && cluster.configuration == before, "\(file)")
        }
    }

    @Test
    func `JSON shows the effective values of each member`() {
        run("meta shop resource-stickiness=200")
        #expect(cluster.run("resource config --json").output.ranges(of: #""resource-stickiness" : "200""#).count == 3)
        #expect(cluster.run("config show --json").output.ranges(of: #""resource-stickiness": "200""#).count == 4)
    }

    @Test
    func `A file gives a group attributes, which reach the members that it does not list`() {
        run("meta app resource-stickiness=5", "disable shop")
        cluster.files["f"] = """
            merge: true
            format: 2
            resources: [{name: late, agent: Dummy}]
            groups: [{name: shop, resources: [vip, app, job, late], meta: {resource-stickiness: 30}}]
            """
        #expect(cluster.run("apply -f f").code == 0)
        #expect(stickiness == [30, 5, 30, 30] && disabled.count == 4)
        run("enable shop")
        #expect(disabled == [])
    }

    @Test
    func `An edit of a member's inherited value in a JSON export becomes its own`() {
        run("meta shop resource-stickiness=200")
        cluster.files["f"] = cluster.run("config export --json").output.replacing(
            "\"200\"",
            with: "\"5\"",
            maxReplacements: 1
        )
        #expect(cluster.run("apply -f f").code == 0 && stickiness == [5, 200, 200])
    }

    @Test
    func `A file's target role for a group reaches the members that an older release disabled`() {
        run("disable shop")
        storeAsOlderRelease()
        cluster.files["f"] =
            "merge: true\nformat: 2\ngroups: [{name: shop, resources: [vip, app, job], meta: {target-role: Started}}]"
        #expect(cluster.run("apply -f f").code == 0 && disabled == [])
    }

    @Test
    func `Below protocol level 7, an attribute for a group is set on every member`() {
        setLevel(6)
        run("meta app resource-stickiness=5", "meta shop resource-stickiness=200")
        #expect(stickiness == [200, 200, 200] && cluster.configuration.level < GroupMeta.protocolLevel)
    }

    @Test
    func `A staged member follows a group that was disabled meanwhile, and a staged enable holds`() {
        cluster.run("cluster cib staged")
        run("create disk Dummy --group shop -f staged", "disable shop")
        #expect(cluster.run("cluster cib-push staged").code == 0 && disabled.count == 4)
        cluster.run("cluster cib second")
        run("enable shop -f second", "disable job -f second")
        #expect(cluster.run("cluster cib-push second").code == 0)
        run("group remove shop job")
        #expect(disabled == ["job"])
    }

    @Test
    func `Staged commands keep a member's own value`() {
        #expect(cluster.run("cluster cib staged").code == 0)
        for line in ["disable job", "disable shop", "create disk Dummy --group shop"] { run("\(line) -f staged") }
        #expect(cluster.run("cluster cib-push staged").code == 0 && disabled.count == 4)
        run("enable shop")
        #expect(disabled == ["job"])
    }
}
