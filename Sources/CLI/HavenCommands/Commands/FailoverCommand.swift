import ArgumentParser
import Primitives

/// `failover`.
struct FailoverCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "failover",
        abstract: "Test failover.",
        subcommands: [Test.self]
    )

    /// `failover test`.
    struct Test: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Take a node out of service, bring it back and report what clients saw.",
            discussion: """
                The test starts only in a healthy cluster. It sends 20 requests per second through each listener, and \
                reports the failed requests and the longest gap between two responses, for both failover and failback.
                """
        )

        private static let timeouts: ClosedRange<Milliseconds> = 1000...86_400_000

        @Argument(help: "The node to take out (default: the one with the most resources).")
        var node: NodeName?

        @Option(help: "How to take the node out. fence cuts its power, and must be run from another node.")
        var fault: FailoverTest.Fault = .standby

        @Flag(name: .customLong("yes"), help: "Confirm that --fault fence may power the node off.")
        var isConfirmed: Bool = false

        @Option(help: "The timeout for each move and for the node's return (default: 5m, or 15m for fence).")
        var timeout: String?

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            let limit: Milliseconds? = timeout.map { Milliseconds($0, bare: .seconds) } ?? fault.timeout
            guard let limit, Self.timeouts.contains(limit) else {
                let remedy: String = "expected a time from 1s to 1d, such as 10m"
                throw CommandFailure(.usage, "--timeout cannot be \"\(timeout ?? "")\"; \(remedy)")
            }
            try FailoverTest.run(
                FailoverTest.Options(node: node, fault: fault, isConfirmed: isConfirmed, timeout: limit, json: json),
                session
            )
        }
    }
}

extension FailoverTest.Fault: ExpressibleByArgument {}
