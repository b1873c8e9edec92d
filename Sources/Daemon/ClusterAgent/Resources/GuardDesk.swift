import CLinux
import ClusterModel
import Guard
import LinuxIO
import Logging
import Primitives
import Processes
import Recovery
import ReplicatedState

/// The core thread's way to the guard: keeps its list true and sees that it runs.
final class GuardDesk {
    private let program: String?
    private let paths: GuardPaths
    private let realtime: Bool
    private let log: Logger
    private var list: GuardList
    /// What an earlier agent of this boot had under its lease, until this one knows what there is.
    private var inherited: GuardList?
    private var written: Basis?
    private var child: ChildProcess?
    private var nextStart = Instant(nanoseconds: 0)
    private var nextLook = Instant(nanoseconds: 0)
    private var trouble: String?
    private var isReleased: Bool = false
    /// This node's watchdog while it is armed.
    private(set) var watchdog: ArmedWatchdog?
    private var nextWatchdogLook = Instant(nanoseconds: 0)

    /// How often it is looked whether the guard runs, and how its watchdog is.
    private static let lookInterval = Duration.milliseconds(100)
    /// The pause before a guard that has ended is started again.
    static let restartPause = Duration.seconds(1)

    /// What the list was made of.
    private struct Basis: Equatable {
        var version: ConfigurationVersion
        var addresses: Set<IPAddress>
        var spared: Set<ResourceName>
        var hasInherited: Bool
    }

    /// Where its files are.
    struct GuardPaths {
        var lease: String
        var list: String
    }

    init(program: String?, paths: GuardPaths, session: Random128, realtime: Bool, log: Logger) {
        self.program = program
        self.paths = paths
        self.realtime = realtime
        self.log = log
        let own = ProcessIdentity(runningAs: getpid()) ?? ProcessIdentity(pid: getpid(), startTicks: 0)
        list = GuardList(session: "\(session)", agent: own)
        if case .list(let former) = GuardList.read(paths.list) { inherited = former }
    }

    /// The virtual IPs that an earlier agent of this boot listed.
    var inheritedAddresses: Set<IPAddress> { inherited?.addresses ?? [] }

    /// The node has had a lease and has replayed its log: it knows all that the cluster may run here.
    func forgetInherited() { inherited = nil }

    /// Writes down what must end with the lease; before anything of it is started.
    ///
    /// - Parameters:
    ///   - state: What the nodes agree on; its version tells whether anything changed.
    ///   - node: This one.
    ///   - addresses: The virtual IPs that the cluster has claimed or started here.
    ///   - spared: Resources whose processes must survive, because they are outside the cluster's control.
    func update(_ state: ClusterState, on node: NodeID, addresses: Set<IPAddress>, spared: Set<ResourceName>) {
        let basis = Basis(version: state.version, addresses: addresses, spared: spared, hasInherited: inherited != nil)
        guard basis != written, !isReleased else { return }
        let configuration = state.configuration
        list.addresses = addresses
        let requirements = configuration.requirements()
        list.leased = Set(requirements.filter { $0.value == .lease }.keys)
        // What runs on without a quorum does so without an agent, too.
        let policy = configuration.properties.withoutQuorum
        let isFrozen = policy == .freeze
        list.others = isFrozen ? [] : Set(requirements.filter { $0.value == .fencing }.keys)
        if policy == .stop {
            // That protects nothing, so what is left to the operator stays.
            let unneeded = requirements.filter { $0.value == .nothing && configuration.isManaged($0.key, on: node) }
            list.others.formUnion(unneeded.keys)
        }
        list.endsWithoutQuorum = policy == .fence && !configuration.isInMaintenance(node)
        list.version = state.version
        list.selfFence = configuration.properties.selfFence
        let time = configuration.properties.watchdogTimeout ?? ClusterProperties.defaultWatchdogTimeout
        list.watchdogSeconds = Int32(time.count / 1000)
        if let inherited {
            list.leased.formUnion(inherited.leased.filter { list.others.contains($0) == false })
            if !isFrozen { list.others.formUnion(inherited.others.subtracting(list.leased)) }
        }
        list.leased = list.leased.filter { !spared.contains(UnitName.configured($0)) }
        list.others = list.others.filter { !spared.contains(UnitName.configured($0)) }
        do throws(SystemError) {
            try list.write(paths.list)
            written = basis
            trouble = nil
        } catch { trouble = "\(error)" }
    }

    /// Asks how the watchdog is, where there is to be one.
    ///
    /// - Returns: Whether `watchdog` has changed.
    func lookAtWatchdog(now: Instant) -> Bool {
        guard list.selfFence == .watchdog || watchdog != nil, now >= nextWatchdogLook else { return false }
        nextWatchdogLook = now + Self.lookInterval
        let before = watchdog
        watchdog = if case .armed(let armed)? = NodeGuard.watchdogState(ofList: paths.list) { armed } else { nil }
        return watchdog != before
    }

    /// Starts the guard if it does not run.
    func look(now: Instant) {
        guard now >= nextLook, !isReleased else { return }
        nextLook = now + Self.lookInterval
        child?.progress()
        if let exit = child?.exit {
            child = nil
            log.error("haven-guard ended with \(exit); restarting it")
            nextStart = now + Self.restartPause
        }
        guard let program, written != nil, child == nil, now >= nextStart else { return }
        nextStart = now + Self.restartPause
        var words = ["--lease", paths.lease, "--list", paths.list, "--session", list.session]
        if !realtime { words.append("--no-realtime") }
        var invocation = Invocation(program, words)
        invocation.directory = "/"
        invocation.newSession = true
        invocation.output = .descriptor(1)
        invocation.errors = .descriptor(2)
        do throws(SystemError) {
            let started = try ChildProcess(invocation)
            // It shall outlive this process.
            started.detach()
            child = started
            trouble = nil
        } catch { trouble = "\(error)" }
    }

    /// Why this resource must not start here; nil when it may.
    ///
    /// What a watchdog is to end does not begin without one.
    func objection(to resource: ResourceName) -> String? {
        guard list.selfFence == .watchdog, list.leased.contains(resource) else { return nil }
        guard let reason = missingWatchdog else { return nil }
        return "this node has no armed watchdog (self-fence=watchdog): \(reason)"
    }

    /// Why no watchdog is armed; nil when one is.
    private var missingWatchdog: String? {
        switch NodeGuard.watchdogState(ofList: paths.list) {
        case .armed: nil
        case .missing(let reason): reason
        case nil: "no status yet"
        }
    }

    /// What an operator should know.
    var warnings: [String] {
        if program == nil {
            return [
                "haven-guard is not installed next to havend: if the agent hangs, resources that require a "
                    + "lease keep running on this node"
            ]
        }
        if let trouble { return ["haven-guard is not running: \(trouble)"] }
        guard list.selfFence == .watchdog, let reason = missingWatchdog else { return [] }
        return [
            "self-fence=watchdog, but the watchdog is not armed on this node (\(reason)): resources that "
                + "require a lease will not start"
        ]
    }

    /// Ends the guard, for a node that has left and runs nothing any more; otherwise it goes on without the agent.
    func shutDown(hasLeft: Bool) {
        guard hasLeft else { return }
        isReleased = true
        _ = unlink(paths.list)
    }
}
