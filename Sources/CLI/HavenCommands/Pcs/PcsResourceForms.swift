import ClusterModel
import ConfigurationSchema
import Primitives

/// The forms of `pcs resource`, `pcs stonith` and `pcs property` whose arguments differ from Haven's.
enum PcsResourceForms {
    static func rewrite(_ line: inout PcsLine) throws(CommandFailure) {
        if line.operands(after: "resource safe-disable") != nil {
            line.rename("resource safe-disable", to: "resource disable")
            if !line.take(flag: "--force") { line.append("--safe") }
        }
        if let rest: [String] = line.operands(after: "resource op"), rest.count > 2,
            OperationSettings.operationNames.contains(rest[1]), Setting(rest[2]) != nil
        {
            // The resource may be named like a subcommand of op.
            line.rename("resource op", to: "resource op set")
        }
        if line.operands(after: "resource status") != nil, let node: String = line.take(setting: "node") {
            line.append("--node", node)
        }
        rewriteMoves(&line)
        rewriteCleanups(&line)
        for command in ["resource defaults", "resource op defaults"] { try rewriteDefaults(command, &line) }
        rewriteFencing(&line)
        rewriteProperties(&line)
    }

    private static func rewriteMoves(_ line: inout PcsLine) {
        if let rest: [String] = line.operands(after: "resource move-with-constraint") {
            let hasNode: Bool = rest.count { Setting($0) == nil } > 1
            line.rename("resource move-with-constraint", to: hasNode ? "resource move" : "resource ban")
            if hasNode, !rest.contains(where: { Setting($0)?.name == "lifetime" }) {
                let longest: String = "\(ConfigurationLimits.orderTime.upperBound)"
                line.append("--for", longest)
                line.notes.append(
                    "the move lasts until haven resource clear, but at most 30 days; for a permanent preference, use "
                        + "haven constraint location"
                )
            }
        }
        guard ["move", "ban", "clear"].contains(where: { line.operands(after: "resource \($0)") != nil }) else {
            return
        }
        if line.take(flag: "--master") { line.append("--promoted") }
        if let lifetime: String = line.take(setting: "lifetime") {
            // pcs adds the P of an ISO 8601 duration where it is missing.
            line.append("--for", lifetime.hasPrefix("T") ? "P\(lifetime)" : lifetime)
        }
    }

    private static func rewriteCleanups(_ line: inout PcsLine) {
        for verb in ["cleanup", "refresh"] where line.operands(after: "stonith \(verb)") != nil {
            // A passed check is what clears a device's failures.
            line.rename("stonith \(verb)", to: "stonith check")
            line.take(option: "--node")
            for name in ["node", "operation", "interval"] { _ = line.take(setting: name) }
        }
        guard ["cleanup", "refresh", "failcount"].contains(where: { line.operands(after: "resource \($0)") != nil })
        else { return }
        let filters: [String] = ["operation", "interval"].compactMap { line.take(setting: $0) }
        if !filters.isEmpty { line.notes.append("failures are counted per resource and node, not per operation") }
        for verb in ["show", "reset"] {
            guard let rest: [String] = line.operands(after: "resource failcount \(verb)") else { continue }
            if let node: String = line.take(setting: "node") {
                line.append("--node", node)
            } else if rest.count == 2 {
                line.set("resource failcount \(verb)", [rest[0]])
                line.append("--node", rest[1])
            }
        }
    }

    /// There is one set of defaults, so `set create` and `set update` change that.
    private static func rewriteDefaults(_ command: String, _ line: inout PcsLine) throws(CommandFailure) {
        guard let rest: [String] = line.operands(after: command), let verb: String = rest.first else { return }
        if ["config", "show", "list"].contains(verb) { return line.set(command, []) }
        guard verb == "set" else { return }
        guard rest.count > 1, ["create", "update"].contains(rest[1]) else {
            let advice: String = "there is only one set of defaults; remove a value with haven \(command) update NAME="
            throw CommandFailure(.usage, advice)
        }
        if rest.contains("rule") {
            let advice: String =
                "defaults cannot depend on rules; set the values on the resources with haven resource meta or haven "
                + "resource op, or for all with haven \(command) update NAME=VALUE"
            throw CommandFailure(.usage, advice)
        }
        line.set(command, Array(rest.drop { $0 != "meta" }.dropFirst()))
    }

    private static func rewriteFencing(_ line: inout PcsLine) {
        if line.operands(after: "stonith confirm") != nil, line.take(flag: "--force") { line.append("--yes") }
        if let rest: [String] = line.operands(after: "stonith meta"), !rest.isEmpty {
            line.set("stonith update", [rest[0], "meta"] + rest.dropFirst())
        }
        if line.operands(after: "stonith status") != nil, line.take(setting: "node") != nil {
            line.notes.append("node= is ignored: a fence device runs on no particular node")
        }
        guard line.operands(after: "stonith create") != nil else { return }
        let grouping: [String] = ["--group", "--before", "--after"].compactMap { line.take(option: $0) }
        if !grouping.isEmpty { line.notes.append("a fence device runs on no particular node, so it joins no group") }
    }

    private static func rewriteProperties(_ line: inout PcsLine) {
        if line.operands(after: "property defaults") != nil {
            line.rename("property defaults", to: "property show")
            line.append("--defaults")
        }
        // pcs 0.9 sets node attributes with property --node.
        for (verb, suffix) in [("set", ""), ("unset", "=")] {
            guard let rest: [String] = line.operands(after: "property \(verb)"),
                let node: String = line.take(option: "--node")
            else { continue }
            line.set("node attribute", [node] + rest.map { $0 + suffix })
        }
    }
}
