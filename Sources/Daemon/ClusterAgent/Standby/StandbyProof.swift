import ClusterModel
import LoadBalancerModel
import NodeCore
import OCF
import Primitives
import ProxyControl
import Readiness
import ReplicatedState
import ResourceRunner

/// Finds out whether this node could take over what other nodes serve.
final class StandbyProof {
    /// How long `haven failover check` waits for this node's checks; it shows the earlier results of the rest.
    private static let longestWait: Duration = .seconds(4)
    private static let mostWaiting: Int = 16
    /// During a failover the state changes many times a second, and the core thread has more urgent work.
    private static let followInterval: Duration = .seconds(1)

    let ports: PortProber = PortProber()
    private(set) var files: AwaitedFiles = AwaitedFiles()
    private let checker: StartChecker
    private let results: Locked<(resource: Resource, lack: StartLack?)?> = Locked(nil)
    private var schedule: StartCheckSchedule = StartCheckSchedule()
    private var waiting: [(id: Random128?, deadline: Instant, finish: () -> Void)] = []
    /// What `candidates` and `expectations` were derived from.
    private var followed: [UInt64] = []
    private var nextFollow: Instant = .zero
    private var lastRefresh: [UInt64] = []
    private var earlier: (version: ConfigurationVersion, resources: EarlierResources)?
    private var expectations: [AwaitedFiles.Expectation] = []
    private var checks: TakeoverChecks = TakeoverChecks()

    init(_ checker: StartChecker) { self.checker = checker }

    /// Nil if nothing is in doubt.
    var report: TakeoverChecks? {
        var result: TakeoverChecks = checks
        result.unverified.merge(files.unverified) { $1 }
        result.unreached = ports.reach.unreached
        for keyPath in [\TakeoverChecks.missing, \.unverified]
        where result[keyPath: keyPath].count > TakeoverChecks.mostEntries {
            let first = result[keyPath: keyPath].sorted { $0.key < $1.key }.prefix(TakeoverChecks.mostEntries)
            result[keyPath: keyPath] = Dictionary(first.map { ($0.key, $0.value) }) { $1 }
        }
        return result == TakeoverChecks() ? nil : result
    }

    /// Starts the checks that are due; returns whether a report should follow at once.
    func advance(_ core: NodeCore, now: Instant) -> Bool {
        ports.advance(core, now: now)
        if let (resource, lack) = results.withLock({ $0.take() }) {
            let isRetried: Bool = lack.map { $0.isCertain(awaiting: awaited(by: resource.name, core)) } ?? false
            schedule.take(lack, for: resource, isRetried: isRetried, now: now)
            judge(core)
        }
        if now >= nextFollow || schedule.isDue(now: now) || !waiting.isEmpty { follow(core, now: now) }
        if let resource: Resource = schedule.next(now: now) {
            // Only one check is under way, so there is room.
            _ = checker.check(resource) { [results] lack in results.withLock { $0 = (resource, lack) } }
        }
        return waiting.contains { schedule.isIdle(now: now) || now >= $0.deadline }
    }

    /// The proxy's condition without the faults of files that are not due yet.
    func excuse(_ proxy: ProxyCondition, now: Instant) -> ProxyCondition {
        files.excuse(proxy, expecting: expectations, now: now)
    }

    /// Repeats all checks, and calls `finish` once they are reported; `id` identifies a request that may be repeated.
    func recheck(id: Random128?, now: Instant, finish: @escaping () -> Void) {
        if id != nil, waiting.contains(where: { $0.id == id }) { return }
        guard waiting.count < Self.mostWaiting else { return finish() }
        schedule.expedite(now: now)
        waiting.append((id, now + Self.longestWait, finish))
    }

    /// Call it after each report.
    func reported(now: Instant) {
        for entry in exchange(&waiting, with: []) {
            if schedule.isIdle(now: now) || now >= entry.deadline { entry.finish() } else { waiting.append(entry) }
        }
    }

    private func follow(_ core: NodeCore, now: Instant) {
        nextFollow = now + Self.followInterval
        let revision: [UInt64] = [core.appliedIndex, core.reports[core.id]?.sequence ?? 0]
        guard exchange(&followed, with: revision) != revision else { return }
        let refresh: [UInt64] = [core.state.version, core.state.probes?.last ?? 0]
        if exchange(&lastRefresh, with: refresh) != refresh { files.forgetDisproofs() }
        schedule.follow(Self.candidates(core), now: now)
        expectations = findExpectations(core)
        judge(core)
    }

    private func judge(_ core: NodeCore) {
        checks = TakeoverChecks()
        for (name, lack) in schedule.lacks {
            if lack.isCertain(awaiting: awaited(by: name, core)) {
                checks.missing[name] = lack.text
            } else {
                checks.unverified[name] = lack.text
            }
        }
    }

    /// The managed resources that run on other nodes; a clone proves itself by running here.
    private static func candidates(_ core: NodeCore) -> [Resource] {
        let configuration: ClusterConfiguration = core.state.configuration
        guard core.state.protocolLevel >= TakeoverChecks.protocolLevel, core.reports[core.id]?.probed == true,
            let node: Node = configuration.node(core.id), node.role.runsResources, !node.standby
        else { return [] }
        return configuration.resources.filter { resource in
            resource.enabled && !resource.isAddress && core.state.assignments[resource.name]?.node ?? node.id != node.id
                && configuration.isManaged(resource.name, on: node.id)
                && configuration.isLookedFor(resource.name, on: node.name)
        }
    }

    private func findExpectations(_ core: NodeCore) -> [AwaitedFiles.Expectation] {
        let configuration: ClusterConfiguration = core.state.configuration
        let encrypted: [Listener] = configuration.listeners.filter { !$0.tlsInUse.isEmpty }
        guard !encrypted.isEmpty, configuration.resources.contains(where: { !$0.isAddress }) else { return [] }
        let addresses: [(name: ResourceName, address: IPAddress, before: [Resource])] =
            configuration.resources.compactMap { resource in
                resource.heldAddress.map {
                    (resource.name, $0, awaited(by: resource.name, core).filter { !$0.isAddress })
                }
            }
        return encrypted.flatMap { listener -> [AwaitedFiles.Expectation] in
            let own = addresses.filter { entry in listener.binds.contains { $0.accepts(entry.address) } }
            // An address that waits for nothing could come here without the file.
            guard let first: ResourceName = own.first?.name, own.allSatisfy({ !$0.before.isEmpty }) else { return [] }
            return listener.tlsInUse.flatMap { TLSUse.bind($0).paths }.map { path in
                let lack: StartLack = StartLack(StartChecker.isSystemPath(path) ? .none : .storage, path)
                let needsLink: Bool = own.contains { lack.isCertain(awaiting: $0.before) }
                return AwaitedFiles.Expectation(
                    listener: listener.name,
                    address: first,
                    path: path,
                    needsLink: needsLink
                )
            }
        }
    }

    private func awaited(by name: ResourceName, _ core: NodeCore) -> [Resource] {
        if earlier?.version != core.state.version {
            earlier = (core.state.version, EarlierResources(core.state.configuration))
        }
        let running: [ResourceReport] = core.reports[core.id]?.resources.filter { $0.state == .running } ?? []
        return earlier?.resources.awaited(by: name, on: core.id, running: Set(running.map(\.resource))) ?? []
    }
}
