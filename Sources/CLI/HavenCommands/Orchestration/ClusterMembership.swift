import AdminAPI
import AdminIO
import ClusterModel
import ClusterSetup
import Primitives

/// What `haven cluster` does on machines: set-up, joining, forgetting.
enum ClusterMembership {
    static func roles(witnesses: [NodeName], satellites: [NodeName]) throws(CommandFailure) -> [NodeName: NodeRole] {
        var roles: [NodeName: NodeRole] = Dictionary(witnesses.map { ($0, .witness) }) { first, _ in first }
        for node in satellites where roles.updateValue(.satellite, forKey: node) != nil {
            throw CommandFailure(.usage, "\(node) cannot be both a witness and a satellite")
        }
        return roles
    }

    /// Makes a cluster of machines, from one of them.
    static func setUp(
        name: String?,
        words: [String],
        roles: [NodeName: NodeRole],
        lastNodeServes: Bool,
        start: Bool,
        remoteShell: [String],
        _ session: Session
    ) throws(CommandFailure) {
        var nodes = words
        guard let first = name ?? nodes.first, name != nil || !first.contains("=") else {
            throw CommandFailure(
                .usage,
                "specify a cluster name and nodes: haven cluster setup openstack controller1 controller2"
            )
        }
        if name == nil { nodes.removeFirst() }
        if nodes.isEmpty {
            throw CommandFailure(.usage, "no nodes specified; list them after the cluster name \"\(first)\"")
        }
        var setup: Setup
        do throws(SetupError) {
            let planned = try PlannedNode.parse(nodes, roles: roles)
            setup = try Setup(name: first, nodes: planned, shell: shell(remoteShell), starts: start) { print($0) }
        } catch { throw CommandFailure(.usage, error.description) }
        setup.lastNodeServes = lastNodeServes
        try reporting { () throws(SetupError) in try setup.run(warn: session.printError) }
        if !lastNodeServes { noteLimitOfPair(setup.nodes, session) }
        if !start { session.print("start the agents with: haven cluster start --all") }
    }

    static func noteLimitOfPair(_ nodes: [Node], _ session: Session) {
        guard nodes.count(where: \.role.votes) == 2 else { return }
        session.printError(
            """
            note: two nodes do not fail over until you choose how; see docs/guide/two-nodes.md
              for virtual IPs and the load balancer: haven property set last-node-serves=true
              for data: add fence devices (haven stonith create) and a witness (haven node add NODE --role witness)
            """
        )
    }

    /// Makes this machine a node of a running cluster.
    static func join(token: String, start: Bool, _ session: Session) throws(CommandFailure) {
        try reporting { () throws(SetupError) in
            let identity = try Joining.join(token: token, paths: .standard)
            let own = identity.own?.name ?? ""
            session.print("this host is now node \(own) of the cluster \"\(identity.clusterName)\"")
            if let missing: MissingAddresses = identity.own.flatMap(MissingAddresses.onThisHost) {
                session.printError(missing.joinWarning)
            }
            let service: AgentService = AgentService(paths: .standard)
            do throws(SetupError) { if service.canStartAtBoot { try service.enable() } } catch {
                // The node has joined, so failing here would make the other side undo half of it.
                session.printError("\(error); to start the agent at boot: haven cluster enable")
            }
            guard start else { return }
            try service.start()
            if let node: Node = identity.own { VoteWait(node: node).run(session) }
        }
    }

    /// Makes this machine, or all, forget the cluster.
    static func destroy(everyNode: Bool, remoteShell: [String], _ session: Session) throws(CommandFailure) {
        let service = AgentService(paths: .standard)
        if everyNode {
            try reporting { () throws(SetupError) in try onOthers(try ownIdentity(), remoteShell, "destroy", session) }
        }
        if service.isRunning {
            do throws(AdminClientError) { _ = try session.send(.stop(everyNode: false)) } catch {
                // An agent that is just starting or ending gives no answer, and is stopped by a signal.
                let failure: CommandFailure = CommandFailure(error)
                guard failure.code == .unreachable else { throw failure }
                try reporting { () throws(SetupError) in try service.stopRemains() }
            }
            try reporting { () throws(SetupError) in try service.waitForEnd() }
        }
        try reporting { () throws(SetupError) in
            try service.stopRemains()
            // Also an agent that does not run now must not be started by the next boot.
            try service.disable()
            try service.destroy()
        }
    }

    private static func ownIdentity() throws(SetupError) -> Identity {
        do throws(IdentityError) {
            return try Identity.load(AgentPaths.standard.identity)
        } catch { throw .failed(error.description) }
    }

    /// Runs `haven cluster VERB` on every other node.
    private static func onOthers(
        _ identity: Identity,
        _ remoteShell: [String],
        _ verb: String,
        _ session: Session
    ) throws(SetupError) {
        for node in identity.known where node.id != identity.node {
            try shell(remoteShell).run(["haven", "cluster", verb], on: node, step: verb)
            session.print("\(node.name): \(verb) done")
        }
    }

    static func shell(_ words: [String]) -> RemoteShell { words.isEmpty ? .ssh : RemoteShell(words: words) }

    private static func reporting(_ body: () throws(SetupError) -> Void) throws(CommandFailure) {
        do throws(SetupError) {
            try body()
        } catch { throw CommandFailure(.failed, error.description) }
    }
}
