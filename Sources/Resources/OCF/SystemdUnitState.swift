/// What systemd says of a unit: the output of `systemctl show`, whose words are those of org.freedesktop.systemd1(5).
public struct SystemdUnitState: Hashable, Sendable {
    /// The properties to ask for.
    public static let properties = "LoadState,ActiveState,Result,Job,KillMode,TasksCurrent"

    /// How a unit stands.
    public enum Condition: Hashable, Sendable {
        /// It does what it is there for.
        case active
        /// Something is being done to it: what comes of that is not known yet.
        case changing
        /// It does not run.
        case inactive
        /// It ended by itself, and how, such as `exit-code`.
        case failed(String)
        /// Its stop has timed out and left processes, as with `SendSIGKILL=no` or a blocked disk.
        case lingering
        /// This machine has no such unit.
        case missing
    }

    /// How it stands.
    public var condition: Condition

    /// Reads `NAME=VALUE` lines; nil where they do not tell how the unit stands.
    public init?(parsing output: [UInt8]) {
        var values: [Substring: Substring] = [:]
        let text = String(decoding: output, as: UTF8.self)
        for line in text.split(separator: "\n") {
            guard let equals = line.firstIndex(of: "=") else { continue }
            values[line[..<equals]] = line[line.index(after: equals)...]
        }
        // A job that waits may start what is down still.
        if let job = values["Job"], !job.isEmpty, job != "0" {
            condition = .changing
            return
        }
        // With the other kill modes, processes are meant to outlive the unit.
        let hasSurvivors: Bool =
            ["control-group", "mixed"].contains(values["KillMode"])
            && values["TasksCurrent"].flatMap { Int($0) } ?? 0 > 0
        switch values["ActiveState"] {
        case "failed" where values["Result"] == "timeout" && hasSurvivors: condition = .lingering
        case "active", "reloading", "refreshing": condition = .active
        case "activating", "deactivating", "maintenance": condition = .changing
        case "failed": condition = .failed(String(values["Result"] ?? ""))
        case "inactive": condition = values["LoadState"] == "not-found" ? .missing : .inactive
        default: return nil
        }
    }
}
