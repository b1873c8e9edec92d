import AdminAPI
import CLinux
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import ImportReport
import KeepalivedConfig
import LinuxIO
import Primitives
import ReplicatedState

/// What keepalived's unit does after a takeover.
struct KeepalivedStandIn {
    enum Action: String, CaseIterable {
        case start, reload, stop
        /// Records the state of the unit, and of HAProxy's, as soon as the cluster has a quorum.
        case follow
    }

    /// The unit that runs `follow`.
    static let followerUnit: String = "haven-keepalived.service"
    private static let lockPath: String = "/run/haven-takeover.keepalived.lock"
    /// While this exists, a start at boot has not applied the files yet.
    private static let pendingMark: String = "/run/haven-takeover.keepalived.pending"
    /// Each conflict means that another change was committed.
    private static let mostAttempts: Int = 2 * ConfigurationLimits.nodes

    let session: Session
    let service: SystemService
    let acceptsLosses: Bool

    /// Nil unless a takeover has replaced keepalived on this node.
    static func record(_ host: HostAccess) throws -> StoredUnit<KeepalivedRecord>? {
        try StoredUnit<KeepalivedRecord>.read(KeepalivedRecord.path, host)
    }

    static func run(_ action: Action, acceptsLosses: Bool, _ session: Session) throws {
        guard geteuid() == 0 else { throw CommandFailure(.failed, "this needs root") }
        let service: SystemService = SystemService(unit: try requiredRecord(session.host).unit)
        let standIn: Self = Self(session: session, service: service, acceptsLosses: acceptsLosses)
        switch action {
        case .start: try standIn.start()
        case .reload: try standIn.update(nil, appliesFiles: true)
        case .stop: try standIn.stop()
        case .follow: try standIn.follow()
        }
    }

    private static func requiredRecord(_ host: HostAccess) throws -> StoredUnit<KeepalivedRecord> {
        if let stored: StoredUnit<KeepalivedRecord> = try record(host) { return stored }
        throw CommandFailure(.failed, "\(KeepalivedRecord.path) is missing; no takeover has replaced keepalived here")
    }

    /// A boot must not wait for a quorum, and neither must the units that require this one.
    private func start() throws {
        if ["initializing", "starting"].contains(try SystemService.systemState()) {
            try DurableFile.replace(Self.pendingMark, content: [], mode: 0o600)
            return try handOver()
        }
        do {
            try update(haproxyState() ?? .running, appliesFiles: true)
        } catch let failure as CommandFailure where failure.code == .unreachable {
            try update(nil, appliesFiles: true)
            try handOver(after: failure)
        }
    }

    private func stop() throws {
        // At shutdown the agent moves the addresses.
        if try SystemService.systemState() == "stopping" { return }
        // The start of a restart can fail before it runs, through a dependency.
        if try service.isRestarting { return try handOver() }
        do {
            try update(.stopped, appliesFiles: false)
        } catch let failure as CommandFailure where failure.code == .unreachable {
            return try handOver(after: failure)
        }
        try SettlementWait(limit: TakeoverLimits.vacating, command: nil, session).finish()
        let record: KeepalivedRecord = try Self.requiredRecord(session.host).value
        let addresses: Set<IPAddress> = Set(try record.imported.resources.compactMap(\.virtualAddress))
        for address in addresses.intersection(try session.host.addresses()).sorted() {
            session.printError("warning: \(address) stays on this node, because no other can serve it; see haven why")
        }
    }

    private func follow() throws {
        // systemd starts it again after the exit code for a missing quorum.
        let waiting: [String] = try Polling.remainder(after: TakeoverLimits.request, every: TakeoverLimits.retry) {
            guard let state: StoppedNodes.UnitState = try unitState() else { return ["a unit is starting or stopping"] }
            do {
                try update(state, appliesFiles: false)
                if state == .running, session.host.isFile(Self.pendingMark) { try update(nil, appliesFiles: true) }
            } catch let failure as CommandFailure where failure.code == .unreachable {
                return [failure.message]
            }
            return []
        }
        if let reason: String = waiting.first { throw CommandFailure(.unreachable, reason) }
    }

    /// Nil while it starts or stops.
    private func unitState() throws -> StoppedNodes.UnitState? {
        if try service.property("LoadState") == "not-found" { return .removed }
        switch try service.property("ActiveState") {
        case "active", "reloading": return try haproxyState()
        case "inactive", "failed": return try service.property("Job").isEmpty ? .stopped : nil
        default: return nil
        }
    }

    /// A stop of an HAProxy that keepalived tracked moves the addresses too; nil while it starts or stops.
    ///
    /// A failed unit does not count: the operator has had an error, and Haven's proxy still serves.
    private func haproxyState() throws -> StoppedNodes.UnitState? {
        let record: KeepalivedRecord = try Self.requiredRecord(session.host).value
        guard let unit: String = record.haproxyUnit, try record.imported.tracksHAProxy else { return .running }
        let haproxy: SystemService = SystemService(unit: unit)
        guard try haproxy.property("Job").isEmpty else { return nil }
        let isStopped: Bool =
            try haproxy.property("ActiveState") == "inactive" && haproxy.property("LoadState") != "not-found"
        return isStopped ? .stopped : .running
    }

    private func handOver(after failure: CommandFailure? = nil) throws {
        if let failure { session.printError("warning: this takes effect later, because \(failure.message)") }
        try SystemService(unit: Self.followerUnit).control("restart", "--no-block")
    }

    private func update(_ state: StoppedNodes.UnitState?, appliesFiles: Bool) throws {
        let lock: Int32 = try Descriptor.open(Self.lockPath, O_RDWR | O_CREAT, mode: 0o600).release()
        defer { close(lock) }
        try Polling.wait(TakeoverLimits.program) { FileLock.tryLock(lock) ? [] : ["\(Self.lockPath) is still locked"] }
        var stored: StoredUnit<KeepalivedRecord> = try Self.requiredRecord(session.host)
        let record: KeepalivedRecord = stored.value
        let files: KeepalivedFiles =
            appliesFiles ? try record.applied.read(on: session.host, node: record.node) : record.applied
        if state != nil || files != record.applied {
            try commit(try record.change(from: record.applied, to: files), state)
        }
        guard appliesFiles else { return }
        stored.value.applied = files
        if files != record.applied { try stored.write(KeepalivedRecord.path, session) }
        unlink(Self.pendingMark)
    }

    private func commit(_ change: KeepalivedChange, _ state: StoppedNodes.UnitState?) throws {
        for attempt in 1...Self.mostAttempts {
            do {
                return try attemptCommit(change, state)
            } catch let failure as CommandFailure where failure.cause == .staleVersion && attempt < Self.mostAttempts {
                continue
            }
        }
    }

    private func attemptCommit(_ change: KeepalivedChange, _ state: StoppedNodes.UnitState?) throws {
        try VersionClient(session).requireLeader()
        try session.awaitPendingChanges()
        let (current, version): (ClusterConfiguration, ConfigurationVersion) = try VersionClient(session).revealed()
        var nodes: StoppedNodes = StoppedNodes(current)
        if let state { nodes.record(state, on: change.node, peers: change.peers) }
        let (edited, losses): (ClusterConfiguration, [String]) = try change.applied(to: nodes.plain)
        if !losses.isEmpty, !acceptsLosses {
            throw Self.refusal(losses, "; haven takeover --keepalived reload --accept-losses applies the rest")
        }
        for loss in losses { session.printError("warning: \(ImportFinding.printable(loss))") }
        let moves: [Score] = try session.status().resources.flatMap { $0.orders ?? [] }.compactMap(\.score)
        let wanted: ClusterConfiguration =
            try nodes.applied(to: edited, addresses: change.addresses, moved: moves.max() ?? Score(0))
        let differences: [ConfigurationDifference] = ConfigurationDifference.between(current, wanted)
        guard !differences.isEmpty else { return }
        if edited != nodes.plain {
            let problems: [ConfigurationProblem] = try session.check(wanted, basedOn: (current, version)).errors
            if !problems.isEmpty { throw Self.refusal(problems.map(\.description), "") }
        }
        try session.carryOut(.edit(.replaceAll(wanted), expected: version))
        for difference in differences { session.print("\(difference)") }
    }

    private static func refusal(_ problems: [String], _ remedy: String) -> CommandFailure {
        let summary: String = "the running configuration is unchanged" + remedy
        return CommandFailure(.failed, (problems.map(ImportFinding.printable) + [summary]).joined(separator: "\n"))
    }
}
