internal import CLinux
internal import ClusterModel
internal import LinuxIO
internal import OCF
internal import Primitives
internal import Recovery
internal import Supervision

/// How an operation ended, with an agent's exit code where there is one.
typealias Finish = (OperationOutcome, Int32?) -> Void

/// The runner's thread: hands each operation to the part that knows its kind of resource, and sees that it ends once.
final class ResourceWorker {
    /// What other threads ask for.
    enum Message: Sendable {
        case run(Operation, drops: UInt64)
        case cancel(UInt64)
        case follow([ResourceName: VirtualIP], floating: Set<IPAddress>)
        case findConflicts(VirtualIP, @Sendable ([AddressConflict]) -> Void)
        case findObstacle(VirtualIP, @Sendable (String?) -> Void)
        case announceAgain
        case keepAnnouncing(Bool)
        case describe(OCFSpecification, @Sendable (Result<AgentMetadata, AgentFailure>) -> Void)
        case list(@Sendable ([String]) -> Void)
        case objections(Resource, @Sendable ([String], OperationSettings?) -> Void)
        case start(Resource, OCFSpecification, @Sendable (AgentRun) -> Void)
        case shutDown
    }

    private let loop: EventLoop
    private let sink: @Sendable (RunnerEvent) -> Void
    private let processes: ProcessSupervisor
    private let agents: OCFAgents
    private let units: SystemdUnits
    private let addresses: AddressOperations
    private var underWay: [UInt64: UnderWay] = [:]

    /// An operation that has not ended.
    private struct UnderWay {
        let operation: Operation
        let began: Instant
        /// Cuts it short; nil for what cannot be.
        var cancel: (() -> Void)?
    }

    init(
        loop: EventLoop,
        settings: RunnerSettings,
        gate: AddressGate,
        keeper: AddressKeeper?,
        tracker: ConnectionTracker,
        sink: @escaping @Sendable (RunnerEvent) -> Void
    ) {
        self.loop = loop
        self.sink = sink
        processes = ProcessSupervisor(loop: loop, settings: settings, sink: sink)
        agents = OCFAgents(loop: loop, settings: settings) { sink(.warning($0)) }
        units = SystemdUnits(loop: loop, settings: settings) { sink(.warning($0)) }
        addresses = AddressOperations(
            loop: loop,
            network: AddressNetwork(),
            gate: gate,
            keeper: keeper,
            tracker: tracker,
            sink: sink
        )
    }

    func receive(_ message: Message) {
        switch message {
        case .run(let operation, let drops): run(operation, drops: drops)
        case .cancel(let number): underWay[number]?.cancel?()
        case .follow(let configured, let floating): addresses.follow(configured, floating: floating)
        case .findConflicts(let virtual, let completion): addresses.findConflicts(with: virtual, completion: completion)
        case .findObstacle(let virtual, let completion): completion(addresses.obstacle(toStartOf: virtual))
        case .announceAgain: addresses.announceAgain()
        case .keepAnnouncing(let keeps): addresses.keepAnnouncing(keeps)
        case .describe(let specification, let completion): agents.describe(specification) { completion($0) }
        case .list(let completion): completion(agents.names())
        case .objections(let resource, let completion): findObjections(to: resource, completion)
        case .start(let resource, let agent, let completion): start(resource, agent, completion)
        case .shutDown:
            processes.letGo()
            loop.stop()
        }
    }

    private func run(_ operation: Operation, drops: UInt64) {
        guard underWay.count < RunnerLimits.operations, underWay[operation.id] == nil else {
            let reason =
                "more than \(RunnerLimits.operations) concurrent operations, or an operation with this ID is "
                + "still running"
            return sink(.ended(operation.end(.failed(reason))))
        }
        underWay[operation.id] = UnderWay(operation: operation, began: Clock.monotonic())
        let cancel = hand(operation, drops: drops) { [weak self] outcome, exitCode in
            self?.finish(operation.id, outcome, exitCode)
        }
        underWay[operation.id]?.cancel = cancel
    }

    private func hand(_ operation: Operation, drops: UInt64, _ finish: @escaping Finish) -> (() -> Void)? {
        // The name becomes part of file names.
        if let violation = NameRule.violation(operation.resource.copy?.resource ?? operation.resource.name) {
            finish(.failed(violation), nil)
            return nil
        }
        switch operation.resource.kind {
        case .virtualIP(let address): return addresses.run(operation, address, drops: drops) { finish($0, nil) }
        case .systemd(let unit) where operation.leavesRunning:
            units.abandon(unit, timeout: operation.timeout, finish)
            return nil
        case _ where operation.leavesRunning:
            // A process keeps its record, so that a later probe finds it.
            finish(.succeeded, nil)
            return nil
        case .process(let specification): return processes.run(operation, specification, finish)
        case .ocf(let specification): return agents.run(operation, specification, finish)
        case .systemd(let unit): return units.run(operation, unit, finish)
        }
    }

    /// As an ordered start, but what comes of it is told to whoever asked, and to nobody else.
    private func start(
        _ resource: Resource,
        _ agent: OCFSpecification,
        _ completion: @escaping (AgentRun) -> Void
    ) {
        let timeout = resource.operations.startTimeout.duration
        let operation = Operation(id: 0, kind: .start, resource: resource, timeout: timeout)
        var said: ProgramOutcome?
        let finish: Finish = { outcome, exitCode in completion(AgentRun(outcome, exitCode: exitCode, said)) }
        _ = agents.run(operation, agent, watch: { said = $0 }, finish)
    }

    private func findObjections(
        to resource: Resource,
        _ completion: @escaping ([String], OperationSettings?) -> Void
    ) {
        switch resource.kind {
        case .virtualIP: completion([], nil)
        case .process(let specification):
            let program = specification.command.first ?? ""
            completion(access(program, X_OK) == 0 ? [] : ["there is no program \(program) on this node"], nil)
        case .ocf(let specification):
            agents.describe(specification) { result in
                switch result {
                case .success(let metadata):
                    let advised = metadata.operationSettings(defaults: resource.kind.defaultOperations)
                    completion(metadata.violations(of: specification.parameters), advised)
                case .failure(let failure): completion(["\(failure)"], nil)
                }
            }
        case .systemd(let unit): units.findObjections(to: unit) { completion($0, nil) }
        }
    }

    private func finish(_ number: UInt64, _ outcome: OperationOutcome, _ exitCode: Int32?) {
        guard let ended = underWay.removeValue(forKey: number) else { return }
        let took = Clock.monotonic() - ended.began
        sink(.ended(ended.operation.end(outcome, exitCode: exitCode, took: took)))
    }
}
