import Foundation
import GRDB
import TestSupport
import Testing

@testable import Store

/// Stores of an older and of a newer format, with invented migration steps.
@Suite
struct MigrationTests {
    private static let second: StoreFormat.Step = {
        try $0.execute(sql: "CREATE TABLE step (name TEXT); INSERT INTO step VALUES ('second')")
    }
    private static let third: StoreFormat.Step = { try $0.execute(sql: "INSERT INTO step VALUES ('third')") }

    private let scratch: TemporaryDirectory
    private let before: RecoveredState
    private var path: String { scratch.state.path(of: .state) }

    init() throws {
        scratch = try TemporaryDirectory(mode: 0o700)
        let store = try DurableStore.create(in: scratch.state, format: StoreFormat(steps: []))
        var batch = DurableBatch()
        (batch.vote, batch.entries) = (StoredVote(term: 5, votedFor: 2), entries(1...20))
        try store.write(batch)
        before = try store.recover()
    }

    private func open(_ steps: StoreFormat.Step...) throws -> RecoveredState {
        try DurableStore.open(in: scratch.state, format: StoreFormat(steps: steps)).recover()
    }

    private func query(_ sql: String, in directory: StateDirectory? = nil) throws -> [String] {
        let queue = try DatabaseQueue(path: (directory ?? scratch.state).path(of: .state))
        return try queue.inDatabase { try String.fetchAll($0, sql: sql) }
    }

    @Test
    func `A new store has the format that aee1648 reads`() throws {
        let fresh = try TemporaryDirectory(mode: 0o700)
        _ = try DurableStore.create(in: fresh.state)
        #expect(try query("PRAGMA user_version", in: fresh.state) == ["1"])
    }

    @Test(arguments: [false, true])
    func `The missing steps are taken in order, once`(stopsBetween: Bool) throws {
        if stopsBetween { #expect(try open(Self.second) == before) }
        for _ in 0..<2 { #expect(try open(Self.second, Self.third) == before) }
        #expect(try query("SELECT name FROM step ORDER BY rowid") == ["second", "third"])
        #expect(try query("PRAGMA user_version") == ["3"])
    }

    @Test
    func `A new store takes every step`() throws {
        let fresh = try TemporaryDirectory(mode: 0o700)
        _ = try DurableStore.create(in: fresh.state, format: StoreFormat(steps: [Self.second, Self.third]))
        #expect(try query("SELECT name FROM step ORDER BY rowid", in: fresh.state) == ["second", "third"])
        #expect(try query("PRAGMA user_version", in: fresh.state) == ["3"])
    }

    @Test
    func `A step that fails undoes the steps before it, and the previous version opens the store`() throws {
        let error = #expect(throws: StoreError.self) {
            try open(Self.second, { try $0.execute(sql: "DELETE FROM entry; DELETE FROM absent") })
        }
        #expect(error == .notMigrated(path: path, from: 1, to: 3, detail: "no such table: absent"))
        #expect(error?.isLasting == true)
        #expect(try query("SELECT name FROM sqlite_master WHERE name = 'step'") == [])
        #expect(try open() == before)
    }

    @Test
    func `A crash in the middle leaves the old format, and the next start migrates`() throws {
        let crashed = try TemporaryDirectory(mode: 0o700)
        let (source, target) = (path, crashed.state.path(of: .state))
        _ = try open(
            Self.second,
            { database in
                // More than the cache holds, so that uncommitted pages are on the disk when the files are copied.
                try database.execute(sql: "DELETE FROM entry; INSERT INTO step VALUES (zeroblob(4000000))")
                for suffix in ["", "-wal"] {
                    try FileManager.default.copyItem(atPath: source + suffix, toPath: target + suffix)
                }
            }
        )
        #expect(try Data(contentsOf: URL(filePath: target + "-wal")).count > 1_000_000)
        #expect(try DurableStore.open(in: crashed.state, format: StoreFormat(steps: [])).recover() == before)
        let format = StoreFormat(steps: [Self.second, Self.third])
        #expect(try DurableStore.open(in: crashed.state, format: format).recover() == before)
        #expect(try query("SELECT name FROM step ORDER BY rowid", in: crashed.state) == ["second", "third"])
    }

    @Test(arguments: [
        "SELECT 1", "DROP TABLE vote",
        "PRAGMA writable_schema = ON; UPDATE sqlite_master SET sql = sql || ' FUTURE SYNTAX' WHERE name = 'vote'",
    ])
    func `A store of a newer format is reported as that, and is not changed`(change: String) throws {
        _ = try DurableStore.open(in: scratch.state, format: StoreFormat(steps: [{ try $0.execute(sql: change) }]))
        let bytes = try Data(contentsOf: URL(filePath: path))
        let error = try #require(#expect(throws: StoreError.self) { try open() })
        #expect(
            error.description == "\(path) was written by a newer version of Haven (format 2; this version reads up "
                + "to format 1). Keep the file, and install the newer version on this node again"
        )
        #expect(error.isLasting)
        #expect(try Data(contentsOf: URL(filePath: path)) == bytes)
    }
}
