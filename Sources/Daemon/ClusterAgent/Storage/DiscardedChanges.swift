import AdminIO
import ClusterModel
import ClusterSetup
import Foundation
import LinuxIO
import Primitives
import ReplicatedState

/// The configurations of this node's discarded branches, kept as backups until the cluster has their changes.
struct DiscardedChanges: Sendable {
    private static let fileName: String = "discarded.backup"

    private let directory: String
    /// By path, and nil for a file that cannot be read; only an earlier agent adds files, so they are read once.
    private lazy var backups: [String: BackupFile?] = Self.read(directory)

    init(_ paths: AgentPaths) { directory = paths.histories }

    /// Saves a state beside the log that ends with that incarnation.
    static func save(_ state: ClusterState, of former: Incarnation, _ paths: AgentPaths) throws {
        // The number and time of a version identify it on any branch.
        let backup: BackupFile = BackupFile(
            state.configuration,
            certificates: state.certificates ?? [],
            version: state.version,
            time: state.keptVersions?.entries.last?.time ?? 0
        )
        let aside: String = "\(paths.histories)/\(former)"
        try FileManager.default.createDirectory(
            atPath: aside,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        try DurableFile.replace("\(aside)/\(fileName)", content: Array((try backup.encoded() + "\n").utf8), mode: 0o600)
    }

    /// Removes the backups that `state` includes, and returns a finding for each of the others.
    mutating func review(against state: ClusterState, node: NodeName) -> [Finding] {
        for case (let path, let backup?) in backups where state.includes(backup) { try? DurableFile.remove(path) }
        backups = backups.filter { FileManager.default.fileExists(atPath: $0.key) }
        return backups.keys.sorted().map { path in
            Finding(
                .changesDiscarded,
                subject: path,
                "changes were discarded with a diverged log",
                remedy: "on \(node), review them with haven config diff current \(path); then get them back with "
                    + "haven config restore \(path), or delete that file"
            )
        }
    }

    private static func read(_ directory: String) -> [String: BackupFile?] {
        var backups: [String: BackupFile?] = [:]
        for name in (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? [] {
            let path: String = "\(directory)/\(name)/\(fileName)"
            let text: String = String(decoding: FileManager.default.contents(atPath: path) ?? Data(), as: UTF8.self)
            backups.updateValue(try? BackupFile(decoding: text, name: path), forKey: path)
        }
        return backups
    }
}

extension ClusterState {
    /// Whether it has the backup's certificates, and has its configuration or descends from that.
    fileprivate func includes(_ backup: BackupFile) -> Bool {
        let isAncestor: Bool =
            keptVersions?.entries.contains { $0.version == backup.version && $0.time ?? 0 == backup.time } == true
        return (isAncestor || configuration == backup.configuration)
            && (backup.certificates ?? []).allSatisfy { certificates?.contains($0) == true }
    }
}
