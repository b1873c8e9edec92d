import ClusterConfig
import ClusterModel
import Primitives
import ReplicatedState
import Testing

@testable import HavenCommands

/// Nodes after a takeover, whose keepalived.conf can be edited and reloaded.
private struct VRRPSite {
    let loaded: ClusterConfiguration
    var configuration: ClusterConfiguration
    var records: [NodeName: KeepalivedRecord] = [:]

    private static let path: String = "/etc/keepalived/keepalived.conf"

    /// `@P` stands for 103 on n1, 102 on n2 and so on.
    static func file(_ addresses: [Int] = [30], _ settings: String = "", name: String = "VI") -> String {
        "vrrp_instance \(name) {\ninterface eth0\npriority @P\n\(settings)\nvirtual_ipaddress {\n"
            + addresses.map { "192.0.2.\($0)/24\n" }.joined() + "}\n}\n"
    }

    static func tracking(_ command: String, _ addresses: [Int] = [30]) -> String {
        "vrrp_script c {\nscript \"\(command)\"\n}\n" + file(addresses, "track_script {\nc\n}")
    }

    init(_ text: String = file(), nodes: Int = 2) throws {
        let names: [NodeName] = (1...nodes).map { "n\($0)" }
        let surveys: [NodeName: NodeSurvey] = names.reduce(into: [:]) {
            $0[$1] = NodeSurvey(keepalivedInput: Self.path, files: Self.files(text, on: $1))
        }
        let imported: SiteImport = try SiteImport(surveys, local: "n1") { _ in nil }
        configuration = imported.configuration
        (configuration.name, configuration.nodes) = ("site", CommandLineHarness(nodes: names).configuration.nodes)
        loaded = configuration
        for name in names { records[name] = try imported.keepalivedRecord(for: name, haproxy: nil) }
    }

    var addresses: [String] { configuration.resources.compactMap(\.virtualAddress).map(\.description) }
    var scores: [String] {
        configuration.locations.map { "\($0.group ?? $0.resource) \($0.node) \($0.score)" }.sorted()
    }

    var undoLosses: [String] {
        FormerFiles.losses(records.mapValues { FormerFiles(keepalived: $0) }, loaded: loaded, current: configuration)
            .map(\.line)
    }

    /// Returns the losses, with which nothing changes.
    @discardableResult
    mutating func reload(_ text: String, on nodes: NodeName...) throws -> [String] {
        for node in nodes {
            let record: KeepalivedRecord = try #require(records[node])
            let host: HostAccess = HostAccess(files: Self.files(text, on: node), directories: [:])
            let files: KeepalivedFiles = try record.applied.read(on: host, node: node)
            let (result, losses) = try record.change(from: record.applied, to: files).applied(to: configuration)
            if !losses.isEmpty { return losses }
            configuration = try configuration.applying(.replaceAll(result))
            records[node]?.applied = files
        }
        return []
    }

    /// Returns the nodes that the rules prefer.
    mutating func set(_ state: StoppedNodes.UnitState, on node: NodeName) throws -> [NodeName] {
        var nodes: StoppedNodes = StoppedNodes(configuration)
        nodes.record(state, on: node, peers: records.keys.sorted())
        let result = try nodes.applied(to: nodes.plain, addresses: loaded.virtualAddresses, moved: Score(0))
        configuration = try configuration.applying(.replaceAll(result))
        return configuration.nodes.filter { node in
            (configuration.locationRules ?? []).contains { $0.rule.matches(node.attributes ?? [:]) }
        }.map(\.name)
    }

    private static func files(_ text: String, on node: NodeName) -> [String: [UInt8]] {
        [path: Array(text.replacing("@P", with: "\(104 - (Int(node.dropFirst()) ?? 0))").utf8)]
    }
}

@Suite
struct KeepalivedUnitTests {
    @Test
    func `A stop prefers the other nodes, and the last one that stopped stays preferred`() throws {
        var site = try VRRPSite(nodes: 3)
        #expect(try site.set(.stopped, on: "n1") == ["n2", "n3"])
        #expect(site.undoLosses == [])
        #expect(try site.set(.stopped, on: "n3") == ["n2"])
        for node in ["n2", "n1", "n2"] { #expect(try site.set(.stopped, on: node) == ["n2"]) }
        #expect(try site.set(.running, on: "n3") == ["n3"])
        #expect(try site.set(.running, on: "n1") == ["n1", "n3"])
        #expect(try site.set(.running, on: "n2") == [] && site.configuration == site.loaded)
    }

    @Test
    func `The preference outweighs nopreempt, and ends when the package is gone everywhere`() throws {
        var site = try VRRPSite(VRRPSite.file([30, 31], "nopreempt"))
        _ = try site.set(.stopped, on: "n1")
        #expect(site.configuration.locationRules?.map(\.score) == [Score(2 * 30_000 + 10_300 + 1)])
        #expect(try site.set(.removed, on: "n1") == ["n2"])
        _ = try site.set(.stopped, on: "n2")
        #expect(try site.set(.removed, on: "n1") == [] && site.configuration == site.loaded)
    }

    @Test
    func `An added address joins the running one, which keeps its name, priorities and check`() throws {
        var site = try VRRPSite(VRRPSite.tracking("/bin/ok"))
        try site.reload(VRRPSite.tracking("/bin/ok", [30, 31]), on: "n2")
        let first = site.configuration
        try site.reload(VRRPSite.tracking("/bin/ok", [30, 31]), on: "n1")
        #expect(site.configuration == first && first.resources.first == site.loaded.resources.first)
        #expect(first.groups?.map(\.resources) == [["VI", "VI-192.0.2.31"]] && first.groups?.first?.ordered == false)
        #expect(site.scores == ["VI-2 n1 10300", "VI-2 n2 10200"] && first.checks?.map(\.resources) == [["VI-2"]])
        #expect(site.undoLosses == [])
        try site.reload(VRRPSite.tracking("/bin/ok"), on: "n1", "n2")
        #expect(ConfigurationDifference.between(site.loaded, site.configuration) == [])
    }

    @Test(arguments: [([30], [40]), ([30, 31, 32], [31, 32]), ([30, 31], [40, 41]), ([30, 31], [31])])
    func `Replaced and removed addresses leave the priorities`(before: [Int], after: [Int]) throws {
        var site = try VRRPSite(VRRPSite.tracking("/bin/ok", before))
        #expect(try site.reload(VRRPSite.tracking("/bin/ok", after), on: "n1", "n2") == [])
        #expect(site.addresses == after.map { "192.0.2.\($0)" })
        let targets = site.configuration.placementTargets(of: site.configuration.virtualAddresses)
        #expect(site.scores == targets.flatMap { ["\($0) n1 10300", "\($0) n2 10200"] } && targets.count == 1)
        #expect(site.configuration.checks?.map(\.resources) == [targets])
    }

    @Test
    func `A priority changes for its node alone, also from a tie`() throws {
        var site = try VRRPSite(VRRPSite.file().replacing("@P", with: "100"))
        try site.reload(VRRPSite.file().replacing("@P", with: "90"), on: "n1")
        #expect(site.scores == ["VI n1 9000", "VI n2 10000"])
    }

    @Test
    func `One node's interface is not imposed on the others`() throws {
        var site = try VRRPSite()
        try site.reload(VRRPSite.file().replacing("eth0", with: "ens3"), on: "n2")
        #expect(site.configuration.resources.map(\.virtualIP?.interface) == [nil])
    }

    @Test
    func `An instance runs on the nodes whose file has it`() throws {
        var site = try VRRPSite()
        let both = VRRPSite.file() + VRRPSite.file([40], name: "W")
        try site.reload(both, on: "n2")
        #expect(site.scores.suffix(2) == ["W n1 -INFINITY", "W n2 10200"])
        try site.reload(both, on: "n1")
        try site.reload(VRRPSite.file(), on: "n2")
        #expect(site.scores.suffix(2) == ["W n1 10300", "W n2 -INFINITY"])
        try site.reload(VRRPSite.file(), on: "n1")
        #expect(site.configuration == site.loaded)
    }

    @Test
    func `Scripts and mail follow the file, and changes made in Haven stay`() throws {
        var site = try VRRPSite()
        site.configuration.locations[0].score = Score(7)
        let mail = "global_defs {\nsmtp_server relay\nsmtp_alert\nnotification_email {\na@example.org\n}\n}\n"
        try site.reload(mail + VRRPSite.tracking("/bin/ok"), on: "n1", "n2")
        try site.reload(mail.replacing("a@", with: "b@") + VRRPSite.tracking("/bin/new"), on: "n2", "n1")
        #expect(site.configuration.checks?.map(\.command) == [["/bin/new"]])
        #expect(site.configuration.alerts?.flatMap(\.recipients).map(\.value) == ["b@example.org"])
        #expect(site.undoLosses == ["Haven: not carried over: ~ location location-VI-n1: score 10300 -> 7"])
        try site.reload(VRRPSite.file(), on: "n1")
        #expect(site.configuration.checks == nil && site.configuration.alerts == nil)
    }

    @Test
    func `What a reload cannot apply is named`() throws {
        var site = try VRRPSite(VRRPSite.tracking("/bin/ok", [30, 31]))
        try site.reload(VRRPSite.tracking("/bin/ok 1", [30, 31]), on: "n1")
        #expect(
            try site.reload(VRRPSite.tracking("/bin/ok 2", [30, 31]), on: "n2").joined().contains("another version")
        )
        #expect(try site.reload(VRRPSite.file([30, 31], "use_vmac"), on: "n2").joined().contains("use_vmac"))
        #expect(try site.reload(String(VRRPSite.file().dropLast(2)), on: "n2").joined().contains("not closed"))
        let split = VRRPSite.file([30]) + VRRPSite.file([31], name: "W")
        #expect(try site.reload(split, on: "n2").joined().contains("move between instances"))
        #expect(throws: CommandFailure.self) { try site.reload("", on: "n2") }
    }
}
