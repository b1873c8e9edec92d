import Foundation
import LinuxIO
import Processes

/// The site's variables that Pacemaker passes on to its agents on this node.
struct PacemakerEnvironment {
    private static let files: [String] = ["/etc/sysconfig/pacemaker", "/etc/default/pacemaker"]
    /// The prefixes of what configures Pacemaker's own daemons, or describes their systemd service.
    private static let ownPrefixes: [String] = [
        "PCMK_", "SBD_", "VALGRIND_OPTS", "SYSTEMD_", "MEMORY_PRESSURE_", "INVOCATION_ID", "JOURNAL_STREAM",
        "NOTIFY_SOCKET", "WATCHDOG_",
    ]

    let variables: [String: String]

    /// The process also has the variables of the unit's drop-ins, and the files may have changed since it started.
    init(configured: [String: String], running: [String: String]) {
        let standard: Set<Substring> = Set(Invocation.searchPath.split(separator: ":"))
        let inherited: [String: String] = running.filter { name, value in
            name == "PATH" ? !standard.isSuperset(of: value.split(separator: ":")) : name != "LANG"
        }
        variables = configured.merging(inherited) { $1 }.filter { !Self.ownPrefixes.contains(where: $0.key.hasPrefix) }
    }

    /// Empty unless Pacemaker runs.
    static func read() throws -> PacemakerEnvironment {
        guard let process: RunningProcess = try RunningProcess.all(named: "pacemakerd").first else {
            return PacemakerEnvironment(configured: [:], running: [:])
        }
        return PacemakerEnvironment(
            configured: files.reduce([:]) { $0.merging(SiteEnvironment(path: $1).variables) { $1 } },
            running: process.environment
        )
    }

    /// Appends the values that Haven's file does not have yet.
    func carryOver(to path: String = SiteEnvironment.standardPath) throws {
        let present: SiteEnvironment = SiteEnvironment(path: path)
        let missing: [String: String] = variables.filter { present.variables[$0.key] != $0.value }
        if missing.isEmpty { return }
        if let problem: String = present.problems.first { throw CommandFailure(.failed, problem) }
        let old: [UInt8] = readRegularFile(path, limit: SiteEnvironment.longestFile) ?? []
        let text: String = (old.isEmpty ? "" : "\n") + "# From Pacemaker\n" + SiteEnvironment.text(of: missing)
        let directory: URL = URL(filePath: path).deletingLastPathComponent()
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        try DurableFile.replace(path, content: old + text.utf8, mode: 0o600)
    }
}
