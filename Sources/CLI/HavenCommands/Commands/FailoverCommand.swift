import AdminAPI
import ArgumentParser
import Primitives

/// `failover`.
struct FailoverCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "failover",
        abstract: "Check or test failover.",
        subcommands: [Check.self, Test.self]
    )

    /// `failover check`.
    struct Check: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Show which losses of nodes, BMCs and networks the services would survive.",
            discussion: """
                It changes nothing, and exits with 0 whatever the table shows. For monitoring, haven status --check \
                warns if the loss of one node would end a service.
                """
        )

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            // An older agent has no start checks; any other failure shows in the next request.
            _ = try? session.perform(.checkStarts)
            let view: SurvivalView = try session.survival()
            if json { try session.printJSON(view) } else { session.print(SurvivalText.text(view)) }
        }
    }

    /// `failover test`.
    struct Test: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Take a node out of service, bring it back and report what clients saw.",
            discussion: """
                The test starts only in a healthy cluster. It sends requests through each listener, and \
                reports the failed requests and the longest gap between two responses, for both failover and failback.
                """
        )

        private static let timeouts: TimeOption =
            TimeOption("--timeout", 1000...86_400_000, "a time from 1s to 1d, such as 10m")
        private static let intervals: TimeOption =
            TimeOption("--interval", 50...2000, "a time from 50ms to 2s, such as 500ms")

        @Argument(help: "The node to take out (default: the one with the most resources).")
        var node: NodeName?

        @Option(
            help: """
                How to take the node out. power switches it off without warning; fence lets it hand over first. Run \
                both from another node.
                """
        )
        var fault: FailoverTest.Fault = .standby

        @Flag(name: .customLong("yes"), help: "Confirm that the node may be powered off.")
        var isConfirmed: Bool = false

        @Option(help: "The timeout for each move and for the node's return (default: 5m, or 15m for power and fence).")
        var timeout: String?

        @Option(help: "A fixed time between two requests to a listener (default: 50ms, and up to 1s under load).")
        var interval: String?

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            try FailoverTest.run(
                FailoverTest.Options(
                    node: node,
                    fault: fault,
                    isConfirmed: isConfirmed,
                    timeout: try timeout.map(Self.timeouts.read) ?? fault.timeout,
                    interval: try interval.map(Self.intervals.read),
                    json: json
                ),
                session
            )
        }
    }
}

extension FailoverTest.Fault: ExpressibleByArgument {}

extension Session {
    func survival() throws(CommandFailure) -> SurvivalView {
        var supposition: Supposition = Supposition()
        supposition.checksSurvival = true
        if let view: SurvivalView = try query(.forecast(supposition)).survival { return view }
        throw CommandFailure(
            .failed,
            "an agent is too old for this check; upgrade every node, or use haven plan --lost"
        )
    }
}
