import ClusterModel
import ImportReport
import KeepalivedConfig
import Primitives

/// One node's keepalived.conf with every file that its import reads.
struct KeepalivedFiles: Codable, Equatable {
    let path: String
    /// It selects the `@ID` lines; nil for the node's name.
    let id: String?
    private(set) var files: [String: [UInt8]] = [:]
    private(set) var directories: [String: [String]] = [:]

    /// Stands for a node on which keepalived did not run.
    static let unused: KeepalivedFiles = KeepalivedFiles(path: "/etc/keepalived/keepalived.conf", id: nil)

    /// The same paths with the content that a host has now.
    func read(on host: HostAccess, node: NodeName) throws(CommandFailure) -> KeepalivedFiles {
        let recorder: FileRecorder = FileRecorder(host)
        let text: String = InputText(try recorder.host.read(path)).text
        guard KeepalivedFile.recognizes(text) else {
            throw CommandFailure(.failed, "\(path): it is empty, or not a keepalived.conf; correct it")
        }
        _ = try convert(text, on: recorder.host, node: node, replacesHAProxy: false)
        return KeepalivedFiles(path: path, id: id, files: recorder.files, directories: recorder.directories)
    }

    func imported(node: NodeName, replacesHAProxy: Bool) throws(CommandFailure) -> ImportedVirtualIPs {
        let text: String = InputText(files[path] ?? []).text
        let host: HostAccess = HostAccess(files: files, directories: directories)
        return try convert(text, on: host, node: node, replacesHAProxy: replacesHAProxy)
    }

    private func convert(
        _ text: String,
        on host: HostAccess,
        node: NodeName,
        replacesHAProxy: Bool
    ) throws(CommandFailure) -> ImportedVirtualIPs {
        let referenced: ReferencedFiles = ReferencedFiles(host: host, root: nil)
        do throws(KeepalivedFailure) {
            return try ImportedVirtualIPs(
                files: [KeepalivedFile(name: path, text: text, node: node, configID: id)],
                replacesHAProxy: replacesHAProxy,
                includes: referenced.included,
                scripts: referenced.included
            )
        } catch {
            throw CommandFailure(.failed, ImportFinding.printable(error.description))
        }
    }
}

/// What the stand-in for keepalived's unit stores on its node.
///
/// The files may hold passwords.
struct KeepalivedRecord: Codable {
    static let path: String = TakeoverContext.directory + "/keepalived.json"

    let node: NodeName
    /// The nodes on which keepalived ran.
    let peers: [NodeName]
    let replacesHAProxy: Bool
    /// The unit of the HAProxy that ran on this node.
    let haproxyUnit: String?
    /// The files at the takeover.
    let original: KeepalivedFiles
    /// The files at the last successful start or reload.
    var applied: KeepalivedFiles

    /// What the applied files mean.
    var imported: ImportedVirtualIPs {
        get throws(CommandFailure) { try applied.imported(node: node, replacesHAProxy: replacesHAProxy) }
    }

    func change(from old: KeepalivedFiles, to new: KeepalivedFiles) throws(CommandFailure) -> KeepalivedChange {
        KeepalivedChange(
            old: try old.imported(node: node, replacesHAProxy: replacesHAProxy),
            new: try new.imported(node: node, replacesHAProxy: replacesHAProxy),
            node: node,
            peers: peers
        )
    }
}
