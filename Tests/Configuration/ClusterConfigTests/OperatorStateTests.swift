import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import Testing

/// What a cluster file does to standby, drains and the like, and to stored secrets.
@Suite
struct OperatorStateTests {
    private let file = """
        cluster: c
        nodes: [{name: n1, addresses: [10.0.0.1]}, {name: n2, addresses: [10.0.0.2]}]
        properties: {stonith-enabled: false}
        resources: [{name: A, agent: Dummy}, {name: B, agent: Dummy}]
        clones: [{resource: B, promoted-max: 1}]
        stonith: [{name: d, agent: fence_x, nodes: [n1]}]
        listeners: [{name: web, bind: "10.0.0.9:80", servers: [a 10.0.0.1:80, b 10.0.0.2:80, c 10.0.0.3:80 weight 10]}]

        """

    /// The cluster of `file` with every kind of state set.
    private func busy() throws -> ClusterConfiguration {
        var result = try ClusterDocument(yaml: file).configuration
        result.properties.maintenanceMode = true
        (result.nodes[0].standby, result.nodes[1].maintenance) = (true, true)
        (result.resources[0].enabled, result.resources[0].managed) = (false, false)
        result.resources[1].staysUnpromoted = true
        result.fenceDevices[0].disabled = .disproved(by: "n1")
        result.listeners[0].servers[0].state = .drain
        result.listeners[0].servers[0].drain = ServerDrain(within: 60_000)
        result.listeners[0].servers[0].drain?.begun = 7
        result.listeners[0].servers[1].state = .maint
        (result.listeners[0].servers[2].weight, result.listeners[0].servers[2].initialWeight) = (5, 10)
        return result
    }

    private func apply(
        _ text: String,
        to current: ClusterConfiguration
    ) throws -> (result: ClusterConfiguration, warnings: [String]) {
        let document = try ClusterDocument(yaml: text)
        let read = document.resolved { _, _, source in source == .stored ? .masked : Secret("from a file") }
        let wanted = try document.completing(read, with: current)
        return (try current.applying(.replaceAll(wanted)), document.warnings(applying: wanted, to: current))
    }

    @Test(arguments: ["format: 2\n", "format: 2\nmerge: true\n"])
    func `Format 2 keeps the state that it does not name`(head: String) throws {
        let (result, warnings) = try apply(head + file, to: busy())
        #expect(result == (try busy()))
        #expect(warnings == [])
    }

    @Test(arguments: ["", "format: 1\n"])
    func `Without format 2 the state ends, and each item is named`(head: String) throws {
        let (result, warnings) = try apply(head + file, to: busy())
        #expect(result == (try ClusterDocument(yaml: file).configuration))
        #expect(
            warnings.map { $0.prefix { $0 != "," } } == [
                "the cluster leaves maintenance mode", "node n1 leaves standby", "node n2 leaves maintenance",
                "resource A is enabled again", "resource A is managed again", "resource B may be promoted again",
                "fence device d is enabled again", "server web/a stops draining", "server web/b leaves maintenance",
                "server web/c loses weight 5 from the stats socket",
            ]
        )
        #expect(warnings.allSatisfy { $0.contains("add \"format: 2\"") })
        #expect(try apply(head + file, to: result).warnings == [])
    }

    @Test
    func `Paused checks are state, which a file keeps unless it names them`() throws {
        func text(_ options: String) -> String {
            file.replacing("weight 10", with: "check agent-check agent-port 9 \(options)")
        }
        let paused = try ClusterDocument(yaml: text("check-paused agent-paused")).configuration
        #expect(try apply("format: 2\n" + text(""), to: paused).result == paused)
        let named = try apply("format: 2\n" + text("no-check-paused"), to: paused).result
        #expect(OperatorState.summary(of: named) == [])
        #expect(
            try apply(text(""), to: paused).warnings.map { $0.prefix { $0 != "," } } == [
                "server web/c resumes health checks", "server web/c resumes agent checks",
            ]
        )
    }

    @Test
    func `A merge without format 2 warns only of what it replaces`() throws {
        let (result, warnings) = try apply(
            "merge: true\nresources: [{name: A, agent: Dummy, meta: {is-managed: true}}]",
            to: busy()
        )
        #expect(warnings.map { $0.prefix { $0 != "," } } == ["resource A is enabled again"])
        #expect(result.nodes[0].standby && result.properties.maintenanceMode)
    }

    @Test(
        arguments: [
            ("[10.0.0.1]", "[10.0.0.1], standby: false", "node n1 is in standby"),
            ("[10.0.0.2]", "[10.0.0.2], maintenance: no", "node n2 is in maintenance"),
            ("enabled: false", "enabled: false, maintenance-mode: false", "the cluster is in maintenance mode"),
            ("name: A,", "name: A, meta: {target-role: Started},", "resource A is disabled"),
            ("name: A,", "name: A, meta: {is-managed: true},", "resource A is unmanaged"),
            ("name: B,", "name: B, meta: {target-role: Promoted},", "resource B is kept unpromoted"),
            (", promoted-max: 1", "", "resource B is kept unpromoted"),
            ("name: d,", "name: d, disabled: false,", "fence device d is disabled"),
            ("a 10.0.0.1:80", "{server: a 10.0.0.1:80, state: ready}", "server web/a is draining"),
            ("b 10.0.0.2:80", "b 10.0.0.2:80 enabled", "server web/b is in maintenance"),
            ("weight 10", "weight 20", "server web/c has weight 5 from the stats socket"),
        ],
        ["", "merge: true\n"]
    )
    func `Naming an item ends that item alone`(change: (String, String, String), head: String) throws {
        let result = try apply("format: 2\n" + head + file.replacing(change.0, with: change.1), to: busy()).result
        let before = OperatorState.summary(of: try busy())
        try #require(before.contains(change.2))
        #expect(OperatorState.summary(of: result) == before.filter { $0 != change.2 })
    }

    @Test
    func `A plain export neither sets nor ends state, and one with state does both`() throws {
        let (busy, calm) = (try busy(), try ClusterDocument(yaml: file).configuration)
        #expect(ClusterYAML.export(busy) == ClusterYAML.export(calm))
        #expect(try apply(ClusterYAML.export(calm, .state), to: busy).result == calm)
        let restored = try apply(ClusterYAML.export(busy, .state), to: calm).result
        #expect(OperatorState.summary(of: restored) == OperatorState.summary(of: busy))
        #expect(restored.listeners[0].servers[0].drain == ServerDrain(within: 60_000))
        #expect(OperatorState.keeping(of: calm, in: busy) == calm)
        #expect(OperatorState.keeping(of: busy, in: calm) == busy)
    }

    @Test
    func `A timed drain in a file does not begin again after it has ended`() throws {
        let text = ClusterYAML.export(try busy(), .state)
        let ended = try busy().ending(Set(try busy().drains.map(\.drained)))
        #expect(try apply(text, to: ended).result == ended)
    }

    @Test(arguments: [("3", "upgrade Haven"), ("two", "use format: 2"), ("0", "use format: 2")])
    func `An unknown format is the only error of its file`(format: String, remedy: String) {
        let error = #expect(throws: Diagnostics.self) { try ClusterDocument(yaml: "tickets: []\nformat: \(format)\n") }
        #expect(
            error?.description == "2:9: format \"\(format)\" is unknown; this release reads formats 1 and 2; \(remedy)"
        )
    }

    @Test
    func `A password among a resource's parameters is a reference, and is never shown`() throws {
        let current = try ClusterDocument(
            yaml: file.replacing("name: A,", with: "name: A, parameters: {db_passwd: hunter2, ssh_key: /k},")
        ).configuration
        let text = ClusterYAML.export(current)
        #expect(text.contains("    parameters:\n      ssh_key: /k\n    secrets:\n      db_passwd: \"****\"\n"))
        #expect(try apply(text, to: current).result == current)
        let changed = try apply(text.replacing("****", with: "@/p"), to: current).result
        #expect(ResourceWords.parameters(changed.resources[0].kind).first?.value == "from a file")
        #expect(
            ConfigurationDifference.between(current, changed).map(\.text) == ["resource A: secret db_passwd differs"]
        )
    }

    @Test
    func `Every masked secret that is not stored is reported at its line`() throws {
        let text = """
            cluster: c
            resources: [{name: A, agent: Dummy, secrets: {passwd: "****"}}]
            stonith: [{name: d, agent: fence_x, nodes: [n1], secrets: {password: "****"}}]
            userlists: [{name: u, users: [{name: alice, password: "****"}]}]
            alerts: [{name: chat, url: "****"}]
            """
        let error = #expect(throws: Diagnostics.self) { try apply(text, to: busy()) }
        #expect(error?.list.map(\.position.line) == [2, 3, 4, 5])
        #expect(error?.list[1].text == "fence device d: password is masked and no such secret is stored")
    }

    @Test
    func `Only a backup can spell out a secret`() {
        let text = "cluster: c\nalerts: [{name: chat, url: {value: hunter2}}]"
        let error = #expect(throws: Diagnostics.self) { try ClusterDocument(yaml: text) }
        #expect(error?.list.map(\.text) == ["a secret cannot be written in this file"])
    }

    @Test
    func `A merged resource takes the cluster's default timeout`() throws {
        var current = try busy()
        current.properties.actionTimeout = 70_000
        let text = "merge: true\nresources: [{name: C, agent: Dummy, operations: {stop: {timeout: 20}}}]"
        let operations = try #require(try apply(text, to: current).result.resource(named: "C")?.operations)
        #expect(operations.startTimeout == 70_000 && operations.stopTimeout == 20_000)
    }
}
