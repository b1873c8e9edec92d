internal import CLinux
internal import ClusterModel
internal import LinuxIO
internal import Processes

/// The drop-in that a unit has while the cluster runs it on this node.
struct SystemdDropIn {
    /// The agent's own unit.
    static let agentUnit: String = "havend.service"

    let unit: SystemdUnit
    /// systemd's directory of runtime units.
    let directory: String

    private var folder: String { "\(directory)/\(unit.name).d" }
    /// Drop-ins apply in the order of their names, and `Restart=no` must win over `override.conf`.
    private var path: String { "\(folder)/zzzz-haven.conf" }
    /// What earlier releases wrote.
    private var formerPath: String { "\(folder)/50-haven.conf" }

    /// Leaves restarts to the cluster.
    ///
    /// - Parameter isOrdered: Whether systemd holds the unit's stop job at shutdown until the agent releases it.
    /// - Returns: Whether the file changed, so that systemd needs a reload.
    /// - Throws: If the file cannot be written.
    func write(isOrdered: Bool) throws(SystemError) -> Bool {
        var text: String = "[Unit]\n\(isOrdered ? "Before=\(Self.agentUnit)\n" : "")StartLimitIntervalSec=0\n"
        if unit.isService { text += "[Service]\nRestart=no\n" }
        if readFile(path, limit: text.utf8.count + 1) == Array(text.utf8) { return false }
        try Directories.make(folder, mode: 0o755)
        // Replaced in one step: a reload for another unit may read it at any time.
        try DurableFile.replace(path, content: Array(text.utf8), mode: 0o644)
        _ = unlink(formerPath)
        return true
    }

    var exists: Bool { access(path, F_OK) == 0 || access(formerPath, F_OK) == 0 }

    /// Removes the file, and its directory unless that holds other drop-ins.
    func remove() {
        _ = unlink(path)
        _ = unlink(formerPath)
        _ = rmdir(folder)
    }
}
