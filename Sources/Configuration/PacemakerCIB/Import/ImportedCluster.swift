public import ClusterModel
import ConfigurationSchema
public import ImportReport
public import ReplicatedState
import XML

/// What a Pacemaker/Corosync cluster's own files say, as a configuration of this product, with a list of what they say
/// beside that.
public struct ImportedCluster: Sendable {
    /// A kind of input.
    ///
    /// The raw value is the `file` of its findings.
    public enum Source: String, Hashable, Sendable {
        /// The CIB.
        case cib = "cib.xml"
        /// corosync.conf.
        case corosync = "corosync.conf"
    }

    /// The configuration; secrets of fence devices are in it, empty where they do not stand in the CIB.
    ///
    /// Nodes have no addresses where no corosync.conf gave them.
    public let configuration: ClusterConfiguration
    /// What is different or missing, in the order of the documents' lines, the CIB first.
    public let findings: [ImportFinding]
    /// The attributes that resource agents have recorded in the CIB.
    public private(set) var agentState: AgentState = AgentState()

    /// The largest CIBs in the field have a few MB, most of it status.
    private static let limits: XMLLimits = XMLLimits(
        longest: 64 << 20,
        deepest: 64,
        mostElements: 2_000_000,
        isStrict: true
    )

    /// Reads a CIB, a corosync.conf, or both.
    ///
    /// - Parameters:
    ///   - cib: The CIB (Pacemaker 1.1 to 3.x).
    ///   - corosync: The corosync.conf (Corosync 1 to 3).
    ///   - replacesHAProxy: Whether haproxy.cfg is imported too, so that no HAProxy resource is needed.
    /// - Throws: What cannot be read at all, and where.
    public init(cib: [UInt8]?, corosync: String?, replacesHAProxy: Bool = false) throws(ImportFailure) {
        var file = CorosyncImport()
        if let corosync { try file.read(corosync) }
        guard let cib else {
            let cluster = file.cluster()
            configuration = cluster.configuration
            cluster.findFaults(&file.findings)
            findings = Self.sorted(file.findings.list)
            return
        }
        let sections: (configuration: XMLElement, status: XMLElement?) = try Self.sections(of: cib)
        var reader = CIBImport(sections.configuration)
        reader.replacesHAProxy = replacesHAProxy
        reader.read(file.members, name: file.name)
        if let status: XMLElement = sections.status { reader.readTransientAttributes(status) }
        agentState = reader.agentState
        reader.draft.findFaults(&reader.findings)
        configuration = reader.draft.configuration
        findings = Self.sorted(reader.findings.list + file.findings.list)
    }

    /// What a document is, going by what is in it; nil for neither.
    public static func source(of text: String) -> ImportedCluster.Source? {
        let start = text.utf8.first { $0 != 0x20 && !(0x09...0x0D).contains($0) }
        if start == UInt8(ascii: "<") { return .cib }
        return CorosyncLine.all(text).contains { $0.opens("totem") || $0.opens("nodelist") } ? .corosync : nil
    }

    private static func sections(of cib: [UInt8]) throws(ImportFailure) -> (XMLElement, XMLElement?) {
        let root: XMLElement
        do throws(XMLError) {
            root = try XMLElement(parsing: cib, limits: limits)
        } catch {
            throw ImportFailure(source: .cib, line: error.line, reason: "invalid XML: \(error.reason)")
        }
        guard root.name == "cib", let configuration = root.child("configuration") else {
            let reason = "not a CIB: expected <cib> with <configuration>, as pcs cluster cib prints it"
            throw ImportFailure(source: .cib, line: root.line, reason: reason)
        }
        return (configuration, root.child("status"))
    }

    private static func sorted(_ findings: [ImportFinding]) -> [ImportFinding] {
        findings.enumerated().sorted { left, right in
            let one = (left.element.file, left.element.lines.first ?? 0, left.offset)
            return one < (right.element.file, right.element.lines.first ?? 0, right.offset)
        }.map(\.element)
    }
}

/// Why a document cannot be imported at all.
public struct ImportFailure: Error, Hashable, Sendable {
    /// Which document.
    public var source: ImportedCluster.Source
    /// Where reading stopped, from 1.
    public var line: Int
    /// What is wrong there.
    public var reason: String

    /// States a failure.
    public init(source: ImportedCluster.Source, line: Int, reason: String) {
        self.source = source
        self.line = line
        self.reason = reason
    }
}

/// A configuration that grows, and where its parts stand in the document that they come from.
struct ImportDraft {
    var configuration: ClusterConfiguration
    private var lines: [ConfigurationPlace.Section: [Int]] = [:]

    init(name: String) { configuration = ClusterConfiguration(name: name, nodes: []) }

    /// Notes the line of what was just added to a part.
    mutating func note(_ section: ConfigurationPlace.Section, _ line: Int) { lines[section, default: []].append(line) }

    /// The line of an element of a part.
    func line(_ section: ConfigurationPlace.Section, _ index: Int?) -> Int {
        let known = lines[section] ?? []
        return index.flatMap { known.indices.contains($0) ? known[$0] : nil } ?? known.first ?? 1
    }

    /// Tells what the configuration would be refused for.
    func findFaults(_ findings: inout ImportFindings) {
        // Machines are named at set-up; a file need not repeat them.
        if configuration.nodes.isEmpty { findings.note(line(.nodes, nil), "nodes", "none are listed") }
        for problem in configuration.validate() {
            if problem.place.section == .nodes, configuration.nodes.isEmpty { continue }
            // That addresses are missing is said once, and nodes are then left out of the file.
            if problem.place.section == .nodes, problem.place.field == "addresses",
                configuration.nodes.contains(where: \.addresses.isEmpty)
            {
                continue
            }
            let line = line(problem.place.section, problem.place.index)
            findings.fault(line, problem.place.label, problem.text, problem.remedy)
        }
    }
}
