internal import ClusterModel
internal import FenceProtocol
internal import LinuxIO
internal import OCF
internal import Primitives
internal import Supervision

/// Carries orders out on the runner's thread: one `FenceSequence` each, its effects executed here.
final class FenceWorker {
    /// What other threads ask for.
    enum Message: Sendable {
        case fence(FenceOrder)
        case withdraw(UInt64)
        case abort(UInt64)
        case identities(NodeIdentities)
        case check(DeviceCheckup, @Sendable (Result<DeviceReport, FenceFailure>) -> Void)
        case hosts(HostRequest, @Sendable (FenceHosts) -> Void)
        case describe(String, @Sendable (Result<AgentMetadata, FenceFailure>) -> Void)
        case list(@Sendable ([String]) -> Void)
        case shutDown
    }

    private let loop: EventLoop
    private let agents: FenceAgents
    private let queue: DeviceQueue
    private let identityGuard: IdentityGuard
    private let sink: @Sendable (FenceEvent) -> Void
    private var orders: [UInt64: Execution] = [:]

    /// An order under way.
    private struct Execution {
        let order: FenceOrder
        /// Those of all levels, as the sequence counts them.
        let devices: [FenceDevice]
        let began: Instant
        var sequence: FenceSequence
        /// The latest request to a device.
        var request: (action: FenceAction, cancel: Cancel)?
    }

    /// How many orders are carried out at a time: more than there are nodes in a cluster.
    private static let mostOrders = 256

    init(loop: EventLoop, agents: FenceAgents, sink: @escaping @Sendable (FenceEvent) -> Void) {
        self.loop = loop
        self.agents = agents
        queue = DeviceQueue(agents: agents, loop: loop)
        identityGuard = IdentityGuard(queue: queue)
        self.sink = sink
    }

    func receive(_ message: Message) {
        switch message {
        case .fence(let order): begin(order)
        case .withdraw(let order):
            advance(order, .withdrawn)
            // The readings that verify an "off" go on.
            if let request = orders[order]?.request, request.action == .off { request.cancel(.withdraw) }
        case .abort(let order):
            orders[order]?.request?.cancel(.abort)
            advance(order, .aborted)
        case .identities(let identities): identityGuard.identities = identities
        case .check(let checkup, let completion): DeviceCheckRun(checkup, queue, identityGuard, completion).next()
        case .hosts(let request, let completion):
            HostQueryRun.start(request, agents: agents, queue: queue, completion: completion)
        case .describe(let agent, let completion): agents.describe(agent: agent) { completion($0) }
        case .list(let completion): completion(agents.names())
        case .shutDown: loop.stop()
        }
    }

    private func begin(_ order: FenceOrder) {
        guard orders.count < Self.mostOrders, orders[order.id] == nil else {
            return sink(
                .ended(
                    order: order.id,
                    .failed("too many concurrent fencing actions, or an action with this ID is still running")
                )
            )
        }
        // What an earlier fence still does about it would keep the device busy, and switch the node on at the wrong moment.
        for (id, other) in orders where other.order.node == order.node {
            if let request = other.request, request.action == .on { request.cancel(.withdraw) }
            advance(id, .superseded)
        }
        let began = Clock.monotonic()
        let levels = order.plan.levels.indices.map { level in
            FenceSequence.Level(
                order.plan.levels[level].map(\.name),
                powersOn: order.plan.powersOn(after: level)
            )
        }
        let sequence = FenceSequence(levels: levels, timeout: order.timeout, delay: Self.delay(of: order.plan))
        let devices = Array(order.plan.levels.joined())
        orders[order.id] = Execution(order: order, devices: devices, began: began, sequence: sequence)
        advance(order.id, order.isOff ? .beginPoweringOn : .begin)
    }

    /// How long a fence waits before it begins: what the plan says and, of the devices that are tried first, the one that
    /// waits longest.
    static func delay(of plan: FencingPlan) -> Duration {
        guard let delay = plan.delay else { return .zero }
        let drawn = (plan.levels.first ?? []).map { device in
            let least = device.delay?.count ?? 0
            return Int64.random(in: least...max(least, device.longestDelay?.count ?? 0))
        }
        return delay + .milliseconds(drawn.max() ?? 0)
    }

    private func advance(_ id: UInt64, _ input: FenceSequence.Input) {
        guard var execution = orders[id] else { return }
        var effects: [FenceSequence.Effect] = []
        execution.sequence.receive(input, now: Clock.monotonic(), into: &effects)
        orders[id] = execution
        if let deadline = execution.sequence.nextDeadline {
            loop.schedule(at: deadline) { [weak self] in self?.advance(id, .timePassed) }
        }
        for effect in effects { execute(effect, of: execution) }
    }

    private func execute(_ effect: FenceSequence.Effect, of execution: Execution) {
        let order = execution.order
        switch effect {
        case .run(let index, let action, let deadline):
            let device: FenceDevice = execution.devices[index]
            let urgency: DeviceTurns.Urgency = action == .on ? .powerOn : .fence
            let answered: (FenceAnswer) -> Void = { [weak self] in self?.advance(order.id, .answered($0)) }
            let time: DeviceQueue.TimeLimit = .deadline(deadline)
            let cancel: Cancel =
                action == .off
                ? identityGuard.powerOff(order.node, by: device, deadline: deadline, completion: answered)
                : queue.ask(action, node: order.node, device: device, urgency, within: time, completion: answered)
            orders[order.id]?.request = (action, cancel)
        case .verified(let level):
            let took = Clock.monotonic() - execution.began
            let names = order.plan.levels[level].map(\.name)
            let staysOff = !order.plan.powersOn(after: level)
            let offAfter: Instant = execution.sequence.offAfter ?? execution.began
            let delays: Duration = .milliseconds(order.plan.levels[level].compactMap(\.agentDelay).reduce(0, +))
            let result: FenceResult = .verified(
                devices: names,
                took: took,
                staysOff: staysOff,
                offAfter: offAfter,
                timeToOff: max(.zero, execution.sequence.timeToOff - delays)
            )
            sink(.ended(order: order.id, result))
        case .failed(let reason): sink(.ended(order: order.id, .failed(reason)))
        case .poweredOn(let failure): sink(.poweredOn(order: order.id, failure: failure))
        case .ended: orders[order.id] = nil
        }
    }
}
