import ClusterModel
import OCFOperations
import Primitives
import Recovery
import ReplicatedState

/// A node's production executor, over resource agents that all take the same time.
struct ReplayHost {
    /// An operation on a unit.
    struct Action: Hashable {
        let kind: OperationKind
        let unit: ResourceName
    }

    let id: NodeID
    /// Nil while the node is down or lost.
    var executor: NodeExecutor?
    /// The units that run here.
    var active: Set<ResourceName> = []
    /// The exit codes of operations that fail the next time.
    var failsOnce: [Action: Int] = [:]
    /// The operations that fail every time.
    var failsAlways: Set<Action> = []
    /// The newest report.
    private(set) var report: NodeReport?
    /// The operations since the scene was set, each with the number of times that operations had ended before it.
    private(set) var begun: [(operation: Operation, stage: Int)] = []
    private(set) var running: [Operation] = []
    /// Nil while the scene is set.
    private var stage: Int?

    /// The most operations that one input may lead to; restarts without a back-off are far fewer.
    private static let maximumOperations: Int = 2000

    init(id: NodeID) { self.id = id }

    var session: SessionID { SessionID(high: UInt64(id.rawValue), low: 1) }

    /// Gives the executor an input.
    ///
    /// While the scene is set, operations end at once, except those that fail in the CIB.
    mutating func receive(_ input: ExecutorInput, now: Instant) {
        feed(input, now: now)
        guard stage == nil else { return }
        for _ in 0..<Self.maximumOperations {
            guard let index: Int = running.firstIndex(where: { failsOnce[Action($0)] == nil }) else { return }
            end(running.remove(at: index), now: now)
        }
    }

    /// Ends the operations that are in progress, and with that the setting of the scene.
    mutating func endOperations(now: Instant) {
        stage = (stage ?? 0) + 1
        for operation in exchange(&running, with: []) { end(operation, now: now) }
    }

    mutating func powerOff() { (executor, active, running) = (nil, [], []) }

    private mutating func feed(_ input: ExecutorInput, now: Instant) {
        var effects: [ExecutorEffect] = []
        executor?.receive(input, now: now, into: &effects)
        for effect in effects {
            switch effect {
            case .run(let operation):
                running.append(operation)
                if let stage { begun.append((operation, stage)) }
            case .report(let new): report = new
            // Every operation ends soon, and a virtual IP that is dropped is also stopped.
            case .cancel, .abortStop, .dropAllVirtualIPs, .suspendVirtualIPs: break
            }
        }
    }

    private mutating func end(_ operation: Operation, now: Instant) {
        let outcome: OperationOutcome = run(operation)
        feed(.operationEnded(operation.resource.name, operation: operation.id, outcome), now: now)
    }

    private mutating func run(_ operation: Operation) -> OperationOutcome {
        let action: Action = Action(operation)
        if operation.kind == .start { active.insert(action.unit) }
        if let code: Int = failsOnce.removeValue(forKey: action) {
            let isDown: Bool = operation.kind == .monitor && code == OperationHistory.Code.notRunning
            return isDown ? .notRunning : .failed("in the CIB").withRole(from: Int32(clamping: code))
        }
        if failsAlways.contains(action) { return .failed("as in the CIB") }
        switch operation.kind {
        case .probe, .monitor: return active.contains(action.unit) ? .succeeded : .notRunning
        case .stop, .kill:
            active.remove(action.unit)
            guard let copy: ResourceCopy = operation.resource.copy else { break }
            active.subtract(UnitName.promotions(of: copy.resource, copy.promoted))
        case .start, .notify, .reload: break
        }
        return .succeeded
    }
}

extension ReplayHost.Action {
    fileprivate init(_ operation: Operation) { self.init(kind: operation.kind, unit: operation.resource.name) }
}
