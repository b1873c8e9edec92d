internal import ClusterModel
internal import LinuxIO
internal import Netlink
internal import Primitives
internal import Readiness
internal import Supervision

/// Follows netlink events: reports obstacles and the node's own addresses, and keeps held addresses in order.
///
/// Events only say that something changed. Decisions are made on a fresh listing, so a lost event costs nothing.
final class AddressWatch {
    private let loop: EventLoop
    private let operations: AddressOperations
    private let report: (NetworkEvent) -> Void
    private var monitor: RouteMonitor?
    /// The cluster's virtual IPs; nil until they are known.
    private var configured: [ResourceName: VirtualIP]?
    private var obstacles: ObstacleFilter = ObstacleFilter()
    private var ownAddresses: [IPAddress]?
    /// Links with events since the last evaluation, and their masters.
    private var changedLinks: Set<UInt32> = []
    private var pending: (time: Instant, timer: EventLoop.Token)?
    private var earliestEvaluation: Instant = .zero

    /// The shortest pause between two evaluations.
    private static let shortestPause: Duration = .milliseconds(10)
    /// The pause is this many times the cost of an evaluation, for nodes with thousands of interfaces.
    private static let pauseFactor: Int = 4
    /// The pause after netlink failed.
    private static let retryPause: Duration = .seconds(1)

    init(loop: EventLoop, operations: AddressOperations, report: @escaping (NetworkEvent) -> Void) {
        self.loop = loop
        self.operations = operations
        self.report = report
    }

    /// Takes the cluster's virtual IPs; the first call starts the watch.
    func follow(_ virtual: [ResourceName: VirtualIP]) {
        configured = virtual
        evaluate(at: Clock.monotonic())
    }

    /// Reads the events that wait.
    func readEvents() {
        guard let changes = monitor?.changes(), !changes.isEmpty else { return }
        for change in changes {
            switch change {
            case .link(let link):
                changedLinks.formUnion([link.index, link.master ?? link.index])
                if link.obstacle != nil { operations.noteOutage(of: link.index) }
                if !link.isUp { noteLostRoutes { $0.link.index == link.index } }
            case .linkGone(let link): operations.noteOutage(of: link.index)
            case .address(let added):
                if operations.held.values.contains(where: { $0.virtual.address == added.address }) { continue }
                for (name, ip) in configured ?? [:] where ip.address == added.address { report(.check(name)) }
            case .addressGone(let gone): noteLostRoutes { $0.virtual.address == gone.address }
            case .overrun:
                for index in operations.held.values.map(\.link.index) {
                    changedLinks.insert(index)
                    operations.noteOutage(of: index)
                }
            }
        }
        evaluate(at: Clock.monotonic())
    }

    private func noteLostRoutes(where isAffected: (HeldAddress) -> Bool) {
        for entry in operations.held.values where isAffected(entry) { entry.hasLostRoutes = true }
    }

    /// Schedules an evaluation, unless an earlier one is scheduled.
    func evaluate(at wanted: Instant) {
        let time: Instant = max(wanted, earliestEvaluation)
        if configured == nil || pending.map({ $0.time <= time }) == true { return }
        loop.remove(pending?.timer)
        pending = (time, loop.schedule(at: time) { [weak self] in self?.evaluate() })
    }

    private func evaluate() {
        let began: Int64 = Clock.threadCPUNanoseconds()
        readEvents()
        loop.remove(pending?.timer)
        pending = nil
        var next: Instant?
        do throws(SystemError) {
            if monitor == nil { try openMonitor() }
            apply(try operations.network.list())
            next = obstacles.nextDeadline
        } catch {
            report(.warning("cannot watch the network interfaces: \(error)"))
            next = Clock.monotonic() + Self.retryPause
        }
        let cost: Duration = .nanoseconds(Clock.threadCPUNanoseconds() - began)
        earliestEvaluation = Clock.monotonic() + max(Self.shortestPause, cost * Self.pauseFactor)
        if let next { evaluate(at: next) }
    }

    private func openMonitor() throws(SystemError) {
        let opened: RouteMonitor = try RouteMonitor()
        _ = try loop.watch(opened.descriptor.number, .read) { [weak self] _ in self?.readEvents() }
        monitor = consume opened
    }

    private func apply(_ snapshot: NetworkSnapshot) {
        let held: [ResourceName: HeldAddress] = operations.held
        var found: [ResourceName: String] = [:]
        for (name, virtual) in (configured ?? [:]).merging(held.mapValues(\.virtual), uniquingKeysWith: { $1 }) {
            found[name] = snapshot.obstacle(to: virtual, isHeld: held[name] != nil)
        }
        let wasObstructed: Set<ResourceName> = Set(obstacles.reported.keys)
        if obstacles.update(found, held: Set(held.keys), now: Clock.monotonic()) {
            report(.obstacles(obstacles.reported))
        }
        for (name, entry) in held where found[name] == nil && operations.isActive(entry) {
            guard let binding = snapshot.binding(of: entry.virtual.address) else {
                report(.check(name))
                continue
            }
            let hasChanged: Bool = !changedLinks.isDisjoint(with: snapshot.stack(under: binding.link.index))
            operations.keep(entry, at: binding, in: snapshot, announces: hasChanged)
            if entry.finishStart == nil, exchange(&entry.hasLostRoutes, with: false) { report(.returned(name)) }
            if wasObstructed.contains(name) { report(.check(name)) }
        }
        changedLinks = []
        let own: [IPAddress] = snapshot.ownAddresses(allVirtual: operations.allVirtual)
        if own != ownAddresses { report(.ownAddresses(own)) }
        ownAddresses = own
    }
}
