import ArgumentParser
import CIBReplay
import Foundation
import RandomClusters
import XML

/// Pacemaker's own simulator, asked about one cluster at a time.
struct Simulator: Sendable {
    static let program = "/usr/sbin/crm_simulate"
    static var isInstalled: Bool { FileManager.default.isExecutableFile(atPath: program) }

    /// Where it reads and writes.
    let folder: URL

    /// Makes a folder of its own, which `remove` takes away again.
    init() throws {
        guard Self.isInstalled else {
            throw ValidationError(
                "\(Self.program) is missing: apt-get install --no-install-recommends pacemaker-cli-utils"
            )
        }
        folder = FileManager.default.temporaryDirectory.appending(path: "haven-oracle-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    }

    func remove() { try? FileManager.default.removeItem(at: folder) }

    /// Lets it decide and, unless that takes too long, carry that out.
    ///
    /// - Returns: What it printed; nil if it failed, as it does where its own steps wait for each other. It goes
    ///   through a file: a pipe could be held open by its neighbours.
    func run(_ cib: String, isCarriedOut: Bool = true, graph: URL? = nil) throws -> Data? {
        let name = UUID().uuidString
        let (input, output) = (folder.appending(path: name + ".xml"), folder.appending(path: name + ".out"))
        defer { for file in [input, output] { try? FileManager.default.removeItem(at: file) } }
        try Data(cib.utf8).write(to: input)
        try Data().write(to: output)
        let process = Process()
        process.executableURL = URL(filePath: Self.program)
        process.arguments = [isCarriedOut ? "--simulate" : "--run", "--xml-file", input.path, "--output-as=xml"]
        if let graph { process.arguments? += ["--save-graph", graph.path] }
        process.environment = [
            "CIB_shadow_dir": folder.path, "PCMK_schema_directory": "/usr/share/pacemaker", "LC_ALL": "C",
        ]
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = try FileHandle(forWritingTo: output)
        process.standardError = FileHandle.nullDevice
        try process.run()
        process.waitUntilExit()
        guard process.terminationReason == .exit, process.terminationStatus == 0 else { return nil }
        return try Data(contentsOf: output)
    }

    /// What it makes of a cluster; nil if it failed.
    func decide(_ cluster: RandomCluster) throws -> ClusterOutcome? {
        try run(cluster.cib).map { try outcome(in: $0, of: cluster) }
    }

    /// The same with its transition graph.
    func transition(_ cluster: RandomCluster) throws -> (outcome: ClusterOutcome, graph: TransitionGraph)? {
        try plan(cluster.cib).map { (try outcome(in: $0.output, of: cluster), $0.graph) }
    }

    /// What it prints for a CIB, and its transition graph; nil if it failed.
    func plan(_ cib: String) throws -> (output: Data, graph: TransitionGraph)? {
        let file: URL = folder.appending(path: UUID().uuidString + ".graph")
        defer { try? FileManager.default.removeItem(at: file) }
        return try run(cib, graph: file).map { ($0, try TransitionGraph(Array(Data(contentsOf: file)))) }
    }

    private func outcome(in output: Data, of cluster: RandomCluster) throws -> ClusterOutcome {
        let limits = XMLLimits(longest: 16 << 20, deepest: 64, mostElements: 1_000_000, isStrict: false)
        let result = try XMLElement(parsing: Array(output), limits: limits)
        let fences = (result.child("actions")?.children("node_action") ?? []).filter {
            $0.attributes["task"]?.hasPrefix("Fence") ?? false
        }
        var places: [(name: String, node: String, isPromoted: Bool)] = []
        var open = [result.child("revised_cluster_status")?.child("resources")].compactMap(\.self)
        while let element = open.popLast() {
            open += element.children
            guard element.name == "resource" else { continue }
            for node in element.children("node") {
                places.append(
                    (
                        name: element.attributes["id"] ?? "", node: node.attributes["name"] ?? "",
                        isPromoted: element.attributes["role"] == "Promoted"
                    )
                )
            }
        }
        return ClusterOutcome(places: places, fenced: fences.compactMap { $0.attributes["node"] }, in: cluster)
    }
}
