import ArgumentParser
import ClusterConfig
import ClusterModel
import PacemakerCIB
import Primitives

/// `import`.
struct ImportCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Convert a Pacemaker CIB and corosync.conf to a cluster file.",
        discussion: """
            pcs cluster cib >cib.xml
            haven import --output cluster.yaml --secrets /etc/haven/secrets cib.xml /etc/corosync/corosync.conf

            The import needs no agent and changes no cluster. The comment at the top of the file lists the next steps. \
            Findings go to standard error, one per line, as FILE:LINE: followed by "note", "not carried over" or "to \
            be corrected".

            Exit codes: 0 only notes; 4 the file was written, but something was not carried over or must be corrected; \
            1 or 2 no file was written.
            """
    )

    @Option(name: [.short, .long], help: "The cluster file to write (default: standard output).")
    var output: String?

    @Option(
        help: ArgumentHelp(
            "Write fence device passwords to this directory, one file each. Otherwise you must create those files.",
            valueName: "directory"
        )
    )
    var secrets: String?

    @Argument(help: "A CIB, a corosync.conf, or both; - for standard input.")
    var files: [String]

    /// Where passwords are looked for when nobody has said where they shall be.
    private static let usualDirectory = "/etc/haven/secrets"

    func run(_ session: Session) throws(CommandFailure) {
        let documents = try read(session)
        let cluster: ImportedCluster
        do throws(ImportFailure) {
            cluster = try ImportedCluster(
                cib: documents.cib.map { Array($0.text.utf8) },
                corosync: documents.corosync?.text
            )
        } catch {
            throw CommandFailure(.failed, "\(documents.name(error.source)):\(error.line): \(error.reason)")
        }
        let secretFiles = try writeSecrets(of: cluster.configuration, session)
        var configuration = cluster.configuration
        if !cluster.hasAddresses { configuration.nodes = [] }
        let text = introduction(cluster) + ClusterYAML.text(configuration, secretFiles: secretFiles)
        if let output, output != "-" {
            try session.writeFile(output, text)
        } else {
            session.print(String(text.dropLast()))
        }
        for finding in cluster.findings {
            session.printError("\(documents.name(finding.source)):\(finding.lines.first ?? 1): \(finding)")
        }
        if secrets == nil, !secretFiles.isEmpty {
            let count = secretFiles.values.reduce(0) { $0 + $1.count }
            let what = "fence device passwords (\(count)) were not written"
            session.printError(
                "note: \(what); create the files that the cluster file names, or run again with --secrets"
            )
        }
        try conclude(cluster)
    }

    private func conclude(_ cluster: ImportedCluster) throws(CommandFailure) {
        let missing = cluster.findings.count { $0.kind == .missing }
        let faults = cluster.findings.count { $0.kind == .fault }
        var parts: [String] = []
        if missing > 0 { parts.append("\(missing) not carried over") }
        if faults > 0 { parts.append("\(faults) to be corrected before haven apply accepts the file") }
        if !parts.isEmpty { throw CommandFailure(.partial, "see the findings above: \(parts.joined(separator: ", "))") }
    }

    // MARK: - Documents

    private struct Documents {
        var cib: (file: String, text: String)?
        var corosync: (file: String, text: String)?

        func name(_ source: ImportFinding.Source) -> String { (source == .cib ? cib?.file : corosync?.file) ?? "" }
    }

    private func read(_ session: Session) throws(CommandFailure) -> Documents {
        var documents = Documents()
        for file in files {
            let text = try session.readFile(file)
            switch ImportedCluster.source(of: text) {
            case .cib where documents.cib == nil: documents.cib = (file, text)
            case .corosync where documents.corosync == nil: documents.corosync = (file, text)
            case nil:
                let remedy = "use the output of pcs cluster cib, or /etc/corosync/corosync.conf"
                throw CommandFailure(.failed, "\(file): neither a CIB nor a corosync.conf; \(remedy)")
            default:
                throw CommandFailure(
                    .usage,
                    "\(file): a second file of the same kind; specify at most one CIB and one corosync.conf"
                )
            }
        }
        return documents
    }

    // MARK: - What is written

    /// Writes each secret into a file of its own, where that was asked for.
    ///
    /// - Returns: The files by device and parameter, for the cluster file.
    private func writeSecrets(
        of configuration: ClusterConfiguration,
        _ session: Session
    ) throws(CommandFailure) -> [String: [String: String]] {
        var files: [String: [String: String]] = [:]
        for device in configuration.fenceDevices {
            for (parameter, secret) in device.secrets.sorted(by: { $0.key < $1.key }) {
                // They become a file's name, and stand in a stranger's document.
                guard NameRule.violation(device.name) == nil, NameRule.violation(parameter) == nil else { continue }
                let path = "\(secrets ?? Self.usualDirectory)/\(device.name).\(parameter)"
                if secrets != nil, !secret.exposed.isEmpty { try session.writeFile(path, secret.exposed + "\n") }
                files[device.name, default: [:]][parameter] = path
            }
        }
        return files
    }

    /// The file's first lines: which commands make it a cluster.
    private func introduction(_ cluster: ImportedCluster) -> String {
        let configuration = cluster.configuration
        let nodes = configuration.nodes.map { node in
            let addresses = node.addresses.map(\.description).joined(separator: ",")
            return addresses.isEmpty || !cluster.hasAddresses ? node.name : "\(node.name)=\(addresses)"
        }
        // A name that is none could end the comment.
        let names = [configuration.name] + configuration.nodes.map(\.name)
        let words =
            names.allSatisfy { NameRule.violation($0) == nil } && !nodes.isEmpty
            ? ([configuration.name] + nodes).joined(separator: " ") : "NAME NODE=ADDRESS …"
        return """
            # Created by haven import. To migrate from Pacemaker (see docs/guide/import.md):
            #   haven cluster setup --start \(words)
            #   pcs cluster stop --all && pcs cluster disable --all
            #   haven apply -f \(output.flatMap { $0 == "-" ? nil : $0 } ?? "FILE")

            """
    }
}
