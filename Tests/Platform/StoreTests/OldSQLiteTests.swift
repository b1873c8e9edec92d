import Foundation
import GRDB
import TestSupport
import Testing

@testable import Store

/// The store needs nothing newer than SQLite 3.34; these tests hold with any library.
@Suite
struct OldSQLiteTests {
    private func definitions(_ scratch: TemporaryDirectory) throws -> [String] {
        try DatabaseQueue(path: scratch.state.path(of: .state)).inDatabase {
            try String.fetchAll($0, sql: "SELECT sql FROM sqlite_master WHERE type = 'table' ORDER BY name")
        }
    }

    @Test
    func `No table is STRICT`() throws {
        let scratch = try TemporaryDirectory(mode: 0o700)
        _ = try DurableStore.create(in: scratch.state)
        #expect(try definitions(scratch).map { $0.contains("STRICT") } == Array(repeating: false, count: 5))
    }

    @Test(arguments: [
        "UPDATE vote SET term = 'five'", "UPDATE vote SET voted_for = 1.5", "UPDATE incarnation SET value = x'01'",
        "INSERT INTO snapshot VALUES (1, 1, 1, 'text', 0)", "INSERT INTO entry VALUES (1, 1, 'kind', x'01', 0)",
        "INSERT INTO fact VALUES (x'01', x'01', 0)", "INSERT INTO fact VALUES ('name', x'01', 'sum')",
    ])
    func `A value of the wrong type is refused, and is damage if it is there`(statement: String) throws {
        let scratch = try TemporaryDirectory(mode: 0o700)
        _ = try DurableStore.create(in: scratch.state)
        try DatabaseQueue(path: scratch.state.path(of: .state)).inDatabase { database in
            let error = #expect(throws: DatabaseError.self) { try database.execute(sql: statement) }
            #expect(error?.extendedResultCode == .SQLITE_CONSTRAINT_CHECK)
            try database.execute(sql: "PRAGMA ignore_check_constraints = ON; \(statement)")
        }
        let error = #expect(throws: StoreError.self) { try DurableStore.open(in: scratch.state).recover() }
        #expect(error?.description.contains("is damaged (CHECK constraint failed") == true)
    }

    @Test
    func `The STRICT tables of aee1648 are replaced, and the content stays`() throws {
        let (original, replaced, fresh) = (
            try TemporaryDirectory(mode: 0o700), try TemporaryDirectory(mode: 0o700),
            try TemporaryDirectory(mode: 0o700)
        )
        for scratch in [original, replaced] {
            try Fixture.first.unpack(into: scratch.state.path, ["--strip-components=3", "var/lib/haven"])
        }
        try StrictTables.replace(at: replaced.state.path(of: .state))
        _ = try DurableStore.create(in: fresh.state)
        #expect(try definitions(replaced) == definitions(fresh))
        let state = try DurableStore.open(in: replaced.state).recover()
        #expect(state.snapshot != nil && !state.entries.isEmpty)
        #expect(try state == DurableStore.open(in: original.state).recover())
    }

    @Test
    func `A library that is too old is named, with the version that is needed`() throws {
        for version in ["3.34.0", "3.34.1", "3.100.0"] { try SQLiteVersion(version).requireSupported() }
        for version in ["3.7.17", "3.33.0"] {
            let error = try #require(#expect(throws: StoreError.self) { try SQLiteVersion(version).requireSupported() })
            #expect(error.description.hasPrefix("SQLite \(version) is too old: Haven needs SQLite 3.34.0 or newer"))
            #expect(error.isLasting)
        }
    }
}
