import AdminAPI
import Bytes
import ClusterModel
import ClusterSetup
import Consensus
import FenceRunner
import Foundation
import Guard
import LinuxIO
import Logging
import NodeCore
import OCF
import Primitives
import Processes
import ReplicatedState
import ResourceRunner
import Store
import Supervision

/// What an agent is made of, put together in the order that safety asks for: the lock first, so that no second agent
/// reads or writes anything; then what the disk holds; the incarnation raised durably before anything is sent.
struct AgentParts {
    let identity: Identity
    let paths: AgentPaths
    let log: Logger
    let inbox: Mailbox<AgentNews>
    let disk: DiskWorker
    let leaseWord: LeaseWord
    let links: PeerLinks
    let joins: JoinDesk
    let operations: OperationDesk
    let guarding: GuardDesk
    let fences: FenceDesk
    let proxy: ProxySupervisor
    let sticks: StickDesk
    let core: NodeCore
    let safeMode: SafeMode
    /// The program that emulates Pacemaker's tools; nil if it is not installed.
    let toolProgram: String?
    /// What an operator should know of this machine.
    let notices: [String]
    /// Whether the core thread has real-time priority.
    let isRealtime: Bool

    init(options: AgentOptions, log: Logger) throws {
        let paths = options.paths
        self.paths = paths
        toolProgram = options.toolProgram
        self.log = log
        try Self.takeLock(paths)
        safeMode = SafeMode(paths: paths, log: log)
        var identity = try Self.identityAfterRejoin(paths, log: log)
        let inbox = try Mailbox<AgentNews>(limit: AgentLoop.inboxCapacity)
        self.inbox = inbox
        let opened = try Self.openStore(paths, identity)
        disk = try DiskWorker(store: opened.store, seal: opened.seal) { inbox.put(.disk($0)) }
        let session = try SystemRandom.random128()
        let incarnation = opened.incarnation
        let durable = opened.durable
        identity.branch = durable.branch.map { BranchRecord.text($0.mark) }
        self.identity = identity
        let contacts = Self.contacts(identity, durable)
        guard
            let core = NodeCore(
                id: identity.node,
                incarnation: incarnation,
                session: session,
                initial: identity.initialConfiguration,
                contacts: contacts.map(\.id),
                durable: durable,
                codec: WireCodec.codec,
                isAdmitted: FileManager.default.fileExists(atPath: paths.admitted),
                formerAttributes: .load(paths, log: log),
                seed: session.low,
                now: Clock.monotonic()
            )
        else { throw AgentRefusal(newer: paths.database, "this version cannot read its snapshot") }
        self.core = core
        (notices, isRealtime) = Self.takeRealtimeRights(options, log)
        leaseWord = try LeaseWord.create(path: paths.lease)
        links = try PeerLinks(
            identity: identity,
            nodes: Self.merge(contacts, durable.snapshot == nil ? [] : core.state.configuration.nodes),
            keys: ClusterKeys.onDisk(core.state.keys, opened.durable),
            incarnation: incarnation,
            session: session,
            log: log
        )
        // The snapshot, the identity and the end of the log may name different addresses; any may be in use.
        for nodes in [identity.known, contacts, identity.withPendingAddresses(links.nodes)] { links.offer(nodes) }
        joins = try JoinDesk(identity: identity, shared: true)
        joins.admitBootstraps(with: BootstrapSecret.stored(at: paths))
        operations = try OperationDesk(
            settings: Self.runnerSettings(identity, options, log),
            realtimePriority: options.realtime ? AgentOptions.realtimePriority : nil,
            inbox: inbox,
            log: log
        )

        guarding = GuardDesk(
            program: options.guardProgram,
            paths: GuardDesk.GuardPaths(lease: paths.lease, list: paths.guardList),
            session: session,
            realtime: options.realtime,
            log: log
        )
        fences = try FenceDesk(searchPath: options.fenceAgentPath, memory: paths.controllers, inbox: inbox)
        sticks = StickDesk { inbox.put(.sticks) }
        proxy = try Self.proxySupervisor(options, sticks: sticks, inbox: inbox, log: log)
    }

    /// The identity is checked first, so that a node that must not start changes nothing.
    private static func identityAfterRejoin(_ paths: AgentPaths, log: Logger) throws -> Identity {
        _ = try identity(of: paths)
        try finishRejoin(paths, log: log)
        return try identity(of: paths)
    }

    private static func proxySupervisor(
        _ options: AgentOptions,
        sticks: StickDesk,
        inbox: Mailbox<AgentNews>,
        log: Logger
    ) throws(SystemError) -> ProxySupervisor {
        try ProxySupervisor(
            program: options.proxyProgram,
            controlPath: options.paths.proxySocket,
            leasePath: options.paths.lease,
            sticks: sticks,
            drains: DrainCoordinator { inbox.put(.drainProgress) },
            log: log
        )
    }

    /// Who this node is, if it may be that one at all.
    private static func identity(of paths: AgentPaths) throws(AgentRefusal) -> Identity {
        if let reason = FileManager.default.contents(atPath: paths.quarantine) {
            throw AgentRefusal(String(decoding: reason, as: UTF8.self))
        }
        for profile in TimingProfile.allCases {
            if let violation = ConsensusTiming(profile).violation() { throw AgentRefusal("\(profile): \(violation)") }
        }
        do throws(IdentityError) { return try Identity.load(paths.identity) } catch {
            throw AgentRefusal(error.description)
        }
    }

    /// Moves the node to another branch if its last agent left a request for that.
    private static func finishRejoin(_ paths: AgentPaths, log: Logger) throws {
        do {
            try BranchRecord.carryOut(paths, log: log)
        } catch is DecodingError {
            throw AgentRefusal(
                "\(paths.rejoin) cannot be read. If a newer version of Haven ran on this node, install it again; "
                    + "otherwise remove the file"
            )
        }
    }

    /// Takes the lock for as long as this process lives: its descriptor is given away and never closed.
    private static func takeLock(_ paths: AgentPaths) throws {
        try FileManager.default.createDirectory(
            atPath: paths.run,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o750]
        )
        let lock = try Descriptor.open(paths.lock, O_RDWR | O_CREAT, mode: 0o600)
        guard FileLock.tryLock(lock.number) else {
            throw AgentFailure("another agent is running on this node (it holds \(paths.lock))")
        }
        _ = lock.release()
    }

    /// What the disk holds, with what the identity says about a node that joined later, and a new incarnation.
    private static func openStore(
        _ paths: AgentPaths,
        _ identity: Identity
    ) throws -> (store: DurableStore, seal: StoreSeal, durable: DurableState, incarnation: Incarnation) {
        do {
            let directory = StateDirectory(path: paths.state)
            let store = try DurableStore.open(in: directory)
            let recovered = try store.recover()
            let seal = try StoreSeal.load(from: directory, for: recovered)
            guard var durable = DurableState(recovered, seal) else {
                guard seal.opensAll(of: recovered) else {
                    throw AgentRefusal(
                        "\(paths.database) was not encrypted with \(directory.path(of: .key)); "
                            + "restore both files from the same backup"
                    )
                }
                // Checksums and key are right, so the content is as some version of Haven wrote it.
                throw AgentRefusal(newer: paths.database, "it has records of a kind that this version does not know")
            }
            if let violation = durable.violation() {
                throw StoreError.damaged(path: paths.database, detail: violation)
            }
            durable.isNewcomer = identity.isNewcomer == true && durable.isNewcomer
            durable.branch = try durable.branch ?? branchJoined(identity, paths)
            return (store, seal, durable, try store.beginIncarnation(above: identity.formerIncarnation ?? 0))
        } catch let error as StoreError where error.isLasting {
            throw AgentRefusal(error.description)
        }
    }

    /// Real-time priority and locked memory where the machine allows them; elsewhere the operator is told.
    private static func takeRealtimeRights(_ options: AgentOptions, _ log: Logger) -> ([String], Bool) {
        guard options.realtime else {
            return (["the agent runs without real-time priority, as requested (--no-realtime)"], false)
        }
        var notices: [String] = []
        var isRealtime = false
        do throws(SystemError) {
            try Scheduling.lockMemory()
        } catch {
            notices.append("the agent's memory is not locked (\(error.reason)): under memory pressure it may stall")
        }
        do throws(SystemError) {
            try Scheduling.becomeRealtime(priority: AgentOptions.realtimePriority)
            isRealtime = true
        } catch { notices.append("the agent has no real-time priority (\(error.reason)): under load it may stall") }
        for notice in notices { log.warning("\(notice)") }
        return (notices, isRealtime)
    }

    /// The life of this machine: a number that its first agent leaves where nothing survives a reboot.
    static func machineLife(_ paths: AgentPaths) throws -> Random128 {
        if let known = FileManager.default.contents(atPath: paths.life),
            let life = Random128(String(decoding: known, as: UTF8.self))
        {
            return life
        }
        let life = try SystemRandom.random128()
        try DurableFile.replace(paths.life, content: Array("\(life)".utf8), mode: 0o600)
        return life
    }

    private static func branchJoined(_ identity: Identity, _ paths: AgentPaths) throws -> DurableBranch? {
        guard let text = identity.branch else { return nil }
        if let version: UInt8 = Hex.decode(text)?.first, let known: UInt8 = VoterFacts.bytes({ _ in }).first,
            version > known
        {
            throw AgentRefusal(newer: paths.identity, "its branch record has format \(version)")
        }
        guard let mark = BranchRecord.mark(text) else { throw AgentRefusal("\(IdentityError.damaged(paths.identity))") }
        return DurableBranch(mark: mark)
    }

    /// Everybody who may be part of the cluster by what this machine knows; the newest word about each node counts.
    private static func contacts(_ identity: Identity, _ durable: DurableState) -> [Node] {
        durable.log.compactMap(WireCodec.codec.nodes).reduce(identity.known, merge)
    }

    /// All nodes of both, in ascending order; the newer word about each counts.
    static func merge(_ nodes: [Node], _ newer: [Node]) -> [Node] {
        var all = Dictionary(nodes.map { ($0.id, $0) }) { first, _ in first }
        for node in newer { all[node.id] = node }
        return all.values.sorted { $0.id < $1.id }
    }

    private static func runnerSettings(_ identity: Identity, _ options: AgentOptions, _ log: Logger) -> RunnerSettings {
        let name = identity.own?.name ?? identity.node.description
        var settings = RunnerSettings(node: name, nodeNumber: identity.node)
        settings.stateDirectory = options.paths.resources
        settings.isContainer = options.isContainer
        if options.isContainer { return settings }
        let record: String = NodeGuard.cgroupRecord(ofList: options.paths.guardList)
        settings.cgroups = ResourceCgroups(record: record)
        do {
            guard let home: Cgroup = Cgroup.own else { throw AgentFailure("cgroup v2 is not mounted") }
            try settings.cgroups.establish(in: home, record: record)
        } catch {
            log.warning("cannot track resources by cgroup (\(error)); a kill can miss daemons such as nginx")
        }
        settings.agentSocket = options.paths.socket
        settings.agentLog = { resource, action, line in
            let level: Logger.Level =
                switch line.severity {
                case .info: .info
                case .warning: .warning
                case .error, .exitReason: .error
                }
            log.log(level: level, "\(resource) (\(action.rawValue)): \(line.text)")
        }
        settings.tools = options.toolProgram.map {
            AgentTools(program: $0, directory: options.paths.tools, names: AgentTool.allCases.map(\.rawValue))
        }
        return settings
    }
}

/// Why an agent does not start or must stop, for the operator.
public struct AgentFailure: Error, CustomStringConvertible, Sendable {
    /// The sentence.
    public let description: String

    /// States a reason.
    public init(_ description: String) { self.description = description }
}

/// Why an agent must not start, not even by a second try, until an operator has done something.
public struct AgentRefusal: Error, CustomStringConvertible, Sendable {
    /// What is wrong, and what to do.
    public let description: String
    /// What the program ends with, so that nothing starts it again (`EX_CONFIG` of sysexits.h).
    public static let exitCode: Int32 = 78

    init(_ description: String) { self.description = description }

    /// Refuses a file that a newer version of Haven wrote.
    init(newer path: String, _ detail: String) { self.init(StoreError.newer(path: path, detail: detail).description) }
}
