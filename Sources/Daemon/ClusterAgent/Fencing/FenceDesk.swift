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
    }

    private struct Table {
        var next: UInt64 = 1
        var orders: [UInt64: Order] = [:]
    }

    /// For questions of operators, which have nothing to do with orders.
    let runner: FenceRunner
    private let inbox: Mailbox<AgentNews>
    private let table: SharedTable

    /// Shared with the runner's thread, which looks up whom an event is about.
    private final class SharedTable: Sendable {
        let content = Mutex(Table())
    }

    init(searchPath: [String], memory: String, inbox: Mailbox<AgentNews>) throws(SystemError) {
        let table = SharedTable()
        self.table = table
        self.inbox = inbox
        runner = try FenceRunner(searchPath: searchPath, memory: memory) { event in
            switch event {
            case .ended(let number, let result):
                guard let order = table.content.withLock({ $0.orders[number] }) else { return }
                switch result {
                case .verified(let devices, let took, let staysOff, let offAfter):
                    let names = devices.joined(separator: " and ")
                    let rest = staysOff ? ", and stays off" : ""
                    inbox.put(.remark("\(order.name) was powered off by \(names) in \(took.milliseconds) ms\(rest)"))
                    inbox.put(
                        .fenceEnded(order.node, order.incarnation, failure: nil, devices: devices, offAfter: offAfter)
                    )
                    // Nothing more is said of a node that stays off.
                    if staysOff { _ = table.content.withLock { $0.orders.removeValue(forKey: number) } }
                case .failed(let reason):
                    _ = table.content.withLock { $0.orders.removeValue(forKey: number) }
                    inbox.put(.fenceEnded(order.node, order.incarnation, failure: reason, devices: []))
                }
            case .poweredOn(let number, let failure):
                guard let order = table.content.withLock({ $0.orders.removeValue(forKey: number) }) else { return }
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

    private func open(_ order: Order) -> UInt64 {
        table.content.withLock { table in
            defer { table.next += 1 }
            table.orders[table.next] = order
            return table.next
        }
    }

    /// Sends no "off" any more to a node for this incarnation or an earlier one.
    func withdraw(_ node: NodeID, incarnation: Incarnation) {
        let numbers = table.content.withLock { table in
            table.orders.filter { $0.value.node == node && $0.value.incarnation <= incarnation }.keys.sorted()
        }
        for number in numbers { runner.withdraw(order: number) }
    }

    /// Logs in to every device of some nodes and reports once: whether each node can be powered off.
    func check(number: UInt64, _ checks: [FenceCheck], name: (NodeID) -> NodeName) {
        let checks = checks.map { (node: name($0.node), plan: $0.plan) }
        var devices: [String: DeviceCheckup] = [:]
        for check in checks {
            for device in check.plan.devices {
                // Programs are slow, and nobody has time for more than the log-in now.
                let nodes = NativeAgent(rawValue: device.agent) == nil ? [] : [check.node]
                let before = devices[device.name]?.nodes ?? []
                devices[device.name] = DeviceCheckup(device, nodes: before + nodes, isUrgent: true)
            }
        }
        let round = CheckRound(left: devices.count)
        for (name, checkup) in devices {
            runner.check(checkup) { [inbox] result in
                guard let failures = round.take(name, result) else { return }
                let silent = checks.first { check in
                    !check.plan.levels.contains { $0.allSatisfy { failures[$0.name] == nil } }
                }
                let reason = silent.map { check in
                    let reasons = check.plan.devices.compactMap { device in
                        failures[device.name].map { "\(device.name): \($0)" }
                    }
                    return "the fence devices of \(check.node) do not respond: \(reasons.joined(separator: "; "))"
                }
                inbox.put(.fenceDevicesChecked(number: number, failure: reason))
            }
        }
    }

    /// Asks one device and reports.
    func check(number: UInt64, _ checkup: DeviceCheckup) {
        runner.check(checkup) { [inbox] result in inbox.put(.deviceChecked(number: number, CheckResult(result))) }
    }

    /// Answers of several devices, for as long as some are missing.
    private final class CheckRound: Sendable {
        private struct Answers {
            var left: Int
            /// Of the devices that did not answer.
            var failures: [String: String] = [:]
        }

        private let answers: Mutex<Answers>

        init(left: Int) { answers = Mutex(Answers(left: left)) }

        /// What failed, once the last answer is there.
        func take(_ device: String, _ result: Result<DeviceReport, FenceFailure>) -> [String: String]? {
            answers.withLock { answers in
                if case .failure(let failure) = result { answers.failures[device] = "\(failure)" }
                if case .success(let report) = result {
                    for case .unknown(let reason) in report.powers.values { answers.failures[device] = reason }
                }
                answers.left -= 1
                return answers.left == 0 ? answers.failures : nil
            }
        }
    }

    func shutDown() { runner.shutDown() }
}
