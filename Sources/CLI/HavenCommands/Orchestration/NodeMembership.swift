import AdminAPI
import ClusterConfig
import ClusterModel
import ClusterSetup
import LinuxIO
import Primitives

/// Machines that become nodes of a running cluster, and nodes that cease to be.
struct NodeMembership {
    /// How a machine learns that it is a node.
    enum Arrival {
        /// Over the remote shell.
        case join(starts: Bool)
        /// By a token that the operator takes there.
        case token
    }

    let session: Session
    let shell: RemoteShell

    /// How long this node's agent may take to learn what the leader has committed.
    private static let commitTimeout: Duration = .seconds(10)
    /// How long a node may take to hand its work over and end.
    private static let leaveTimeout: Duration = AgentService.stopPatience

    /// Adds a machine to the configuration, and has it join; where that fails it is taken out again.
    func add(_ word: String, role: NodeRole, arrival: Arrival) throws(CommandFailure) {
        let present = try session.configuration().0.nodes
        let node: Node
        do throws(SetupError) {
            node = try PlannedNode.newcomer(word, beside: present, role: role)
        } catch { throw CommandFailure(.usage, error.description) }
        try session.edit(.addNode(node))
        do throws(CommandFailure) {
            try join(node, arrival)
        } catch {
            do throws(CommandFailure) { try session.edit(.removeNode(node.name)) } catch {
                session.printError("\(node.name) stays in the configuration: \(error)")
            }
            throw error
        }
    }

    /// Has a new host join in the place of a stopped or fenced node; it can be repeated if the join fails.
    func replace(_ word: String, arrival: Arrival) throws(CommandFailure) {
        let present: [Node] = try session.configuration().0.nodes
        let name: NodeName = String(word.prefix { $0 != "=" })
        guard var node: Node = present.first(where: { $0.name == name }) else {
            throw CommandFailure(.failed, "\(EditError.unknown(.node, name, known: present.map(\.name)))")
        }
        if word != name {
            do throws(SetupError) {
                node = try PlannedNode.newcomer(word, beside: present.filter { $0.name != name }, role: node.role)
            } catch { throw CommandFailure(.usage, error.description) }
        }
        try session.carryOut(.replaceNode(name, addresses: node.addresses))
        do throws(CommandFailure) {
            try join(node, arrival, triesAddresses: word != name)
        } catch {
            session.printError("\(name) keeps its settings; repeat this command when the new host is ready")
            throw error
        }
        session.printError("note: \(name) keeps its fence devices; if its BMC has changed, run haven stonith update")
    }

    /// `triesAddresses` is for a name that may still resolve to the replaced host.
    private func join(_ node: Node, _ arrival: Arrival, triesAddresses: Bool = false) throws(CommandFailure) {
        let token = try token(for: node.name)
        guard case .join(let starts) = arrival else { return session.print(token) }
        var shell: RemoteShell = self.shell
        do throws(SetupError) {
            if triesAddresses { shell = try shell.reaching(node) }
            if let address: String = shell.address {
                session.printError(
                    "note: \(node.name) does not answer by name, so \(address) is used; other commands log in by "
                        + "name, so update DNS, /etc/hosts or known_hosts"
                )
            }
            try shell.join(node, token: token, starts: starts)
        } catch { throw CommandFailure(.failed, error.description) }
        session.print("\(node.name): joined\(starts ? " and started" : "")")
        if let missing: MissingAddresses = MissingAddresses.on(node, over: shell) {
            session.printError(missing.joinWarning)
        }
        guard starts else { return session.print("start the agent on that node with: haven cluster start") }
        // The join on that host waits too, but its warning is not shown, and an older version returns at once.
        VoteWait(node: node).run(session)
    }

    /// The leader has the node; this node's agent may hear of it a moment later.
    private func token(for node: NodeName) throws(CommandFailure) -> String {
        var token: String?
        _ = Polling.remainder(after: Self.commitTimeout) {
            token = try? session.query(.token(node: node))
            return token == nil ? [node] : []
        }
        if let token { return token }
        return try session.query(.token(node: node))
    }

    /// Stops a node in order, takes it out of the configuration and has its machine forget the cluster.
    func remove(_ name: NodeName, force: Bool) throws(CommandFailure) {
        let view = try session.status()
        guard let node = view.nodes.first(where: { $0.name == name }) else {
            let names = view.nodes.map(\.name).joined(separator: ", ")
            throw CommandFailure(.failed, "there is no node \"\(name)\"; nodes: \(names)")
        }
        let isHeard = node.state == .online || node.state == .suspect
        if isHeard {
            if !force { try ServiceLoss(action: .remove, nodes: [name], status: view).confirm(session) }
            session.print("\(name): stopping")
            _ = try session.perform(.stopNode(name))
            try waitForEnd(of: name)
        }
        let before: ClusterConfiguration = try session.configuration().0
        try session.edit(.removeNode(name))
        session.print("\(name): removed from the cluster")
        printDeletions(with: name, from: before)
        guard isHeard else {
            return session.print("if its disk still holds the cluster's state, run there: haven cluster destroy")
        }
        do throws(SetupError) {
            let machine = Node(id: node.id, name: name, addresses: node.addresses)
            try shell.run(["haven", "cluster", "destroy"], on: machine, step: "destroy")
            session.print("\(name): cluster state removed")
        } catch {
            let remedy: String = "; run there: haven cluster destroy, or remove the container's volume"
            session.printError("\(error)" + (shell.isMissingInContainer ? "" : remedy))
        }
    }

    private func printDeletions(with name: NodeName, from before: ClusterConfiguration) {
        guard var after: ClusterConfiguration = try? before.applying(.removeNode(name)) else { return }
        after.nodes = before.nodes
        let differences: [ConfigurationDifference] = ConfigurationDifference.between(before, after)
        if differences.isEmpty { return }
        session.print("\(name): these settings were deleted or changed with it (haven node replace would keep them):")
        for difference in differences { session.print("  \(difference)") }
    }

    /// Waits until a node is no longer online; an agent of the first release answers a stop before that.
    func waitForEnd(of name: NodeName) throws(CommandFailure) {
        let online: [NodeName] = try Polling.remainder(after: Self.leaveTimeout) { () throws(CommandFailure) in
            try session.status().nodes.filter { $0.name == name && $0.state == .online }.map(\.name)
        }
        if online.isEmpty { return }
        let seconds = Self.leaveTimeout.components.seconds
        throw CommandFailure(.failed, "\(name) is still running after \(seconds) s; see haven status")
    }
}
