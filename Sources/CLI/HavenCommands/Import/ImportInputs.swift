import ClusterConfig
import HAProxyConfig
import ImportReport
import KeepalivedConfig
import PacemakerCIB
import Primitives

/// The arguments of `haven import`, read and sorted by their content.
struct ImportInputs {
    typealias Document = (file: String, text: String)

    private(set) var cib: Document?
    private(set) var corosync: Document?
    private(set) var haproxy: [HAProxyFile] = []
    /// The node of each of `haproxy`; nil for a file of all nodes.
    private var haproxyOwners: [NodeName?] = []
    /// The directories without a `*.cfg` file, and the files without a byte.
    private(set) var empty: [String] = []
    private(set) var keepalived: [KeepalivedFile] = []
    private(set) var findings: [ImportFinding] = []
    /// The files that have only comments.
    private var blank: [String] = []
    private let host: HostAccess

    init(_ arguments: [String], host: HostAccess) throws(CommandFailure) {
        self.host = host
        for argument in arguments {
            defer { haproxyOwners += repeatElement(nil, count: haproxy.count - haproxyOwners.count) }
            if argument != "-", let names: [String] = host.entries(argument) {
                try read(directory: argument, names)
            } else if !host.isFile(argument), let equals: String.Index = argument.firstIndex(of: "="),
                !argument[..<equals].contains("/")
            {
                try read(String(argument[equals...].dropFirst()), ofNode: argument[..<equals])
            } else {
                try read(argument)
            }
        }
        var seen: Set<String> = []
        findings += haproxy.filter { seen.insert($0.name).inserted }.flatMap(Self.unitlessTimes)
        // HAProxy accepts empty files and directories beside its main file.
        if haproxy.isEmpty, let file: String = blank.first {
            let isDirectory: Bool = file != "-" && host.entries(file) != nil
            throw isDirectory ? Self.unrecognized(file) : Self.empty(file)
        }
    }

    /// The nodes that have HAProxy files of their own, in the order of the arguments.
    var haproxyNodes: [NodeName] {
        var seen: Set<NodeName> = []
        return haproxyOwners.compactMap(\.self).filter { seen.insert($0).inserted }
    }

    /// A node's own HAProxy files and those of all nodes, in the order of the arguments.
    func haproxyFiles(of node: NodeName) -> [HAProxyFile] {
        zip(haproxy, haproxyOwners).filter { $1 == nil || $1 == node }.map(\.0)
    }

    private static func unitlessTimes(in file: HAProxyFile) -> [ImportFinding] {
        var lines: [String: [Int]] = [:]
        for (number, setting) in zip(1..., InputText(Array(file.text.utf8)).settings) {
            for text in UnitlessTimes.warnings(in: setting) { lines[text, default: []].append(number) }
        }
        return lines.sorted { $0.key < $1.key }.map {
            ImportFinding(kind: .warning, file: file.name, lines: $1, element: "a time", reason: $0)
        }
    }

    private static func empty(_ file: String) -> CommandFailure {
        CommandFailure(.failed, "\(file): the file is empty, or has only comments")
    }

    private static func unrecognized(_ file: String) -> CommandFailure {
        let remedy: String = "a CIB is the output of pcs cluster cib, and a directory is read for its *.cfg files"
        return CommandFailure(.failed, "\(file): not a haproxy.cfg, keepalived.conf, CIB or corosync.conf; \(remedy)")
    }

    private mutating func read(_ file: String) throws(CommandFailure) {
        let input: InputText = InputText(try host.read(file))
        if let source: ImportedCluster.Source = ImportedCluster.source(of: input.text) {
            if let problem: String = input.problem { throw CommandFailure(.failed, "\(file): \(problem)") }
            guard (source == .cib ? cib : corosync) == nil else {
                let remedy: String = "specify at most one CIB and one corosync.conf"
                throw CommandFailure(.usage, "\(file): a second file of the same kind; \(remedy)")
            }
            if source == .cib { cib = (file, input.text) } else { corosync = (file, input.text) }
        } else if HAProxyFile.recognizes(input.text) {
            haproxy.append(HAProxyFile(name: file, text: checked(input, file)))
        } else if KeepalivedFile.recognizes(input.text) {
            keepalived.append(KeepalivedFile(name: file, text: checked(input, file)))
        } else if input.settings.allSatisfy(\.isEmpty) {
            blank.append(file)
            if input.text.isEmpty { empty.append(file) }
        } else {
            throw Self.unrecognized(file)
        }
    }

    /// Reads what `haproxy -f DIRECTORY` does: the visible `*.cfg` files, in the order of their names.
    private mutating func read(directory: String, _ names: [String]) throws(CommandFailure) {
        let paths: [String] = names.filter { $0.hasSuffix(".cfg") && !$0.hasPrefix(".") }.sorted()
            .map { directory + (directory.hasSuffix("/") ? "" : "/") + $0 }.filter(host.isFile)
        if paths.isEmpty {
            blank.append(directory)
            empty.append(directory)
            findings.append(
                ImportFinding(
                    kind: .warning,
                    file: directory,
                    lines: [1],
                    element: "directory",
                    reason: "it has no *.cfg file"
                )
            )
        }
        for path in paths {
            haproxy.append(HAProxyFile(name: path, text: checked(InputText(try host.read(path)), path)))
            if haproxy.last?.text.isEmpty == true { empty.append(path) }
        }
    }

    /// Reads `NODE=FILE` or `NODE@ID=FILE`.
    private mutating func read(_ file: String, ofNode prefix: Substring) throws(CommandFailure) {
        let parts: [String] = prefix.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false).map(
            String.init
        )
        if let violation: String = NameRule.violation(parts[0]) {
            throw CommandFailure(.usage, "\(prefix)=\(file): \(violation); expected NODE=FILE")
        }
        defer { haproxyOwners += repeatElement(Optional(parts[0]), count: haproxy.count - haproxyOwners.count) }
        if file != "-", let names: [String] = host.entries(file) { return try read(directory: file, names) }
        // Standard input can be read only once, but may serve several nodes.
        var text: String? = keepalived.first { $0.name == file }?.text ?? haproxy.first { $0.name == file }?.text
        if text == nil { text = checked(InputText(try host.read(file)), file) }
        if text?.allSatisfy(\.isWhitespace) == true { throw Self.empty(file) }
        if let text, HAProxyFile.recognizes(text) { return haproxy.append(HAProxyFile(name: file, text: text)) }
        guard let text, KeepalivedFile.recognizes(text) else {
            let remedy: String = "pass other files without \(prefix)="
            throw CommandFailure(.usage, "\(file): not a keepalived.conf or haproxy.cfg; \(remedy)")
        }
        if keepalived.contains(where: { $0.node == parts[0] }) {
            throw CommandFailure(.usage, "\(prefix)=\(file): node \(parts[0]) has a file already; name each node once")
        }
        keepalived.append(KeepalivedFile(name: file, text: text, node: parts[0], configID: parts.dropFirst().first))
    }

    /// The text, after reporting the settings with replaced bytes or no-break spaces.
    private mutating func checked(_ input: InputText, _ file: String) -> String {
        // Both characters that are looked for take several bytes.
        if input.text.utf8.allSatisfy({ $0 < 0x80 }) { return input.text }
        let spaced: [Int] = zip(1..., input.settings).filter { $1.unicodeScalars.contains("\u{A0}") }.map(\.0)
        if !spaced.isEmpty {
            findings.append(
                ImportFinding(
                    kind: .warning,
                    file: file,
                    lines: spaced,
                    element: "a no-break space",
                    reason: "it does not separate arguments",
                    remedy: "replace it with an ordinary space, unless it is part of a value"
                )
            )
        }
        if input.problem == nil { return input.text }
        let lines: [Int] = zip(1..., input.settings).filter { $1.unicodeScalars.contains("\u{FFFD}") }.map(\.0)
        if !lines.isEmpty {
            findings.append(
                ImportFinding(
                    kind: .missing,
                    file: file,
                    lines: lines,
                    element: "bytes that are not UTF-8",
                    reason: "they are replaced",
                    remedy: "convert the file with iconv, and import again"
                )
            )
        }
        return input.text
    }
}
