internal import GRDB
internal import Glibc

/// Copies the write-ahead log into the database at a moment when the disk is fast.
///
/// SQLite's automatic checkpoint adds two syncs to one commit, and another to the next. On a slow disk, those writes
/// would look like a stall, and the node would lose its resources.
enum Checkpoints {
    /// No checkpoint follows a commit that took this long; it would take four more syncs.
    static let slowCommit: Duration = .milliseconds(400)
    /// The size in bytes above which a checkpoint is due, and to which the log is truncated afterwards.
    static let logSize: Int = 4 << 20
    /// The size in pages at which SQLite checkpoints however slow the disk is: 64 MiB.
    private static let mostPages: Int = 16_384

    static func configure(_ database: Database) throws {
        try database.execute(sql: "PRAGMA journal_size_limit = \(logSize)")
        try database.execute(sql: "PRAGMA wal_autocheckpoint = \(mostPages)")
    }

    static func isDue(at path: String) -> Bool {
        var status: stat = stat()
        return stat(path + "-wal", &status) == 0 && status.st_size > logSize
    }

    static func restartLog(_ database: Database) throws { try database.execute(sql: "PRAGMA wal_checkpoint(RESTART)") }

    static func run(_ database: Database) throws {
        try restartLog(database)
        // The next commit syncs a new log header, so make one now that changes nothing.
        guard let version: Int = try Int.fetchOne(database, sql: "PRAGMA user_version") else { return }
        try database.execute(sql: "PRAGMA user_version = \(version)")
    }
}
