import AdminAPI
import AdminIO
import ArgumentParser
import ClusterModel
import LinuxIO
import Primitives
import ReplicatedState

extension ConfigCommand {
    /// `config backup`.
    struct Backup: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Save the whole configuration with its secrets and stored certificates to a file; needs root.",
            discussion: """
                The file is not encrypted, and only its owner may read it. Keep it outside the cluster, together with \
                the files that this command lists.
                """
        )

        /// The output of `--json`.
        private struct Report: Encodable {
            let file: String
            let cluster: String
            let version: ConfigurationVersion
            let certificates: [String]
            let notIncluded: [ExternalDependency]
        }

        @Argument(help: "The file (default: standard output, unless that is a terminal).")
        var file: String = "-"

        @Flag(help: "Replace the file if it exists.")
        var force: Bool = false

        @Flag(help: "Print the result as JSON.")
        var json: Bool = false

        func validate() throws {
            if json, isStandardOutput { throw ValidationError("--json needs a file name") }
        }

        /// Writing to these names as to a file would replace the link.
        private var isStandardOutput: Bool { ["-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"].contains(file) }

        func run(_ session: Session) throws(CommandFailure) {
            try checkTarget(session)
            let client: VersionClient = VersionClient(session)
            let (content, version): (ClusterConfiguration, ConfigurationVersion) = try client.revealed()
            guard version > 0 else {
                throw CommandFailure(.failed, "this node has no configuration to back up yet; see haven status")
            }
            let stored: [StoredCertificate] = try client.revealedCertificates()
            let paths: [String] = stored.map(\.path)
            let text: String = try BackupFile(
                content,
                certificates: stored,
                version: version,
                time: Clock.wallMilliseconds(),
                refusesUnsafeStop: try? session.status().effectiveRefusesUnsafeStop
            ).text()
            if !isStandardOutput {
                try session.writeFile(file, text + "\n")
            } else if let output: PrivateOutput = session.privateOutput {
                try output.write(text + "\n")
            } else {
                session.print(text)
            }
            let external: [ExternalDependency] = ExternalDependency.all(of: content).filter { !paths.contains($0.name) }
            if json {
                let report: Report = Report(
                    file: file,
                    cluster: content.name,
                    version: version,
                    certificates: paths,
                    notIncluded: external
                )
                return try session.printJSON(report)
            }
            let target: String = isStandardOutput ? "standard output" : file
            let lines: [String] =
                ["saved version \(version) of the cluster \"\(content.name)\", with its secrets, to \(target)"]
                + paths.map { "saved the certificate \($0) with its key" }
                + ExternalDependency.lines(external, title: "not in the backup; keep these separately:")
            for line in lines { (isStandardOutput ? session.printError : session.print)(line) }
        }

        private func checkTarget(_ session: Session) throws(CommandFailure) {
            if session.privateOutput?.isTerminal(isStandardOutput ? "-" : file) == true {
                let remedy: String = "name a file: haven config backup FILE"
                throw CommandFailure(.usage, "a backup holds secrets and is not written to a terminal; \(remedy)")
            }
            guard !isStandardOutput else { return }
            if file.hasSuffix("/") || session.host.entries(file) != nil {
                throw CommandFailure(.usage, "\(file) is a directory; name a file in it")
            }
            if !force, session.host.isFile(file) {
                throw CommandFailure(.failed, "\(file) already exists; use --force to replace it")
            }
        }
    }

    /// `config restore`.
    struct Restore: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Replace the configuration with a backup, and add its certificates.",
            discussion: """
                After the loss of all disks, set up the cluster again first. Without a cluster, this command prints \
                the haven cluster setup line for the backup. With --force, nodes of the backup that are not in the \
                cluster are left out.
                """
        )

        @Argument(help: "The file from haven config backup (default: standard input).")
        var file: String = "-"

        @Flag(help: "Also replace certificates that share a name with the backup's, which undoes renewals.")
        var withCertificates: Bool = false

        @OptionGroup var options: ReplacementOptions
        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            try BackupRestoration(file: file, options: options, undoesRenewals: withCertificates).run(session)
        }
    }

    /// `config checkpoint`: the same commands under pcs's names.
    struct Checkpoint: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "The pcs names for config log, show, diff and rollback.",
            subcommands: [Log.self, View.self, Diff.self, Restore.self],
            defaultSubcommand: Log.self
        )

        /// `config checkpoint view`.
        struct View: AgentCommand {
            static let configuration: CommandConfiguration = CommandConfiguration(
                abstract: "The same as haven config show VERSION."
            )

            @Argument(help: "A version from haven config log.")
            var version: ConfigurationVersion

            @Flag(help: "Print JSON, with the keys of a cluster file.")
            var json: Bool = false

            func run(_ session: Session) throws(CommandFailure) {
                try Show.show(.version(version), json: json, session)
            }
        }

        /// `config checkpoint restore`.
        struct Restore: AgentCommand {
            static let configuration: CommandConfiguration = CommandConfiguration(
                abstract: "The same as haven config rollback."
            )

            @OptionGroup var rollback: VersionRollback
            @OptionGroup var script: ActionOptions

            func run(_ session: Session) throws(CommandFailure) { try rollback.run(session) }
        }
    }
}
