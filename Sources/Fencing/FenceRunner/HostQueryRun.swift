public import ClusterModel
internal import FenceProtocol
internal import OCF
public import Primitives

/// A request to ask a fence device which nodes it controls.
public struct HostRequest: Sendable {
    /// The device as it is configured.
    public let device: FenceDevice
    /// All nodes of the cluster.
    public let nodes: [NodeName]
    /// The nodes of the last answer, which a failure keeps.
    public let known: [NodeName]

    /// Creates a request.
    public init(_ device: FenceDevice, nodes: [NodeName], known: [NodeName]) {
        (self.device, self.nodes, self.known) = (device, nodes, known)
    }
}

/// Runs a `HostQuery`, one agent call after the other.
///
/// The queue keeps it alive, and fences go first.
final class HostQueryRun {
    private let device: FenceDevice
    private let queue: DeviceQueue
    private let completion: (FenceHosts) -> Void
    private var query: HostQuery

    static func start(
        _ request: HostRequest,
        agents: FenceAgents,
        queue: DeviceQueue,
        completion: @escaping (FenceHosts) -> Void
    ) {
        agents.describe(agent: request.device.agent) { result in
            switch result {
            case .failure(let failure): completion(FenceHosts(nodes: request.known, failure: failure.reason))
            case .success(let metadata):
                let run: HostQueryRun = HostQueryRun(request, metadata, queue, completion)
                run.perform(run.query.begin())
            }
        }
    }

    private init(
        _ request: HostRequest,
        _ metadata: AgentMetadata,
        _ queue: DeviceQueue,
        _ completion: @escaping (FenceHosts) -> Void
    ) {
        (device, self.queue, self.completion) = (request.device, queue, completion)
        query = HostQuery(request.device, metadata: metadata, nodes: request.nodes, known: request.known)
    }

    private func perform(_ step: HostQuery.Step) {
        switch step {
        case .ended(let hosts): completion(hosts)
        case .ask(let action, let node):
            let timeout: Duration = device.monitorTimeout?.duration ?? DeviceCheckup.standardTimeout
            queue.ask(action, node: node, device: device, .check, within: .timeout(timeout)) { answer in
                self.perform(self.query.next(after: answer))
            }
        }
    }
}
