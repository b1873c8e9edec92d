import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

/// `config`.
struct ConfigCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "config",
        abstract: "Show, export, validate, compare, roll back, back up and restore the whole configuration.",
        subcommands: [
            Show.self, Export.self, Log.self, Diff.self, Rollback.self, Backup.self, Restore.self, Checkpoint.self,
            Validate.self,
        ],
        defaultSubcommand: Show.self
    )

    private static let sourceHelp: ArgumentHelp = ArgumentHelp(
        "A version from haven config log, a backup or a cluster file.",
        valueName: "version|file"
    )

    /// `config show`.
    struct Show: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Show the whole configuration, with secrets masked."
        )

        @Argument(help: sourceHelp)
        var source: ConfigurationSource = .current

        @Flag(help: "Print JSON, with the keys of a cluster file.")
        var json: Bool = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) { try Self.show(source, json: json, session) }

        static func show(_ source: ConfigurationSource, json: Bool, _ session: Session) throws(CommandFailure) {
            let loaded: LoadedConfiguration = try source.load(VersionClient(session))
            let masked: ClusterConfiguration = loaded.configuration.maskingAllSecrets()
            guard json else { return session.print(WholeConfigurationText.text(masked, label: loaded.label)) }
            do throws(Diagnostics) {
                session.print(try ClusterJSON.text(yaml: ClusterYAML.export(masked, .state, showsInherited: true)))
            } catch {
                throw CommandFailure(.failed, error.text(file: loaded.label))
            }
        }
    }

    /// `config export`.
    struct Export: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Print the configuration as a cluster file for haven apply.",
            discussion: """
                Secrets appear as "****". Applying the file keeps the stored ones, and takes deleted ones from the \
                kept versions. For another cluster, use --with-secrets or haven config backup.

                haven config export > cluster.yaml
                """
        )

        @Argument(help: sourceHelp)
        var source: ConfigurationSource = .current

        @Flag(help: "Include standby, maintenance, disabled resources and drained servers.")
        var withState: Bool = false

        @Flag(help: "Print secrets in plain text instead of masking them; stored passwords need root.")
        var withSecrets: Bool = false

        @Flag(help: "Print the file as JSON, which haven apply also reads.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            let client: VersionClient = VersionClient(session)
            let loaded: LoadedConfiguration = try source.load(client)
            var content: ClusterConfiguration = withSecrets ? try client.revealing(loaded) : loaded.configuration
            if source == .current { content = StopGuard(session: session).explicit(in: content) }
            if loaded.impliesStopGuard { content.properties.refusesUnsafeStop = true }
            let scope: ExportScope = withState ? .state : .definition
            var text: String = ClusterYAML.export(content, scope, withSecrets: withSecrets, showsInherited: json)
            do throws(Diagnostics) {
                if json { text = try ClusterJSON.text(yaml: text) }
            } catch {
                throw CommandFailure(.failed, error.text(file: loaded.label))
            }
            if text.hasSuffix("\n") { text.removeLast() }
            if withSecrets, let output: PrivateOutput = session.privateOutput {
                try output.write(text + "\n")
            } else {
                session.print(text)
            }
            if !withSecrets { Self.reportMasks(in: content, session) }
            guard !withState else { return }
            for line in OperatorState.summary(of: loaded.configuration) {
                session.printError("note: not in the file without --with-state: \(line)")
            }
        }

        private static func reportMasks(in content: ClusterConfiguration, _ session: Session) {
            // A listener's cookie key is left out, not masked.
            let masked: [SecretLocation] =
                SecretInventory(content).secrets.keys.filter { $0.section != .listeners }
                + EmbeddedSecrets(content).changes(to: EmbeddedSecrets(content.maskingAllSecrets()))
            guard !masked.isEmpty else { return }
            let owners: String = Set(masked.map(\.owner)).sorted().listed()
            session.printError("note: secrets are masked in \(owners); --with-secrets prints them")
        }
    }

    /// `config log`.
    struct Log: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "List the kept versions, newest first, with who changed what and when."
        )

        @Option(name: [.customShort("n"), .long], help: ArgumentHelp("Show only the newest ones.", valueName: "count"))
        var last: Int?

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func validate() throws {
            if let last, last < 1 { throw ValidationError("--last must be at least 1") }
        }

        func run(_ session: Session) throws(CommandFailure) {
            let (views, isRecording): ([VersionView], Bool) = try VersionClient(session).log(limit: last ?? .max)
            if json { try session.printJSON(views) } else { session.print(VersionLogText.text(views)) }
            if !isRecording {
                session.printError("note: earlier versions are kept once every node is upgraded and has been online")
            }
        }
    }

    /// `config diff`.
    struct Diff: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Show what changed from one version or file to another.",
            discussion: """
                haven config diff 12 15
                haven config diff 12
                haven config diff current cluster.yaml
                """
        )

        @Argument(help: "A version, current (or live), a backup or a cluster file.")
        var from: ConfigurationSource

        @Argument(help: "The same.")
        var to: ConfigurationSource = .current

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            let comparison: VersionComparison = try VersionComparison(from: from, to: to, VersionClient(session))
            if json { return try session.printJSON(comparison) }
            session.print(comparison.text)
        }
    }

    /// `config rollback`.
    struct Rollback: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Make an earlier version the current one, with its secrets.",
            discussion: """
                The result is a new version, so a rollback can be undone too. Nodes, their addresses and their roles \
                stay as they are.
                """
        )

        @OptionGroup var rollback: VersionRollback
        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) { try rollback.run(session) }
    }
}

/// The flags of `config rollback` and `config restore`.
struct ReplacementOptions: ParsableArguments {
    @Flag(help: "Only show what would change, start, stop or move.")
    var dryRun: Bool = false

    @OptionGroup var proposal: ProposalOptions

    /// Previews or commits a configuration; returns whether the cluster was changed.
    func carryOut(
        _ wanted: ClusterConfiguration,
        basedOn base: (ClusterConfiguration, ConfigurationVersion),
        source: String,
        _ session: Session
    ) throws(CommandFailure) -> Bool {
        let steps: StepwiseReplacement = StepwiseReplacement(from: base.0, to: session.withoutLockedUsers(wanted))
        if let note: String = steps.note { session.printError(note) }
        var change: Proposal = try Proposal(steps.first, basedOn: base, source: source)
        change.hasReadInput = source == "-"
        guard dryRun else {
            if let version: ConfigurationVersion = try session.awaitPendingChanges(), version != base.1 {
                throw CommandFailure(.failed, "the configuration has just changed to version \(version); try again")
            }
            let hasChanged: Bool = try change.commit(proposal, session)
            return try steps.commitRest(force: proposal.checks.force, session) || hasChanged
        }
        let plan: ChangePlan = try change.preview(assuming: Supposition(), force: proposal.checks.force, session)
        if plan.differences.isEmpty {
            session.print("nothing would change")
        } else {
            for line in plan.differences.map(\.description) + ForecastText.lines(plan) { session.print(line) }
            if let refusal: AdminFailure = plan.forecast?.refusal { throw CommandFailure(refusal) }
        }
        return false
    }
}
