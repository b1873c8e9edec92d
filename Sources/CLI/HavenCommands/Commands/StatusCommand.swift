import AdminAPI
import ArgumentParser
import ClusterSetup
import Primitives
import ReplicatedState

/// `status`.
struct StatusCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the state of quorum, nodes, resources, fencing and listeners, with a verdict.",
        discussion: """
            Exits with 0 whenever the agent answers, even without quorum, and with 3 if the agent is not running.

            With --check, prints one line and exits as a Nagios plugin does: 0 OK; 1 WARNING (degraded but serving); \
            2 CRITICAL (no quorum, a virtual IP or required resource running nowhere, or a listener without servers); \
            3 UNKNOWN (no answer from the agent, or wrong usage).

            States are coloured on a terminal unless NO_COLOR is set. For a part, use haven status nodes, resources, \
            groups, cluster or quorum.
            """,
        subcommands: [StatusWaitCommand.self, XML.self]
    )

    /// Below the 10 s after which NRPE aborts a check.
    private static let defaultTimeout: Duration = .seconds(8)
    /// How long the verdict waits for the holders of the virtual IPs.
    private static let holderTimeout: Duration = .seconds(2)
    private static let defaultInterval: Duration = .seconds(1)

    @Flag(help: "Print JSON: the verdict with --check, and one line per change with --watch.")
    var json = false

    @Flag(help: "Print one line, and exit with the code of a Nagios plugin.")
    var check: Bool = false

    @Flag(help: "Keep the status up to date until interrupted; to a pipe, print it again after each change.")
    var watch: Bool = false

    @Flag(help: "Show only the verdict, the problems, the nodes and where resources run, in at most 40 lines.")
    var brief: Bool = false
    @Flag(help: "Also show all links and the attributes of the nodes.")
    var full: Bool = false

    @Flag(help: "Leave out the resources that are stopped.")
    var hideInactive: Bool = false

    @Option(help: "The time between two readings of --watch (default: 1s).")
    var interval: String?

    @Option(help: "How long to wait for the agent (default with --check and --watch: 8s).")
    var timeout: String?

    func validate() throws {
        if check, watch { throw ValidationError("use either --check or --watch") }
        if full || hideInactive, check || watch {
            throw ValidationError("--full and --hide-inactive cannot be combined with --check or --watch")
        }

        if interval != nil, !watch { throw ValidationError("--interval requires --watch") }
        do throws(CommandFailure) {
            _ = try interval.map(TimeOption("--interval", 100...600_000, "a duration from 100ms to 10m").read)
            _ = try timeout.map(TimeOption("--timeout", 1000...600_000, "a duration from 1s to 10m").read)
        } catch { throw ValidationError(error.message) }
    }

    func run(_ session: Session) throws(CommandFailure) {
        let limit: Duration? = Self.duration(timeout)
        if check { return try runCheck(session, timeout: limit ?? Self.defaultTimeout) }
        if watch {
            guard let terminal: Terminal = session.terminal else {
                throw CommandFailure(.usage, "--watch needs a terminal or a pipe")
            }
            return try StatusWatch(
                session: session,
                terminal: terminal,
                interval: Self.duration(interval) ?? Self.defaultInterval,
                timeout: limit ?? Self.defaultTimeout,
                isJSON: json
            ).run()
        }
        // The agent reports this too, but does not run during the first and last steps.
        if let command: String = TakeoverMarks(.standard).interruptedCommand {
            session.printError("warning: \(command) was interrupted; run it again on this node to resume")
        }
        let agent: Session = limit.map(session.bounded) ?? session
        var view: StatusView = try agent.status()
        if json {
            if hideInactive { view.resources.removeAll { $0.state == .stopped } }
            return try session.printJSON(view)
        }
        let health: ClusterHealth = ClusterHealth(
            StatusReading.asClientsSeeIt(view, session.bounded(by: Self.holderTimeout))
        )
        if brief, !full { return session.printStatus(StatusText.briefText(view, health: health)) }
        let facts: ClusterFacts? = full ? try agent.query(.facts) : nil
        session.printStatus(StatusText.text(view, health: health, facts: facts, hidesInactive: hideInactive))
    }

    private func runCheck(_ session: Session, timeout: Duration) throws(CommandFailure) {
        let health: ClusterHealth = StatusReading(session, timeout: timeout).health
        if json { try session.printJSON(health) } else { session.printStatus(CheckText.line(health)) }
        guard health.level != .ok else { return }
        throw CommandFailure(CommandFailure.Code(rawValue: health.level.code) ?? .unreachable, "")
    }

    private static func duration(_ text: String?) -> Duration? {
        text.flatMap { Milliseconds($0, bare: .seconds) }?.duration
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
            session.printStatus(QuorumText.text(view))
        }
    }

    /// `quorum unblock`.
    struct Unblock: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Force quorum on this node after too many voters were lost permanently.",
            discussion: """
                Name every lost voter, after you have verified that it is powered off. If one of them is still \
                running, its resources run twice. What only the lost voters had may be lost. It does the same as \
                haven stonith confirm, except that a majority without the node that stopped last promotes at once.
                """
        )

        @Argument(help: "The lost nodes; none if all voters are reachable but too many have lost their disks.")
        var nodes: [NodeName] = []

        @Flag(name: .customLong("yes"), help: "Confirm that they are powered off.")
        var isSure = false

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            if isSure {
                try session.carryOut(.unblock(dead: nodes))
                return QuorumWait(session: session).report(after: nodes)
            }
            let view: QuorumView = try session.query(.quorumStatus)
            session.print(QuorumText.text(view))
            let seen =
                nodes.isEmpty ? "" : "after you have verified that \(nodes.joined(separator: ", ")) is off, run: "
            let command = (["haven quorum unblock"] + nodes + ["--yes"]).joined(separator: " ")
            throw CommandFailure(.usage, seen + command)
        }
    }
}
