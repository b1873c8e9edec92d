import AdminAPI
import AdminIO
import ArgumentParser
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Placement
import Timeline

/// `history`.
struct HistoryCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "history",
        abstract: "Show what happened in the cluster, when and why.",
        subcommands: [List.self, Show.self],
        defaultSubcommand: List.self
    )

    /// `history list`.
    struct List: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "List events, placement decisions and failovers, newest last.",
            discussion: """
                haven history
                haven history Database
                haven history controller1 --since "1 hour ago"
                haven history --since "2026-11-22 18:00" --until "2026-11-22 18:30"
                haven history --follow

                A placement decision begins with its number, and every other line with a hyphen. haven history show \
                NUMBER prints the details of a decision. Times are printed in UTC, and read as journalctl reads them: \
                in local time, unless they end in UTC or an offset.
                """
        )

        @Argument(help: ArgumentHelp("The resource, group, node or listener (default: all).", valueName: "name"))
        var name: String?

        @Option(parsing: .unconditional, help: ArgumentHelp("Show nothing before this time.", valueName: "time"))
        var since: String?

        @Option(parsing: .unconditional, help: ArgumentHelp("Show nothing after this time.", valueName: "time"))
        var until: String?

        @Flag(name: .shortAndLong, help: "Show the last 10 events, and then new ones as they happen.")
        var follow: Bool = false

        @Flag(help: "Print JSON; with --follow, one object a line.")
        var json = false

        func run(_ session: Session) throws(CommandFailure) {
            var selection: HistorySelection = try period()
            var configuration: ClusterConfiguration?
            if let name {
                let current: ClusterConfiguration = try session.configuration().0
                selection.restrict(to: name, in: current)
                configuration = current
            }
            if follow {
                if let configuration { try checkName(in: configuration) }
                var follower: HistoryFollower = HistoryFollower(selection, printsJSON: json, session: session)
                return try follower.run()
            }
            let document: HistoryDocument = selection.apply(to: try Self.fetch(session))
            // What is gone by now may still have a history.
            if let configuration, document.isEmpty { try checkName(in: configuration) }
            if json { return try session.printJSON(document) }
            let lines: [String] = TimelineText.lines(document)
            session.print(lines.isEmpty ? "nothing was started, stopped or moved" : lines.joined(separator: "\n"))
            if document.silent.isEmpty { return }
            session.printError(
                "no response from \(document.silent.joined(separator: ", ")); their decisions are not listed"
            )
        }

        private func period() throws(CommandFailure) -> HistorySelection {
            let times: TimeArgument = TimeArgument(now: Clock.wallMilliseconds())
            var selection: HistorySelection = HistorySelection()
            if let since { selection.since = try times.parse(since, of: "--since") }
            if let until { selection.until = try times.parse(until, of: "--until") }
            guard selection.since ?? .min <= selection.until ?? .max else {
                throw CommandFailure(.usage, "--since is later than --until; swap them")
            }
            return selection
        }

        private static func fetch(_ session: Session) throws(CommandFailure) -> HistoryDocument {
            let view: HistoryView = try session.query(.history)
            var document: HistoryDocument = HistoryDocument(entries: view.entries, silent: view.silent)
            let response: AdminResponse
            do throws(AdminClientError) { response = try session.send(.timeline(TimelineQuery())) } catch {
                throw CommandFailure(error)
            }
            switch response {
            case .timeline(let timeline):
                (document.events, document.failovers) = (timeline.excerpt.events, timeline.excerpt.failovers)
            case .failed(let failure) where failure.kind == .malformed:
                session.printError("the agent on this node is too old to keep a timeline; only decisions are listed")
            case .failed(let failure): throw CommandFailure(failure)
            default: break
            }
            return document
        }

        private func checkName(in configuration: ClusterConfiguration) throws(CommandFailure) {
            guard let name else { return }
            let known: [String] = configuration.resources.map(\.name) + (configuration.groups ?? []).map(\.name)
            let others: [String] = configuration.nodes.map(\.name) + (configuration.clones ?? []).map(\.name)
            let listeners: [String] = configuration.listeners.map(\.name)
            _ = try Selection.choose([name], known + others + listeners, noun: .resource, \.self)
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

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            guard let known = DecisionNumber(number) else {
                throw CommandFailure(
                    .usage,
                    "\"\(number)\" is not a decision number; haven history shows them, such as 7.3"
                )
            }
            let decision: DecisionFile = try session.query(.decision(known))
            if json { try session.printJSON(DecisionJSON(decision, about: [])) }
            if json, save == nil { return }
            guard let save else { return session.print(HistoryText.text(decision, decision.replayed().plan)) }
            let text: String
            do { text = try decision.text() } catch {
                throw CommandFailure(.failed, "cannot encode the decision as JSON: \(error)")
            }
            try session.writeFile(save, text)
        }
    }
}
