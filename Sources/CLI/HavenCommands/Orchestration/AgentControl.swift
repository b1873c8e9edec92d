import AdminAPI
import AdminIO
import ClusterModel
import ClusterSetup
import Primitives

/// Starts, stops, enables and disables the agents of some nodes, and reports on each.
///
/// A failure on one node does not keep the others from being tried.
struct AgentControl {
    /// The nodes that a command is about.
    private struct Targets {
        var own: NodeName
        var includesOwn: Bool
        var others: [Node]
        var isWholeCluster: Bool
    }

    private let session: Session
    private let shell: RemoteShell
    private let names: [NodeName]
    private let everyNode: Bool
    private let service: AgentService = AgentService(paths: .standard)
    private var failures: [CommandFailure] = []
    /// Whether nodes stop without waiting for requests in flight.
    var skipsDrain: Bool = false
    /// Whether all nodes stop and leave their resources running.
    var leavesRunning: Bool = false
    /// Whether nodes stop even if that ends service.
    var isForced: Bool = false

    init(names: [NodeName], everyNode: Bool, remoteShell: [String], _ session: Session) throws(CommandFailure) {
        if everyNode, !names.isEmpty { throw CommandFailure(.usage, "specify node names or --all, not both") }
        self.session = session
        self.names = names
        self.everyNode = everyNode
        shell = ClusterMembership.shell(remoteShell)
    }

    /// Carries an action out and waits for it; throws if it failed on any node.
    mutating func run(_ action: AgentAction) throws(CommandFailure) {
        if action == .stop {
            if let targets: Targets = try? findTargets(), !targets.isWholeCluster {
                // For the servers, a stopped agent is like a standby: only the node's resources stop.
                let nodes: [NodeName] = targets.others.map(\.name) + (targets.includesOwn ? [targets.own] : [])
                // An agent that gives no status must still be stoppable.
                if !isForced, let status: StatusView = try? session.status() {
                    try ServiceLoss(action: .stop, nodes: nodes, status: status).confirm(session)
                }
                PoolWarnings.announce(Supposition(standby: nodes), session)
            }
            try stop()
        } else if action == .start, shell.isMissingInContainer {
            runOverShell(action, skippingOnline(try findTargets()))
        } else {
            runOverShell(action, try findTargets())
        }
        guard let last = failures.popLast() else { return }
        for failure in failures { session.printError("Error: \(failure.message)") }
        throw last
    }

    private func findTargets() throws(CommandFailure) -> Targets {
        let (own, nodes): (NodeName, [Node]) = try session.members()
        if let unknown = names.first(where: { name in !nodes.contains { $0.name == name } }) {
            let known: String = nodes.map(\.name).joined(separator: ", ")
            throw CommandFailure(.failed, "there is no node \"\(unknown)\"; nodes: \(known)")
        }
        let chosen: [Node] = nodes.filter { everyNode || names.contains($0.name) }
        return Targets(
            own: own,
            includesOwn: names.isEmpty || names.contains(own),
            others: chosen.filter { $0.name != own },
            isWholeCluster: chosen.count == nodes.count
        )
    }

    /// A host starts its container at boot, so waiting for the node is all that another container can do.
    private func skippingOnline(_ targets: Targets) -> Targets {
        let absent: [NodeName] = Polling.remainder(after: AgentService.startPatience) {
            let online: [NodeName] = (try? session.status())?.nodes.filter { $0.state == .online }.map(\.name) ?? []
            return targets.others.map(\.name).filter { !online.contains($0) }
        }
        for node in targets.others where !absent.contains(node.name) { session.print("\(node.name): started") }
        var rest: Targets = targets
        rest.others.removeAll { !absent.contains($0.name) }
        return rest
    }

    private mutating func runOverShell(_ action: AgentAction, _ targets: Targets) {
        var own: [Result<String, SetupError>] = []
        let force: Bool = action == .stop && (isForced || targets.isWholeCluster)
        let others: [Result<String, SetupError>] = action.run(on: targets.others, over: shell, force: force) {
            guard targets.includesOwn else { return }
            do throws(SetupError) {
                let state: String = try runHere(action)
                own = [.success("\(targets.own): \(state)")]
            } catch {
                let named: SetupError = .step(node: targets.own, step: action.rawValue, reason: error.description)
                own = [.failure(targets.others.isEmpty ? error : named)]
            }
        }
        for result in own + others {
            switch result {
            case .success(let line): session.print(line)
            case .failure(let error): failures.append(CommandFailure(.failed, error.description))
            }
        }
    }

    private func runHere(_ action: AgentAction) throws(SetupError) -> String {
        switch action {
        case .enable: try service.enable()
        case .disable: try service.disable()
        case .stop:
            try service.stopRemains()
            return "already stopped"
        case .start:
            try service.start()
            if service.canStartAtBoot, !service.isEnabled {
                return "started, but not enabled at boot (haven cluster enable)"
            }
        }
        return action.participle
    }

    /// Stops go through this node's agent, so they need no remote shell while it runs.
    private mutating func stop() throws(CommandFailure) {
        guard !names.isEmpty else { return try stopHere(everyNode: everyNode, try? findTargets()) }
        let targets: Targets = try findTargets()
        guard service.isRunning else { return runOverShell(.stop, targets) }
        if targets.isWholeCluster { return try stopHere(everyNode: true, targets) }
        // One at a time, so that each departure still finds a quorum to record it.
        for node in targets.others {
            do throws(CommandFailure) { try stop(node.name) } catch { failures.append(error) }
        }
        if targets.includesOwn { try stopHere(everyNode: false, targets) }
    }

    private func stop(_ node: NodeName) throws(CommandFailure) {
        if skipsDrain { session.skipDrain(of: .nodes([node])) }
        let notes: [String] = try session.perform(.stopNode(node))
        if notes.isEmpty { try NodeMembership(session: session, shell: shell).waitForEnd(of: node) }
        session.print("\(node): stopped")
    }

    private mutating func stopHere(everyNode: Bool, _ targets: Targets?) throws(CommandFailure) {
        if skipsDrain { session.skipDrain(of: everyNode ? .cluster : .nodes(targets.map { [$0.own] } ?? [])) }
        let response: AdminResponse
        let request: AdminRequest = leavesRunning ? .stopLeavingResources : .stop(everyNode: everyNode)
        do throws(AdminClientError) { response = try session.send(request) } catch {
            guard case .agentDown = error, !leavesRunning, let targets else { throw CommandFailure(error) }
            return try stopWithoutAgent(targets, CommandFailure(error))
        }
        switch response {
        case .done(_, let notes):
            for note in notes { session.print(note) }
            // An agent of the first release does not wait for the others.
            for node in targets?.others ?? [] where everyNode && notes.isEmpty {
                session.print("\(node.name): asked to stop")
            }
        case .failed(let failure) where failure.kind == .failed:
            for note in failure.notes ?? [] { session.print(note) }
            failures.append(CommandFailure(failure))
        case .failed(let failure): throw CommandFailure(failure)
        default: throw Session.unexpected
        }
        do throws(SetupError) {
            try service.waitForEnd()
            session.print("\(targets?.own ?? "this node"): stopped")
        } catch { failures.append(CommandFailure(.failed, error.description)) }
    }

    /// Scripts tell by the exit code of `agentDown` that this node was stopped already, or the others were not reached.
    private mutating func stopWithoutAgent(_ targets: Targets, _ agentDown: CommandFailure) throws(CommandFailure) {
        if targets.others.isEmpty {
            do throws(SetupError) { try service.stopRemains() } catch {
                throw CommandFailure(.failed, error.description)
            }
            throw agentDown
        }
        runOverShell(.stop, targets)
        for index in failures.indices { failures[index].code = agentDown.code }
    }
}
