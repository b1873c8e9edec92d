import ClusterModel
import ImportReport
import KeepalivedConfig
import Placement
import Primitives
import Testing

/// Priorities and preemption, judged by where the scheduler puts the addresses.
@Suite
struct ElectionTests {
    private static let three = "10.0.0.30\n10.0.0.31\n10.0.0.32"

    /// The nodes of all resources, if they now run on `current`.
    private func placed(_ result: ImportedVirtualIPs, from current: UInt8?) -> Set<UInt8?> {
        var configuration = cluster("n1", "n2", "n3")
        (configuration.resources, configuration.groups) = (result.resources, result.groups)
        configuration.locations = result.locations
        #expect(configuration.validate().isEmpty)
        var input = PlacementInput(configuration: configuration, nodes: [:])
        for node in configuration.nodes { input.nodes[node.id] = .available }
        for resource in result.resources {
            input.current[resource.name] = current.map { CurrentPlace(node: NodeID($0), active: true) }
        }
        let plan = PlacementPlan(for: input)
        return Set(result.resources.map { plan.decision(for: $0.name)?.node?.rawValue })
    }

    private func imported(_ settings: [String], _ address: String = three) throws -> ImportedVirtualIPs {
        let texts = settings.map { instance($0, address: address) }
        return try nodes(texts[0], texts[1], texts[2])
    }

    @Test(arguments: ["10.0.0.30", three])
    func `The highest priority takes the addresses back, even by a difference of one`(address: String) throws {
        let result = try imported(["priority 100", "priority 101", "priority 99"], address)
        #expect(result.scores == ["n1=10000", "n2=10100", "n3=9900"] && result.listed(.missing).isEmpty)
        #expect(placed(result, from: nil) == [2] && placed(result, from: 1) == [2])
    }

    @Test(arguments: ["10.0.0.30", three])
    func `With nopreempt the priority decides only where the addresses start`(address: String) throws {
        let result = try imported(
            ["priority 1\nnopreempt", "priority 254\nnopreempt", "priority 2\nnopreempt"],
            address
        )
        #expect(placed(result, from: nil) == [2] && placed(result, from: 1) == [1])
    }

    @Test
    func `Equal priorities move nothing`() throws {
        #expect(placed(try imported(["priority 150", "priority 150", ""]), from: 2) == [2])
        let same = try ImportedVirtualIPs(files: ["a", "b", "c"].map { KeepalivedFile(name: $0, text: instance()) })
        #expect(same.locations.isEmpty && same.listed(.missing).isEmpty && placed(same, from: 3) == [3])
    }

    @Test
    func `Preemption follows the nodes that can preempt`() throws {
        let onlyBest = try imported(["priority 150\nnopreempt", "preempt_delay 5", ""])
        #expect(placed(onlyBest, from: 2) == [2] && onlyBest.listed(.missing).isEmpty)
        let master = try imported(["state MASTER\nnopreempt", "", ""])
        #expect(master.scores[0] == "n1=25500" && placed(master, from: 2) == [1])
        #expect(master.listed(.warning) == ["4 nopreempt"])
        let mixed = try imported(["priority 150\npreempt_delay 30", "priority 120\nnopreempt", ""])
        #expect(mixed.listed(.missing) == ["4 preempt_delay", "1 preemption of VI"])
    }

    @Test
    func `Instances are matched by address, and a node without one never gets it`() throws {
        let other = instance(name: "VI", address: "10.0.9.9")
        let result = try nodes(instance("priority 90"), instance(name: "RENAMED") + other, other)
        #expect(result.resources.map(\.name) == ["VI", "VI-2"])
        #expect(result.scores == ["n1=9000", "n2=10000", "n3=-INFINITY", "n1=-INFINITY"])
    }

    @Test
    func `A file is tied to its node by source address, path or router_id`() throws {
        let files = [
            KeepalivedFile(name: "a.conf", text: instance("priority 3\nunicast_src_ip 10.0.0.13")),
            KeepalivedFile(name: "copy/keepalived-ctl10.conf", text: instance("priority 2")),
            KeepalivedFile(name: "c.conf", text: "global_defs { router_id ctl1 }\n" + instance("priority 1")),
        ]
        let result = try ImportedVirtualIPs(files: files, existing: cluster("ctl1.example.org", "ctl10", "ctl3"))
        #expect(result.scores == ["ctl3=300", "ctl10=200", "ctl1.example.org=100"])
    }

    @Test
    func `A router_id that all files share names no node, and no ranking is guessed`() throws {
        let files = [150, 100].map {
            KeepalivedFile(name: "f\($0)", text: "global_defs { router_id LVS_DEVEL }\n" + instance("priority \($0)"))
        }
        let result = try ImportedVirtualIPs(files: files)
        #expect(
            result.locations.isEmpty && result.listed(.missing) == ["4 priority 150 of VI", "4 priority 100 of VI"]
        )
        #expect(result.listed(.warning).isEmpty)
        #expect(try ImportedVirtualIPs(files: [files[0]]).locations.isEmpty)
    }

    @Test
    func `A file with conditional lines is read for every node`() throws {
        let text = "@a $P=150\n@^a $P=90\n" + instance("priority $P\n@b unicast_src_ip 10.0.0.12")
        #expect(try single(text).scores == ["a=15000", "b=9000"])
        let file = KeepalivedFile(name: "f", text: text)
        #expect(try ImportedVirtualIPs(files: [file, file]).scores == ["a=15000", "b=9000"])
        let known = try ImportedVirtualIPs(files: [file], existing: cluster("a.example.org", "b", "c"))
        #expect(known.scores == ["a.example.org=15000", "b=9000", "c=9000"])
        let named = try ImportedVirtualIPs(files: [KeepalivedFile(name: "f", text: text, node: "x", configID: "a")])
        #expect(named.scores == ["x=15000"] && named.listed(.missing) == ["2 conditional line", "6 conditional line"])
        #expect(named.report.contains("pass every node's keepalived.conf"))
    }
}
