import AdminAPI
import ArgumentParser
import LoadBalancerModel
import Primitives

/// `lb stick`.
struct StickCommand: AgentCommand {
    /// The most entries that can be asked for.
    static let most = 10_000

    static let configuration = CommandConfiguration(
        commandName: "stick",
        abstract: "Show or clear the stick table of a listener.",
        discussion: """
            haven lb stick horizon --last 5
            haven lb stick horizon --clear 192.0.2.7
            haven lb stick horizon --clear all
            """
    )

    @Argument(help: "The listener; it must have stick='on src' or stick='on dst'.")
    var listener: String

    @Option(help: "How many of the newest entries to show.")
    var last = 20

    @Option(help: ArgumentHelp("Clear this client's entry on all nodes; all clears every entry.", valueName: "address"))
    var clear: String?

    @Flag(help: "Print JSON.")
    var json = false

    @OptionGroup var script: ActionOptions

    func validate() throws {
        guard (1...Self.most).contains(last) else {
            throw ValidationError("--last cannot be \(last); expected 1 to \(Self.most)")
        }
        if let clear, clear != "all", IPAddress(clear) == nil {
            throw ValidationError("--clear cannot be \"\(clear)\"; expected a client address, or all")
        }
    }

    func run(_ session: Session) throws(CommandFailure) {
        if let clear {
            return try session.carryOut(.clearSticks(listener: listener, client: IPAddress(clear)))
        }
        let view: StickTableView = try session.query(.stickTable(listener: listener, last: last))
        if json { return try session.printJSON(view) }
        session.print(Self.text(view))
    }

    static func text(_ view: StickTableView) -> String {
        var lines = ["\(view.listener): \(view.count) \(view.count == 1 ? "entry" : "entries"), known to \(view.node)"]
        lines += view.entries.map { entry in
            let client = entry.client?.description ?? (view.settings.key == .rules ? "(hidden key)" : "all clients")
            return "  \(client) \(entry.server ?? "(removed)"), used \(TimeText.date(entry.usedAt))"
        }
        return lines.joined(separator: "\n")
    }
}
