import ArgumentParser
import ClusterModel

/// `failover`.
struct FailoverCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "failover",
        abstract: "Failovers on purpose.",
        subcommands: [Test.self]
    )

    /// `failover test`.
    struct Test: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Takes a node out and brings it back, and reports what the clients of each listener saw.",
            discussion: """
                The test starts only in a healthy cluster. It sends 20 requests a second through each listener, and \
                reports the failed requests and the longest gap between two answers, for the way out and the way back.
                """
        )

        private static let timeouts: ClosedRange<Milliseconds> = 1000...86_400_000

        @Argument(help: "The node to take out; by default the one with the most resources.")
        var node: NodeName?

        @Option(help: "How the node is taken out. fence cuts its power; run that on another node.")
        var fault: FailoverTest.Fault = .standby

        @Flag(name: .customLong("yes"), help: "Confirm that --fault fence may power the node off.")
        var isConfirmed: Bool = false

        @Option(help: "How long each move, and the node's return, may take. (default: 5m, or 15m for fence)")
        var timeout: String?

        @Flag(help: "Write JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            let limit: Milliseconds? = timeout.map { Milliseconds($0, bare: .seconds) } ?? fault.timeout
            guard let limit, Self.timeouts.contains(limit) else {
                let remedy: String = "give a time from 1s to 1d, such as 10m"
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
