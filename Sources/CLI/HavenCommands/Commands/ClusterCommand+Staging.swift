import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

extension ClusterCommand {
    /// `cluster cib`.
    struct Cib: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Save the configuration to a file, in order to stage changes in it.",
            discussion: """
                haven cluster cib web.yaml
                haven -f web.yaml resource create Web systemd:nginx
                haven -f web.yaml constraint colocation add Web with VirtualIP
                haven cluster cib-push web.yaml --wait

                The file is a cluster file, not Pacemaker's XML, and can also be edited by hand.
                """
        )

        @Argument(help: ArgumentHelp("The file (default: standard output).", valueName: "file"), completion: .file())
        var words: [String] = []

        @OptionGroup var scope: StagingScope

        func run(_ session: Session) throws(CommandFailure) {
            let files: [String] = try scope.removed(from: words)
            guard files.count <= 1 else { throw CommandFailure(.usage, "expected one file, not \(files.count)") }
            let current: ClusterConfiguration = try session.configuration().0
            let text: String = try StagedFile.text(current, base: current)
            guard let file: String = files.first, file != "-" else { return session.print(String(text.dropLast())) }
            try session.writeFile(file, text)
        }
    }

    /// `cluster cib-push`.
    struct CibPush: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Commit the changes that are staged in a file, as one transaction.",
            discussion: """
                haven cluster cib-push web.yaml --wait
                haven cluster cib-push new.yaml diff-against=old.yaml

                Changes that were made to the cluster since haven cluster cib are kept. If one of them concerns an \
                object that the file changes too, nothing is pushed. After a push, the file can stage further changes.
                """
        )

        /// How often the merge is repeated when the configuration changes during the push.
        private static let mostAttempts: Int = 8

        @Argument(
            help: ArgumentHelp(
                "FILE [diff-against=FILE]. With diff-against, the changes are the differences between the two files.",
                valueName: "argument"
            ),
            completion: .file()
        )
        var words: [String]

        @Flag(help: "Show what the push would change and cause, and change nothing.")
        var dryRun: Bool = false

        @OptionGroup var scope: StagingScope
        @OptionGroup var options: ProposalOptions
        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            var rest: [String] = try scope.removed(from: words)
            let original: String? = rest.compactMap { Setting($0) }.last { $0.name == "diff-against" }?.value
            rest.removeAll { Setting($0)?.name == "diff-against" }
            guard let path: String = rest.first, rest.count == 1 else {
                throw CommandFailure(.usage, "expected FILE [diff-against=FILE]")
            }
            let file: StagedFile = try StagedFile(path: path, session)
            let base: ClusterConfiguration = try Self.base(of: file, at: path, original: original, session)
            if file.configuration == base {
                let origin: String = original.map { "compared with \($0)" } ?? "since it was written or last pushed"
                return session.print("nothing changes: \(path) has no changes \(origin)")
            }
            if !dryRun { try session.awaitPendingChanges() }
            for attempt in 1...Self.mostAttempts {
                do throws(CommandFailure) {
                    try push(file, from: path, base: base, session)
                    break
                } catch {
                    guard error.cause == .staleVersion, attempt < Self.mostAttempts else { throw error }
                    session.printError("note: the configuration has just changed; merging again")
                }
            }
            if !dryRun, file.base != nil, session.host.isFile(path) { Self.markAsPushed(file, at: path, session) }
        }

        private static func base(
            of file: StagedFile,
            at path: String,
            original: String?,
            _ session: Session
        ) throws(CommandFailure) -> ClusterConfiguration {
            if let original { return try StagedFile(path: original, session).configuration }
            if let base: ClusterConfiguration = file.base { return base }
            let remedy: String =
                "name the file that it started as with diff-against=FILE, or replace the configuration with "
                + "haven apply -f \(path)"
            throw CommandFailure(
                .failed,
                "\(path): not written by haven cluster cib, so its changes are unknown; \(remedy)"
            )
        }

        private func push(
            _ file: StagedFile,
            from path: String,
            base: ClusterConfiguration,
            _ session: Session
        ) throws(CommandFailure) {
            let (current, version): (ClusterConfiguration, ConfigurationVersion) = try session.configuration()
            guard file.configuration.name == current.name else {
                let error: EditError = .otherCluster(file: file.configuration.name, cluster: current.name)
                throw CommandFailure(.failed, "\(path): \(error)")
            }
            let merge: ThreeWayMerge = ThreeWayMerge(base: base, staged: file.configuration, current: current)
            guard merge.conflicts.isEmpty else {
                let remedy: String = "nothing was pushed; start again from haven cluster cib FILE"
                throw CommandFailure(
                    .failed,
                    (merge.conflicts.map { "conflict: \($0)" } + [remedy]).joined(separator: "\n")
                )
            }
            var proposal: Proposal = try Proposal(merge.configuration, basedOn: (current, version), source: path)
            proposal.hasReadInput = path == "-"
            guard dryRun else {
                _ = try proposal.commit(options, session)
                return
            }
            let plan: ChangePlan = try proposal.preview(assuming: Supposition(), force: options.checks.force, session)
            for difference in plan.differences { session.print("\(difference)") }
            for line in ForecastText.lines(plan) { session.print(line) }
        }

        /// Makes the file its own base, so that the next push has only later changes.
        ///
        /// Its secrets are now stored.
        private static func markAsPushed(_ file: StagedFile, at path: String, _ session: Session) {
            do throws(CommandFailure) {
                let masked: ClusterConfiguration = try StagedFile.masked(file.configuration)
                // The text keeps its comments and references unless it holds a secret's value.
                let body: String = file.holdsSecrets ? ClusterYAML.export(masked, .backup) : file.body
                try session.writeFile(path, try StagedFile.text(body: body, base: masked))
            } catch {
                session.printError("Warning: \(error.message); run haven cluster cib before you stage more changes")
            }
        }
    }
}

/// pcs's ways to select the configuration section, which is all that a file has.
struct StagingScope: ParsableArguments {
    @Flag(help: "Accepted for pcs scripts, like scope=configuration: the file never holds anything else.")
    var config: Bool = false

    /// The arguments other than `scope=configuration`.
    func removed(from words: [String]) throws(CommandFailure) -> [String] {
        for setting in words.compactMap({ Setting($0) }) where setting.name == "scope" {
            if setting.value == "configuration" { continue }
            let remedy: String = "omit it: the file holds the whole configuration, and only its changes are pushed"
            throw CommandFailure(.usage, "scope cannot be \"\(setting.value)\"; \(remedy)")
        }
        return words.filter { Setting($0)?.name != "scope" }
    }
}
