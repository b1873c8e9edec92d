import Bytes
import Consensus
import LinuxIO
import Primitives
import Store
import Supervision

/// The only thread that writes durable state, so that no sync to a disk is ever waited for on the core thread.
///
/// Batches that wait while one is written share the next sync.
final class DiskWorker: Sendable {
    /// What became of batches.
    enum Outcome: Sendable {
        /// They and all before them are on the disk.
        case written(PersistReceipt)
        /// The disk does not take writes now; they are tried again.
        case failing(String)
        /// What is on the disk is not known: the agent must restart.
        case broken(String)
    }

    /// Writes batches in one transaction, and syncs.
    typealias Commit = @Sendable ([PersistBatch]) throws -> Void

    /// The thread's own state.
    private final class Writer {
        private let commit: Commit
        private let isWritable: () -> Bool
        private let report: (Outcome) -> Void
        private let loop: EventLoop
        private var waiting: [PersistBatch] = []
        private var timer: EventLoop.Token?
        private var isClosed: Bool = false

        init(
            commit: @escaping Commit,
            isWritable: @escaping () -> Bool,
            report: @escaping (Outcome) -> Void,
            loop: EventLoop
        ) {
            (self.commit, self.isWritable, self.report, self.loop) = (commit, isWritable, report, loop)
        }

        func receive(_ message: Message) {
            switch message {
            case .write(let batch): waiting.append(batch)
            case .close: isClosed = true
            }
            // A timer runs after all the messages that were waiting.
            flush(at: .zero)
        }

        private func flush(at deadline: Instant) {
            loop.remove(timer)
            timer = loop.schedule(at: deadline) { [self] in flush() }
        }

        private func flush() {
            do {
                let receipt: PersistReceipt? = try PersistBatch.writeTogether(waiting, commit)
                waiting.removeAll(keepingCapacity: true)
                if let receipt { report(.written(receipt)) }
                if isClosed { loop.stop() }
            } catch {
                if mayWait(after: error) {
                    report(.failing("\(error)"))
                    return flush(at: Clock.monotonic() + DiskWorker.retryPause)
                }
                report(.broken("\(error)"))
                loop.stop()
            }
        }

        /// A failed store needs a new agent, but none can start until the disk works; this one keeps serving meanwhile.
        private func mayWait(after error: any Error) -> Bool {
            switch error as? StoreError {
            case .diskFull, .unwritable: true
            case .failed: !isWritable()
            default: false
            }
        }
    }

    private enum Message: Sendable {
        case write(PersistBatch)
        case close
    }

    /// The pause before a failed write is repeated.
    private static let retryPause: Duration = .milliseconds(500)

    let space: SpaceWatch?
    /// Also held here, so that the thread does not close the database while the process exits.
    private let commit: Commit
    private let worker: Worker<Message>

    /// Starts the thread; outcomes are reported on it.
    init(
        commit: @escaping Commit,
        isWritable: @escaping @Sendable () -> Bool,
        space: SpaceWatch? = nil,
        report: @escaping @Sendable (Outcome) -> Void
    ) throws(SystemError) {
        (self.commit, self.space) = (commit, space)
        worker = try Worker(name: "haven-disk", limit: 0) { loop in
            space?.run(on: loop)
            return Writer(commit: commit, isWritable: isWritable, report: report, loop: loop).receive
        }
    }

    convenience init(
        store: DurableStore,
        seal: StoreSeal,
        report: @escaping @Sendable (Outcome) -> Void
    ) throws(SystemError) {
        let commit: Commit = { batches in try store.write(batches.map { try DurableBatch($0.writes, seal) }) }
        try self.init(
            commit: commit,
            isWritable: store.reserve.isWritable,
            space: SpaceWatch(store.reserve),
            report: report
        )
    }

    /// Queues a batch behind all before it.
    ///
    /// The core itself bounds what it hands out before it hears of a receipt.
    func write(_ batch: PersistBatch) { worker.deliver(.write(batch)) }

    /// Ends the thread after what is queued.
    func close() { worker.deliver(.close) }
}

extension DurableBatch {
    enum EntryKind {
        static let noop: UInt8 = 0
        static let command: UInt8 = 1
        static let voters: UInt8 = 2
    }

    /// The same writes in the store's words, commands and the snapshot sealed.
    init(_ writes: DurableWrites, _ seal: StoreSeal) throws {
        self.init()
        vote = writes.vote.map { StoredVote(term: $0.term, votedFor: $0.votedFor?.rawValue) }
        snapshot = try writes.snapshot.map {
            StoredSnapshot(index: $0.lastIndex, term: $0.lastTerm, payload: try seal.seal($0.data))
        }
        // The store keeps no entry that the snapshot covers, and refuses to truncate or append there.
        let firstKept: LogIndex = (writes.snapshot?.lastIndex ?? 0) + 1
        truncateFrom = writes.replaceLogFrom.map { max($0, firstKept) }
        entries = try writes.entries.drop { $0.index < firstKept }.map { entry in
            switch entry.payload {
            case .noop: StoredEntry(index: entry.index, term: entry.term, kind: EntryKind.noop, payload: [])
            case .command(let bytes):
                StoredEntry(
                    index: entry.index,
                    term: entry.term,
                    kind: EntryKind.command,
                    payload: try seal.seal(bytes)
                )
            case .voters(let set):
                StoredEntry(
                    index: entry.index,
                    term: entry.term,
                    kind: EntryKind.voters,
                    payload: VoterFacts.bytes { set.encode(into: &$0) }
                )
            }
        }
        facts = VoterFacts.facts(in: writes)
    }

    /// An entry as consensus knows it; nil for a kind that this version does not know, or sealed with another key.
    static func entry(_ stored: StoredEntry, _ seal: StoreSeal) -> LogEntry? {
        switch stored.kind {
        case EntryKind.noop: LogEntry(index: stored.index, term: stored.term, payload: .noop)
        case EntryKind.command:
            seal.open(stored.payload).map { LogEntry(index: stored.index, term: stored.term, payload: .command($0)) }
        case EntryKind.voters:
            VoterFacts.read(stored.payload) { (reader) throws(WireError) in try VoterSet(parsing: &reader) }
                .map { LogEntry(index: stored.index, term: stored.term, payload: .voters($0)) }
        default: nil
        }
    }
}

extension DurableState {
    /// What consensus restarts from; nil when an entry or a fact is of a kind that this version does not know, or sealed with
    /// another key than this node's.
    init?(_ recovered: RecoveredState, _ seal: StoreSeal) {
        var entries: [LogEntry] = []
        for stored in recovered.entries {
            guard let entry = DurableBatch.entry(stored, seal) else { return nil }
            entries.append(entry)
        }
        guard let facts = VoterFacts(recovered.facts) else { return nil }
        let data = recovered.snapshot.map { seal.open($0.payload) }
        if case .some(nil) = data { return nil }
        self.init(
            term: recovered.vote.term,
            votedFor: recovered.vote.votedFor.map { NodeID($0) },
            snapshot: recovered.snapshot.map {
                Snapshot(
                    lastIndex: $0.index,
                    lastTerm: $0.term,
                    data: (data ?? nil) ?? [],
                    voters: facts.snapshotVoters
                )
            },
            log: entries,
            committedVoters: facts.committedVoters,
            deaths: facts.deaths,
            isNewcomer: !facts.wasListed,
            branch: facts.branch,
            pledges: facts.pledges
        )
    }
}
