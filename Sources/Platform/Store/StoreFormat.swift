internal import GRDB

/// The layout of `state.db`: format 1, and the steps that lead from it to the current format.
///
/// The format of a file is its `PRAGMA user_version`. A new store is made at format 1 and takes the same steps as an
/// old one, so the two cannot differ.
struct StoreFormat: Sendable {
    /// Changes a store from one format to the next, inside a transaction.
    typealias Step = @Sendable (Database) throws -> Void

    /// Steps are only appended; after one, the previous release cannot open the store.
    static let current: StoreFormat = StoreFormat(steps: [])

    /// The tables of format 1, by name; `CHECK` enforces the column types, because `STRICT` needs SQLite 3.37.
    static let firstTables: [(name: String, definition: String)] = [
        table(
            "vote",
            [onlyRow, integer("term"), "voted_for INTEGER CHECK (typeof(voted_for) IN ('integer', 'null'))"]
        ),
        table("incarnation", [onlyRow, integer("value")]),
        table("snapshot", [onlyRow, integer("log_index"), integer("term"), payload]),
        table("entry", ["log_index INTEGER PRIMARY KEY", integer("term"), integer("kind"), payload]),
        table("fact", ["name TEXT NOT NULL PRIMARY KEY CHECK (typeof(name) = 'text')", payload]),
    ]

    private static let onlyRow: String = "id INTEGER PRIMARY KEY CHECK (id = 1)"
    private static let payload: String = "payload BLOB NOT NULL CHECK (typeof(payload) = 'blob')"

    /// The step at index 0 leads from format 1 to format 2.
    let steps: [Step]

    var newest: Int { steps.count + 1 }

    /// The format that a file states, which needs none of its tables to be understood; 0 for an empty file.
    static func stated(by database: Database) throws -> Int {
        try Int.fetchOne(database, sql: "PRAGMA user_version") ?? 0
    }

    /// Throws if a newer version of Haven wrote the file.
    func refuseNewer(_ database: Database, path: String) throws {
        let format: Int = try Self.stated(by: database)
        guard format <= newest else {
            throw StoreError.newer(path: path, detail: "format \(format); this version reads up to format \(newest)")
        }
    }

    /// Takes the steps that the store lacks; the caller's transaction makes them all or none.
    func migrate(_ database: Database, path: String) throws {
        let format: Int = try Self.stated(by: database)
        guard format >= 1 else { throw StoreError.damaged(path: path, detail: "format \(format)") }
        guard format < newest else { return }
        do {
            for step in steps.dropFirst(format - 1) { try step(database) }
        } catch let error as DatabaseError where ![.SQLITE_FULL, .SQLITE_IOERR].contains(error.resultCode) {
            throw StoreError.notMigrated(path: path, from: format, to: newest, detail: error.message ?? "\(error)")
        }
        try database.execute(sql: "PRAGMA user_version = \(newest)")
    }

    private static func integer(_ name: String) -> String {
        "\(name) INTEGER NOT NULL CHECK (typeof(\(name)) = 'integer')"
    }

    private static func table(_ name: String, _ columns: [String]) -> (name: String, definition: String) {
        (name, "CREATE TABLE \(name) (\((columns + [integer("checksum")]).joined(separator: ", ")))")
    }
}
