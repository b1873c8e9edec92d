import AdminAPI
import AdminIO
import Bytes
import ClusterModel
import ClusterSetup
import Primitives
import ReplicatedState

/// `config restore`: proposes the content of a backup, operator state included.
struct BackupRestoration {
    /// What pcs appends to the name of a backup, and what scripts written for it therefore pass.
    private static let pcsSuffix: String = ".tar.bz2"

    let file: String
    let options: ReplacementOptions
    let undoesRenewals: Bool

    func run(_ session: Session) throws(CommandFailure) {
        let backup: BackupFile = try read(session)
        let client: VersionClient = VersionClient(session)
        let base: (ClusterConfiguration, ConfigurationVersion)
        do throws(CommandFailure) { base = try client.base() } catch {
            guard error.code == .unreachable, !session.host.isFile(AgentPaths.standard.identity) else { throw error }
            let text: String = "this node belongs to no cluster; set it up, then repeat the restore:"
            throw CommandFailure(.unreachable, "\(text) \(Self.setupCommand(backup.configuration))")
        }
        try check(backup.configuration, fits: base.0)
        var usable: ClusterConfiguration = withoutRefusedDevices(backup.configuration, base.0, session)
        for conflict in Self.disableSharedPlugs(in: &usable.fenceDevices) {
            session.printError("warning: \(conflict); restored as disabled: correct it, then run haven stonith enable")
        }
        let fitted: MembershipFit = try MembershipFit(usable, to: base.0, source: "the backup")
        for note in fitted.notes { session.printError(note) }
        try client.awaitProtocolLevel()
        try client.requireLeader()
        let certificates: [StoredCertificate] = backup.certificates ?? []
        let missing: [ExternalDependency] = session.missing(
            ExternalDependency.all(of: fitted.configuration),
            expected: certificates.map(\.path)
        )
        let title: String = "warning: not in the backup, and missing on this node:"
        for line in ExternalDependency.lines(missing, title: title) { session.printError(line) }
        var wanted: ClusterConfiguration = fitted.configuration
        let stopGuard: StopGuard = StopGuard(session: session)
        wanted.properties.refusesUnsafeStop = try stopGuard.value(restoring: backup, over: base.0, client)
        if try options.carryOut(wanted, basedOn: (stopGuard.base(base.0, for: wanted), base.1), source: file, session) {
            session.print("restored \(backup.origin)")
        }
        try session.restore(certificates, undoesRenewals: undoesRenewals, dryRun: options.dryRun)
    }

    private func read(_ session: Session) throws(CommandFailure) -> BackupFile {
        if file == "-", session.privateOutput?.isTerminal("/dev/stdin") == true {
            throw CommandFailure(.usage, "name the backup: haven config restore FILE")
        }
        var path: String = file
        let stem: String = String(file.dropLast(Self.pcsSuffix.count))
        if file.hasSuffix(Self.pcsSuffix), !session.host.isFile(file), session.host.isFile(stem) { path = stem }
        let bytes: [UInt8] = try session.host.read(path)
        let name: String = path == "-" ? "standard input" : path
        guard !bytes.starts(with: "BZh".utf8) else {
            let remedy: String = "if it is from pcs, unpack it and convert its cib.xml with haven import"
            throw CommandFailure(.failed, "\(name): a bzip2 archive, not a file from haven config backup; \(remedy)")
        }
        return try BackupFile(parsing: DecodedText(bytes).text, name: name)
    }

    private func check(_ saved: ClusterConfiguration, fits current: ClusterConfiguration) throws(CommandFailure) {
        guard saved.name == current.name else {
            throw CommandFailure(
                .failed,
                "the backup is of the cluster \"\(saved.name)\", but this is \"\(current.name)\"; on hosts without a "
                    + "cluster, run: \(Self.setupCommand(saved))"
            )
        }
        let missing: [Node] = saved.nodes.filter { current.node(named: $0.name) == nil }
        guard let first: Node = missing.first, !options.proposal.checks.force else { return }
        throw CommandFailure(
            .failed,
            "the backup has nodes that are not in this cluster: \(missing.map(\.name).joined(separator: ", ")); add "
                + "each (haven node add \(Self.argument(first))), or use --force to leave them out"
        )
    }

    /// The first release accepted fence agents that are refused today, and a backup cannot be edited.
    private func withoutRefusedDevices(
        _ saved: ClusterConfiguration,
        _ current: ClusterConfiguration,
        _ session: Session
    ) -> ClusterConfiguration {
        var result: ClusterConfiguration = saved
        for device in saved.fenceDevices {
            guard let kind: NonPowerFencing = NonPowerFencing(agent: device.agent), kind.isRefused,
                !current.fenceDevices.contains(where: { $0.name == device.name && $0.agent == device.agent })
            else { continue }
            result.fenceDevices.removeAll { $0.name == device.name }
            result.fencingLevels?.removeAll { $0.devices.contains(device.name) }
            if result.fencingLevels?.isEmpty == true { result.fencingLevels = nil }
            let text: String = "fence device \(device.name) and its fencing levels are left out"
            session.printError("warning: \(text), because \(device.agent) \(kind.effect); \(kind.remedy)")
        }
        return result
    }

    /// Earlier releases accepted two nodes behind one plug; nothing shows which of the devices is wrong.
    static func disableSharedPlugs(in devices: inout [FenceDevice]) -> [PlugConflict] {
        let conflicts: [PlugConflict] = PlugConflict.all(in: devices)
        for (index, device) in devices.enumerated() where conflicts.contains(where: { $0.involves(device.name) }) {
            devices[index].disabled = .byOperator
        }
        return conflicts
    }

    private static func setupCommand(_ saved: ClusterConfiguration) -> String {
        let roles: [String] = saved.nodes.filter { $0.role != .member }.map { "--\($0.role.rawValue) \($0.name)" }
        return ([ContainerImage.setupCommand] + roles + [saved.name] + saved.nodes.map(argument))
            .joined(separator: " ")
    }

    private static func argument(_ node: Node) -> String {
        "\(node.name)=\(node.addresses.map(\.description).joined(separator: ","))"
    }
}
