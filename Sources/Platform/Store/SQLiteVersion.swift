internal import GRDB

/// A version of the SQLite library, which is the host's and not part of Haven.
struct SQLiteVersion: Comparable, Sendable, CustomStringConvertible {
    /// The oldest that is supported: that of Enterprise Linux 9.
    static let oldest: SQLiteVersion = SQLiteVersion("3.34.0")
    /// The first that can parse a `STRICT` table.
    static let strictTables: SQLiteVersion = SQLiteVersion("3.37.0")

    private let numbers: [Int]

    init(_ text: String) { numbers = text.split(separator: ".").map { Int($0) ?? 0 } }

    var description: String { numbers.map(String.init).joined(separator: ".") }

    /// The version of the library that this process has loaded.
    static func loaded() throws -> SQLiteVersion {
        SQLiteVersion(try DatabaseQueue().inDatabase { try String.fetchOne($0, sql: "SELECT sqlite_version()") } ?? "")
    }

    func requireSupported() throws(StoreError) {
        guard self >= Self.oldest else { throw .oldSQLite(found: description, needed: Self.oldest.description) }
    }

    static func < (left: SQLiteVersion, right: SQLiteVersion) -> Bool {
        left.numbers.lexicographicallyPrecedes(right.numbers)
    }
}
