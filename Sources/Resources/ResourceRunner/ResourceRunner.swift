public import ClusterModel
public import LinuxIO
public import Netlink
public import OCF
public import Primitives
internal import Processes
public import Recovery
internal import Supervision

/// Carries out operations on this node's resources, with one thread for virtual IPs and one for all others.
///
/// Every call returns at once; what came of it is told to the sink, on those threads. When the agent ends, supervised
/// processes and addresses stay; the next agent's probes find them.
public final class ResourceRunner: Sendable {
    private let worker: Worker<ResourceWorker.Message>
    private let addresses: Worker<AddressWorker.Message>
    /// Why only virtual IPs start; nil if everything does.
    private let refusal: String?
    private let sink: @Sendable (RunnerEvent) -> Void
    private let tracker: ConnectionTracker
    /// Cancels the starts of virtual IPs that have lost their ground.
    public let gate: AddressGate
    /// Every probe and announcement of this node goes through it.
    public let prober: AddressProber

    private static let overload: String =
        "more than \(RunnerLimits.mailbox) requests are queued for the resource runner"

    /// Starts the thread.
    ///
    /// - Parameters:
    ///   - settings: Where things are kept.
    ///   - keeper: Has the kernel hold the lease of virtual IPs; nil where it cannot.
    ///   - sink: Called with every event, on one of the runner's threads; it must return soon.
    /// - Throws: when the kernel has no thread or descriptor left, the directories cannot be made, or /proc is not that
    ///   of this process's pid namespace.
    public init(
        settings: RunnerSettings,
        keeper: AddressKeeper? = nil,
        sink: @escaping @Sendable (RunnerEvent) -> Void
    ) throws(SystemError) {
        self.sink = sink
        refusal = settings.isContainer ? settings.containerRefusal : nil
        try Directories.make(settings)
        try ProcessTable.check()
        let gate = AddressGate()
        self.gate = gate
        let prober: AddressProber = AddressProber()
        self.prober = prober
        let tracker: ConnectionTracker = try ConnectionTracker { sink(.network($0)) }
        self.tracker = tracker
        worker = try Worker(name: "resources", limit: RunnerLimits.mailbox, isVital: true) { loop in
            ResourceWorker(loop: loop, settings: settings, sink: sink).receive
        }
        addresses = try Worker(name: "addresses", limit: RunnerLimits.mailbox, isVital: true) { loop in
            let operations: AddressOperations = AddressOperations(
                loop: loop,
                network: AddressNetwork(prober: prober, lifetime: settings.isContainer ? AddressRenewal.lifetime : nil),
                gate: gate,
                keeper: keeper,
                tracker: tracker,
                sink: sink
            )
            return AddressWorker(operations).receive
        }
    }

    /// Runs an operation.
    public func run(_ operation: Operation) {
        if let refusal, !operation.resource.isAddress {
            let outcome: OperationOutcome =
                switch operation.kind {
                case .probe, .monitor: .notRunning
                case .stop, .kill, .notify: .succeeded
                case .start, .reload: .failed(refusal)
                }
            return sink(.ended(operation.end(outcome)))
        }
        let isQueued: Bool =
            switch operation.resource.kind {
            case .virtualIP(let virtual): addresses.post(.run(operation, virtual))
            case .process, .ocf, .systemd: worker.post(.run(operation))
            }
        if !isQueued { sink(.ended(operation.end(.failed(Self.overload)))) }
    }

    /// Ends an operation now; its end is told as any other's.
    ///
    /// One that has ended already is left alone.
    public func cancel(_ operation: UInt64) {
        _ = addresses.post(.cancel(operation))
        _ = worker.post(.cancel(operation))
    }

    /// Watches the network for these virtual IPs, and reports `NetworkEvent`s from now on.
    ///
    /// - Parameters:
    ///   - configured: The cluster's virtual IPs.
    ///   - floating: Further addresses that are not this node's own, such as former virtual IPs.
    /// - Returns: False when too many requests wait.
    public func follow(_ configured: [ResourceName: VirtualIP], floating: Set<IPAddress>) -> Bool {
        addresses.post(.follow(configured, floating: floating))
    }

    /// Probes for other hosts that have an address which is not a virtual IP yet.
    public func findConflicts(with virtual: VirtualIP, completion: @escaping @Sendable ([AddressConflict]) -> Void) {
        if !addresses.post(.findConflicts(virtual, completion)) { completion([]) }
    }

    /// Probes the networks of virtual IPs for other owners; `NetworkEvent.probed` follows, unless the thread is busy.
    public func probeOwners(of virtual: [Resource]) { _ = addresses.post(.probeOwners(virtual)) }

    /// Finds out why a start of a virtual IP would fail on this node; nil if nothing is in its way.
    public func findObstacle(to virtual: VirtualIP, completion: @escaping @Sendable (String?) -> Void) {
        if !addresses.post(.findObstacle(virtual, completion)) { completion(nil) }
    }

    /// Takes a part of a peer's connection list, for the tickle ACKs after a takeover.
    public func learn(_ bucket: ConnectionBucket, from peer: NodeID) { tracker.learn(bucket, from: peer) }

    /// Reports this node's whole connection list again, for a peer with a new session.
    public func resendConnections() { tracker.resend() }

    /// Tells the neighbours again which addresses are here: after a partition healed, some may have heard another owner.
    public func announceAgain() { _ = addresses.post(.announceAgain) }

    /// Repeats announcements of the addresses that are here until told otherwise, while a node is being fenced.
    public func keepAnnouncing(_ keeps: Bool) { _ = addresses.post(.keepAnnouncing(keeps)) }

    /// Asks an OCF agent what it is: for the names of its parameters and the times that it advises.
    public func describe(
        provider: String,
        type: String,
        completion: @escaping @Sendable (Result<AgentMetadata, AgentFailure>) -> Void
    ) {
        let specification = OCFSpecification(provider: provider, type: type)
        if !worker.post(.describe(specification, completion)) { completion(.failure(AgentFailure(Self.overload))) }
    }

    /// Asks for the names of all OCF agents on this machine, in order; empty when too many requests wait.
    public func list(completion: @escaping @Sendable ([String]) -> Void) {
        if !worker.post(.list(completion)) { completion([]) }
    }

    /// Asks what speaks against a resource on this machine, one sentence each.
    ///
    /// That is parameters that its agent does not have, a unit that is not there, and the like. An OCF agent also advises
    /// times for its operations.
    public func objections(
        to resource: Resource,
        completion: @escaping @Sendable ([AgentObjection], _ advised: OperationSettings?) -> Void
    ) {
        if case .virtualIP = resource.kind { return completion([], nil) }
        if let refusal { return completion([AgentObjection(refusal)], nil) }
        if !worker.post(.objections(resource, completion)) { completion([AgentObjection(Self.overload)], nil) }
    }

    /// Has an OCF agent start its resource without an order, as an ordered start would: for an operator who wants to see what
    /// it says.
    public func start(
        _ resource: Resource,
        by agent: OCFSpecification,
        completion: @escaping @Sendable (AgentRun) -> Void
    ) {
        if !worker.post(.start(resource, agent, completion)) { completion(AgentRun(.failed(Self.overload))) }
    }

    /// Ends the thread; operations under way are cut short and not told, processes and addresses stay.
    public func shutDown() {
        _ = worker.post(.shutDown)
        _ = addresses.post(.shutDown)
        tracker.shutDown()
    }
}

extension Operation {
    /// Its end, for one that did not even begin.
    func end(_ outcome: OperationOutcome, exitCode: Int32? = nil, took: Duration = .zero) -> OperationEnd {
        OperationEnd(
            leavesRunning: leavesRunning,
            operation: id,
            resource: resource.name,
            kind: kind,
            outcome: outcome,
            exitCode: exitCode,
            took: took
        )
    }
}
