import ClusterModel
import ConfigurationSchema
import ImportReport

/// Converts the `stats` lines of `global` into the paths of the property `stats-socket`.
struct StatsSockets {
    private(set) var paths: [String] = []

    /// The arguments of `stats socket` that decide who may do what.
    private static let valued: Set<String> = ["level", "mode", "user", "uid", "group", "gid"]

    mutating func read(_ directive: Directive, report: inout Report) {
        if let defect: Explanation = directive.defect { return report.add(.missing, directive, defect) }
        guard directive.value == "socket" else {
            return report.add(.note, directive, "the stats socket takes 64 connections, and closes idle ones after 2m")
        }
        for address in directive[2].split(separator: ",", omittingEmptySubsequences: false) {
            let path: String = String(address.trimmingPrefix("unix@"))
            guard path.hasPrefix("/") else {
                let reason: String = "Haven serves the stats socket only at absolute paths, not over the network"
                report.add(.missing, directive, reason, "use /run/haven/stats.sock, or service=metrics on a listener")
                continue
            }
            let extended: [String] = paths.contains(path) ? paths : paths + [path]
            if let problem: String = Self.problem(with: extended) {
                report.add(.missing, directive, problem, "use /run/haven/stats.sock")
                continue
            }
            paths = extended
            report.carry(directive)
            warnOfRights(directive, report: &report)
        }
    }

    /// Why the property would be refused.
    private static func problem(with paths: [String]) -> String? {
        var configuration: ClusterConfiguration = ClusterConfiguration(name: "imported", nodes: [])
        configuration.properties.statsSockets = paths
        return configuration.validate().first { $0.place.section == .properties }?.text
    }

    private func warnOfRights(_ directive: Directive, report: inout Report) {
        var settings: [String: String] = [:]
        for index in directive.words.indices.dropFirst(3) where Self.valued.contains(directive[index]) {
            settings[directive[index]] = directive[index + 1]
        }
        let owners: [String] = ["user", "uid", "group", "gid"].compactMap { settings[$0] }
        let isPublic: Bool = (settings["mode"].flatMap { Int($0, radix: 8) } ?? 0) & 0o002 != 0
        if isPublic || owners.contains(where: { !["root", "0", "haven"].contains($0) }) {
            let reason: String = "its owner and mode are not kept: only root and the group haven may use it"
            let remedy: String = "that group is root on every node; give monitoring a listener with service=metrics"
            report.add(.warning, directive, reason, remedy)
        }
        // HAProxy's default level is operator, which cannot change servers.
        if settings["level"] != "admin" {
            let level: String = settings["level"] == nil ? "its default level, operator," : "its level"
            let reason: String = "\(level) is not kept: every user of the socket may change servers on all nodes"
            report.add(.warning, directive, reason, "give monitoring a listener with service=metrics instead")
        }
    }
}
