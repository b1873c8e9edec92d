internal import CLinux
internal import ClusterModel
internal import LinuxIO
internal import Netlink
internal import Primitives
internal import Recovery
internal import Supervision

/// Resources of class `ip`: an address on an interface, and neighbours that know of it.
final class AddressOperations {
    let loop: EventLoop
    let network: AddressNetwork
    let sink: @Sendable (RunnerEvent) -> Void
    private let gate: AddressGate
    /// Nil where the kernel cannot hold leases.
    private let keeper: AddressKeeper?
    private let tracker: ConnectionTracker?
    private var reset: ConnectionReset = ConnectionReset()
    private(set) var held: [ResourceName: HeldAddress] = [:]
    /// Every address that the cluster moves between nodes, now or earlier.
    private(set) var allVirtual: Set<IPAddress> = []
    /// Announcements that are repeated because somebody else may answer too; nil while nobody is expected to.
    var contention: AddressContention?
    /// By link; a queue exists while its timer runs.
    var announcementQueues: [UInt32: AnnouncementQueue] = [:]
    private lazy var watch: AddressWatch = AddressWatch(loop: loop, operations: self) { [sink] in sink(.network($0)) }
    private lazy var renewal: AddressRenewal = AddressRenewal(self)
    private lazy var conflicts: ConflictProbes = ConflictProbes(loop: loop, prober: network.prober)

    /// When the neighbours are told after a start: at once, and again because a switch or host may lose the first ones.
    static let announcements: [Duration] = [0, 50, 200, 500, 1000].map { .milliseconds($0) }
    /// The milliseconds between probes for a new conflict, for all addresses together, because switches limit ARP.
    private static let conflictPause: Range<Int> = 10_000..<20_000
    /// How often an address is checked during duplicate address detection.
    private static let detectionInterval: Duration = .milliseconds(50)
    /// How often a start checks for the local route of an IPv6 address.
    private static let localRouteInterval: Duration = .milliseconds(1)
    /// The most such checks.
    ///
    /// Policy routing can hide the route, so the start then continues without it.
    private static let localRouteChecks: Int = 2000

    init(
        loop: EventLoop,
        network: AddressNetwork,
        gate: AddressGate,
        keeper: AddressKeeper?,
        tracker: ConnectionTracker? = nil,
        sink: @escaping @Sendable (RunnerEvent) -> Void = { _ in }
    ) {
        self.loop = loop
        self.network = network
        self.gate = gate
        self.keeper = keeper
        self.tracker = tracker
        self.sink = sink
    }

    /// Takes the cluster's virtual IPs, and further addresses that are not this node's own.
    func follow(_ configured: [ResourceName: VirtualIP], floating: Set<IPAddress>) {
        allVirtual = floating.union(configured.values.map(\.address)).union(held.values.map(\.virtual.address))
        watch.follow(configured)
    }

    /// Runs an operation.
    ///
    /// Only a start of an IPv6 address or with `arp_bg=false` can end after this returns.
    ///
    /// - Parameters:
    ///   - operation: What to do.
    ///   - virtual: The resource's address.
    ///   - finish: Called once with the outcome.
    /// - Returns: What cancels an operation that has not ended.
    func run(
        _ operation: Operation,
        _ virtual: VirtualIP,
        finish: @escaping (OperationOutcome) -> Void
    ) -> (() -> Void)? {
        let name: ResourceName = operation.resource.name
        let end: (OperationOutcome) -> Void = { [watch] outcome in
            if case .obstructed = outcome { watch.evaluate(at: Clock.monotonic()) }
            finish(outcome)
        }
        watch.readEvents()
        do throws(SystemError) {
            switch operation.kind {
            case .probe: end(try network.list().binding(of: virtual.address) == nil ? .notRunning : .succeeded)
            case .monitor: end(try monitor(name, virtual))
            case .start: return try start(operation, virtual, finish: end)
            case .notify: end(.succeeded)
            case .reload: end(.failed(OperationKind.onlyAtStart))
            case .stop where operation.leavesRunning:
                if let entry: HeldAddress = held[name] { try renewal.makePermanent(entry) }
                forget(name)
                tracker?.release(virtual.address, connections: [])
                end(.succeeded)
            case .stop, .kill:
                try stop(name, virtual.address)
                end(.succeeded)
            }
        } catch { end(outcome(of: error, virtual)) }
        return nil
    }

    /// Asks the network whether another host has an address that is to become a virtual IP.
    func findConflicts(with virtual: VirtualIP, completion: @escaping ([AddressConflict]) -> Void) {
        guard !allVirtual.contains(virtual.address), case .usable(let binding)? = try? network.list().choose(virtual)
        else { return completion([]) }
        conflicts.probe(virtual.address, from: origin(on: binding.link)) { completion($0 ?? []) }
    }

    /// Nil if the link cannot carry probes now.
    func origin(on link: Link) -> ProbeOrigin? { try? network.list().origin(on: link.index, allVirtual: allVirtual) }

    /// Why a start would fail here now; nil also if the interfaces cannot be listed.
    func obstacle(toStartOf virtual: VirtualIP) -> String? { try? network.list().obstacle(to: virtual, isHeld: false) }

    /// Whether this node may answer for the address now.
    ///
    /// A process that was frozen for a while continues without knowing that its lease is over.
    func isActive(_ entry: HeldAddress) -> Bool {
        keeper?.holds(entry.virtual.address) ?? gate.allows(entry.virtual.address)
    }

    /// Records that a link was down, gone or without carrier.
    func noteOutage(of link: UInt32) {
        network.prober.noteOutage(of: link)
        for entry in held.values where entry.link.index == link { entry.hadOutage = true }
    }

    /// Attends to a held address on a working link after netlink events.
    func keep(_ entry: HeldAddress, at binding: NetworkSnapshot.Binding, in snapshot: NetworkSnapshot, announces: Bool)
    {
        rebind(entry, to: binding.link)
        entry.hadOutage = false
        guard entry.finishStart == nil else { return }
        if announces { announceAfterLinkEvent(entry) }
        // Without promotion, removing the primary address would remove the node's own as well.
        guard snapshot.displacesOwnAddress(binding.address, allVirtual: allVirtual),
            network.keepSecondaries(on: binding.link)
        else { return }
        do throws(SystemError) {
            try network.remove(binding.address)
            _ = try add(entry.virtual, at: binding, in: snapshot)
        } catch { sink(.network(.warning("\(binding.address) could not be made a secondary address: \(error)"))) }
    }

    /// A link can fail between the listing and the call that needs it.
    private func outcome(of error: SystemError, _ virtual: VirtualIP) -> OperationOutcome {
        guard [ENETDOWN, ENODEV, ENXIO, ENOBUFS].contains(error.code),
            let obstacle = try? network.list().obstacle(to: virtual, isHeld: false)
        else { return .failed(error.description) }
        return .obstructed(obstacle)
    }

    private func monitor(_ name: ResourceName, _ virtual: VirtualIP) throws(SystemError) -> OperationOutcome {
        let snapshot: NetworkSnapshot = try network.list()
        // The event of a link that went down precedes the loss of its addresses, so it has arrived by now.
        watch.readEvents()
        guard let binding = snapshot.binding(of: virtual.address) else { return try restore(name, in: snapshot) }
        if let trouble = keeper?.trouble { return .failed("the kernel is not renewing its lease: \(trouble)") }
        if let obstacle = binding.link.obstacle { return .obstructed(obstacle) }
        if binding.address.isDuplicate { return .failed(Self.duplicate(virtual)) }
        if let entry = held[name], entry.timer == nil { announce(entry, after: virtual.refreshAnnouncements) }
        return .succeeded
    }

    /// Adds a held address again that went with its link, or that a network manager removed.
    private func restore(_ name: ResourceName, in snapshot: NetworkSnapshot) throws(SystemError) -> OperationOutcome {
        guard let entry = held[name], isActive(entry) else { return .notRunning }
        switch snapshot.choose(entry.virtual) {
        case .obstructed(let reason): return .obstructed(reason)
        case .invalid(let reason): return .failed(reason)
        case .usable(let binding):
            if !entry.hadOutage {
                let address: IPAddress = entry.virtual.address
                guard entry.admitRemoval(now: Clock.monotonic()) else {
                    return .failed("another program keeps removing \(address) from \(entry.link.name)")
                }
                sink(.network(.warning("another program removed \(address) from \(entry.link.name); adding it again")))
            }
            guard try add(entry.virtual, at: binding, in: snapshot) else { return .notRunning }
            rebind(entry, to: binding.link)
            entry.hadOutage = false
            announce(entry, after: entry.virtual.announcements)
            return .succeeded
        }
    }

    private func start(
        _ operation: Operation,
        _ virtual: VirtualIP,
        finish: @escaping (OperationOutcome) -> Void
    ) throws(SystemError) -> (() -> Void)? {
        let name: ResourceName = operation.resource.name
        let snapshot: NetworkSnapshot = try network.list()
        // An address that was kept stays as it is, even without carrier: it must work as soon as that returns.
        let kept: NetworkSnapshot.Binding? = operation.resumes ? snapshot.binding(of: virtual.address) : nil
        let binding: NetworkSnapshot.Binding
        switch kept.map({ .usable($0) }) ?? snapshot.choose(virtual) {
        case .usable(let chosen): binding = chosen
        case .invalid(let reason):
            finish(.failed(reason))
            return nil
        case .obstructed(let reason):
            finish(.obstructed(reason))
            return nil
        }
        if let outcome = try activate(operation, virtual, at: binding, isKept: kept != nil, snapshot) {
            finish(outcome)
            return nil
        }
        let entry: HeldAddress = HeldAddress(virtual, on: binding.link)
        entry.hasLostRoutes = operation.resumes && (kept == nil || held[name]?.hasLostRoutes == true)
        forget(name)
        entry.hadOutage = binding.link.obstacle != nil
        entry.finishStart = finish
        entry.startTimer = loop.schedule(at: Clock.monotonic() + operation.timeout) { [weak self] in
            self?.abortStart(name, .timedOut)
        }
        held[name] = entry
        renewal.begin()
        if virtual.address.family == .v4 || kept != nil {
            serve(name, entry, resumes: operation.resumes)
        } else if virtual.options?.noDAD == false {
            awaitDetection(name, entry, resumes: operation.resumes)
        } else {
            awaitLocalRoute(name, entry, resumes: operation.resumes)
        }
        return { [weak self] in self?.abortStart(name, .cancelled) }
    }

    /// Has the kernel admit the address, and adds it unless it was kept; returns the outcome of a start that ends here.
    private func activate(
        _ operation: Operation,
        _ virtual: VirtualIP,
        at binding: NetworkSnapshot.Binding,
        isKept: Bool,
        _ snapshot: NetworkSnapshot
    ) throws(SystemError) -> OperationOutcome? {
        if let label = snapshot.settings(for: virtual, at: binding, allVirtual: allVirtual).label,
            label.utf8.count > AddressSettings.longestLabel
        {
            return .failed("the label \(label) is longer than \(AddressSettings.longestLabel) bytes: shorten iflabel")
        }
        allVirtual.insert(virtual.address)
        guard gate.allows(virtual.address) else { return .cancelled }
        // First the permission: an address that is here before it would be announced, and then not answer.
        do throws(SystemError) { try keeper?.confirm(virtual.address) } catch {
            guard error.code == ETIME, operation.resumes || !gate.allows(virtual.address) else { throw error }
            return .cancelled
        }
        guard !isKept else { return nil }
        let isUnchanged: Bool = held[operation.resource.name]?.virtual == virtual
        // Left on another interface, or with other settings, by an earlier definition.
        for stale in snapshot.addresses
        where stale.address == virtual.address && !(isUnchanged && stale == binding.address) {
            try remove(stale, in: snapshot)
        }
        return try add(virtual, at: binding, in: snapshot) ? nil : .cancelled
    }

    /// Adds an admitted address; false if the gate was closed meanwhile, and then the address is gone again.
    private func add(
        _ virtual: VirtualIP,
        at binding: NetworkSnapshot.Binding,
        in snapshot: NetworkSnapshot
    ) throws(SystemError) -> Bool {
        if virtual.address.family == .v4 { network.keepSecondaries(on: binding.link) }
        try network.add(binding.address, settings(for: virtual, at: binding, in: snapshot))
        if gate.allows(virtual.address) || keeper?.holds(virtual.address) == true { return true }
        try withdraw(virtual.address)
        return false
    }

    func settings(
        for virtual: VirtualIP,
        at binding: NetworkSnapshot.Binding,
        in snapshot: NetworkSnapshot
    ) -> AddressSettings {
        snapshot.settings(for: virtual, at: binding, allVirtual: allVirtual, lifetime: network.lifetime)
    }

    private func awaitDetection(_ name: ResourceName, _ entry: HeldAddress, resumes: Bool) {
        entry.timer = loop.schedule(at: Clock.monotonic() + Self.detectionInterval) { [weak self] in
            guard let self else { return }
            entry.timer = nil
            guard isActive(entry) else { return abortStart(name, .cancelled) }
            guard let snapshot = try? network.list() else { return awaitDetection(name, entry, resumes: resumes) }
            if let obstacle = snapshot.obstacle(to: entry.virtual, isHeld: true) {
                return abortStart(name, .obstructed(obstacle))
            }
            switch snapshot.binding(of: entry.virtual.address)?.address {
            case nil: abortStart(name, .failed("\(entry.virtual.address) was removed while it was starting"))
            case let address? where address.isDuplicate: abortStart(name, .failed(Self.duplicate(entry.virtual)))
            case let address? where address.isTentative: awaitDetection(name, entry, resumes: resumes)
            default: awaitLocalRoute(name, entry, resumes: resumes)
            }
        }
    }

    /// Waits for the local route of an IPv6 address, which the kernel adds in the background.
    ///
    /// A local connection that is opened earlier keeps its route to the link, and fails.
    private func awaitLocalRoute(_ name: ResourceName, _ entry: HeldAddress, resumes: Bool, checks: Int = 1) {
        let isLocal: Bool? = try? network.isLocal(ipv6: entry.virtual.address, on: entry.link)
        guard isLocal == false, checks < Self.localRouteChecks else { return serve(name, entry, resumes: resumes) }
        entry.timer = loop.schedule(at: Clock.monotonic() + Self.localRouteInterval) { [weak self] in
            guard let self else { return }
            entry.timer = nil
            guard isActive(entry) else { return abortStart(name, .cancelled) }
            awaitLocalRoute(name, entry, resumes: resumes, checks: checks + 1)
        }
    }

    private static func duplicate(_ virtual: VirtualIP) -> String {
        "duplicate address detection found another host with \(virtual.address)"
    }

    /// The last part of a start: the address works, and neighbours and former clients learn of it.
    private func serve(_ name: ResourceName, _ entry: HeldAddress, resumes: Bool) {
        let address: IPAddress = entry.virtual.address
        let delays: [Duration] = entry.virtual.announcements
        network.prober.noteStart(of: address, on: entry.link)
        do throws(SystemError) {
            if !resumes { try announceMove(entry) } else if !delays.isEmpty { queueAnnouncement(entry) }
        } catch {
            // Neighbours would keep sending to the former holder.
            return abortStart(name, outcome(of: error, entry.virtual))
        }
        tracker?.hold(address, link: entry.link.index, tickles: !resumes) { [gate, keeper] in
            keeper?.holds(address) ?? gate.allows(address)
        }
        watchForConflicts(name, entry, after: ConflictProbes.firstDelay)
        if entry.virtual.repeatsAnnouncements { repeatAnnouncement(entry) }
        watch.evaluate(at: Clock.monotonic())
        let waits: Bool = entry.virtual.options?.arpBackground == false && !resumes
        if !waits { endStart(entry, .succeeded) }
        announce(entry, after: Array(delays.dropFirst())) { [weak self] in self?.endStart(entry, .succeeded) }
    }

    private func watchForConflicts(_ name: ResourceName, _ entry: HeldAddress, after delay: Duration) {
        loop.schedule(at: Clock.monotonic() + delay) { [weak self] in
            guard let self, held[name] === entry, isActive(entry) else { return }
            conflicts.probe(entry.virtual.address, from: origin(on: entry.link)) { [weak self] found in
                // After a stop, the host that answers is the next holder.
                guard let self, held[name] === entry, isActive(entry) else { return }
                guard let found else { return watchForConflicts(name, entry, after: AddressConflict.interval) }
                guard let conflict: AddressConflict = found.first else {
                    return watchForConflicts(
                        name,
                        entry,
                        after: .milliseconds(Int.random(in: Self.conflictPause) * held.count)
                    )
                }
                sink(.network(.conflict(conflict)))
                watchForConflicts(name, entry, after: AddressConflict.interval)
            }
        }
    }

    private func endStart(_ entry: HeldAddress, _ outcome: OperationOutcome) {
        loop.remove(entry.startTimer)
        entry.finishStart.take()?(outcome)
    }

    /// Undoes a start that has not ended.
    private func abortStart(_ name: ResourceName, _ outcome: OperationOutcome) {
        guard let entry = held[name], let finish = entry.finishStart.take() else { return }
        do throws(SystemError) {
            try stop(name, entry.virtual.address)
            finish(outcome)
        } catch { finish(.failed(error.description)) }
    }

    private func stop(_ name: ResourceName, _ address: IPAddress) throws(SystemError) {
        forget(name)
        let warn: (String) -> Void = { [sink] in sink(.network(.warning($0))) }
        // Resets leave the node only while the address works.
        var ended: [TrackedConnection] = reset.connections(of: address, warn: warn)
        if try withdraw(address) {
            // Connections that arrived meanwhile are left to the next holder's tickle ACKs.
            ended = reset.connections(of: address, warn: warn) + ended
        }
        tracker?.release(address, connections: ended)
        watch.evaluate(at: Clock.monotonic())
    }

    /// Removes an address from every interface; returns whether it was on one.
    @discardableResult
    private func withdraw(_ address: IPAddress) throws(SystemError) -> Bool {
        let snapshot: NetworkSnapshot = try network.list()
        let present: [InterfaceAddress] = snapshot.addresses.filter { $0.address == address }
        for entry in present { try remove(entry, in: snapshot) }
        return !present.isEmpty
    }

    private func remove(_ address: InterfaceAddress, in snapshot: NetworkSnapshot) throws(SystemError) {
        if address.address.family == .v4, let link = snapshot.links.first(where: { $0.index == address.link }) {
            network.keepSecondaries(on: link)
        }
        try network.remove(address)
    }

    private func forget(_ name: ResourceName) {
        guard let entry = held.removeValue(forKey: name) else { return }
        loop.remove(entry.repeatTimer)
        loop.remove(entry.timer)
        endStart(entry, .cancelled)
    }
}
