import ClusterConfig
import ClusterModel
import LoadBalancerModel
import Primitives
import Testing

@testable import HavenCommands

@Suite
struct SyncedEditTests {
    @Test(arguments: [
        ("lb server remove api b", true), ("lb server add api c 10.0.0.3:5000", true),
        ("lb listener delete stats", true), ("lb listener update front timeout-client=9s", true),
        ("lb server drain api b", false), ("lb listener create own bind=10.0.0.30:81", false),
        ("property set resource-stickiness=5", false),
    ])
    func `An edit warns if the next sync undoes it`(command: String, isUndone: Bool) {
        let site = SyncedSite()
        site.syncAll()
        let result = site.cluster.run(command)
        #expect(result.code == 0, "\(result.errors)")
        #expect(result.errors.contains("the next sync undoes it") == isUndone)
        #expect((site.sync().output != "nothing changes") == isUndone)
    }

    @Test
    func `With if-changed only changed files undo an edit, and unchanged ones need no quorum`() {
        let site = SyncedSite()
        site.syncAll()
        site.cluster.run("lb server remove api b")
        let edited = site.configuration
        for hasLeader in [false, true] {
            site.hasLeader = hasLeader
            for node in 1...3 { #expect(site.sync(node, "--if-changed h.cfg").code == 0) }
        }
        #expect(site.configuration == edited)
        site.files[2]?["/etc/haproxy/paths.map"] = "/v4 api\n"
        #expect(site.sync(2, "--if-changed h.cfg").code == 0)
        #expect(site.configuration.listener(named: "api")?.servers.count == 2)
    }

    @Test
    func `Only a variable that the files use counts as their change`() throws {
        func receipt(_ environment: [String: String]) throws -> SyncReceipt {
            var host = HostAccess(files: ["h": Array("listen a\n bind \":${PORT}\"\n".utf8)], directories: [:])
            host.environment = environment
            return try SyncReceipt(SyncFiles(["h"], host: host), serial: 1)
        }
        #expect(try receipt(["PORT": "80"]) == receipt(["PORT": "80", "INVOCATION_ID": "1", "OR": "x"]))
        #expect(try receipt(["PORT": "80"]) != receipt(["PORT": "81"]))
    }

    @Test
    func `An undo loses an edit, but not what a sync has brought`() throws {
        let site = SyncedSite()
        site.syncAll()
        let loaded = site.configuration
        func losses() throws -> [String] {
            let base = FormerFiles.base(loaded: loaded, current: site.configuration)
            var host = HostAccess(files: site.files[2, default: [:]].mapValues { Array($0.utf8) }, directories: [:])
            host.addresses = { Set([IPAddress("10.0.0.2")].compactMap(\.self)) }
            let source = try SyncFiles(["h.cfg"], host: host).source(on: "n2", host, current: base)
            let files = FormerFiles(synced: try SyncPlan(source, author: "n2", current: base, version: 0).configuration)
            return FormerFiles.losses(["n2": files], loaded: loaded, current: site.configuration).map(\.line)
        }
        site.deploy(SyncedSite.template + "  server c 10.0.0.3:5000\nlisten more\n  bind 10.0.0.@N:81\n")
        site.syncAll()
        #expect(try losses() == [])
        site.cluster.run("lb server remove api b")
        site.cluster.run("lb listener create own bind=10.0.0.30:82")
        #expect(try losses().count == 2)
    }
}
