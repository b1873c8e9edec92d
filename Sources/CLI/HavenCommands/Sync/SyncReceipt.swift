import ClusterModel
import ClusterSetup

/// What a node remembers of its last successful sync.
///
/// It is a local file, because a sync that changes nothing must not add to the log.
struct SyncReceipt: Equatable {
    /// `SyncFiles.digest`.
    let digest: String
    /// `SyncRecord.serial` at that time.
    let serial: UInt64
    /// The files and directories that were empty, and so are no sign of an interrupted deployment.
    var empty: [String] = []
    /// `SyncFiles.variablesDigest`; empty after a sync of an earlier release.
    var variables: String = ""

    private static let path: String = AgentPaths.standard.state + "/last-sync"
    /// Separate files, because earlier releases accept only two fields in the first.
    private static let emptyPath: String = path + ".empty"
    private static let variablesPath: String = path + ".variables"

    /// Nil if there is none, or it is damaged.
    static func read(_ session: Session) -> SyncReceipt? {
        let fields: [Substring] = ((try? session.readFile(path)) ?? "").split(whereSeparator: \.isWhitespace)
        guard fields.count == 2, let serial: UInt64 = UInt64(fields[1]) else { return nil }
        let empty: [Substring] = ((try? session.readFile(emptyPath)) ?? "").split(whereSeparator: \.isNewline)
        let variables: String = (try? session.readFile(variablesPath)) ?? ""
        return SyncReceipt(
            digest: String(fields[0]),
            serial: serial,
            empty: empty.map(String.init),
            variables: variables
        )
    }

    func write(_ session: Session) {
        guard self != Self.read(session) else { return }
        do throws(CommandFailure) {
            try session.writeFile(Self.path, "\(digest) \(serial)\n")
            try session.writeFile(Self.emptyPath, empty.map { $0 + "\n" }.joined())
            try session.writeFile(Self.variablesPath, variables)
        } catch {
            session.printError("warning: \(error.message); a later sync of these files could undo another node's")
        }
    }
}

extension SyncReceipt {
    init(_ files: SyncFiles, serial: UInt64) throws(CommandFailure) {
        self.init(
            digest: try files.digest(),
            serial: serial,
            empty: files.empty,
            variables: try files.variablesDigest()
        )
    }
}
