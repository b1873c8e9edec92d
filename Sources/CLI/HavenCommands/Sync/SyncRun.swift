import AdminAPI
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import Primitives

/// One run of `haven lb sync`: checks the files, plans, and commits unless another change came first.
struct SyncRun {
    /// Each conflict means that another change was committed, so this suffices for all nodes at once.
    private static let mostAttempts: Int = 2 * ConfigurationLimits.nodes
    /// How long a new cluster may take to raise its protocol level.
    private static let levelTimeout: Duration = .seconds(5)
    /// How long the proxy may take to open a port, or to notice a new certificate file.
    private static let listenTimeout: Duration = .seconds(5)

    let command: SyncCommand
    let files: SyncFiles
    let session: Session

    func run() throws(CommandFailure) {
        try checkFiles()
        let node: NodeName
        do throws(CommandFailure) {
            node = try reachCluster()
        } catch {
            if error.code == .unreachable, try isSkipped, let own: NodeName = try? session.status().localNode {
                try checkCertificates(on: own)
                return session.print("nothing changes")
            }
            guard command.check, error.code == .unreachable else { throw error }
            if files.imported.inputs.haproxyNodes.count < 2 { try checkCertificates(on: "") }
            session.printError("warning: the files were not compared with the cluster: \(error.message)")
            return session.print("the files are valid")
        }
        try checkCertificates(on: node)
        if !command.check { try session.awaitPendingChanges() }
        for attempt in 1...Self.mostAttempts {
            do throws(CommandFailure) {
                return try sync(on: node)
            } catch {
                guard error.cause == .staleVersion, attempt < Self.mostAttempts else { throw error }
            }
        }
    }

    /// Whether `--if-changed` applies.
    private var isSkipped: Bool {
        get throws(CommandFailure) {
            guard command.ifChanged, let last: SyncReceipt = SyncReceipt.read(session) else { return false }
            return try last == SyncReceipt(files, serial: last.serial)
        }
    }

    private func checkFiles() throws(CommandFailure) {
        let running: [Listener] = (try? session.configuration())?.0.listeners ?? []
        var names: Set<String> = Set(running.flatMap(\.servers).compactMap(\.host))
        for case .udp(let host, _) in running.flatMap(\.logTargets).map(\.destination) { names.insert(host) }
        try stopUnlessForced(files.signsOfTruncation)
        try stop(for: files.errors(on: session.host, inUse: names, requiresFiles: !command.acceptLosses))
        for finding in files.findings where command.check || finding.kind != .note {
            session.printError(finding.reportLine)
        }
        let faults: Int = files.findings.count { $0.kind == .fault }
        if faults > 0 { throw refusal(["see the findings above: \(faults) to be corrected"], remedy: nil) }
        if files.imported.proxies.isEmpty {
            try stopUnlessForced(["the files have no frontend, backend or listen section"])
        }
        let losses: [String] = files.findings.filter { $0.kind == .missing }.map(\.lossName).filter { !isAccepted($0) }
        if !losses.isEmpty {
            throw refusal(["see the findings above: \(losses.count) not carried over"], losses: losses)
        }
    }

    /// Returns this node's name if the cluster can take a sync.
    private func reachCluster() throws(CommandFailure) -> NodeName {
        try VersionClient(session).requireLeader()
        var status: StatusView = try session.status()
        _ = Polling.remainder(after: Self.levelTimeout) {
            let rises: Bool = status.nodes.allSatisfy { $0.level ?? 0 >= SyncRecord.protocolLevel }
            guard status.level ?? 0 < SyncRecord.protocolLevel, rises else { return [] }
            status = (try? session.status()) ?? status
            return ["the protocol level"]
        }
        if status.level ?? 0 >= SyncRecord.protocolLevel { return status.localNode }
        let text: String =
            "haven lb sync needs protocol level \(SyncRecord.protocolLevel), but the cluster is at level "
            + "\(status.level ?? ProtocolLevel.first); upgrade every node, and use haven import until then"
        throw CommandFailure(.failed, text)
    }

    private func checkCertificates(on node: NodeName) throws(CommandFailure) {
        let certificates: SyncCertificates = SyncCertificates(files.imported.configuration, node: node, session)
        for warning in certificates.warnings { session.printError("warning: \(warning)") }
        try stop(for: TLSListCheck.faults(of: files.imported.configuration.listeners))
        try stopUnlessForced(certificates.faults)
    }

    private func sync(on node: NodeName) throws(CommandFailure) {
        let (current, version): (ClusterConfiguration, ConfigurationVersion) = try VersionClient(session).revealed()
        var source: SyncSource = try files.source(on: node, session.host, current: current)
        let level: UInt8 = try session.status().level ?? 0
        if level < 6 { source.configuration.reduceToLevel5() }
        if level < 5 { try reduceToLevel4(&source.configuration) }
        let plan: SyncPlan
        do throws(EditError) {
            plan = try SyncPlan(source, author: node, current: current, version: version)
        } catch {
            throw refusal(["\(error)"], remedy: nil)
        }
        let digest: String = try files.digest()
        if let loss: String = supersession(of: digest, plan, current, on: node) {
            try stopUnlessAccepted([loss], as: "older-files")
            return session.print("nothing changes")
        }
        if try isSkipped, current.sync != nil {
            for difference in ConfigurationDifference.between(current, plan.configuration) {
                session.printError("warning: not applied, because the files have not changed: \(difference)")
            }
            session.print("nothing changes")
            if !command.check { try verifyListeners(current.sync?.listeners ?? []) }
            return
        }
        try check(plan, from: source, current, version, on: node)
        if !command.check {
            if plan.configuration != current {
                let edit: AdminRequest = .edit(.replaceAll(plan.configuration), expected: version)
                for note in try session.perform(edit) { session.printError("note: \(note)") }
            }
            try SyncReceipt(files, serial: plan.configuration.sync?.serial ?? 0).write(session)
        }
        report(plan, current)
        if !command.check { try verifyListeners(plan.configuration.sync?.listeners ?? []) }
    }

    /// Lines that the release of protocol level 4 passed over must not block a sync during an upgrade from it.
    private func reduceToLevel4(_ configuration: inout ClusterConfiguration) throws(CommandFailure) {
        // That release took these for tuning, so they are no losses.
        (configuration.properties.proxyThreads, configuration.properties.hardStopAfter) = (nil, nil)
        var losses: [String] = []
        for (index, listener) in configuration.listeners.enumerated() where listener.level(atLeast: 4) > 4 {
            losses.append("\(listener.name): settings of protocol level 5 are left out until every node is upgraded")
            configuration.listeners[index] = listener.reducedToLevel4
        }
        try stopUnlessAccepted(losses, as: "protocol-level")
    }

    /// Why these files must not undo another node's sync; nil if they may.
    ///
    /// Otherwise a node that missed a deployment would revert it when it boots, and nodes whose files differ would
    /// take turns.
    private func supersession(
        of digest: String,
        _ plan: SyncPlan,
        _ current: ClusterConfiguration,
        on node: NodeName
    ) -> String? {
        guard plan.changesSharedSettings, !command.force, let record: SyncRecord = current.sync, record.author != node,
            let receipt: SyncReceipt = SyncReceipt.read(session), receipt.digest == digest,
            receipt.serial < record.serial, !files.matchFormerRelease(current, on: node, session.host)
        else { return nil }
        for difference in ConfigurationDifference.between(current, plan.configuration) {
            session.printError("not applied: \(difference)")
        }
        return "these files have not changed since their last sync, and \(record.author) has synced different ones "
            + "since; deploy the same files to this node, or use --force to go back to these"
    }

    private func check(
        _ plan: SyncPlan,
        from source: SyncSource,
        _ current: ClusterConfiguration,
        _ version: ConfigurationVersion,
        on node: NodeName
    ) throws(CommandFailure) {
        let problems: [ConfigurationProblem] = ChangeValidation(from: current, to: plan.configuration).added
        if !problems.isEmpty { throw refusal(problems.map(\.description), remedy: nil) }
        let removed: [String] = current.listeners.map(\.name).filter { plan.configuration.listener(named: $0) == nil }
        if !removed.isEmpty {
            let emptied: [String] = Set(files.empty).subtracting(SyncReceipt.read(session)?.empty ?? []).sorted()
            try stopUnlessForced(emptied.map { "\($0) is empty, and the sync would remove \(removed.listed())" })
        }
        if plan.configuration != current {
            let checks: CheckReport = try session.check(plan.configuration, basedOn: (current, version))
            try stopUnlessForced(checks.errors.map(\.description))
        }
        guard current.nodes.count > 1, source.ownAddresses.count == 1 else { return }
        try stopUnlessAccepted(
            SyncCertificates(source.configuration, node: node, session)
                .hostSpecificPaths(of: source.configuration, ownAddresses: source.ownAddresses[node] ?? []),
            as: "tls-paths"
        )
    }

    private func report(_ plan: SyncPlan, _ current: ClusterConfiguration) {
        if !plan.frozen.isEmpty {
            session.printError("warning: the previous settings stay in effect for \(plan.frozen.listed())")
        }
        let owned: Set<String> = Set(plan.configuration.sync?.listeners ?? [])
        let others: [String] = plan.configuration.listeners.map(\.name).filter { !owned.contains($0) }
        if current.sync == nil, !others.isEmpty {
            session.printError("note: a sync leaves alone what no sync has created: \(others.listed())")
        }
        let differences: [ConfigurationDifference] = ConfigurationDifference.between(current, plan.configuration)
        for difference in differences { session.print("\(difference)") }
        guard differences.isEmpty else { return }
        if plan.configuration == current { return session.print("nothing changes") }
        session.print("the load balancer equals the files; a later sync removes what they no longer have")
    }

    private func verifyListeners(_ names: [String]) throws(CommandFailure) {
        let version: ConfigurationVersion = try session.configuration().1
        let failures: [String] = Polling.remainder(after: Self.listenTimeout) {
            if let progress: NodeProgress = try? session.query(.nodeProgress), progress.version ?? 0 < version {
                return ["the proxy has not taken the new configuration yet"]
            }
            guard let view = try? session.query(.loadBalancerStatus(listener: nil, everyNode: false)).nodes.first
            else { return ["the agent does not report the state of the listeners"] }
            return view.listeners.filter { names.contains($0.name) }.compactMap { listener in
                listener.failure.map { "\(listener.name) is not listening: \($0)" }
            }
        }
        if failures.isEmpty { return }
        let summary: String = "the files are in effect, but this node does not serve all of them; see haven lb status"
        throw CommandFailure(.partial, (failures + [summary]).joined(separator: "\n"))
    }

    private func stopUnlessForced(_ problems: [String]) throws(CommandFailure) {
        if !problems.isEmpty, !command.force { throw refusal(problems, remedy: "--force") }
        for problem in problems { session.printError("warning: \(problem)") }
    }

    private func stop(for problems: [String]) throws(CommandFailure) {
        if !problems.isEmpty { throw refusal(problems, remedy: nil) }
    }

    private func isAccepted(_ name: String) -> Bool {
        // The release of protocol level 6 had another name for this loss.
        let names: [String] = name.hasSuffix(".set-src") ? [name, "protocol-level"] : [name]
        return command.acceptLosses || names.contains(where: command.acceptLoss.contains)
    }

    private func refusal(_ problems: [String], losses: [String]) -> CommandFailure {
        let flags: String = Set(losses).sorted().map { "--accept-loss \($0)" }.joined(separator: " ")
        return refusal(problems + ["to accept only this, add \(flags)"], remedy: "--accept-losses")
    }

    private func stopUnlessAccepted(_ losses: [String], as name: String) throws(CommandFailure) {
        if !losses.isEmpty, !isAccepted(name) { throw refusal(losses, losses: [name]) }
        for loss in losses { session.printError("warning: \(loss)") }
    }

    private func refusal(_ problems: [String], remedy flag: String?) -> CommandFailure {
        let outcome: String = command.check ? "a sync would be refused" : "the running configuration is unchanged"
        let summary: String = outcome + (flag.map { "; \($0) accepts this" } ?? "")
        return CommandFailure(.failed, (problems.map(ImportFinding.printable) + [summary]).joined(separator: "\n"))
    }
}
