import Lab
import LinuxIO
import Primitives
import Processes
import TestSupport
import Testing

/// Carries a plan of faults out on the hosts of a lab, and repairs everything at its end.
///
/// What cannot be done, because the host is off for instance, is left out: only the cluster is on trial. A kind of fault that
/// never took effect for this reason is made up for at the end, so that a run has had all of them.
final class FaultRunner {
    /// An operator's command; nobody waits for it.
    private struct Order {
        var command: ChildProcess
        /// Nil for what ends a fault.
        var kind: Fault.Kind?
    }

    private let cluster: TestCluster
    private let schedule: FaultSchedule
    /// The name and the command line of the Active/Passive process; nil where there is none.
    private let work: (resource: String, pattern: String)?
    private var orders: [Order] = []
    /// How often each kind of fault took effect.
    private(set) var counts: [Fault.Kind: Int] = [:]

    private static let agent = "havend --state"
    private static let others = ["haven-proxy --control", "haven-guard"]

    init(_ cluster: TestCluster, _ schedule: FaultSchedule, work: (resource: String, pattern: String)? = nil) {
        self.cluster = cluster
        self.schedule = schedule
        self.work = work
    }

    /// Does all of it; `meanwhile` is called often.
    func run(meanwhile: () throws -> Void) throws {
        let start = Clock.monotonic()
        for event in schedule.events {
            try pass(until: start + event.at, meanwhile)
            if event.isBegin { begin(event.fault) } else { end(event.fault) }
        }
        try repair()
        try makeUp(meanwhile)
    }

    /// What has happened, for the log of a test.
    var summary: String {
        counts.sorted { $0.key.rawValue < $1.key.rawValue }.map { "\($0.key) \($0.value)" }.joined(separator: ", ")
    }

    private func pass(until end: Instant, _ meanwhile: () throws -> Void) throws {
        while Clock.monotonic() < end {
            attendOrders()
            try meanwhile()
            letTimePass(min(end - Clock.monotonic(), .milliseconds(20)))
        }
    }

    /// Does what the plan had in it and could not be done in its time, each for as long as planned.
    private func makeUp(_ meanwhile: () throws -> Void) throws {
        for step in schedule.steps where counts[step.fault.kind] == nil {
            try cluster.wait("\(step.fault) takes effect", within: .seconds(60)) {
                try meanwhile()
                attendOrders()
                if counts[step.fault.kind] == nil, !orders.contains(where: { $0.kind == step.fault.kind }) {
                    begin(step.fault)
                }
                return counts[step.fault.kind] != nil
            }
            try pass(until: Clock.monotonic() + (step.end - step.begin), meanwhile)
            end(step.fault)
            try repair()
        }
    }

    private func begin(_ fault: Fault) {
        if takesEffect(fault) { count(fault.kind) }
    }

    private func count(_ kind: Fault.Kind) { counts[kind, default: 0] += 1 }

    /// Does it, and says whether there was anybody to whom it happened.
    ///
    /// What operators order is counted when it is done.
    private func takesEffect(_ fault: Fault) -> Bool {
        switch fault {
        case .kill(let host): return signal("KILL", Self.agent, host)
        case .freeze(let host, let all):
            let isDone = signal("STOP", Self.agent, host)
            if all { for other in Self.others { signal("STOP", other, host) } }
            return isDone
        case .freezeWork: return signalWork("STOP")
        case .cut(let host):
            return isOn(host) && (try? cluster.lab.setLink(of: host, up: false)) != nil
        case .oneWay(let from, let to): return isOn(from) && drop(from: from, at: to)
        case .partition(let groups):
            let isDone = (try? cluster.lab.partition(groups)) != nil
            return isDone && groups.allSatisfy { $0.contains(where: isOn) }
        case .powerOff(let host): return isOn(host) && (try? cluster.lab.power(.off, host)) != nil
        case .standby(let node): order(["node", "standby", node], besides: node, fault.kind)
        case .move(let node):
            if let work { order(["resource", "move", work.resource, node], besides: node, fault.kind) }
        }
        return false
    }

    private func end(_ fault: Fault) {
        switch fault {
        case .kill, .move: break
        case .freeze(let host, _):
            for program in [Self.agent] + Self.others { signal("CONT", program, host) }
        case .freezeWork: signalWork("CONT")
        case .cut(let host): try? cluster.lab.setLink(of: host, up: true)
        case .oneWay(let from, let to): undrop(from: from, at: to)
        case .partition: try? cluster.lab.heal()
        case .powerOff(let host): try? cluster.lab.power(.on, host)
        case .standby(let node): order(["node", "unstandby", node], besides: node, nil)
        }
    }

    /// Ends whatever may still be there, also what a fence and a boot made old.
    private func repair() throws {
        try cluster.lab.heal()
        for host in cluster.lab.hosts {
            if !host.isOn { try cluster.lab.power(.on, host.name) }
            try cluster.lab.setLink(of: host.name, up: true)
            for program in [Self.agent] + Self.others { signal("CONT", program, host.name) }
            // Only what is ours: other tables hold the leases of addresses.
            for from in cluster.lab.hosts { undrop(from: from.name, at: host.name) }
        }
        signalWork("CONT")
        let deadline = Clock.monotonic() + TestCluster.patience
        for order in orders { _ = try? order.command.wait(until: deadline) { $0.exit != nil } }
        attendOrders()
    }

    private func isOn(_ host: String) -> Bool { (try? cluster.lab.host(host).isOn) == true }

    @discardableResult
    private func signalWork(_ name: String) -> Bool {
        guard let work else { return false }
        return cluster.lab.hosts.map { signal(name, work.pattern, $0.name) }.contains(true)
    }

    /// Whether there was such a process.
    @discardableResult
    private func signal(_ name: String, _ pattern: String, _ host: String) -> Bool {
        (try? cluster.lab.host(host).run(["pkill", "-\(name)", "-f", pattern]))?.isSuccess == true
    }

    /// By a rule of the receiver's own, so that a power cycle takes it away, as it would a broken network card's.
    private func drop(from: String, at receiver: String) -> Bool {
        guard let addresses = addresses(of: from), let host = try? cluster.lab.host(receiver) else { return false }
        let rules = """
            table inet faults-\(from) {
              chain input {
                type filter hook input priority 0
                ip saddr { \(addresses) } drop
              }
            }

            """
        return (try? host.run(["nft", "-f", "-"], input: Array(rules.utf8)))?.isSuccess == true
    }

    private func undrop(from: String, at receiver: String) {
        _ = try? cluster.lab.host(receiver).run(["nft", "delete", "table", "inet", "faults-\(from)"])
    }

    private func addresses(of name: String) -> String? {
        guard let host = try? cluster.lab.host(name) else { return nil }
        return "\(host.address(on: .service)), \(host.address(on: .heartbeat))"
    }

    /// An operator's command on another host than the one that it is about.
    private func order(_ words: [String], besides node: String, _ kind: Fault.Kind?) {
        let places = cluster.lab.hosts.filter { $0.name != node && $0.isOn }
        guard let command = try? places.first?.start(["haven"] + words) else { return }
        orders.append(Order(command: command, kind: kind))
    }

    /// Counts what was done, and forgets what was answered.
    private func attendOrders() {
        for order in orders { order.command.progress() }
        for order in orders where order.command.exit == .exited(code: 0) { if let kind = order.kind { count(kind) } }
        orders.removeAll { $0.command.exit != nil }
    }
}
