import ClusterModel
import ImportReport
import Primitives

/// An entry of `track_script` with the `vrrp_script` that it names.
struct TrackedScript {
    let entry: Statement
    let definition: Statement

    var element: String { "track_script \(entry.keyword)" }

    /// The `script` line.
    var line: Statement? { definition.children.last { $0.keyword == "script" } }

    /// The check without resources, with keepalived's defaults.
    func check(_ command: ScriptCommand, user: String?, _ report: inout Report) -> NodeCheck {
        var check: NodeCheck = NodeCheck(name: entry.keyword, resources: [])
        (check.command, check.user, check.interval, check.rise, check.fall) = (command.words, user, 1000, 1, 1)
        var lines: [Statement] = definition.children
        if entry.arguments.first == "weight" {
            lines.append(
                Statement(origin: entry.origin, keyword: "weight", arguments: Array(entry.arguments.dropFirst()))
            )
        }
        for line in lines {
            func number(_ range: ClosedRange<Int>, scale: Double = 1) -> Int? {
                let value: Int? = line.arguments.first.flatMap { Double($0) }.flatMap {
                    Int(exactly: ($0 * scale).rounded())
                }
                if let value, range.contains(value) { return value }
                report.add(.missing, line.origin, line.keyword, "its value is not valid, so the default applies")
                return nil
            }
            func time() -> Milliseconds? {
                line.arguments == ["0"] ? nil : number(100...3_600_000, scale: 1000).map { Milliseconds(Int64($0)) }
            }
            switch line.keyword {
            case "script": break
            case "interval": check.interval = time() ?? 1000
            case "timeout": check.timeout = time()
            case "rise": check.rise = number(1...1000) ?? 1
            case "fall": check.fall = number(1...1000) ?? 1
            case "user": check.user = ScriptCommand.user(line.arguments[...], line, &report) ?? user
            case "weight":
                check.weight = number(-254...254).flatMap { $0 == 0 ? nil : $0 * NotifyScript.scorePerPriority }
                if line.arguments.contains("reverse") { check.reverse = true }
                if line.arguments.contains("noreverse") { check.reverse = nil }
            case "init_fail": report.noteRoutine(line, "a node check has no result until its first run")
            default: Keywords.list(line, in: &report)
            }
        }
        return check
    }
}

/// The `notify…` lines of an instance or a sync group.
struct NotifyLines {
    static var fields: [String: WritableKeyPath<NotifyScript, [String]?>] {
        [
            "notify": \.command, "notify_master": \.master, "notify_backup": \.backup, "notify_fault": \.fault,
            "notify_stop": \.stop,
        ]
    }

    let name: String
    let isGroup: Bool
    /// Never empty.
    let lines: [Statement]

    init?(of block: Statement) {
        name = block.arguments.first ?? "vip"
        isGroup = block.keyword == "vrrp_sync_group"
        lines = block.children.filter { Self.fields[$0.keyword] != nil }
        if lines.isEmpty { return nil }
    }
}
