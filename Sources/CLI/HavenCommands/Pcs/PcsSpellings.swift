/// The pcs commands that Haven has under another name, and the pcs flags that it does not need.
enum PcsSpellings {
    /// Applied in this order, so a later entry sees the result of an earlier one.
    static let renamed: [(pcs: String, haven: String)] = [
        ("status status", "status"),
        ("status resources", "resource status"),
        ("status resource", "resource status"),
        ("status groups", "resource group list"),
        ("status cluster", "cluster status"),
        ("status corosync", "quorum status"),
        ("status quorum", "quorum status"),
        ("status nodes corosync", "node status"),
        ("status nodes corosync-id", "node status"),
        ("status nodes pacemaker-id", "node status"),
        ("status nodes both", "node status"),
        ("status nodes config", "node status"),
        ("status nodes", "node status"),
        ("cluster standby", "node standby"),
        ("cluster unstandby", "node unstandby"),
        ("cluster maintenance", "node maintenance"),
        ("cluster unmaintenance", "node unmaintenance"),
        ("cluster node add", "node add"),
        ("cluster node delete", "node remove"),
        ("cluster node remove", "node remove"),
        ("cluster quorum", "quorum"),
        ("cluster config show", "cluster config"),
        ("cluster push cib", "cluster cib-push"),
        ("node list", "node status"),
        ("quorum config", "quorum status"),
        ("stonith defaults", "resource defaults"),
        ("stonith op defaults", "resource op defaults"),
        ("stonith failcount", "resource failcount"),
        ("stonith history show", "stonith history"),
        ("resource start", "resource enable"),
        ("resource stop", "resource disable"),
        ("resource unmove", "resource clear"),
        ("resource rsc defaults", "resource defaults"),
        ("resource add_operation", "resource op add"),
        ("resource remove_operation", "resource op remove"),
        ("resource ungroup", "resource group remove"),
        ("resource history", "history"),
        ("property list", "property show"),
        ("constraint show", "constraint config"),
        ("constraint all", "constraint config"),
        ("constraint rm", "constraint delete"),
        ("constraint rule delete", "constraint delete"),
        ("constraint rule remove", "constraint delete"),
        ("constraint order show", "constraint order config"),
        ("constraint colocation show", "constraint colocation config"),
        ("constraint colocation list", "constraint colocation config"),
        ("constraint location show", "constraint location config"),
        ("constraint location list", "constraint location config"),
        ("alert list", "alert config"),
    ]

    /// The commands that are rewritten together with their arguments.
    static let rewritten: [String] = [
        "resource show", "resource safe-disable", "resource move-with-constraint", "stonith show",
        "stonith cleanup", "stonith refresh", "stonith meta", "property defaults", "cluster corosync",
        "cluster authkey",
    ]

    /// What a command shows without a subcommand.
    private static let bare: [(command: String, shown: String)] = [
        ("property", "show"), ("quorum", "status"), ("constraint", "config"), ("constraint location", "config"),
        ("constraint colocation", "config"), ("constraint order", "config"),
    ]

    /// Flags that ask for what Haven does anyway, or that override a check which it does not make.
    private static let needlessFlags: [(command: String, flags: [String])] = [
        ("resource create", ["--agent-validation", "--future"]),
        ("resource update", ["--agent-validation"]),
        ("resource meta", ["--force"]),
        ("resource op", ["--force", "--all", "--full", "--no-check-expired", "--no-expire-check"]),
        ("resource defaults", ["--force", "--all", "--full", "--no-check-expired", "--no-expire-check"]),
        ("resource delete", ["--force"]),
        ("resource remove", ["--force"]),
        ("resource status", ["--full"]),
        ("resource config", ["--full"]),
        ("resource list", ["--nodesc"]),
        ("resource describe", ["--full"]),
        ("resource disable", ["--brief", "--force"]),
        ("resource manage", ["--monitor"]),
        ("resource unmanage", ["--monitor"]),
        ("resource move", ["--strict", "--autodelete", "--force"]),
        ("resource cleanup", ["--strict", "--full", "--all", "--force"]),
        ("resource refresh", ["--strict", "--full", "--all", "--force"]),
        ("resource failcount", ["--full"]),
        ("resource relations", ["--full"]),
        ("resource clone", ["--force"]),
        ("resource debug-start", ["--full", "--force"]),
        ("constraint", ["--full", "--all", "--force", "--autocorrect"]),
        ("property", ["--force", "--all", "--full"]),
        ("stonith create", ["--agent-validation"]),
        ("stonith update", ["--agent-validation"]),
        ("stonith delete", ["--force"]),
        ("stonith remove", ["--force"]),
        ("stonith disable", ["--force"]),
        ("stonith status", ["--full", "--hide-inactive"]),
        ("stonith config", ["--full"]),
        ("stonith list", ["--nodesc"]),
        ("stonith describe", ["--full"]),
        ("stonith check", ["--strict", "--full", "--force"]),
        ("stonith level", ["--force"]),
        ("cluster setup", ["--force", "--overwrite", "--no-keys-sync", "--no-cluster-uuid"]),
        ("cluster destroy", ["--force", "--yes"]),
        ("cluster status", ["--full"]),
        ("cluster verify", ["--full", "-V"]),
        ("node add", ["--force", "--enable", "--no-watchdog-validation"]),
        ("node remove", ["--skip-offline"]),
        ("node attribute", ["--force"]),
        // It then lists the nodes that must be verified off, which pcs does not ask for.
        ("quorum unblock", ["--force"]),
    ]

    static func rename(_ line: inout PcsLine) {
        if line.operands.dropFirst().first == "help" {
            line.set(line.operands[0], Array(line.operands.dropFirst(2)))
            line.append("--help")
        }
        for (pcs, haven) in renamed where !isConstraint(line, onResourceNamedLike: pcs) { line.rename(pcs, to: haven) }
        if line.asksForHelp { return }
        for command in ["resource", "stonith"] { renameShow(of: command, &line) }
        for (command, shown) in bare where line.operands(after: command) == [] { line.set(command, [shown]) }
    }

    /// `constraint location list prefers ctl1` is about a resource named `list`.
    private static func isConstraint(_ line: PcsLine, onResourceNamedLike command: String) -> Bool {
        guard command.hasPrefix("constraint"), let next: String = line.operands(after: command)?.first else {
            return false
        }
        return ["prefers", "avoids", "rule", "then"].contains(next)
    }

    /// `show`, which is also the default, prints the state, but with a name or `--full` the configuration.
    private static func renameShow(of command: String, _ line: inout PcsLine) {
        if line.operands(after: command) == [] { line.set(command, ["show"]) }
        guard let names: [String] = line.operands(after: "\(command) show") else { return }
        if command == "resource", line.take(flag: "--groups") { return line.set("resource group list", []) }
        let isFull: Bool = line.take(flag: "--full") || line.take(flag: "--all")
        line.set("\(command) \(isFull || !names.isEmpty ? "config" : "status")", names)
    }

    static func dropNeedlessFlags(_ line: inout PcsLine) {
        for (command, flags) in needlessFlags where line.operands(after: command) != nil {
            for flag in flags { line.take(flag: flag) }
        }
    }
}
