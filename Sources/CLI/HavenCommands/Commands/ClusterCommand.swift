import AdminAPI
import ArgumentParser
import ClusterModel
import ClusterSetup
import Primitives

/// `cluster`.
struct ClusterCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Set up clusters, and start and stop their agents.",
        subcommands: [
            Setup.self, BootstrapCommand.self, Token.self, Join.self, Start.self, Stop.self, Enable.self, Disable.self,
            Destroy.self, Status.self, Config.self, Verify.self, Cib.self, CibPush.self, ReportCommand.self,
        ]
    )

    /// `cluster setup`.
    struct Setup: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Create a cluster; run this on one of its hosts.",
            discussion: """
                haven cluster setup --start openstack controller1=192.168.0.10 controller2=192.168.0.11
                haven cluster setup --start --name openstack controller1 controller2 --rsh ssh -l admin

                Give each node several addresses for redundant links. Link N connects the Nth addresses of all nodes:
                haven cluster setup openstack controller1=192.168.0.10,10.0.0.10 controller2=192.168.0.11,10.0.0.11

                The other hosts are reached through a remote shell: ssh, or the command after --rsh. --rsh takes all \
                remaining arguments and passes them unchanged, so it must come last.
                """
        )

        @Flag(help: "Start the agents on all nodes afterwards.")
        var start = false

        @Flag(help: "Serve virtual IPs without a quorum, as keepalived does; two nodes without fence devices need it.")
        var lastNodeServes: Bool = false

        @Option(help: "The cluster name (default: the first argument).")
        var name: String?

        @Option(help: ArgumentHelp("A node that votes but runs no resources.", valueName: "node"))
        var witness: [NodeName] = []

        @Option(help: ArgumentHelp("A node that runs resources but does not vote.", valueName: "node"))
        var satellite: [NodeName] = []

        @Argument(help: ArgumentHelp("[NAME] NODE[=ADDRESS[,ADDRESS]] …", valueName: "node"))
        var words: [String]

        @Option(
            parsing: .remaining,
            help: "The remote shell and its options; the host and the command are appended. Must come last."
        )
        var rsh: [String] = []

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            try ClusterMembership.setUp(
                name: name,
                words: words,
                roles: try ClusterMembership.roles(witnesses: witness, satellites: satellite),
                lastNodeServes: lastNodeServes,
                start: start,
                remoteShell: rsh,
                session
            )
        }
    }

    /// `cluster token`.
    struct Token: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract:
                "Create a join token for a node that has not joined yet or has lost its disk.",
            discussion: """
                A token works once and expires after 15 minutes. Pass it to the joining host on standard input:
                haven cluster token controller2 | ssh controller2 haven cluster join --start
                """
        )

        @Argument(help: "The node.")
        var node: NodeName

        func run(_ session: Session) throws(CommandFailure) {
            let token: String = try session.query(.token(node: node))
            session.print(token)
        }
    }

    /// `cluster join`.
    struct Join: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Join this host to a cluster, with a token from standard input."
        )

        @Flag(help: "Start the agent afterwards, and wait until the node votes; warn if it does not.")
        var start = false

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            let token = try session.readFile("-").drop(while: \.isWhitespace).prefix { !$0.isWhitespace }
            if token.isEmpty {
                let remedy: String =
                    ContainerImage.isInside
                    ? "a container needs none, and joins when it starts"
                    : "on a cluster node, run: haven cluster token NODE | ssh NODE haven cluster join"
                throw CommandFailure(.usage, "no token on standard input; \(remedy)")
            }
            try ClusterMembership.join(token: String(token), start: start, session)
        }
    }

    /// `cluster start`.
    struct Start: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Start the agent on nodes and wait until each responds.",
            discussion: """
                Other nodes are reached through the remote shell. To start the agent at boot, use haven cluster enable.
                """
        )

        @OptionGroup var nodes: Nodes

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) { try nodes.run(.start, session) }
    }

    /// `cluster stop`.
    struct Stop: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Move all resources off nodes, stop their agents and wait until they exit.",
            discussion: """
                Other nodes are reached through the local agent, or through the remote shell if it is not running. A \
                stopped node starts again at its next boot, unless you run haven cluster disable.
                """
        )

        @OptionGroup var nodes: Nodes
        @OptionGroup var drain: DrainOption

        @OptionGroup var script: ActionOptions

        @Flag(help: "With --all: leave resources and virtual IPs running. The load balancer stops.")
        var leaveRunning: Bool = false

        @Flag(help: ArgumentHelp(ServiceLoss.forceHelp))
        var force: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            guard nodes.all || !leaveRunning else {
                throw CommandFailure(
                    .usage,
                    "--leave-running requires --all, or other nodes would start the resources again"
                )
            }
            var control: AgentControl = try nodes.control(session)
            (control.skipsDrain, control.leavesRunning, control.isForced) = (drain.now, leaveRunning, force)
            try control.run(.stop)
        }
    }

    /// `cluster enable`.
    struct Enable: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Start the agent at boot.",
            discussion: """
                This does not start the agent now. Other nodes are reached through the remote shell.
                """
        )

        @OptionGroup var nodes: Nodes

        func run(_ session: Session) throws(CommandFailure) { try nodes.run(.enable, session) }
    }

    /// `cluster disable`.
    struct Disable: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Do not start the agent at boot.",
            discussion: """
                This does not stop the agent now. Other nodes are reached through the remote shell.
                """
        )

        @OptionGroup var nodes: Nodes

        func run(_ session: Session) throws(CommandFailure) { try nodes.run(.disable, session) }
    }

    /// The nodes to start, stop, enable or disable.
    struct Nodes: ParsableArguments {
        @Argument(help: ArgumentHelp("The nodes (default: this node).", valueName: "node"))
        var names: [NodeName] = []

        @Flag(help: "On all nodes.")
        var all: Bool = false

        @Option(parsing: .remaining, help: "The remote shell and its options (default: ssh). Must come last.")
        var rsh: [String] = []

        func control(_ session: Session) throws(CommandFailure) -> AgentControl {
            try AgentControl(names: names, everyNode: all, remoteShell: rsh, session)
        }

        func run(_ action: AgentAction, _ session: Session) throws(CommandFailure) {
            var control: AgentControl = try control(session)
            try control.run(action)
        }
    }

    /// `cluster destroy`.
    struct Destroy: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Permanently remove the cluster's configuration and state from this node or all nodes."
        )

        @Flag(help: "On all nodes.")
        var all = false

        @Option(parsing: .remaining, help: "The remote shell and its options (default: ssh). Must come last.")
        var rsh: [String] = []

        func run(_ session: Session) throws(CommandFailure) {
            try ClusterMembership.destroy(everyNode: all, remoteShell: rsh, session)
        }
    }
}
