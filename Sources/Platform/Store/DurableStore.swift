internal import Foundation
internal import GRDB
internal import LinuxIO
internal import Primitives
import Synchronization

/// What the consensus core must never forget: vote, log, snapshot, incarnation.
///
/// Every function returns only when its work is on the disk, so that they belong on a disk worker thread; `write` is
/// one transaction and one sync. A process killed or a machine that loses power at any instruction keeps everything
/// that was acknowledged and nothing of a batch in part. After a failed sync the store refuses further writes:
/// the kernel may have dropped the pages that it could not write, so that a later success would prove nothing.
public final class DurableStore: Sendable {
    /// The file.
    public let path: String
    /// The space that writes use when the disk is full.
    public let reserve: SpaceReserve
    private let queue: DatabaseQueue
    private let broken = Mutex<StoreError?>(nil)

    private init(in directory: StateDirectory, format: StoreFormat) throws(StoreError) {
        let (path, reserve): (String, SpaceReserve) = (directory.path(of: .state), SpaceReserve(in: directory))
        queue = try reserve.spending { () throws(StoreError) in try StateDatabase.open(path, format: format) }
        self.path = path
        self.reserve = reserve
    }

    /// Makes a fresh store; for set-up and joining only, because a store that is lost holds a vote that is forgotten.
    public static func create(in directory: StateDirectory) throws(StoreError) -> DurableStore {
        try create(in: directory, format: .current)
    }

    static func create(in directory: StateDirectory, format: StoreFormat) throws(StoreError) -> DurableStore {
        let path = directory.path(of: .state)
        try StateDatabase.translating(path) { try SQLiteVersion.loaded().requireSupported() }
        try directory.makeEmptyFile(.state)
        let store: DurableStore = try DurableStore(in: directory, format: format)
        try store.transaction { database in
            try database.executeSchema()
            try format.migrate(database, path: path)
        }
        try directory.sync()
        return store
    }

    /// Opens the store of an earlier start, and migrates it if it has an older format.
    public static func open(in directory: StateDirectory) throws(StoreError) -> DurableStore {
        try open(in: directory, format: .current)
    }

    static func open(in directory: StateDirectory, format: StoreFormat) throws(StoreError) -> DurableStore {
        let path = directory.path(of: .state)
        guard try directory.contains(.state) else { throw .missing(path: path) }
        try StateDatabase.translating(path) {
            let library: SQLiteVersion = try SQLiteVersion.loaded()
            try library.requireSupported()
            if library < .strictTables { try StrictTables.replace(at: path) }
        }
        let store: DurableStore = try DurableStore(in: directory, format: format)
        try StateDatabase.check(store.queue, path: path)
        try store.transaction { try format.migrate($0, path: path) }
        return store
    }

    /// Reads and checks everything.
    public func recover() throws(StoreError) -> RecoveredState {
        try StateDatabase.translating(path) { try queue.inDatabase { try $0.recoverState(path: path) } }
    }

    /// Raises the incarnation durably; to be called once at a start, before anything is sent.
    ///
    /// - Parameter floor: The new number is above this too (what the cluster knows of a node that joins again).
    /// - Returns: The incarnation of this start.
    /// - Throws: What the disk refused; the node must then not start.
    public func beginIncarnation(above floor: UInt64 = 0) throws(StoreError) -> UInt64 {
        try transaction { database in
            let last = try database.storedIncarnation(path: self.path)
            let next = try checked(max(last, floor)) + 1
            try database.execute(
                sql: "UPDATE incarnation SET value = ?, checksum = ? WHERE id = 1",
                arguments: [next, checksum([UInt64(next)])]
            )
            return UInt64(next)
        }
    }

    /// Makes the batch durable.
    public func write(_ batch: DurableBatch) throws(StoreError) { try write([batch]) }

    /// Makes the batches durable in order, with one sync: all of them or none.
    public func write(_ batches: [DurableBatch]) throws(StoreError) {
        try write(batches, slowCommit: Checkpoints.slowCommit)
    }

    func write(_ batches: [DurableBatch], slowCommit: Duration) throws(StoreError) {
        if batches.allSatisfy(\.isEmpty) { return }
        let start: Instant = Clock.monotonic()
        try transaction { database in
            for batch in batches {
                if let vote = batch.vote { try database.replaceVote(vote) }
                if let snapshot = batch.snapshot { try database.replaceSnapshot(snapshot) }
                if let index = batch.truncateFrom { try database.truncate(from: index) }
                if !batch.entries.isEmpty { try database.append(batch.entries) }
                for (name, value) in batch.facts { try database.replaceFact(name, value) }
            }
        }
        guard Clock.monotonic() - start < slowCommit, Checkpoints.isDue(at: path) else { return }
        // The batches are durable. After a failed sync, the next write throws.
        try? access(Checkpoints.run)
    }

    private func transaction<Result>(_ body: (Database) throws -> Result) throws(StoreError) -> Result {
        do throws(StoreError) { return try commit(body) } catch {
            guard case .diskFull = error else { throw error }
        }
        // After a checkpoint the write-ahead log is overwritten from its start, so only new data needs space.
        try? reserve.spending { () throws(StoreError) in try access(Checkpoints.restartLog) }
        return try reserve.spending { () throws(StoreError) in try commit(body) }
    }

    private func commit<Result>(_ body: (Database) throws -> Result) throws(StoreError) -> Result {
        try access { database in
            var result: Result?
            try database.inTransaction(.immediate) {
                result = try body(database)
                return .commit
            }
            guard let result else { throw StoreError.failed(path: path, detail: "no result") }
            return result
        }
    }

    private func access<Result>(_ body: (Database) throws -> Result) throws(StoreError) -> Result {
        if let failure = broken.withLock({ $0 }) { throw failure }
        do throws(StoreError) {
            return try StateDatabase.translating(path) { try queue.inDatabase(body) }
        } catch {
            switch error {
            case .failed, .damaged: broken.withLock { $0 = error }
            case .diskFull, .unwritable, .invalid, .inUse, .missing, .exposed, .newer, .notMigrated, .oldSQLite: break
            }
            throw error
        }
    }
}
