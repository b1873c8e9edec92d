import Bytes
import ClusterConfig
import ClusterModel
import Cryptography
import HAProxyConfig
import ImportReport
import KeepalivedConfig
import Primitives
import RuleLanguage

/// The arguments of `haven lb sync`, read once and converted.
struct SyncFiles {
    private(set) var imported: CombinedImport
    /// The directories without a `*.cfg` file, and the files without a byte.
    let empty: [String]
    private let environment: [String: String]

    init(_ paths: [String], host: HostAccess, target: ImportTarget = ImportTarget()) throws(CommandFailure) {
        let inputs: ImportInputs = try ImportInputs(paths, host: host)
        if let other: String = inputs.cib?.file ?? inputs.corosync?.file ?? inputs.keepalived.first?.name {
            throw CommandFailure(.usage, "\(other): not a haproxy.cfg; convert it with haven import")
        }
        imported = try CombinedImport(inputs, files: ReferencedFiles(host: host, root: nil), target: target)
        (empty, environment) = (inputs.empty, host.environment)
    }

    /// Whether the cluster has these files as a former release imported them.
    func matchFormerRelease(_ current: ClusterConfiguration, on node: NodeName, _ host: HostAccess) -> Bool {
        [5, 6].contains { match(current, at: $0, on: node, host) }
    }

    private func match(_ current: ClusterConfiguration, at level: UInt8, on node: NodeName, _ host: HostAccess) -> Bool
    {
        var target: ImportTarget = ImportTarget(current)
        target.protocolLevel = level
        let referenced: ReferencedFiles = ReferencedFiles(host: host, root: nil)
        guard let older: CombinedImport = try? CombinedImport(imported.inputs, files: referenced, target: target) else {
            return false
        }
        var files: SyncFiles = self
        files.imported = older
        guard var source: SyncSource = try? files.source(on: node, host, current: current) else { return false }
        if level < 6 { source.configuration.reduceToLevel5() }
        return (try? SyncPlan(source, author: node, current: current, version: 0))?.changesSharedSettings == false
    }

    /// The findings, without those that ask for the inputs of a whole import.
    var findings: [ImportFinding] { imported.findings.filter { !$0.asksForMoreInput } }

    /// The files whose last line has no line end.
    var signsOfTruncation: [String] {
        imported.inputs.haproxy.filter { !$0.text.isEmpty && $0.text.utf8.last != 0x0A }
            .map { "\($0.name): its last line has no line end, so it may be truncated" }
    }

    /// What else `haproxy -c` would refuse.
    ///
    /// The names in `inUse` need not resolve, so that a failing name service blocks no other change. Unless
    /// `requiresFiles` is set, a missing map, list or error page is left to the import, which reports it as a loss.
    func errors(on host: HostAccess, inUse: Set<String>, requiresFiles: Bool) -> [String] {
        let nodes: [NodeName] = imported.inputs.haproxyNodes
        let invalid: [ImportFinding] = (nodes.isEmpty ? [""] : nodes).flatMap { node in
            let own: [HAProxyFile] = imported.inputs.haproxyFiles(of: node)
            return SyntaxCheck.errors(in: own, environment: host.environment) { requirement in
                switch requirement {
                case .hostName(let name): inUse.contains(name.lowercased()) || host.resolve(name) != nil
                case .file(let path):
                    !requiresFiles || path == "/dev/null" || host.isFile(path)
                        || ReferencedFiles(host: host, root: nil).text(
                            path,
                            besides: own[0].name,
                            isPerNode: !node.isEmpty
                        ) != nil
                }
            }
        }
        return invalid.map(\.reportLine)
    }

    /// Changes whenever one of the files does, including maps and error pages.
    func digest() throws(CommandFailure) -> String {
        try Self.digest(imported.inputs.haproxy.map(\.text) + (imported.configuration.ruleFiles ?? []).map(\.content))
    }

    /// Changes with the value of an environment variable that the files use.
    func variablesDigest() throws(CommandFailure) -> String {
        let words: Set<ArraySlice<UInt8>> = Set(
            imported.inputs.haproxy.flatMap { file in
                Array(file.text.utf8).split {
                    $0 != 0x5F && !(0x30...0x39).contains($0) && !(0x61...0x7A).contains($0 | 0x20)
                }
            }
        )
        return try Self.digest(
            environment.filter { words.contains(ArraySlice($0.key.utf8)) }.map { "\($0)=\($1)" }.sorted()
        )
    }

    private static func digest(_ texts: [String]) throws(CommandFailure) -> String {
        do {
            return Hex.encode(try SHA256.digest(texts.joined(separator: "\0").utf8))
        } catch {
            throw CommandFailure(.failed, "cannot compute the checksum of the files: \(error)")
        }
    }

    /// The files as they apply to a cluster, for a command that runs on `node`.
    func source(
        on node: NodeName,
        _ host: HostAccess,
        current: ClusterConfiguration
    ) throws(CommandFailure) -> SyncSource {
        let named: [NodeName] = imported.inputs.haproxyNodes
        if let unknown: NodeName = named.first(where: { current.node(named: $0) == nil }) {
            let known: String = current.nodes.map(\.name).joined(separator: ", ")
            throw CommandFailure(.usage, "\(unknown)=: there is no such node; use one of \(known)")
        }
        if named.count == 1, named != [node] {
            let remedy: String = "name the files of every node, or run the command on \(named[0])"
            throw CommandFailure(.usage, "\(named[0])=: one node's files do not show what is its own; \(remedy)")
        }
        var source: SyncSource =
            named.count > 1
            ? SyncSource(merged: imported.configuration, ownAddresses: imported.ownAddresses)
            : SyncSource(imported.configuration, of: node, hostAddresses: try host.addresses(), current: current)
        source.unconverted = Set(imported.proxies.filter(isLost).map(\.name))
        return source
    }

    /// A disabled frontend is left out too, but on purpose.
    private func isLost(_ proxy: ImportedProxy) -> Bool {
        proxy.listener == nil
            && findings.contains { $0.kind == .missing && $0.file == proxy.file && $0.lines.contains(proxy.line) }
    }
}
