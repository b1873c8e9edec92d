import ArgumentParser

extension NodeCommand {
    /// `node replace`.
    struct Replace: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Replace a dead node with a new host of the same name.",
            discussion: """
                haven node replace controller3 --start
                The node keeps its fence devices, constraints, role and configured attributes, and its addresses \
                unless you specify others. The old host must be stopped, fenced, or confirmed off with haven stonith \
                confirm. If the name does not answer, the remote shell tries the addresses that you specify.
                """
        )

        @Argument(help: ArgumentHelp("NODE[=ADDRESS[,ADDRESS]]", valueName: "node"))
        var node: String

        @Flag(help: "Start its agent afterwards, and wait until the node votes; warn if it does not.")
        var start: Bool = false

        @Flag(help: "Print a token for haven cluster join instead of contacting the host.")
        var token: Bool = false

        @Option(parsing: .remaining, help: "The remote shell and its options (default: ssh). Must come last.")
        var rsh: [String] = []

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            try NodeMembership(session: session, shell: ClusterMembership.shell(rsh))
                .replace(node, arrival: token ? .token : .join(starts: start))
        }
    }
}
