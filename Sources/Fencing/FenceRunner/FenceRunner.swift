public import ClusterModel
public import FenceProtocol
public import LinuxIO
public import OCF
internal import Supervision

/// Powers nodes off by fence agents (ClusterLabs FenceAgentAPI), on a thread of its own.
///
/// Every call returns at once; results come on that thread, through the sink or the completion that was given.
public final class FenceRunner: Sendable {
    private let worker: Worker<FenceWorker.Message>
    private let sink: @Sendable (FenceEvent) -> Void

    /// How many requests may wait for the thread.
    public static let mailboxLimit = 256
    /// Where agents are looked for if nothing else is said, in that order.
    public static let standardSearchPath = ["/usr/sbin", "/usr/lib/haven/fence-agents"]

    /// Starts the thread.
    ///
    /// - Parameters:
    ///   - searchPath: The directories in which agents are looked for.
    ///   - variables: What agents get in addition to the site's environment file.
    ///   - memory: The file that keeps which controllers were seen; nil to forget them with the runner.
    ///   - sink: Called with every event, on the runner's thread; it must return soon.
    /// - Throws: when the kernel has no thread or descriptor left.
    public init(
        searchPath: [String] = FenceRunner.standardSearchPath,
        variables: [String: String] = [:],
        memory: String? = nil,
        sink: @escaping @Sendable (FenceEvent) -> Void
    ) throws(SystemError) {
        self.sink = sink
        worker = try Worker(name: "fence", limit: Self.mailboxLimit) { loop in
            let agents = FenceAgents(
                searchPath: searchPath,
                variables: variables,
                loop: loop,
                memory: ControllerMemory(path: memory)
            )
            let fences = FenceWorker(loop: loop, agents: agents, sink: sink)
            return { fences.receive($0) }
        }
    }

    /// Takes an order back as far as that goes: no "off" is sent for it from now on.
    ///
    /// One that was sent cannot be called back; what becomes of it is still found out and reported.
    public func withdraw(order: UInt64) { worker.deliver(.withdraw(order)) }

    /// Ends an order now: its agent is killed, nothing is verified, and the node is not powered on.
    public func abort(order: UInt64) { worker.deliver(.abort(order)) }

    /// Sets the UUIDs that the BMCs are compared with.
    public func expect(_ identities: NodeIdentities) { worker.deliver(.identities(identities)) }

    /// Powers a node off.
    public func fence(_ order: FenceOrder) {
        if !worker.post(.fence(order)) { sink(.ended(order: order.id, .failed(Self.overload))) }
    }

    /// Asks a device for real: logs in, and reads the power of nodes.
    public func check(
        _ checkup: DeviceCheckup,
        completion: @escaping @Sendable (Result<DeviceReport, FenceFailure>) -> Void
    ) {
        if !worker.post(.check(checkup, completion)) { completion(.failure(FenceFailure(Self.overload))) }
    }

    /// Asks a device which nodes it controls.
    public func hosts(_ request: HostRequest, completion: @escaping @Sendable (FenceHosts) -> Void) {
        if worker.post(.hosts(request, completion)) { return }
        completion(FenceHosts(nodes: request.known, failure: Self.overload))
    }

    /// Asks an agent what it is; with the answer, `AgentMetadata.violations` checks a device's parameters.
    public func describe(
        agent: String,
        completion: @escaping @Sendable (Result<AgentMetadata, FenceFailure>) -> Void
    ) {
        if !worker.post(.describe(agent, completion)) { completion(.failure(FenceFailure(Self.overload))) }
    }

    /// Asks for the names of all agents on this machine, in order; empty when too many requests wait.
    public func list(completion: @escaping @Sendable ([String]) -> Void) {
        if !worker.post(.list(completion)) { completion([]) }
    }

    /// Ends the thread; agents that run are killed with their process groups, and nothing is reported any more.
    public func shutDown() { _ = worker.post(.shutDown) }

    private static let overload = "more than \(mailboxLimit) requests are queued for the fence runner"
}
