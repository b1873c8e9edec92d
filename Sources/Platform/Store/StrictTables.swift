internal import GRDB

/// Makes a store of release aee1648 readable for an SQLite before 3.37, to which its `STRICT` tables are a corrupt schema.
///
/// `STRICT` does not change how rows are stored, so only the text of the definitions is replaced. The store stays at
/// format 1, and aee1648 still opens it.
enum StrictTables {
    /// Does nothing to a store without such tables, or of another format.
    static func replace(at path: String) throws {
        var configuration: Configuration = Configuration()
        configuration.busyMode = .immediateError
        configuration.prepareDatabase { database in
            try database.execute(sql: "PRAGMA locking_mode = EXCLUSIVE")
            // This also makes SQLite pass over definitions that it cannot parse.
            try database.execute(sql: "PRAGMA writable_schema = ON")
            try database.execute(sql: "PRAGMA synchronous = FULL")
        }
        let queue: DatabaseQueue = try DatabaseQueue(path: path, configuration: configuration)
        try queue.inTransaction(.immediate) { database in
            guard try StoreFormat.stated(by: database) == 1 else { return .rollback }
            var replaced: Int = 0
            for table in StoreFormat.firstTables {
                try database.execute(
                    sql: "UPDATE sqlite_master SET sql = ? WHERE type = 'table' AND name = ? AND sql LIKE '%) STRICT'",
                    arguments: [table.definition, table.name]
                )
                replaced += database.changesCount
            }
            return replaced > 0 ? .commit : .rollback
        }
        try queue.close()
    }
}
