import AdminAPI
import ArgumentParser

/// `link`.
struct LinkCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "link",
        abstract: "Show the network links between nodes.",
        subcommands: [Status.self]
    )

    /// `link status`.
    struct Status: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show this node's links with packet loss, round-trip time and path MTU."
        )

        @Flag(help: "Print JSON.")
        var json = false

        func run(_ session: Session) throws(CommandFailure) {
            let links: [LinkView] = try session.query(.linkStatus)
            if json { return try session.printJSON(links) }
            session.print(LinkText.text(links))
        }
    }
}
