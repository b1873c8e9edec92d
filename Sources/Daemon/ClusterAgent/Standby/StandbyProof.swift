import AdminAPI
import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ProxyControl
import Readiness
import ReplicatedState
import RequestCore
import ResourceRunner
import StandbyChecks

/// Finds out whether this node could take over what other nodes serve.
final class StandbyProof {
    /// How long `haven failover check` waits for this node's checks; it shows the earlier results of the rest.
    private static let longestWait: Duration = .seconds(4)
    private static let mostWaiting: Int = 16
    /// During a failover the state changes many times a second, and the core thread has more urgent work.
    private static let followInterval: Duration = .seconds(1)

    private let ports: PortProber = PortProber()
    private(set) var files: AwaitedFiles = AwaitedFiles()
    private let checker: StartChecker
    private let links: PeerLinks
    private let serviceLinks: ServiceLinks = ServiceLinks()
    private let observations: HolderObservations
    private var run: StartCheckRun?
    private var schedule: StartCheckSchedule = StartCheckSchedule()
    private var waiting: [(id: Random128?, deadline: Instant, finish: () -> Void)] = []
    /// What `candidates` and `expectations` were derived from.
    private var followed: [UInt64] = []
    private var nextFollow: Instant = .zero
    private var lastRefresh: [UInt64] = []
    private var cachedJobs: (version: ConfigurationVersion, jobs: StartJobs)?
    private var expectations: [AwaitedFiles.Expectation] = []
    private var checks: TakeoverChecks = TakeoverChecks()
    private var differences: [Finding] = []

    init(_ checker: StartChecker, links: PeerLinks) {
        (self.checker, self.links, observations) = (checker, links, HolderObservations(checker))
    }

    /// The faults that harm clients, or would after a failover, without preventing a start.
    var findings: [Finding] {
        var seen: Set<String> = []
        return (ports.reach.findings + differences + serviceLinks.watch.findings).filter { seen.insert($0.id).inserted }
    }

    /// Nil if nothing is in doubt.
    var report: TakeoverChecks? {
        var result: TakeoverChecks = checks
        result.unverified.merge(files.unverified) { $1 }
        (result.unreached, result.reached) = (ports.reach.unreached, ports.unrecorded.isEmpty ? nil : ports.unrecorded)
        for keyPath in [\TakeoverChecks.missing, \.unverified]
        where result[keyPath: keyPath].count > TakeoverChecks.mostEntries {
            let first = result[keyPath: keyPath].sorted { $0.key < $1.key }.prefix(TakeoverChecks.mostEntries)
            result[keyPath: keyPath] = Dictionary(first.map { ($0.key, $0.value) }) { $1 }
        }
        return result == TakeoverChecks() ? nil : result
    }

    /// Starts the checks that are due; returns whether a report should follow at once.
    func advance(_ core: NodeCore, now: Instant) -> Bool {
        ports.advance(core, now: now) { schedule.isConfirmed($0, on: $1) }
        serviceLinks.advance(core, links: links, now: now)
        if let current: StartCheckRun = run,
            let outcome = current.advance(core, isCurrent: schedule.isCurrent(current.subject), now: now)
        {
            run = nil
            schedule.take(outcome, for: current.subject, now: now)
            collectOutcomes()
        }
        if now >= nextFollow || schedule.isDue(now: now) || !waiting.isEmpty { follow(core, now: now) }
        if let subject: StartCheckSchedule.Subject = schedule.next(now: now) {
            let job: StartJob = jobs(core).job(for: subject.resource, on: core.id, running: Self.running(core))
            run = StartCheckRun(subject, job: job, checker: checker, links: links)
        }
        return waiting.contains { schedule.isIdle(now: now) || now >= $0.deadline }
    }

    /// Takes a peer's response, if it belongs to a check.
    func take(_ response: AdminResponse, id: Random128, from peer: NodeID, core: NodeCore) {
        run?.take(response, id: id, from: peer, named: core.nodeName(peer))
    }

    /// Answers a standby; `id` identifies a request that may be repeated.
    func observe(
        _ request: ObservationRequest,
        id: Random128,
        core: NodeCore,
        proxy: ProxySupervisor,
        reply: @escaping AdminReply
    ) {
        func job() -> StartJob? {
            guard Self.running(core).contains(request.resource) else { return nil }
            return core.state.configuration.resource(named: request.resource).map {
                jobs(core).job(for: $0, on: core.id, running: [])
            }
        }
        observations.answer(
            request,
            id: id,
            job: job(),
            listeners: core.state.configuration.listeners,
            proxy: proxy,
            reply: reply
        )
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
        let isReconfigured: Bool = exchange(&lastRefresh, with: refresh) != refresh
        if isReconfigured { files.forgetDisproofs() }
        schedule.follow(Self.candidates(core), isReconfigured: isReconfigured, now: now)
        expectations = findExpectations(core)
        collectOutcomes()
    }

    private func collectOutcomes() {
        let outcomes: [ResourceName: StartCheckSchedule.Outcome] = schedule.outcomes
        checks.missing = outcomes.compactMapValues(\.verdict.missing)
        checks.unverified = outcomes.compactMapValues { $0.verdict.missing == nil ? $0.verdict.doubt : nil }
        differences = outcomes.filter { !$1.findings.isEmpty }.sorted { $0.key < $1.key }.flatMap(\.value.findings)
    }

    /// The managed resources that run on other nodes; a clone proves itself by running here.
    ///
    /// A node in standby checks only addresses, because it still probes their ports.
    private static func candidates(_ core: NodeCore) -> [StartCheckSchedule.Subject] {
        let configuration: ClusterConfiguration = core.state.configuration
        guard core.state.protocolLevel >= TakeoverChecks.protocolLevel, core.reports[core.id]?.probed == true,
            let node: Node = configuration.node(core.id), node.role.runsResources
        else { return [] }
        let isCompared: Bool = core.state.protocolLevel >= ObservationRequest.protocolLevel
        return configuration.resources.compactMap { resource in
            guard resource.enabled, resource.isAddress ? isCompared : !node.standby,
                let holder: NodeID = core.state.assignments[resource.name]?.node, holder != node.id,
                configuration.isManaged(resource.name, on: node.id),
                configuration.isLookedFor(resource.name, on: node.name)
            else { return nil }
            return StartCheckSchedule.Subject(resource: resource, holder: holder)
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
                let needsLink: Bool = own.contains { !Provisions(of: $0.before).mayProvide(path) }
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
        jobs(core).awaited(by: name, on: core.id, running: Self.running(core))
    }

    private func jobs(_ core: NodeCore) -> StartJobs {
        if let cachedJobs, cachedJobs.version == core.state.version { return cachedJobs.jobs }
        let new: StartJobs = StartJobs(core.state.configuration)
        cachedJobs = (core.state.version, new)
        return new
    }

    private static func running(_ core: NodeCore) -> Set<ResourceName> {
        Set(core.reports[core.id]?.resources.filter { $0.state == .running }.map(\.resource) ?? [])
    }
}
