import ClusterModel
import ClusterSetup
import Consensus
import Dispatch
import LinuxIO
import Logging
import NodeCore
import Placement
import Primitives
import ReplicatedState
import Supervision
import Synchronization
import Timeline

/// The core thread's side of node checks and notify scripts, which run on a thread of their own.
final class NodeCheckService: Sendable {
    /// What the thread has been sent.
    private struct Posted {
        var version: ConfigurationVersion?
        var watched: Set<ResourceName> = []
        var resources: [ResourceName: NotifyState] = [:]
    }

    private static let mailboxLimit: Int = 1024
    /// How long the agent's exit waits for notify scripts.
    private static let exitWait: DispatchTimeInterval = .seconds(5)

    private let worker: Worker<NodeCheckWorker.Message>
    private let results: Locked<[String: NodeCheckState]> = Locked([Fitness.everyCheck: .uncertain])
    private let posted: Mutex<Posted> = Mutex(Posted())

    init(node: NodeID, paths: AgentPaths, log: Logger) throws(SystemError) {
        worker = try Worker(name: "node-checks", limit: Self.mailboxLimit, isVital: true) { [results] loop in
            NodeCheckWorker(node: node, records: NotifyRecords(paths), loop: loop, log: log) { states in
                results.withLock { $0 = states }
            }
            .handle
        }
    }

    /// This node's results by the check's name; all are uncertain until the configuration is known.
    var states: [String: NodeCheckState] { results.withLock { $0 } }

    /// Passes on the configuration and the states of resources, unless the log is being replayed.
    func follow(_ core: inout NodeCore, now: Instant) {
        guard !core.consensus.hasUnappliedEntries else { return }
        guard posted.withLock({ $0.version != nil }) || (core.hasReplayedLog && !core.awaitsLogReplay) else { return }
        follow(core.state.configuration, version: core.state.version) { core.notifyState(of: $0, now: now) }
    }

    /// What the mailbox refuses is posted by the next call.
    func follow(
        _ configuration: @autoclosure () -> ClusterConfiguration,
        version: ConfigurationVersion,
        state: (ResourceName) -> NotifyState?
    ) {
        var sent: Posted = posted.withLock { $0 }
        if sent.version != version {
            let new: ClusterConfiguration = configuration()
            guard worker.post(.configuration(new), isLarge: true) else { return }
            sent.version = version
            sent.watched = Set((new.notifyScripts ?? []).flatMap(\.resources).flatMap(new.members(of:)))
        }
        var resources: [ResourceName: NotifyState] = [:]
        for name in sent.watched { resources[name] = state(name) }
        if resources != sent.resources, worker.post(.resources(resources)) { sent.resources = resources }
        posted.withLock { [sent] in $0 = sent }
    }

    /// Passes on the stops among new events; only they show what other nodes did while this agent was down.
    func observe(_ events: [TimelineEvent]) {
        var nodes: [ResourceName: Set<NodeName>] = [:]
        for event in events where event.kind == .resourceStopped {
            if let resource: ResourceName = event.resource {
                nodes[resource, default: []].insert(event.node ?? event.origin)
            }
        }
        if !nodes.isEmpty { _ = worker.post(.stopped(nodes)) }
    }

    /// Has the notify scripts of a virtual IP restore its routes.
    func addressReturned(_ address: ResourceName) { _ = worker.post(.returned(address)) }

    /// Kills the running checks and waits for notify scripts; it blocks, so the loop must have ended.
    func shutDown(hasLeft: Bool) {
        let done: DispatchSemaphore = DispatchSemaphore(value: 0)
        if worker.post(.shutDown(hasLeft: hasLeft) { done.signal() }) { _ = done.wait(timeout: .now() + Self.exitWait) }
    }
}
