import ArgumentParser

/// `takeover`.
struct TakeoverCommand: AgentCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "takeover",
        abstract: "Take over a running Pacemaker or keepalived site and its HAProxy, without an outage.",
        discussion: """
            haven takeover --check
            haven takeover                    # Pacemaker knows its nodes
            haven takeover ctl1 ctl2 ctl3     # keepalived does not
            haven takeover --undo

            Run this as root on one node. It reaches the others through a remote shell, and Haven must be installed \
            on all of them. Addresses, services and primaries stay where they are, and HAProxy finishes its open \
            connections. After an interruption, run the command again on the same node.

            Exit codes: 0 done, or --check found no obstacle; 1 refused or failed; 2 usage error.
            """
    )

    @Flag(help: "Change nothing: verify every node, and print the steps and what would be lost.")
    var check: Bool = false

    @Flag(help: "Give the site back to the former programs, and remove the Haven cluster.")
    var undo: Bool = false

    @Flag(help: "Proceed although some settings or state are not carried over.")
    var acceptLosses: Bool = false

    @Flag(help: "Proceed although the cluster has failed operations, unclean nodes or actions under way.")
    var acceptFailures: Bool = false

    @Flag(help: "Proceed although the new cluster manager would start, stop or move resources.")
    var acceptMoves: Bool = false

    @Option(help: "The cluster name (default: Pacemaker's, or haven).")
    var name: String?

    @Option(
        help: ArgumentHelp("Run an action of keepalived's unit on this node, as systemd does.", valueName: "action")
    )
    var keepalived: KeepalivedStandIn.Action?

    /// The command runs itself with this flag on each node.
    @Flag(help: .private)
    var nodeRequest: Bool = false

    @Argument(help: ArgumentHelp("NODE[=ADDRESS[,ADDRESS]] … (default: Pacemaker's nodes).", valueName: "node"))
    var nodes: [String] = []

    @Option(parsing: .remaining, help: "The remote shell and its options (default: ssh). Must come last.")
    var rsh: [String] = []

    func validate() throws {
        if keepalived != nil, undo || check || name != nil || !nodes.isEmpty {
            throw ValidationError("--keepalived applies to this node, and takes only --accept-losses")
        }
        if undo, name != nil || !nodes.isEmpty {
            throw ValidationError("--undo applies to the whole recorded takeover; leave out --name and the nodes")
        }
    }

    func run(_ session: Session) throws(CommandFailure) {
        do {
            if nodeRequest { return try NodeHandler.serve(session) }
            if let keepalived { return try KeepalivedStandIn.run(keepalived, acceptsLosses: acceptLosses, session) }
            let flags: [Obstacle.Kind: Bool] = [.loss: acceptLosses, .failure: acceptFailures, .move: acceptMoves]
            let runner: TakeoverRunner = TakeoverRunner(
                session: session,
                remoteShell: rsh,
                accepted: Set(flags.filter(\.value).keys),
                isCheck: check
            )
            try undo ? runner.undo() : runner.takeOver(name: name, nodes: nodes)
        } catch {
            throw CommandFailure(wrapping: error)
        }
    }
}

extension KeepalivedStandIn.Action: ExpressibleByArgument {}

extension CommandFailure {
    /// The error itself, or a failure with its description.
    init(wrapping error: any Error) { self = error as? CommandFailure ?? CommandFailure(.failed, "\(error)") }
}
