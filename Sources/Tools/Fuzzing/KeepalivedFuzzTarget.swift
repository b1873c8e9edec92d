import Bytes
import ClusterModel
import ConfigurationSchema
import ImportReport
import KeepalivedConfig
import Primitives

/// Imports arbitrary bytes as the keepalived.conf of one or more nodes, separated by form feeds.
enum KeepalivedFuzzTarget {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        let texts: [String] = bytes.split(separator: 0x0C).map { String(decoding: $0, as: UTF8.self) }
        let files: [KeepalivedFile] = texts.enumerated().map { KeepalivedFile(name: "f\($0)", text: $1) }
        for file in files { _ = KeepalivedFile.recognizes(file.text) }
        try check(files)
        try check(files.enumerated().map { KeepalivedFile(name: $1.name, text: $1.text, node: "n\($0)") })
    }

    private static func check(_ files: [KeepalivedFile]) throws(BrokenPromise) {
        let includes: KeepalivedIncludes = { pattern, _, _ in files.filter { $0.name == pattern } }
        guard let result: ImportedVirtualIPs = try? ImportedVirtualIPs(files: files, includes: includes) else { return }
        for finding in result.findings {
            let count: Int = files.first { $0.name == finding.file }.map { TextLines.split($0.text).count } ?? 0
            let isInFile: Bool = !finding.lines.isEmpty && finding.lines.allSatisfy { $0 >= 1 && $0 <= count }
            try BrokenPromise.unless(isInFile, "no such line: \(finding.reportLine)")
            try BrokenPromise.unless(
                !finding.reportLine.utf8.contains { $0 < 0x20 },
                "a control character in a finding"
            )
        }
        if result.findings.contains(where: { $0.kind == .fault }) { return }
        var configuration: ClusterConfiguration = ClusterConfiguration(name: "fuzz", nodes: [])
        configuration.nodes = Set(result.locations.map(\.node)).map { Node(id: NodeID(1), name: $0, addresses: []) }
        configuration.resources = result.resources
        configuration.groups = result.groups
        configuration.locations = result.locations
        (configuration.checks, configuration.notifyScripts) = (result.checks, result.notifyScripts)
        let problems: [ConfigurationProblem] = configuration.validate().filter { $0.place.section != .nodes }
        try BrokenPromise.unless(problems.isEmpty, "the report does not mention \(problems)")
    }
}
