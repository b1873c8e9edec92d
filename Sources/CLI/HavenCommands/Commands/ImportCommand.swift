import ArgumentParser
import ClusterConfig
import ClusterModel
import ImportReport
import Primitives

/// `import`.
struct ImportCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Convert HAProxy, keepalived and Pacemaker configuration to a cluster file.",
        discussion: """
            haven import -o cluster.yaml /etc/haproxy/haproxy.cfg /etc/haproxy/conf.d
            haven import -o cluster.yaml haproxy.cfg ctl1=ctl1/keepalived.conf ctl2=ctl2/keepalived.conf
            haven import -o cluster.yaml ctl1=ctl1/haproxy.cfg ctl2=ctl2/haproxy.cfg
            pcs cluster cib >cib.xml
            haven import --output cluster.yaml --secrets /etc/haven/secrets cib.xml /etc/corosync/corosync.conf

            The import needs no agent and changes no cluster. The comment at the top of the file lists the next steps. \
            Findings go to standard error, one per line, as FILE:LINE: followed by "note", "warning", "not carried \
            over" or "to be corrected".

            Exit codes: 0 only notes and warnings; 4 the file was written, but something was not carried over or must \
            be corrected; 1 or 2 no file was written.
            """
    )

    @Option(name: [.short, .long], help: "The cluster file to write (default: standard output).")
    var output: String?

    @Option(
        help: ArgumentHelp(
            "Write the passwords of fence devices, user lists and alerts to this directory, one file each. Otherwise "
                + "you must create those files.",
            valueName: "directory"
        )
    )
    var secrets: String?

    @Option(
        help: ArgumentHelp(
            "Read the maps, lists, error pages and includes that have an absolute path below this directory.",
            valueName: "directory"
        )
    )
    var root: String?

    @Argument(
        help: """
            In any combination: haproxy.cfg files or directories of them, keepalived.conf files, a CIB and a \
            corosync.conf; - for standard input. NODE=FILE names the node of a haproxy.cfg, a directory or a \
            keepalived.conf.
            """
    )
    var files: [String]

    func run(_ session: Session) throws(CommandFailure) {
        if let root, session.host.entries(root) == nil {
            throw CommandFailure(.usage, "--root \(root): not a directory; name the one that contains the copy of etc")
        }
        let inputs: ImportInputs = try ImportInputs(files, host: session.host)
        let result: CombinedImport = try CombinedImport(inputs, files: ReferencedFiles(host: session.host, root: root))
        let passwords: PasswordFiles = PasswordFiles(of: result.configuration, in: secrets)
        if secrets != nil { try passwords.write(session) }
        var configuration: ClusterConfiguration = result.configuration
        if !result.hasAddresses { configuration.nodes = [] }
        let file: String? = output == "-" ? nil : output
        let text: String =
            ImportHeader.text(for: result, file: file ?? "FILE")
            + ClusterYAML.text(configuration, secretFiles: passwords.paths, merges: result.merges)
            + ClusterYAML.text(result.agentState)
        if let file {
            try session.writeFile(file, text)
        } else {
            session.print(String(text.dropLast()))
        }
        for finding in result.findings { session.printError(finding.reportLine) }
        if secrets == nil, let summary: String = passwords.summary {
            let remedy: String = "create the files that the cluster file names, or run again with --secrets"
            session.printError("note: \(summary) were not written; \(remedy)")
        }
        try conclude(result.findings)
    }

    private func conclude(_ findings: [ImportFinding]) throws(CommandFailure) {
        let missing: Int = findings.count { $0.kind == .missing }
        let faults: Int = findings.count { $0.kind == .fault }
        var parts: [String] = []
        if missing > 0 { parts.append("\(missing) not carried over") }
        if faults > 0 { parts.append("\(faults) to be corrected before haven apply accepts the file") }
        if !parts.isEmpty { throw CommandFailure(.partial, "see the findings above: \(parts.joined(separator: ", "))") }
    }
}
