import AdminAPI
import ArgumentParser
import ClusterModel
import Placement

/// `history`.
struct HistoryCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "history",
        abstract: "Show what the cluster started, stopped and moved, when and why.",
        subcommands: [List.self, Show.self],
        defaultSubcommand: List.self
    )

    /// `history list`.
    struct List: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "List placement decisions, newest last.",
            discussion: """
                haven history
                haven history Database
                haven history controller1

                Each line begins with the decision number. haven history show NUMBER prints the details.
                """
        )

        @Argument(help: ArgumentHelp("The resource, group or node (default: all).", valueName: "name"))
        var name: String?

        @Flag(help: "Print JSON.")
        var json = false

        func run(_ session: Session) throws(CommandFailure) {
            var view: HistoryView = try session.query(.history)
            if let name { view.entries = try Self.entries(view.entries, about: name, session) }
            if json { return try session.printJSON(view) }
            for entry in view.entries { session.print(HistoryText.lines(entry).joined(separator: "\n")) }
            if view.entries.isEmpty { session.print("nothing was started, stopped or moved") }
            if view.silent.isEmpty { return }
            session.printError(
                "no response from \(view.silent.joined(separator: ", ")); their decisions are not listed"
            )
        }

        /// The same decisions with those changes alone that have to do with a resource, a group or a node.
        private static func entries(
            _ entries: [HistoryEntry],
            about name: String,
            _ session: Session
        ) throws(CommandFailure) -> [HistoryEntry] {
            let configuration = try session.configuration().0
            let members = Set(configuration.members(of: name))
            let chosen = entries.compactMap { entry in
                var entry = entry
                entry.changes.removeAll { change in
                    let resource = UnitName.resource(ofCopy: change.resource) ?? change.resource
                    let isNamed = members.contains(resource) || change.resource == name
                    return !isNamed && change.from != name && change.to != name
                }
                return entry.changes.isEmpty ? nil : entry
            }
            // What is gone by now may still have a history.
            if chosen.isEmpty {
                let known = configuration.resources.map(\.name) + (configuration.groups ?? []).map(\.name)
                let others = configuration.nodes.map(\.name) + (configuration.clones ?? []).map(\.name)
                _ = try Selection.choose([name], known + others, noun: .resource, \.self)
            }
            return chosen
        }
    }

    /// `history show`.
    struct Show: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show a decision with its reasons, or save its input.",
            discussion: """
                haven history show 7.3
                haven history show 7.3 --save decision.json

                The file holds the scheduler's complete input, without secrets. haven replay repeats the decision from \
                it.
                """
        )

        @Argument(help: "The decision number, as haven history shows it.")
        var number: String

        @Option(help: ArgumentHelp("Save the decision to this file.", valueName: "file"))
        var save: String?

        func run(_ session: Session) throws(CommandFailure) {
            guard let known = DecisionNumber(number) else {
                throw CommandFailure(
                    .usage,
                    "\"\(number)\" is not a decision number; haven history shows them, such as 7.3"
                )
            }
            let decision: DecisionFile = try session.query(.decision(known))
            guard let save else { return session.print(HistoryText.text(decision, decision.replayed().plan)) }
            let text: String
            do { text = try decision.text() } catch {
                throw CommandFailure(.failed, "cannot encode the decision as JSON: \(error)")
            }
            try session.writeFile(save, text)
        }
    }
}
