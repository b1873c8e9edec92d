import ClusterModel
import FenceRunner
import LinuxIO
import NodeCore
import Primitives
import Recovery
import Supervision
import Synchronization

/// The core thread's way to the fence runner.
final class FenceDesk: Sendable {
    private struct Order: Sendable {
        var node: NodeID
        var name: NodeName
        var incarnation: Incarnation
        /// Takes the failure or nil of a test's order, whose result the core must not get.
        var completion: (@Sendable (String?) -> Void)?
    }

    private struct Table: Sendable {
        var next: UInt64 = 1
        var orders: [UInt64: Order] = [:]
    }

    /// For questions of operators, which have nothing to do with orders.
    let runner: FenceRunner
    private let inbox: Mailbox<AgentNews>
    /// Shared with the runner's thread, which looks up whom an event is about.
    private let table: Locked<Table>

    init(searchPath: [String], memory: String, inbox: Mailbox<AgentNews>) throws(SystemError) {
        let table: Locked<Table> = Locked(Table())
        self.table = table
        self.inbox = inbox
        runner = try FenceRunner(searchPath: searchPath, memory: memory) { event in
            switch event {
            case .ended(let number, let result):
                guard let order = table.withLock({ $0.orders[number] }) else { return }
                if let completion = order.completion {
                    table.withLock { $0.orders[number] = nil }
                    return if case .failed(let reason) = result { completion(reason) } else { completion(nil) }
                }
                switch result {
                case .verified(let devices, let took, let staysOff, let offAfter, let timeToOff):
                    let names = devices.joined(separator: " and ")
                    let rest = staysOff ? ", and stays off" : ""
                    inbox.put(.remark("\(order.name) was powered off by \(names) in \(took.milliseconds) ms\(rest)"))
                    let verified: NodeInput = .fenceEnded(
                        node: order.node,
                        incarnation: order.incarnation,
                        failure: nil,
                        devices: devices,
                        offAfter: offAfter,
                        timeToOff: Milliseconds(timeToOff.milliseconds)
                    )
                    inbox.put(.input(verified))
                    // Nothing more is said of a node that stays off.
                    if staysOff { _ = table.withLock { $0.orders.removeValue(forKey: number) } }
                case .failed(let reason):
                    _ = table.withLock { $0.orders.removeValue(forKey: number) }
                    inbox.put(.input(.fenceEnded(node: order.node, incarnation: order.incarnation, failure: reason)))
                }
            case .poweredOn(let number, let failure):
                guard let order = table.withLock({ $0.orders.removeValue(forKey: number) }) else { return }
                order.completion?(failure)
                let text = failure.map { "could not be powered on again: \($0)" } ?? "was powered on again"
                inbox.put(.remark("\(order.name) \(text)"))
            }
        }
    }

    /// Powers a node off, verifies it and reports; the plan says whether it is powered on again.
    func fence(
        _ node: NodeID,
        named name: NodeName,
        incarnation: Incarnation,
        plan: FencingPlan,
        timeout: Duration
    ) {
        endTests(of: node)
        let number = open(Order(node: node, name: name, incarnation: incarnation))
        runner.fence(FenceOrder(id: number, node: name, plan: plan, timeout: timeout))
    }

    /// Powers a node on that devices have powered off.
    func powerOn(_ node: NodeID, named name: NodeName, by devices: [FenceDevice]) {
        // Nothing is sent that could be withdrawn.
        let number = open(Order(node: node, name: name, incarnation: .max))
        var order = FenceOrder(id: number, node: name, plan: FencingPlan(levels: [devices]), timeout: .zero)
        order.isOff = true
        runner.fence(order)
    }

    /// Switches a node off or on, and reports that to `completion` alone.
    func setPower(
        of node: NodeID,
        named name: NodeName,
        isOn: Bool,
        by devices: FencingPlan,
        timeout: Duration,
        completion: @escaping @Sendable (_ failure: String?) -> Void
    ) {
        let number: UInt64 = open(Order(node: node, name: name, incarnation: .max, completion: completion))
        var plan: FencingPlan = isOn ? FencingPlan(levels: [devices.devices]) : devices
        if !isOn { (plan.fencedNodes, plan.delay) = (.off, nil) }
        var order: FenceOrder = FenceOrder(id: number, node: name, plan: plan, timeout: isOn ? .zero : timeout)
        order.isOff = isOn
        runner.fence(order)
    }

    /// A test's order could otherwise switch the node off again after a fence has powered it on.
    private func endTests(of node: NodeID) {
        let tests: [UInt64: Order] = table.withLock { table in
            let tests: [UInt64: Order] = table.orders.filter { $1.node == node && $1.completion != nil }
            for number in tests.keys { table.orders[number] = nil }
            return tests
        }
        for (number, order) in tests {
            runner.abort(order: number)
            order.completion?(nil)
        }
    }

    private func open(_ order: Order) -> UInt64 {
        table.withLock { table in
            defer { table.next += 1 }
            table.orders[table.next] = order
            return table.next
        }
    }

    /// Sends no "off" any more to a node for this incarnation or an earlier one.
    func withdraw(_ node: NodeID, incarnation: Incarnation) {
        for number in orders(for: node, upTo: incarnation) { runner.withdraw(order: number) }
    }

    /// Ends the fences of this incarnation and earlier ones now.
    func abort(_ node: NodeID, incarnation: Incarnation) {
        for number in orders(for: node, upTo: incarnation) { runner.abort(order: number) }
    }

    private func orders(for node: NodeID, upTo incarnation: Incarnation) -> [UInt64] {
        table.withLock { table in
            table.orders.filter { $0.value.node == node && $0.value.incarnation <= incarnation }.keys.sorted()
        }
    }

    /// Logs in to every device of some nodes and reports once: whether each node can be powered off.
    ///
    /// A fence depends on it, so each device gets the fence's `timeout`.
    func check(number: UInt64, _ checks: [FenceCheck], timeout: Duration, name: (NodeID) -> NodeName) {
        let checks = checks.map { (node: name($0.node), plan: $0.plan) }
        var devices: [String: DeviceCheckup] = [:]
        for check in checks {
            for device in check.plan.devices {
                // Programs are slow, and nobody has time for more than the log-in now.
                let nodes = NativeAgent(rawValue: device.agent) == nil ? [] : [check.node]
                let before = devices[device.name]?.nodes ?? []
                devices[device.name] = DeviceCheckup(device, nodes: before + nodes, isUrgent: true, timeout: timeout)
            }
        }
        let round: CheckRound = CheckRound(checks) { [inbox] in
            inbox.put(.input(.fenceDevicesChecked(number: number, failure: $0)))
        }
        for (name, checkup) in devices { runner.check(checkup) { round.take(name, $0) } }
    }

    /// Asks one device and reports.
    func check(number: UInt64, _ checkup: DeviceCheckup) {
        let began: Instant = Clock.monotonic()
        runner.check(checkup) { [inbox] result in
            inbox.put(.input(.powerReadings(PowerReadings(checkup.device, result, began: began))))
            inbox.put(.deviceChecked(number: number, CheckResult(result)))
        }
    }

    /// Collects answers until every node has a working fencing level, or all devices have answered.
    private final class CheckRound: Sendable {
        private struct Answers {
            var passed: Set<String> = []
            var failures: [String: String] = [:]
            var isReported: Bool = false
        }

        private let targets: [(node: NodeName, plan: FencingPlan)]
        private let completion: @Sendable (_ failure: String?) -> Void
        private let answers: Mutex<Answers> = Mutex(Answers())

        init(_ targets: [(node: NodeName, plan: FencingPlan)], completion: @escaping @Sendable (String?) -> Void) {
            self.targets = targets
            self.completion = completion
        }

        func take(_ device: String, _ result: Result<DeviceReport, FenceFailure>) {
            answers.withLock { answers in
                guard !answers.isReported else { return }
                if case .failure(let failure) = result { answers.failures[device] = "\(failure)" }
                if case .success(let report) = result {
                    for case .unknown(let reason) in report.powers.values { answers.failures[device] = reason }
                }
                if answers.failures[device] == nil { answers.passed.insert(device) }
                let reason: String? = failure(given: answers)
                let count: Int = Set(targets.flatMap(\.plan.devices).map(\.name)).count
                answers.isReported = reason == nil || answers.passed.count + answers.failures.count == count
                if answers.isReported { completion(reason) }
            }
        }

        private func failure(given answers: Answers) -> String? {
            for (node, plan) in targets {
                if plan.levels.contains(where: { answers.passed.isSuperset(of: $0.map(\.name)) }) { continue }
                let reasons: [String] = plan.devices.compactMap { device in
                    answers.failures[device.name].map { "\(device.name): \($0)" }
                }
                return "the fence devices of \(node) do not respond: \(reasons.joined(separator: "; "))"
            }
            return nil
        }
    }

    func shutDown() { runner.shutDown() }
}
