import ImportReport

/// The scripts, processes, files and BFD sessions that a node's instances can track.
struct Trackers {
    /// The block that defines a tracker, and the block that refers to it.
    private static let kinds: [String: String] = [
        "vrrp_script": "track_script", "vrrp_track_process": "track_process", "track_file": "track_file",
        "vrrp_track_file": "track_file", "bfd_instance": "track_bfd",
    ]

    static let replacement: String = "a virtual IP leaves a node on which Haven's proxy does not serve it"
    private static let remedy: String = "add a command that tests this with haven node check create"

    /// By referring keyword and name.
    private var definitions: [[String]: (block: Statement, checksHAProxy: Bool)] = [:]
    private var used: Set<[String]> = []

    /// Returns whether the block defines a tracker.
    mutating func define(_ block: Statement, _ report: inout Report) -> Bool {
        guard let kind: String = Self.kinds[block.keyword] else { return false }
        let key: [String] = [kind, block.arguments.first ?? ""]
        if definitions[key] == nil {
            definitions[key] = (block, Self.checksHAProxy(block))
        } else {
            report.add(.warning, block.origin, block.label(arguments: 1), "the name is already defined")
        }
        return true
    }

    /// Reports the entries of a `track_…` block, except for scripts.
    ///
    /// - Parameters:
    ///   - block: The block.
    ///   - interfaces: The interfaces of the addresses that it applies to.
    ///   - report: Receives the findings.
    /// - Returns: The scripts.
    mutating func track(_ block: Statement, interfaces: Set<String>, _ report: inout Report) -> [TrackedScript] {
        var scripts: [TrackedScript] = []
        for entry in block.children {
            let element: String = "\(block.keyword) \(entry.keyword)"
            let isReversed: Bool = entry.arguments.contains("reverse")
            if block.keyword == "track_interface" {
                if interfaces.contains(entry.keyword), !isReversed {
                    report.add(.note, entry.origin, element, "a virtual IP leaves an interface that loses its carrier")
                } else {
                    let reason: String = "a virtual IP follows only the carrier of its own interface"
                    let remedy: String = "add a clone of ocf:heartbeat:ethmonitor and a location rule on its attribute"
                    report.add(.missing, entry.origin, element, reason, remedy)
                }
                continue
            }
            let key: [String] = [block.keyword, entry.keyword]
            used.insert(key)
            if block.keyword == "track_script", let definition: Statement = definitions[key]?.block {
                scripts.append(TrackedScript(entry: entry, definition: definition))
                continue
            }
            switch definitions[key]?.checksHAProxy {
            case nil:
                let reason: String = "no such check is defined"
                report.add(.warning, entry.origin, element, reason, "check whether an included file is missing")
            case true? where !isReversed:
                report.omitsHAProxyCheck = true
                report.add(.note, entry.origin, element, Self.replacement)
            default: report.add(.missing, entry.origin, element, "the virtual IP does not depend on it", Self.remedy)
            }
        }
        return scripts
    }

    /// Reports the definitions, once all references are known.
    func finish(_ report: inout Report) {
        for (key, definition) in definitions {
            let (origin, label): (Origin, String) = (definition.block.origin, definition.block.label(arguments: 1))
            if !used.contains(key) {
                report.add(.note, origin, label, "no instance tracks it")
            } else if definition.checksHAProxy {
                report.add(.note, origin, label, "it checks HAProxy; \(Self.replacement)")
            } else if definition.block.keyword != "vrrp_script" {
                report.add(.missing, origin, label, "Haven does not run this check")
            }
        }
    }

    /// Whether the block tracks the HAProxy process.
    private static func checksHAProxy(_ block: Statement) -> Bool {
        if block.children.contains(where: { $0.keyword == "weight" && $0.arguments.contains("reverse") }) {
            return false
        }
        let process: String? = block.children.last { $0.keyword == "process" }?.arguments.first
        return process?.split(separator: "/").last?.firstRange(of: "haproxy") != nil
    }
}
