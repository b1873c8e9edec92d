import ClusterModel
import LoadBalancerModel
import Primitives
import Testing

/// Each node has its own haproxy.cfg.
@Suite
struct NodeFilesTests {
    private let site = SyncedSite()
    private static let ownBinds = ["10.0.0.1:1984", "10.0.0.2:1984", "10.0.0.3:1984"]
    private static let ownLogs = (1...3).map { "10.0.0.\($0):5140 node n\($0) local1" }

    private func expectMerged(sourceLocation: SourceLocation = #_sourceLocation) {
        #expect(
            site.binds("stats").sorted() == (Self.ownBinds + ["10.0.0.30:1984"]).sorted(),
            sourceLocation: sourceLocation
        )
        #expect(site.logs("front") == Self.ownLogs, sourceLocation: sourceLocation)
        let paths = site.configuration.listener(named: "front")?.tlsPaths
        #expect(paths == ["/ssl/lb_{node}-vip.pem"], sourceLocation: sourceLocation)
    }

    /// Imports the files of these nodes, and applies the result.
    private func importAndApply(_ arguments: String) -> SyncedSite.Result {
        for node in 1...3 {
            site.cluster.files["n\(node)/etc/haproxy/h.cfg"] = site.files[node]?["h.cfg"]
            site.cluster.files["n\(node)/etc/haproxy/paths.map"] = site.files[node]?["/etc/haproxy/paths.map"]
        }
        let result = site.cluster.run("import -o c.yaml --secrets /s \(arguments)")
        let applied = site.cluster.run("apply -f c.yaml")
        #expect(applied.code == 0, "\(applied.errors)")
        return result
    }

    @Test
    func `An import makes one listener of the nodes' binds, logs and certificates, and a sync agrees`() {
        let result = importAndApply("n1=n1/etc/haproxy/h.cfg n2=n2/etc/haproxy n3=n3/etc/haproxy/h.cfg")
        #expect(result.code == 0 && !result.errors.contains("bind address 10.0.0.1"), "\(result.errors)")
        expectMerged()
        let listeners = site.configuration.listeners
        #expect(site.sync(2).output.hasPrefix("the load balancer equals the files"))
        #expect(site.configuration.listeners == listeners)
        site.expectSettled()
    }

    @Test
    func `Another difference is a loss of the import`() {
        site.deploy(SyncedSite.template + "  retries 1\n", to: [2])
        site.files[3]?["/etc/haproxy/paths.map"] = "/v4 api\n"
        let result = importAndApply("n1=n1/etc/haproxy n2=n2/etc/haproxy n3=n3/etc/haproxy")
        #expect(result.code == 4)
        #expect(result.errors.contains("n2/etc/haproxy/h.cfg:17: not carried over: api: n2 differs from n1"))
        #expect(result.errors.contains("a map, list or error page: n3 differs from n1"))
    }

    @Test
    func `An import of one node's file warns of its certificate, and the syncs complete it`() {
        let result = importAndApply("n1=n1/etc/haproxy/h.cfg")
        #expect(result.errors.contains("warning: TLS file /ssl/lb_n1-vip.pem: it has the name of one node"))
        site.syncAll([1, 2, 3, 1])
        expectMerged()
        site.expectSettled()
    }

    @Test(arguments: [[1, 2, 3], [3, 1, 2], [2, 3, 1]])
    func `The nodes' syncs add up in any order`(order: [Int]) {
        site.syncAll(order)
        expectMerged()
        site.expectSettled()
    }

    @Test
    func `A sync that loses the race plans again`() {
        site.beforeCommit = { [site] in site.syncAll([2, 3]) }
        site.syncAll([1])
        expectMerged()
    }

    @Test
    func `One command can sync the files of all nodes`() {
        for node in [2, 3, 9] { site.files[1]?["h\(node).cfg"] = SyncedSite.template.replacing("@N", with: "\(node)") }
        #expect(site.sync(1, "n2=h2.cfg").code == 2 && site.sync(1, "n1=h.cfg n9=h9.cfg").code == 2)
        #expect(site.sync(1, "n1=h.cfg n2=h2.cfg n3=h3.cfg").code == 0)
        expectMerged()
        site.expectSettled()
    }

    @Test
    func `Each node changes only its own binds`() {
        site.syncAll()
        site.deploy(SyncedSite.template.replacing("1984", with: "1985"))
        site.syncAll([2])
        #expect(site.binds("stats").sorted() == ["10.0.0.1:1984", "10.0.0.2:1985", "10.0.0.30:1985", "10.0.0.3:1984"])
        site.syncAll()
        #expect(site.binds("stats").allSatisfy { $0.hasSuffix(":1985") } && site.binds("stats").count == 4)
        site.deploy(SyncedSite.template.replacing("bind 10.0.0.@N:1984", with: ""))
        site.syncAll([3])
        #expect(site.binds("stats") == ["10.0.0.30:1984"])
    }

    @Test
    func `The other nodes' binds follow a change to TLS`() throws {
        site.syncAll()
        site.deploy(SyncedSite.template.replacing("@N:1984", with: "@N:1984 ssl crt /ssl/lb_n@N-vip.pem"))
        site.syncAll([2])
        let stats = try #require(site.configuration.listener(named: "stats"))
        #expect(stats.places.filter { stats.tls(at: $0) != nil }.map(\.description).sorted() == Self.ownBinds)
        site.expectSettled()
    }

    @Test
    func `A bind on an address of no node goes with its line, and a removed node's with the next sync`() {
        site.deploy(SyncedSite.template.replacing("  stats uri", with: "  bind 10.0.0.31:1984\n  stats uri"))
        site.syncAll()
        site.cluster.configuration = (try? site.configuration.applying(.removeNode("n3"))) ?? site.configuration
        site.deploy(SyncedSite.template)
        site.syncAll([1])
        #expect(site.binds("stats").sorted() == ["10.0.0.1:1984", "10.0.0.2:1984", "10.0.0.30:1984"])
        #expect(site.logs("front") == Array(Self.ownLogs.prefix(2)))
    }

    @Test(arguments: [[1, 2, 3], [2, 1, 3]])
    func `What only looks like one node's stays shared`(order: [Int]) {
        site.deploy(SyncedSite.template.replacing("@N:5140", with: "1:5140").replacing("n@N", with: "n1"))
        site.syncAll(order)
        #expect(site.logs("front") == ["10.0.0.1:5140 local1"])
        #expect(site.configuration.listener(named: "front")?.tlsPaths == ["/ssl/lb_n1-vip.pem"])
        #expect(site.binds("stats").sorted() == (Self.ownBinds + ["10.0.0.30:1984"]).sorted())
        site.expectSettled()
    }

    @Test
    func `A node with old files does not undo a deployment, unless forced`() {
        func timeout() -> Milliseconds? { site.configuration.listener(named: "api")?.timeouts.server }
        site.syncAll()
        site.deploy(SyncedSite.template.replacing("50s", with: "70s"), to: [1, 2])
        site.syncAll([1, 2])
        let version = site.cluster.version
        let stale = site.sync(3)
        #expect(stale.code == 1 && stale.errors.contains("n1 has synced different ones"), "\(stale.errors)")
        #expect(site.sync(3, "--accept-losses h.cfg").code == 0)
        #expect(site.cluster.version == version && timeout() == 70_000)
        #expect(site.sync(3, "--force h.cfg").code == 0 && timeout() == 50_000)
        #expect(site.sync(1).code == 1 && timeout() == 50_000)
        // A template that goes back to an earlier one is a new deployment.
        site.deploy(SyncedSite.template)
        site.expectSettled()
    }

    @Test
    func `A certificate named after a host name that is not the node's is a loss`() {
        site.files[1]?["/proc/sys/kernel/hostname"] = "infra1.example.org\n"
        site.storedCertificates = ["/ssl/lb_infra1-vip.pem"]
        site.deploy(SyncedSite.template.replacing("n@N", with: "infra@N"))
        let result = site.sync()
        #expect(result.code == 1 && result.errors.contains("lb_infra1-vip.pem contains infra1"))
    }

    @Test
    func `A log target of one node reaches only its proxy, and needs that node and protocol level 4`() throws {
        let create = "lb listener create web bind=*:80 mode=http 'log=journal; 10.0.0.2 node"
        #expect(site.cluster.run("\(create) n9'").errors.contains("there is no node \"n9\""))
        #expect(site.cluster.run("\(create) n2'").code == 0 && site.configuration.level == 4)
        let web = try #require(site.configuration.listener(named: "web"))
        #expect(web.logging(on: "n1").logTargets.map(\.words) == [["journal"]])
        #expect(web.logging(on: "n2").logTargets.map(\.words) == [["journal"], ["10.0.0.2:514"]])
    }

    @Test(arguments: [
        ("/ssl/ctl1/ctl1.pem", "/ssl/{node}/{node}.pem"), ("/ssl/ctl10.pem", "/ssl/ctl10.pem"),
        ("/ssl/myctl1.pem", "/ssl/myctl1.pem"), ("/ssl/a_ctl1", "/ssl/a_{node}"),
    ])
    func `Only a whole name becomes the placeholder`(path: String, expected: String) {
        #expect(TLSPath.generalize(path, node: "ctl1") == expected)
    }
}
