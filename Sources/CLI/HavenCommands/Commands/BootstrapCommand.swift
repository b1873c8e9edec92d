import ArgumentParser
import ClusterModel
import ClusterSetup
import LinuxIO
import Primitives

/// `cluster bootstrap`.
struct BootstrapCommand: AgentCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "bootstrap",
        abstract: "Form or rejoin a cluster without ssh or tokens; run the same command on every node.",
        discussion: """
            haven cluster bootstrap openstack controller1=192.168.0.10 controller2=192.168.0.11

            A new cluster forms once the command runs on all listed nodes, in any order. A node that has lost its \
            state rejoins. On a member, the command only starts the agent, so it can run at every boot.

            It then waits up to 30 s until the node votes, or 5 s if a member hears no majority. If the node does not \
            vote by then, the command prints the cause as a warning and still exits with 0.

            Exit codes: 0 this host is a member; 1 it was refused, or the secret is wrong or weak; 3 the timeout passed.
            """
    )

    @Option(help: ArgumentHelp("The file with the secret, which is the same on all nodes.", valueName: "path"))
    var secretFile: String = "/etc/haven/bootstrap.secret"

    @Flag(help: "For a new cluster: serve virtual IPs without a quorum, as keepalived does.")
    var lastNodeServes: Bool = false

    @Option(help: ArgumentHelp("For a new cluster: a node that votes but runs no resources.", valueName: "node"))
    var witness: [NodeName] = []

    @Option(help: ArgumentHelp("For a new cluster: a node that runs resources but does not vote.", valueName: "node"))
    var satellite: [NodeName] = []

    @Option(help: ArgumentHelp("How long to wait for the other nodes.", valueName: "time"))
    var timeout: String = "1h"

    @Flag(help: "Do not start or enable the agent, or wait for its vote. Other nodes join only through a running one.")
    var noStart: Bool = false

    @Argument(help: "The cluster name.")
    var name: String

    @Argument(help: ArgumentHelp("NODE[=ADDRESS[,ADDRESS]] …, in the same order on all nodes.", valueName: "node"))
    var words: [String]

    func run(_ session: Session) throws(CommandFailure) {
        let limit: Milliseconds = try TimeOption("--timeout", 1000...86_400_000, "a time from 1s to 24h").read(timeout)
        let deadline: Instant = Clock.monotonic() + limit.duration
        let member: BootstrapMember?
        do throws(SetupError) { member = try BootstrapMember(of: name) } catch {
            throw CommandFailure(.failed, error.description)
        }
        let nodes: [Node] = member == nil ? try resolveNodes() : []
        do throws(SetupError) {
            if let member {
                let listed: [NodeName] = words.map { String($0.prefix { $0 != "=" }) }
                try member.resume(listed: listed, secretFile: secretFile, progress: session.printError)
            } else {
                let secret: BootstrapSecret = try BootstrapSecret(file: secretFile)
                var bootstrap: Bootstrap = try Bootstrap(name: name, nodes: nodes, secret: secret)
                (bootstrap.lastNodeServes, bootstrap.progress) = (lastNodeServes, session.printError)
                if try bootstrap.run(timeout: limit.duration), !lastNodeServes {
                    ClusterMembership.noteLimitOfPair(nodes, session)
                }
            }
            guard !noStart else { return }
            let service: AgentService = AgentService(paths: .standard)
            if service.canStartAtBoot { try service.enable() }
            try service.start()
        } catch .timedOut(let reason) {
            throw CommandFailure(.unreachable, reason)
        } catch { throw CommandFailure(.failed, error.description) }
        guard let own: Node = try? Identity.load(AgentPaths.standard.identity).own else { return }
        var wait: VoteWait = VoteWait(node: own)
        wait.timeout = min(wait.timeout, deadline - Clock.monotonic())
        if member != nil { wait.minorityTimeout = VoteWait.bootTimeout }
        wait.run(session)
    }

    private func resolveNodes() throws(CommandFailure) -> [Node] {
        let roles: [NodeName: NodeRole] = try ClusterMembership.roles(witnesses: witness, satellites: satellite)
        do throws(SetupError) { return try PlannedNode.parse(words, roles: roles) } catch {
            throw CommandFailure(.usage, error.description)
        }
    }
}
