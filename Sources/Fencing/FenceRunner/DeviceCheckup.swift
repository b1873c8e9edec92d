public import ClusterModel
internal import FenceProtocol
internal import LinuxIO
public import Primitives

/// What a device is asked when nobody has to be powered off.
public struct DeviceCheckup: Sendable {
    /// The device.
    public var device: FenceDevice
    /// Whose power it is asked for: a wrong word for a node (`pcmk_host_map`) is only found out by that.
    public var nodes: [NodeName]
    /// Whether a fence depends on it, so that it does not wait for others and gives way to nobody.
    public var isUrgent: Bool
    /// How long each of the questions may take: one for logging in and, of agents that are programs, one for each node.
    public var timeout: Duration
    /// Whether the agent's `monitor` is left out, so that the power is known sooner.
    public var readsOnly: Bool = false

    /// How long a question may take if nothing else is said.
    public static let standardTimeout = Duration.seconds(20)

    /// States what is asked.
    public init(
        _ device: FenceDevice,
        nodes: [NodeName],
        isUrgent: Bool = false,
        timeout: Duration? = nil
    ) {
        self.device = device
        self.nodes = nodes
        self.isUrgent = isUrgent
        self.timeout = timeout ?? device.monitorTimeout?.duration ?? Self.standardTimeout
    }
}

/// A checkup under way, one question after the other.
final class DeviceCheckRun {
    private let checkup: DeviceCheckup
    private let queue: DeviceQueue
    private let identities: IdentityGuard
    private let completion: (Result<DeviceReport, FenceFailure>) -> Void
    private let began = Clock.monotonic()
    private var questions: ArraySlice<(FenceAction, NodeName?)>
    private var powers: [NodeName: PowerReading] = [:]
    private var isLoggedIn = false

    init(
        _ checkup: DeviceCheckup,
        _ queue: DeviceQueue,
        _ identities: IdentityGuard,
        _ completion: @escaping (Result<DeviceReport, FenceFailure>) -> Void
    ) {
        self.checkup = checkup
        self.queue = queue
        self.identities = identities
        self.completion = completion
        let readings = checkup.nodes.sorted().map { (FenceAction.status, NodeName?.some($0)) }
        questions =
            switch (NativeAgent(rawValue: checkup.device.agent), checkup.nodes.min()) {
            case _ where checkup.readsOnly: readings[...]
            // It logs in with the right to switch, and reads the power, in one.
            case (.ipmi, .some): readings[...]
            // A service with several systems has to be told which one it is about.
            case (.redfish, let first?): [(.monitor, first)] + readings
            default: [(.monitor, nil)] + readings
            }
    }

    /// Asks the next question; the queue keeps this alive until it is answered.
    func next() {
        guard let (action, node) = questions.popFirst() else { return finish() }
        queue.ask(
            action,
            node: node,
            device: checkup.device,
            checkup.isUrgent ? .fence : .check,
            // A fence or a power reading cannot use a late answer.
            within: checkup.isUrgent || checkup.readsOnly
                ? .deadline(Clock.monotonic() + checkup.timeout) : .timeout(checkup.timeout)
        ) { self.take($0, of: node) }
    }

    /// Reads the system UUID, unless a fence is waiting.
    private func identify(_ node: NodeName) {
        if checkup.isUrgent || checkup.readsOnly { return next() }
        let time: Duration = checkup.timeout
        if identities.refresh(checkup.device, for: node, .check, within: time, completion: next) == nil { next() }
    }

    private func finish() {
        var report: DeviceReport = DeviceReport(took: Clock.monotonic() - began, powers: powers)
        for node in powers.keys {
            if identities.verdict(on: checkup.device, for: node) == .matches { report.identified.insert(node) }
            guard let reason: String = identities.objection(to: checkup.device, for: node) else { continue }
            if checkup.device.targets.count == 1 { return completion(.failure(FenceFailure(reason, .lasting))) }
            report.powers[node] = .unknown(reason)
        }
        completion(.success(report))
    }

    private func take(_ answer: FenceAnswer, of node: NodeName?) {
        switch (answer, node) {
        case (.done, _):
            isLoggedIn = true
            next()
        case (.on, let node?), (.off, let node?):
            isLoggedIn = true
            powers[node] = answer == .on ? .on : .off
            identify(node)
        case (.failed(let reason), let node?) where isLoggedIn,
            (.hopeless(let reason, .lasting), let node?) where isLoggedIn:
            // The device is in order; it is about this node.
            powers[node] = .unknown(reason)
            next()
        case (.failed(let reason), _): completion(.failure(FenceFailure(reason)))
        case (.hopeless(let reason, let kind), _): completion(.failure(FenceFailure(reason, kind)))
        case (.provenOff, _), (.listed, _), (.on, nil), (.off, nil):
            completion(.failure(FenceFailure("the agent's result does not match the requested action")))
        }
    }
}
