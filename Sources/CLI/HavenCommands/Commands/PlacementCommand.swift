import AdminAPI
import ArgumentParser

/// `why`.
struct PlacementCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "why",
        abstract: "Explain the placement of a resource.",
        discussion: """
            Shows the decision and anything that blocks it, then each node's score and its components. The node with \
            the highest score wins; a negative score excludes a node.
            """
    )

    @Argument(help: "The resource, group or clone.")
    var resource: String

    @Argument(help: ArgumentHelp("on NODE: show only that node.", valueName: "argument"))
    var words: [String] = []

    @Flag(help: "Print JSON.")
    var json = false

    func run(_ session: Session) throws(CommandFailure) {
        guard words.isEmpty || words.count == 2 && words[0] == "on" else {
            throw CommandFailure(.usage, "expected RESOURCE, or RESOURCE on NODE")
        }
        var view: PlacementView = try session.query(.placement(resource))
        if let node = words.last {
            guard let part = view.about(node) else {
                throw CommandFailure(.failed, "no score for node \"\(node)\"; haven why \(resource) shows all nodes")
            }
            view = part
        }
        if json { return try session.printJSON(view) }
        session.print(Self.text(view))
    }

    static func text(_ view: PlacementView) -> String {
        let place = view.node.map { "should run on \($0)" } ?? "should run nowhere"
        var lines = ["\(view.resource) \(place): \(view.reason)"]
        if !view.obstacle.isEmpty { lines.append("For now it \(view.obstacle)") }
        for candidate in view.candidates {
            let terms = candidate.terms.isEmpty ? "" : " - \(candidate.terms.joined(separator: ", "))"
            lines.append("  \(candidate.node): \(candidate.score)\(terms)")
        }
        if let rule: String = view.movesAfter.flatMap({ addressRules[$0] }) { lines.append(rule) }
        lines += (view.copies ?? []).map(text)
        return lines.joined(separator: "\n")
    }

    private static let addressRules: [String: String] = [
        "fence": "It fails over after a fence; its holder serves until then, or until no-quorum-policy applies.",
        "silence": "It fails over after silence on its network; its holder serves through a 3 s pause of the agent.",
        "lease": "It fails over after the lease; its holder falls silent when that ends.",
    ]
}
