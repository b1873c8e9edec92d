import AdminAPI
import ArgumentParser
import Primitives

/// `status`.
struct StatusCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the state of quorum, nodes, resources, fencing and listeners, with warnings."
    )

    @Flag(help: "Print JSON.")
    var json = false

    func run(_ session: Session) throws(CommandFailure) {
        let view = try session.status()
        if json { return try session.printJSON(view) }
        session.print(StatusText.text(view))
    }
}

/// `quorum`.
struct QuorumCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "quorum",
        abstract: "Show or unblock quorum.",
        subcommands: [Status.self, Unblock.self]
    )

    /// `quorum status`.
    struct Status: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the voters, which of them are reachable, and what is missing for quorum."
        )

        @Flag(help: "Print JSON.")
        var json = false

        func run(_ session: Session) throws(CommandFailure) {
            let view: QuorumView = try session.query(.quorumStatus)
            if json { return try session.printJSON(view) }
            session.print(QuorumText.text(view))
        }
    }

    /// `quorum unblock`.
    struct Unblock: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Force quorum on this node after too many voters were lost permanently.",
            discussion: """
                Name every lost voter, after you have verified that it is powered off. If one of them is still \
                running, its resources run twice. Changes that only the lost voters had committed are lost: a voter \
                that returns discards its diverged log and joins this node. Reachable nodes join at once.
                """
        )

        @Argument(help: "The lost nodes; none if all voters are reachable but too many have lost their disks.")
        var nodes: [NodeName] = []

        @Flag(name: .customLong("yes"), help: "Confirm that they are powered off.")
        var isSure = false

        func run(_ session: Session) throws(CommandFailure) {
            if isSure { return try session.carryOut(.unblock(dead: nodes)) }
            let view: QuorumView = try session.query(.quorumStatus)
            session.print(QuorumText.text(view))
            let seen =
                nodes.isEmpty ? "" : "after you have verified that \(nodes.joined(separator: ", ")) is off, run: "
            let command = (["haven quorum unblock"] + nodes + ["--yes"]).joined(separator: " ")
            throw CommandFailure(.usage, seen + command)
        }
    }
}
