import AdminAPI
import LinuxIO
import Placement
import Primitives
import ReplicatedState
import RequestCore
import Supervision
import Synchronization

/// The core thread's way to what this node decided when it led: plans go there as they are made, and whatever takes time,
/// the disk above all, happens elsewhere.
final class DecisionDesk: Sendable {
    /// A plan of the core, and what was so when it was made.
    struct Sample: Sendable {
        var term: Term
        var plan: PlacementPlan
        var assignments: [ResourceName: Assignment]
        var leader: NodeName
        /// In milliseconds since 1970.
        var madeAt: Int64
    }

    /// What is known on the worker alone.
    private struct Memory {
        var store: DecisionStore
        var journal: PlacementJournal?
        /// The newest decision, or the beginning of a term without one.
        var last = DecisionNumber(term: 0, place: 0)
        /// Whether the last write failed, so that it is said once.
        var isFailing = false
    }

    /// The most plans that wait; behind them only the newest one is kept, which shows what the others changed.
    static let mostWaiting = 8
    /// Queries are refused while this many jobs wait.
    private static let mostJobs: Int = 1024

    private let worker: JobWorker
    private let waiting = Mutex<[Sample]>([])
    private let memory: Mutex<Memory?>
    private let directory: String
    private let report: @Sendable (String) -> Void

    /// Keeps decisions in a directory; what is wrong with that is told to `report`.
    init(_ directory: String, report: @escaping @Sendable (String) -> Void) throws(SystemError) {
        self.directory = directory
        self.report = report
        memory = Mutex(nil)
        worker = try JobWorker(name: "haven-decisions", limit: Self.mostJobs, isBackground: true)
    }

    /// Takes a new plan, and returns at once.
    func note(_ sample: Sample) {
        let isFull = waiting.withLock { waiting in
            let isFull = waiting.count >= Self.mostWaiting
            if isFull { waiting.removeLast() }
            waiting.append(sample)
            return isFull
        }
        if !isFull { worker.run { [self] in work() } }
    }

    /// Answers what is asked about this node's decisions, on another thread.
    func answer(_ request: AdminRequest, _ reply: @escaping @Sendable (AdminResponse) -> Void) {
        let isQueued: Bool = worker.offer { [self] in reply(recall { Self.answer(request, $0.store) }) }
        if !isQueued { reply(.failed(.busy)) }
    }

    private static func answer(_ request: AdminRequest, _ store: DecisionStore) -> AdminResponse {
        guard case .decision(let number, _) = request else { return .history(HistoryView(store.entries())) }
        if let decision = store.decision(number) { return .decision(decision) }
        let remedy = "haven history lists the stored decisions"
        return .failed(AdminFailure(.refused, "decision \(number) is not in the history", remedy: remedy))
    }

    /// What is on the disk is looked at by the first who needs it, which is not the core thread.
    private func recall<Value: Sendable>(_ body: (inout Memory) -> Value) -> Value {
        memory.withLock { memory in
            var known = memory.take() ?? Memory(store: DecisionStore(directory))
            defer { memory = known }
            return body(&known)
        }
    }

    private func work() {
        guard let sample = waiting.withLock({ $0.isEmpty ? nil : $0.removeFirst() }) else { return }
        let trouble = recall { Self.keep(sample, &$0) }
        if let trouble { report("cannot write the decision history: \(trouble)") }
    }

    /// Writes down what a plan shows; what went wrong, if that is news.
    private static func keep(_ sample: Sample, _ memory: inout Memory) -> String? {
        let places = sample.assignments.mapValues(\.node)
        guard memory.last.term == sample.term, var journal = memory.journal else {
            memory.journal = PlacementJournal(sample.plan, places: places)
            memory.last = DecisionNumber(term: sample.term, place: 0)
            return nil
        }
        let entries = journal.take(sample.plan, assigned: places)
        memory.journal = journal
        for entry in entries {
            memory.last.place += 1
            let decided = HistoryEntry(
                number: memory.last,
                decidedAt: sample.madeAt,
                leader: sample.leader,
                changes: entry.changes
            )
            do {
                try memory.store.add(DecisionFile(decided, entry.plan))
                memory.isFailing = false
            } catch {
                defer { memory.isFailing = true }
                return memory.isFailing ? nil : "\(error)"
            }
        }
        return nil
    }
}
