/// Why durable state could not be read or written; each names the file and, where there is one, the way out.
public enum StoreError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The file holds bytes that this store never wrote, or misses some that it did.
    case damaged(path: String, detail: String)
    /// The file is not there although the node has an identity.
    case missing(path: String)
    /// Another process has the file open.
    case inUse(path: String)
    /// No space is left; nothing of the batch was written, and a later one may succeed.
    case diskFull(path: String)
    /// The file system refused a write, as when it is read-only; otherwise like `diskFull`.
    case unwritable(path: String)
    /// A read or sync failed: what is on the disk is not known, so that nothing is written until a restart.
    case failed(path: String, detail: String)
    /// A file that holds secrets is open to others.
    case exposed(path: String)
    /// The caller asked for what no consensus core may ask for (a gap in the log, a number above 2^63).
    case invalid(detail: String)
    /// A newer version of Haven wrote the file.
    case newer(path: String, detail: String)
    /// A step of a migration failed, and all of it was rolled back.
    case notMigrated(path: String, from: Int, to: Int, detail: String)
    /// The host's SQLite library is older than the oldest supported one.
    case oldSQLite(found: String, needed: String)

    /// Whether it stays as it is until an operator does something.
    public var isLasting: Bool {
        switch self {
        case .damaged, .missing, .exposed, .newer, .notMigrated, .oldSQLite: true
        case .inUse, .diskFull, .unwritable, .failed, .invalid: false
        }
    }

    /// The text form.
    public var description: String {
        switch self {
        case .damaged(let path, let detail):
            "\(path) is damaged (\(detail)). The node must not use it, because it may have lost a vote. "
                + Self.rejoin(path)
        case .missing(let path): "\(path) is missing although this node belongs to a cluster. \(Self.rejoin(path))"
        case .inUse(let path): "\(path) is in use by another process"
        case .diskFull(let path): "no space is left to write \(path)"
        case .unwritable(let path): "the file system refuses to write \(path); it may be read-only"
        case .failed(let path, let detail): "\(path) could not be read or written: \(detail)"
        case .exposed(let path): "\(path) holds secrets and must be readable only by its owner: chmod 600 \(path)"
        case .invalid(let detail): "invalid use of the store: \(detail)"
        case .newer(let path, let detail):
            "\(path) was written by a newer version of Haven (\(detail)). Keep the file, and install the newer "
                + "version on this node again"
        case .notMigrated(let path, let from, let to, let detail):
            "\(path) could not be migrated from format \(from) to format \(to) (\(detail)). The file is unchanged: "
                + "install the previous version of Haven on this node again"
        case .oldSQLite(let found, let needed):
            "SQLite \(found) is too old: Haven needs SQLite \(needed) or newer. Upgrade this host's libsqlite3"
        }
    }

    private static func rejoin(_ path: String) -> String {
        "To let this node join again: back up \(path) if you want to keep it, then run haven cluster destroy here, "
            + "haven cluster token on another node, and haven cluster join here with that token"
    }
}
