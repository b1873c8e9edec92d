import ClusterModel
import ConfigurationSchema
import Primitives

/// A node as corosync.conf has it.
struct CorosyncMember: Hashable {
    /// Its name; nil where only the CIB knows it.
    var name: String?
    /// Its number there, which is its id in the CIB.
    var id: String?
    /// The addresses of its links, in their order; empty where they are host names.
    var addresses: [IPAddress] = []
    /// The line on which it begins.
    var line: Int
}

/// Reads a corosync.conf (Corosync 1 to 3): the cluster's name, its nodes with their addresses, and a list of what
/// else it says.
struct CorosyncImport {
    private(set) var name: String?
    private(set) var members: [CorosyncMember] = []
    var findings = ImportFindings(.corosync)
    private var nameLine = 1
    /// The sections that are open, the outermost first.
    private var path: [String] = []
    /// How many sections are open around one that was told as a whole; nil outside of such.
    private var told: Int?
    /// The `ring0_addr` … of the node that is being read.
    private var links: [Int: (text: String, line: Int)] = [:]
    private var needless: [(name: String, line: Int)] = []
    private var sealing: [(name: String, line: Int)] = []
    private var votes: [(name: String, line: Int)] = []

    /// The deepest nesting; Corosync's own files have three levels.
    private static let deepest = 8

    /// Reads a file.
    mutating func read(_ text: String) throws(ImportFailure) {
        guard text.utf8.count <= CorosyncLine.longest else {
            throw Self.failure(1, "it is longer than \(CorosyncLine.longest) bytes")
        }
        var number = 0
        for line in text.split(omittingEmptySubsequences: false, whereSeparator: CorosyncLine.isEnd) {
            number += 1
            switch CorosyncLine.parse(line) {
            case nil: break
            case .open(let section):
                guard path.count < Self.deepest else { throw Self.failure(number, "sections are nested too deeply") }
                path.append(section)
                open(number)
            case .close:
                if path.isEmpty { throw Self.failure(number, "\"}\" without a matching section") }
                close()
                path.removeLast()
            case .setting(let key, let value): read(key, value, number)
            case .unknown:
                throw Self.failure(number, "neither a section nor a setting; expected NAME { or KEY: VALUE")
            }
        }
        if let section = path.last { throw Self.failure(number, "the section \"\(section)\" is not closed") }
        findings.note(about: sealing, "all traffic between nodes is encrypted, with a key generated at setup")
        findings.note(
            about: votes,
            "half of the nodes continue only after the others are proven off",
            "see docs/guide/quorum.md"
        )
        findings.note(about: needless, "it tunes Corosync's internals and is not needed")
    }

    private static func failure(_ line: Int, _ reason: String) -> ImportFailure {
        ImportFailure(source: .corosync, line: line, reason: reason)
    }

    // MARK: - Sections

    private mutating func open(_ line: Int) {
        if told != nil { return }
        switch path {
        case ["nodelist", "node"]:
            links = [:]
            members.append(CorosyncMember(line: line))
        case ["quorum", "device"]:
            let remedy = "add a witness, which votes but runs no resources: haven node add NAME=ADDRESS --role witness"
            findings.missing(line, "quorum device", "quorum devices are not supported; only nodes vote", remedy)
            told = path.count
        case ["totem"], ["nodelist"], ["quorum"], ["totem", "interface"]: break
        default:
            needless.append(("section \(path.joined(separator: "."))", line))
            told = path.count
        }
    }

    private mutating func close() {
        if told == path.count { told = nil }
        guard path == ["nodelist", "node"], var member = members.popLast() else { return }
        let label = "node \"\(member.name ?? member.id ?? "")\""
        for (_, link) in links.sorted(by: { $0.key < $1.key }) {
            if let address = IPAddress(link.text) {
                member.addresses.append(address)
            } else if member.name == nil, links[0]?.text == link.text {
                member.name = link.text
            }
        }
        // Of some addresses only, links would be joined that do not meet.
        if member.addresses.count != links.count {
            let remedy = "replace it with an address and import again, or pass addresses to haven cluster setup"
            findings.note(member.line, label, "it has a host name instead of an IP address", remedy)
            member.addresses = []
        }
        guard members.count < ConfigurationLimits.nodes else {
            findings.missing(member.line, label, "a cluster has at most \(ConfigurationLimits.nodes) nodes")
            return
        }
        members.append(member)
    }

    // MARK: - Settings

    private mutating func read(_ key: String, _ value: String, _ line: Int) {
        if told != nil { return }
        switch path {
        case ["nodelist", "node"]: readNode(key, value, line)
        case ["totem"]: readTotem(key, value, line)
        case ["quorum"]: readQuorum(key, value, line)
        default: needless.append((key, line))
        }
    }

    private mutating func readNode(_ key: String, _ value: String, _ line: Int) {
        guard let index = members.indices.last else { return }
        switch key {
        case "name": members[index].name = value
        case "nodeid": members[index].id = value
        case "quorum_votes":
            if value == "1" { return }
            let remedy = value == "0" ? "haven node role NODE satellite removes its vote" : ""
            findings.missing(line, "quorum_votes: \(value)", "a node has one vote or none", remedy)
        default:
            // ring0_addr to ring7_addr.
            let number = key.hasPrefix("ring") && key.hasSuffix("_addr") ? Int(key.dropFirst(4).dropLast(5)) : nil
            if let number {
                links[number] = (value, line)
            } else {
                findings.missing(line, key, "this node setting is not supported")
            }
        }
    }

    private mutating func readTotem(_ key: String, _ value: String, _ line: Int) {
        switch key {
        // That of the file's form.
        case "version": break
        case "cluster_name": (name, nameLine) = (value, line)
        case "token":
            let reason =
                "all timers derive from the profile property: a node is declared lost after 0.6 s with lan, 3 s "
                + "with wan"
            findings.missing(line, "token: \(value)", reason, "see docs/guide/failure-detection.md")
        case "secauth", "crypto_cipher", "crypto_hash", "crypto_model", "key", "keyfile":
            sealing.append((key, line))
        default: needless.append((key, line))
        }
    }

    private mutating func readQuorum(_ key: String, _ value: String, _ line: Int) {
        switch key {
        case "provider": break
        case "expected_votes", "two_node", "wait_for_all", "last_man_standing", "last_man_standing_window",
            "auto_tie_breaker", "auto_tie_breaker_node", "allow_downscale":
            votes.append((key, line))
        default: findings.missing(line, key, "this quorum setting is not supported")
        }
    }

    // MARK: - Without a CIB

    /// The nodes alone, as a configuration.
    func cluster() -> ImportDraft {
        var draft = ImportDraft(name: name ?? "cluster")
        draft.note(.name, nameLine)
        for (index, member) in members.enumerated() {
            let node = Node(
                id: NodeID(UInt8(index + 1)),
                name: member.name ?? "node\(member.id ?? "\(index + 1)")",
                addresses: member.addresses
            )
            draft.configuration.nodes.append(node)
            draft.note(.nodes, member.line)
        }
        return draft
    }
}
