import AdminAPI
import Balancing
import ClusterModel
import Consensus
import LinuxIO
import LoadBalancerModel
import Netlink
import NodeCore
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore
import Synchronization

/// What a `SurvivalCheck` needs from the core thread.
struct SurvivalSample: Sendable {
    let core: NodeCore
    let health: [ListenerStatus]
    let links: [LinkView]

    /// It reads the kernel's addresses, so it must not run on the core thread.
    var check: SurvivalCheck {
        SurvivalCheck(core: core, down: health.unusableServers(in: core.state.configuration), networks: networks)
    }

    private var networks: [ClusterNetwork] {
        let configuration: ClusterConfiguration = core.state.configuration
        let virtual: Set<IPAddress> = configuration.virtualAddresses
        var route: RouteSocket? = try? RouteSocket()
        let own: [ClusterNetwork] = ((try? route?.addresses()) ?? []).filter { !virtual.contains($0.address) }.sorted {
            $0.prefix > $1.prefix
        }
        .map { ClusterNetwork($0.address, prefix: Int($0.prefix)) }
        var result: [ClusterNetwork] = []
        func add(_ address: IPAddress, prefix: Int?) {
            guard !result.contains(where: { $0.contains(address) }) else { return }
            result.append(
                own.first { $0.contains(address) } ?? ClusterNetwork(address, prefix: prefix ?? address.bytes.count * 8)
            )
        }
        for link in links { add(link.local, prefix: nil) }
        // An address on `lo` has no network of its own; its clients are routed.
        for case .virtualIP(let virtual) in configuration.resources.filter(\.enabled).map(\.kind)
        where result.count < Self.mostNetworks && !virtual.isOnLoopback {
            add(virtual.address, prefix: virtual.prefix)
        }
        for link in links where link.state != .down {
            guard let peer: Node = configuration.node(named: link.node),
                let index: Int = result.firstIndex(where: { $0.contains(link.local) })
            else { continue }
            result[index].peers.insert(peer.id)
        }
        return result
    }

    private static let mostNetworks: Int = 16
}

/// Keeps the leader's `SurvivalView` current for the verdict, on a background thread.
final class SurvivalWatch {
    private final class Latest: Sendable {
        let result: Mutex<(view: SurvivalView, term: Term, cost: Duration)?> = Mutex(nil)
        let isRunning: Atomic<Bool> = Atomic(false)
    }

    /// Links and networks change without a new revision.
    private static let idleInterval: Duration = .seconds(3)
    /// The time between two runs is at least this multiple of their CPU time, after a change and without one.
    private static let changeFactor: Int = 10
    private static let idleFactor: Int = 1000

    private let latest: Latest = Latest()
    private lazy var worker: JobWorker? = try? JobWorker(name: "survival", isBackground: true)
    private var revision: [UInt64] = []
    private var began: Instant = .zero

    func view(for core: NodeCore) -> SurvivalView? {
        latest.result.withLock { core.isLeading && $0?.term == core.consensus.term ? $0?.view : nil }
    }

    /// Begins a run if one is due; `servers` changes with the state of any server.
    func refresh(_ core: NodeCore, servers: Int64, now: Instant, sample: () -> SurvivalSample) {
        guard core.isLeading, core.consensus.isQuorate, !core.isInSafeMode, !latest.isRunning.load(ordering: .acquiring)
        else { return }
        let failingDevices: Int = core.reports.values.reduce(0) {
            $0 + ($1.devices?.checks.count { $0.failure != nil } ?? 0)
        }
        let doubts: Int = core.reports.values.reduce(0) { $0 + ($1.health?.takeover?.missing.count ?? 0) }
        let current: [UInt64] = [
            core.appliedIndex, core.plansMade, UInt64(core.consensus.hears.count), UInt64(failingDevices),
            UInt64(bitPattern: servers), UInt64(doubts),
        ]
        let cost: Duration = latest.result.withLock { $0?.cost } ?? .zero
        guard
            now >= began
                + (current == revision ? max(Self.idleInterval, cost * Self.idleFactor) : cost * Self.changeFactor),
            let worker
        else { return }
        (revision, began) = (current, now)
        latest.isRunning.store(true, ordering: .releasing)
        worker.run { [latest, sample = sample()] in
            let start: Int64 = Clock.threadCPUNanoseconds()
            let view: SurvivalView = sample.check.view
            let cost: Duration = .nanoseconds(Clock.threadCPUNanoseconds() - start)
            latest.result.withLock { $0 = (view, sample.core.consensus.term, cost) }
            latest.isRunning.store(false, ordering: .releasing)
        }
    }
}
