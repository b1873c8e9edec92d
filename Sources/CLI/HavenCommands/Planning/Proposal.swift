import AdminAPI
import AdminIO
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LinuxIO
import LoadBalancerModel
import Primitives
import ReplicatedState
import RuleLanguage

/// The flags of every command that replaces the whole configuration.
struct ProposalOptions: ParsableArguments {
    @OptionGroup var checks: CheckOption

    @Flag(name: [.short, .long], help: "Do not ask before removing or stopping anything.")
    var yes: Bool = false
}

/// `--force` for a whole configuration.
struct CheckOption: ParsableArguments {
    @Flag(help: "Proceed even if an agent, program or unit is not installed on this node, or rejects its parameters.")
    var force: Bool = false
}

/// A whole new configuration, which can be previewed and committed.
struct Proposal {
    /// What would change, without the values of secrets.
    let differences: [ConfigurationDifference]
    /// Whether standard input was read as data, so that an answer has to come from the terminal itself.
    var hasReadInput: Bool = false
    /// The initial attributes of the resources that the change creates.
    var agentState: AgentState = AgentState()

    /// What is sent to the leader, which fills in the masked secrets.
    let configuration: ClusterConfiguration
    private let current: ClusterConfiguration
    private let version: ConfigurationVersion
    /// `configuration` with what the cluster keeps, such as its nodes.
    let merged: ClusterConfiguration
    private let validation: ChangeValidation
    private let source: String
    private let document: ClusterDocument?

    /// Validates a configuration.
    ///
    /// - Parameters:
    ///   - wanted: The new configuration. A masked secret stands for the stored one.
    ///   - base: The running configuration as `Session.configuration` returned it. The commit fails if it has changed.
    ///   - source: Begins each error message, such as a file name or `version 7`.
    ///   - document: The file that `wanted` was read from, for the positions of errors.
    /// - Throws: If the configuration is invalid.
    init(
        _ wanted: ClusterConfiguration,
        basedOn base: (ClusterConfiguration, ConfigurationVersion),
        source: String,
        document: ClusterDocument? = nil
    ) throws(CommandFailure) {
        (configuration, current, version) = (wanted, base.0, base.1)
        self.source = source
        self.document = document
        do throws(EditError) {
            merged = try current.merging(wanted)
        } catch {
            throw CommandFailure(.failed, "\(source): \(error)")
        }
        differences = ConfigurationDifference.between(current, merged)
        validation = ChangeValidation(from: current, to: merged)
        if !validation.added.isEmpty { throw CommandFailure(.failed, text(of: validation.added)) }
    }

    /// Reads a cluster file with its secrets and rule files.
    init(file: String, _ session: Session) throws(CommandFailure) {
        let text: String = try session.readFile(file)
        let document: ClusterDocument = try Self.document(text, file: file)
        var wanted: ClusterConfiguration = try document.resolved { _, parameter, source throws(CommandFailure) in
            try session.readSecret(parameter, source)
        }
        let (current, version): (ClusterConfiguration, ConfigurationVersion) = try session.configuration()
        if StagedFile.isOutdated(text, by: current) {
            let remedy: String = "haven cluster cib-push keeps those changes, and --dry-run previews it"
            session.printError("warning: the cluster has changed since \(file) was staged; \(remedy)")
        }
        LocalRuleFiles(session: session).complete(&wanted, from: current)
        do throws(Diagnostics) {
            wanted = try VersionClient(session).completing(wanted, of: document, with: current)
        } catch {
            throw CommandFailure(.failed, error.text(file: file))
        }
        if !StagedFile.hasBase(text) { wanted = wanted.keepingSynced(of: current) }
        let stopGuard: StopGuard = StopGuard(session: session)
        wanted = stopGuard.implicit(in: wanted, current: current)
        for warning in document.warnings(applying: wanted, to: current) { session.printError("warning: \(warning)") }
        try self.init(
            wanted,
            basedOn: (stopGuard.base(current, for: wanted), version),
            source: file,
            document: document
        )
        let known: Set<ExternalDependency> = Set(ExternalDependency.tlsFiles(of: current))
        for needed in session.missing(ExternalDependency.tlsFiles(of: merged).filter { !known.contains($0) }) {
            session.printError("warning: the TLS file \(needed.name) was not found on this node; every node needs it")
        }
        agentState = document.agentState
        for node in Set(agentState.permanent.keys).union(agentState.transient.keys).sorted()
        where seed != nil && merged.node(named: node) == nil {
            session.printError("warning: \(file): agent-state of \(node) is ignored, because there is no such node")
        }
        hasReadInput = file == "-" || document.secrets.values.contains { $0.values.contains(.file("-")) }
    }

    /// Parses the text of a cluster file.
    static func document(_ text: String, file: String) throws(CommandFailure) -> ClusterDocument {
        // Errors of the YAML reader could quote its secrets.
        guard !BackupFile.isBackup(text) else {
            throw CommandFailure(.failed, "\(file): a backup, not a cluster file; use haven config restore")
        }
        do throws(Diagnostics) {
            return try ClusterDocument(
                yaml: text,
                resolve: HostLookup.addresses,
                allowsSecretValues: StagedFile.hasBase(text)
            )
        } catch {
            throw CommandFailure(.failed, error.text(file: file))
        }
    }

    /// Has the leader try the change without committing it, and runs the checks of the create commands.
    func preview(assuming events: Supposition, force: Bool, _ session: Session) throws(CommandFailure) -> ChangePlan {
        warnOfInheritedProblems(session)
        let plan: ChangePlan = try forecast(assuming: events, session)
        if !force { try check(session) }
        return plan
    }

    /// Checks the change, shows it, asks on a terminal if it removes or stops anything, and commits it.
    ///
    /// - Returns: False if there was nothing to change.
    @discardableResult
    func commit(_ options: ProposalOptions, _ session: Session) throws(CommandFailure) -> Bool {
        warnOfInheritedProblems(session)
        let prompt: Prompt? = session.prompt(hasReadInput)
        // Only the leader can compare secrets.
        let needsLeader: Bool = hasSecrets || prompt != nil && !differences.isEmpty
        let plan: ChangePlan = needsLeader ? try forecast(assuming: Supposition(), session) : ChangePlan(differences)
        if changesNothing(plan) {
            try recordGroups(session)
            session.print("nothing changes")
            return false
        }
        if !options.checks.force { try check(session) }
        for difference in plan.differences { session.print("\(difference)") }
        if plan.differences.isEmpty { session.print("secrets are stored again; nothing else changes") }
        if let prompt {
            if let refusal: AdminFailure = plan.forecast?.refusal { throw CommandFailure(refusal) }
            for line in ForecastText.lines(plan) { session.print(line) }
            if plan.removesOrStops, !options.yes, !prompt.confirm("This removes or stops something. Continue?") {
                throw CommandFailure(.failed, "cancelled; nothing was changed")
            }
        }
        // First, because agents read their attributes as soon as they are probed.
        if let seed { try session.carryOut(.seedAttributes(seed, resources: merged.ocfResourceNames)) }
        // With the version that the plan was made from, so that a change made meanwhile is not overwritten.
        do throws(CommandFailure) {
            try session.carryOut(.edit(.replaceAll(configuration), expected: version))
        } catch {
            guard error.cause == .staleVersion, (try? isInForce(session)) == true else { throw error }
            session.printError("note: another command has just made the same change")
        }
        return true
    }

    /// Whether the cluster has this configuration by now, as when all nodes apply one file at once.
    private func isInForce(_ session: Session) throws(CommandFailure) -> Bool {
        try session.awaitPendingChanges()
        let rest: Proposal = try Proposal(configuration, basedOn: try session.configuration(), source: source)
        let plan: ChangePlan =
            hasSecrets ? try rest.forecast(assuming: Supposition(), session) : ChangePlan(rest.differences)
        return changesNothing(plan)
    }

    /// Stores the constraints and meta attributes that the file gives to groups, and that only their members have so far.
    ///
    /// A plan does not show that, because it changes nothing for the present members.
    private func recordGroups(_ session: Session) throws(CommandFailure) {
        let ids: Set<String> = merged.groupConstraintIDs.subtracting(current.groupConstraintIDs)
        let changed: [ResourceName] = (merged.groups ?? []).filter { current.groups?.contains($0) != true }.map(\.name)
        if ids.isEmpty, changed.isEmpty { return }
        let level: UInt8 = try session.status().level ?? 0
        guard level >= (ids.isEmpty ? GroupMeta.protocolLevel : ResourceGroup.objectLevel) else { return }
        // The cluster already behaves as the file asks, so a conflict or a lack of quorum is no failure.
        let response: AdminResponse = try session.answer(to: .edit(.replaceAll(configuration), expected: version))
        let result: String = if case .done = response { "now" } else { "may not yet" }
        if !ids.isEmpty {
            session.note(["these constraints \(result) follow their groups: \(ids.sorted().joined(separator: ", "))"])
        }
        if !changed.isEmpty, level >= GroupMeta.protocolLevel {
            session.note(["these groups \(result) have the file's meta attributes: \(changed.joined(separator: ", "))"])
        }
    }

    private func changesNothing(_ plan: ChangePlan) -> Bool {
        plan.differences.isEmpty && (!hasSecrets || plan.isComplete)
    }

    /// `agentState`, if the change creates a resource that could use it.
    private var seed: AgentState? {
        agentState.count == 0 || Set(merged.ocfResourceNames).isSubset(of: current.ocfResourceNames) ? nil : agentState
    }

    /// Whether the configuration gives the value of any secret.
    private var hasSecrets: Bool {
        SecretInventory(configuration).secrets.values.contains { $0 != .masked }
    }

    private func forecast(assuming events: Supposition, _ session: Session) throws(CommandFailure) -> ChangePlan {
        var supposition: Supposition = events
        supposition.configuration = configuration
        supposition.agentState = seed
        supposition.reloadable = reloadableResources(session)
        supposition.obstacles = AddressSurvey.obstacles(from: current, to: merged, session)
        return try ChangePlan(differences, forecasting: supposition, session)
    }

    /// Asks this node's agents; where one is not installed here, a restart is assumed.
    private func reloadableResources(_ session: Session) -> [ResourceName] {
        let known: [ResourceName: ResourceKind] = Dictionary(current.resources.map { ($0.name, $0.kind) }) { $1 }
        return merged.resources.compactMap { resource in
            guard case .ocf(let old)? = known[resource.name], case .ocf(let new) = resource.kind, old != new,
                (try? session.query(.reloads(from: old, to: new))) == true
            else { return nil }
            return resource.name
        }
    }

    private func check(_ session: Session) throws(CommandFailure) {
        let checks: CheckReport = try session.check(configuration, basedOn: (current, version))
        for warning in checks.warnings { session.printError("warning: \(text(of: [warning]))") }
        if !checks.errors.isEmpty { throw CommandFailure(.failed, text(of: checks.errors)) }
    }

    private func warnOfInheritedProblems(_ session: Session) {
        for problem in validation.inherited { session.printError("warning: \(text(of: [problem]))") }
    }

    private func text(of problems: [ConfigurationProblem]) -> String {
        document?.diagnostics(for: problems, of: merged).text(file: source)
            ?? problems.map { "\(source): \($0)" }.joined(separator: "\n")
    }
}
