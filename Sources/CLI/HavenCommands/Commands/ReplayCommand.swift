import AdminAPI
import AdminIO
import ArgumentParser
import ClusterModel
import Placement

/// `replay`.
struct ReplayCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "replay",
        abstract: "Repeat a saved placement decision offline and explain it.",
        discussion: """
            haven history show 7.3 --save decision.json
            haven replay decision.json
            haven replay decision.json Database

            No cluster is needed. If this version of Haven decides differently from the recorded leader, it lists the \
            differences and exits with 1.
            """
    )

    @Argument(help: "A file from haven history show --save; - for standard input.")
    var file: String

    @Argument(help: "The resources to explain (default: those that the decision changed).")
    var resources: [String] = []

    @Flag(help: "Print JSON.")
    var json: Bool = false

    func run(_ session: Session) throws(CommandFailure) {
        let text = try session.readFile(file)
        let decision: DecisionFile
        do throws(DecisionFileError) {
            decision = try DecisionFile(text: text)
        } catch {
            throw CommandFailure(.failed, "\(file): \(error)")
        }
        let (plan, differences) = decision.replayed()
        _ = try Selection.choose(resources, plan.decisions, noun: .resource, \.resource)
        if json {
            try session.printJSON(DecisionJSON(decision, about: resources))
        } else {
            session.print(HistoryText.text(decision, plan, about: resources))
        }
        if differences.isEmpty { return }
        let lines = differences.map { difference in
            let (then, now) = (difference.then ?? "nowhere", difference.now ?? "nowhere")
            return "\(difference.resource): \(now) now, \(then) then"
        }
        throw CommandFailure(.failed, "this version decides differently\n" + lines.joined(separator: "\n"))
    }
}
