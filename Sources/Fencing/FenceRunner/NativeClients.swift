internal import ClusterModel
internal import FenceProtocol
internal import LinuxIO
internal import Primitives
internal import Supervision

/// Our own clients on the runner's loop, which may talk to all controllers of a cluster at a time.
final class NativeClients {
    private let loop: EventLoop
    private let memory: ControllerMemory

    init(loop: EventLoop, memory: ControllerMemory) {
        self.loop = loop
        self.memory = memory
    }

    /// Asks a device's controller; the parameters are read as the agent's program reads them.
    ///
    /// - Returns: How to take the action's purpose away; nil for agents of others, and where only the program can ask: it
    ///   may wait for a name service, or for whoever knows the password. The completion is not called before.
    func ask(
        _ action: FenceAction,
        node: NodeName?,
        device: FenceDevice,
        deadline: Instant,
        completion: @escaping (FenceAnswer) -> Void
    ) -> Cancel? {
        guard let agent = NativeAgent(rawValue: device.agent) else { return nil }
        do {
            let time = deadline - Clock.monotonic()
            let request = try FenceRequest(action, node: node, device: device, metadata: agent.metadata, time: time)
            let values = agent.interface.values(input: request.input)
            if NativeValues(values).needProgram { return nil }
            let controller = try NativeDevice(agent, values)
            let known = memory.guid(of: device.name, at: controller.address)
            return try begin(action, on: controller.expecting(known), of: device.name, deadline, completion)
        } catch {
            loop.schedule(at: Clock.monotonic()) { completion(.failure("\(error)", .lasting)) }
            return { _ in }
        }
    }

    private func begin(
        _ action: FenceAction,
        on controller: NativeDevice,
        of device: String,
        _ deadline: Instant,
        _ completion: @escaping (FenceAnswer) -> Void
    ) throws(FenceFailure) -> Cancel {
        let task: PowerTask =
            switch action {
            case .off: .off
            case .on: .on
            case .monitor: .monitor
            case .identify: .identify
            case .status, .list, .metadata: .check
            }
        return try controller.begin(task, until: deadline, on: loop) { [weak self] outcome in
            switch outcome {
            case .done(let isOn, let identity):
                if controller.keepsController, let guid = identity.guid, !SystemUUID.isPlaceholder(guid: guid) {
                    self?.memory.note(guid, of: device, at: controller.address)
                }
                completion(Self.answer(to: action, isOn: isOn, identity))
            case .staysOff(let failure), .failed(let failure): completion(.failure(failure.reason, failure.kind))
            }
        }
    }

    private static func answer(to action: FenceAction, isOn: Bool?, _ identity: NativeIdentity) -> FenceAnswer {
        switch action {
        case .off: .provenOff
        case .status: isOn.map { $0 ? .on : .off } ?? .failed("the BMC reported no power state")
        case .identify: .listed(Array(identity.systemUUIDs.joined(separator: "\n").utf8))
        case .on, .monitor, .list, .metadata: .done
        }
    }
}
