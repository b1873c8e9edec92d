import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ClusterSetup
import Foundation
import Primitives

/// The steps that move the resources of a site to Haven.
struct ForwardSteps {
    let context: TakeoverContext

    private var session: Session { context.session }
    private var journal: TakeoverJournal { context.journal }

    func setUp(isRepeated: Bool) throws {
        // The check found no Haven cluster on any node, so this removes only the remains of an interrupted setup.
        if isRepeated { try context.site.change { _ in .destroyHaven } }
        try Setup(name: journal.name, nodes: journal.nodes, shell: context.site.shell, starts: true) { _ in }.run()
        try Polling.wait(TakeoverLimits.settling) {
            let status: StatusView = try session.status()
            let absent: [String] = status.nodes.filter { $0.state != .online }
                .map { "node \($0.name) is not online; check its firewall, and haven link status" }
            let isCurrent: Bool = status.nodes.allSatisfy { $0.level == status.level }
            return absent + (isCurrent ? try context.havenActivity() : ["the nodes have different protocol levels"])
        }
    }

    /// Imports the site again, because the agents' state could change until Pacemaker entered maintenance mode.
    func configure() throws {
        let surveys: [NodeName: NodeSurvey] = try context.site.ask { _ in .survey }
        let result: SiteImport = try SiteImport(surveys, local: journal.localNode, resolve: session.host.resolve)
        try context.enforce(result.obstacles.filter { !journal.accepted.contains($0.kind) })
        var configuration: ClusterConfiguration = result.configuration
        configuration.name = journal.name
        configuration.properties.maintenanceMode = true
        if journal.has(.haproxy) { configuration.properties.standbyCutsSessions = false }
        configuration.nodes = journal.nodes.map { member in
            var node: Node = result.configuration.nodes.first { $0.name == member.name } ?? member
            (node.id, node.addresses) = (member.id, member.addresses)
            return node
        }
        context.journal.sections = result.sections
        context.journal.digests = try NodeSurvey.digests(of: surveys)
        context.journal.vrrpAddresses = result.imported.vrrpAddresses
        context.journal.ports = SharedPort.all(of: configuration.listeners)
        context.journal.statsSockets = configuration.properties.statsSockets ?? []
        try context.save()
        // A pin does not survive a reboot, after which both load balancers would get clients.
        let enabled: [NodeName] = journal.nodes.map(\.name).filter {
            journal.service(.haproxy, on: $0)?.wasEnabled == true
        }
        try context.change(.haproxy, on: enabled) { .setEnabled(false, units: [$0]) }
        try context.change(.haproxy) { _ in .pinPorts(journal.ports) }
        try context.change(.pacemaker) { _ in .carryOverEnvironment }
        try apply(configuration, result.imported)
        try prepareSyncs(result)
        try prepareKeepalived(result)
        context.journal.loaded = try session.configuration().0
        if journal.has(.haproxy) { try PortHandover(context: context).waitForProxies() }
    }

    /// Makes the load balancer count as synced, so that a sync removes what the files no longer have.
    private func prepareSyncs(_ result: SiteImport) throws {
        let (loaded, version): (ClusterConfiguration, ConfigurationVersion) = try VersionClient(session).revealed()
        var current: ClusterConfiguration = loaded
        guard let source: SyncSource = result.syncSource(for: current) else { return }
        let author: NodeName = result.reference ?? journal.localNode
        current.sync = try SyncPlan(source, author: author, current: current, version: version).configuration.sync
        let serial: UInt64 = current.sync?.serial ?? 1
        _ = try session.perform(.edit(.replaceAll(current), expected: version))
        try context.site.change { node in
            guard let unit: String = journal.service(.haproxy, on: node)?.unit else { return nil }
            // Files that differ count as older, so that a sync of a stale one cannot undo the reference.
            let isStale: Bool =
                result.deviating.contains(node) || journal.service(.haproxy, on: node)?.wasRunning != true
            return result.syncScript(for: node).map {
                .prepareSync(StoredUnit(unit: unit, value: $0), serial: isStale ? serial - 1 : serial)
            }
        }
    }

    private func prepareKeepalived(_ result: SiteImport) throws {
        var records: [NodeName: StoredUnit<KeepalivedRecord>] = [:]
        for node in journal.nodes.map(\.name) {
            guard let unit: String = journal.service(.keepalived, on: node)?.unit else { continue }
            records[node] = try result.keepalivedRecord(for: node, haproxy: journal.service(.haproxy, on: node))
                .map { StoredUnit(unit: unit, value: $0) }
        }
        try context.site.change { records[$0].map { .prepareKeepalived($0) } }
    }

    /// Applies the cluster file that `haven import` would write, without putting it or its secrets on disk.
    private func apply(_ configuration: ClusterConfiguration, _ imported: CombinedImport) throws {
        let passwords: PasswordFiles = PasswordFiles(of: configuration, in: nil)
        let name: String = "the imported configuration"
        let text: String =
            ClusterYAML.text(configuration, secretFiles: passwords.paths, merges: false)
            + ClusterYAML.text(imported.agentState)
        var quiet: Session = session
        quiet.print = { _ in }
        quiet.printError = { _ in }
        quiet.prompt = { _ in nil }
        quiet.readFile = { path throws(CommandFailure) in path == name ? text : try session.readFile(path) }
        quiet.readSecret = { parameter, source throws(CommandFailure) in
            if case .file(let path) = source, let secret: Secret = passwords.secret(at: path) { return secret }
            return try session.readSecret(parameter, source)
        }
        // The check has verified the agents on every node, whereas apply would insist on this one.
        try Proposal(file: name, quiet).commit(try ProposalOptions.parse(["--force"]), quiet)
    }

    /// The backups go first, because they would take the addresses once the holder is silent.
    func releaseKeepalived() throws {
        let virtual: Set<IPAddress> = journal.vrrpAddresses
        let addresses: [NodeName: Set<IPAddress>] = try context.site.addresses()
        let loaded: ClusterConfiguration = try session.configuration().0
        try context.site.change { node in
            guard journal.nodes(running: .keepalived).contains(node), let own: Set<IPAddress> = addresses[node] else {
                return nil
            }
            return loaded.notifyScripts.map { .recordNotified(Self.records(of: $0, in: loaded, holding: own)) }
        }
        for isBackup in [true, false] {
            let nodes: [NodeName] = addresses.filter { $1.isDisjoint(with: virtual) == isBackup }.map(\.key)
            try context.change(.keepalived, on: nodes) { .killKeepalived(unit: $0) }
        }
    }

    /// keepalived's state for each script, on a node with these addresses.
    private static func records(
        of scripts: [NotifyScript],
        in configuration: ClusterConfiguration,
        holding addresses: Set<IPAddress>
    ) -> [String: NotifyRecord] {
        scripts.reduce(into: [:]) { records, script in
            let members: [Resource] = script.resources.flatMap(configuration.members(of:)).compactMap(
                configuration.resource(named:)
            )
            let isMaster: Bool = members.contains {
                if case .virtualIP(let virtual) = $0.kind { addresses.contains(virtual.address) } else { false }
            }
            records[script.name] = isMaster ? .master : .standby
        }
    }

    func adopt() throws {
        var configuration: ClusterConfiguration = try session.configuration().0
        if configuration.properties.maintenanceMode {
            var expected: Set<RunningInstance> =
                RunningInstance.virtualIPs(of: configuration, addresses: try context.site.addresses())
            if journal.has(.pacemaker) {
                let names: Set<ResourceName> = Set(configuration.resources.map(\.name))
                expected.formUnion(try releasedPacemaker().instances.filter { names.contains($0.resource) })
            }
            let missing: [String] = try Polling.remainder(after: TakeoverLimits.settling) {
                expected.subtracting(RunningInstance.all(in: try session.status())).map(\.text).sorted()
            }
            try context.enforce(
                missing.map { Obstacle(.move, at: "Haven", "its probes do not find \($0)") },
                of: .probes
            )
            configuration.properties.maintenanceMode = false
            // Promotion scores reach the leader shortly after the probes that set them.
            var moves: [String] = try Polling.remainder(after: TakeoverLimits.reaction) { try forecast(configuration) }
            if !moves.isEmpty, configuration.properties.resourceStickiness == Score(0) {
                configuration.properties.resourceStickiness = Score(1)
                if try forecast(configuration).isEmpty {
                    try setStickiness(Score(1))
                    moves = []
                }
            }
            try context.enforce(moves.map { Obstacle(.move, at: "Haven", $0) })
            try context.edit(.setProperty(.maintenanceMode(false)))
        }
        try Polling.wait(TakeoverLimits.settling, context.havenActivity)
        for text in RunningInstance.all(in: try session.status()).map(\.text).sorted() { context.report("  \(text)") }
    }

    private func forecast(_ configuration: ClusterConfiguration) throws -> [String] {
        try session.query(.forecast(Supposition(configuration: configuration))).moves.map {
            "\($0.resource) from \($0.from ?? "stopped") to \($0.to ?? "stopped"): \($0.reason)"
        }
    }

    /// Haven breaks ties otherwise than Pacemaker, so without stickiness it would move resources for balance.
    private func setStickiness(_ score: Score) throws {
        context.journal.loaded?.properties.resourceStickiness = score
        try context.save()
        try context.edit(.setProperty(.resourceStickiness(score)))
        context.report("  note: resource-stickiness is now \(score), so that nothing moves only to even out the nodes")
    }

    func retire() throws {
        try context.setEnabled(false)
        if journal.has(.pacemaker) { try stopPacemaker() }
        try context.site.change { .retire(journal.replacedServices(on: $0).flatMap { [$0] + $0.helpers }) }
    }

    /// In maintenance mode, Pacemaker leaves its resources running when it stops.
    private func stopPacemaker() throws {
        // This node goes last, so that a repeated step can still verify the maintenance mode.
        if try SystemService(unit: localPacemaker).property("ActiveState") == "active" { try releasedPacemaker() }
        let others: [NodeName] = journal.nodes.map(\.name).filter { $0 != journal.localNode }
        for nodes in [others, [journal.localNode]] { try context.change(.pacemaker, on: nodes) { .stop(units: [$0]) } }
        try context.site.change { node in
            journal.service(.corosync, on: node).map { .stop(units: ($0.helpers + [$0]).map(\.unit)) }
        }
    }

    private var localPacemaker: String { journal.service(.pacemaker, on: journal.localNode)?.unit ?? "pacemaker" }

    /// Pacemaker's status; an operator may have ended its maintenance mode while the takeover was interrupted.
    @discardableResult
    private func releasedPacemaker() throws -> PacemakerStatus {
        let status: PacemakerStatus = try PacemakerControl.status()
        if status.isInMaintenance { return status }
        throw CommandFailure(.failed, "Pacemaker has left maintenance mode; run pcs property set maintenance-mode=true")
    }
}
