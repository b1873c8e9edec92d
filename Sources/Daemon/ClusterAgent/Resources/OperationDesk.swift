import ClusterModel
import LinuxIO
import Logging
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import ResourceRunner
import Supervision

/// The core thread's way to the runner: operations go to its thread, addresses are dropped without it.
final class OperationDesk {
    let runner: ResourceRunner
    let startChecker: StartChecker
    private var dropper: AddressDropper
    private let log: Logger
    /// Nil where the kernel cannot hold the lease of virtual IPs.
    private let keeper: AddressKeeper?
    /// What an operator should know of this machine for as long as the agent runs.
    private let notices: [String]
    private(set) var table: AddressTable = AddressTable()
    /// Whether an address with the rule `silence` answers.
    private var usesOvertime: Bool = false
    /// The configuration whose virtual IPs the runner has.
    private var followed: (version: ConfigurationVersion, floating: Set<IPAddress>)?

    /// OCF agents that move the address in their parameter `ip` or `ipv6addr` between nodes.
    private static let addressAgents: Set<String> = ["IPaddr", "IPaddr2", "IPv6addr"]

    init(
        settings: RunnerSettings,
        realtimePriority: Int32?,
        inbox: Mailbox<AgentNews>,
        log: Logger
    ) throws(SystemError) {
        self.log = log
        (keeper, notices) = Self.openKeeper(realtimePriority, inbox)
        for notice in notices { log.warning("\(notice)") }
        runner = try ResourceRunner(settings: settings, keeper: keeper) { event in
            switch event {
            case .ended(let end):
                inbox.put(.operationEnded(end.resource, operation: end.operation, end.outcome, exitCode: end.exitCode))
                if let remark = Self.remark(end) { inbox.put(.remark(remark)) }
            case .processExited(let resource, let startedBy, let reason):
                inbox.put(.input(.processExited(resource, startedBy: startedBy, reason: reason)))
            case .network(let event): inbox.put(.network(event))
            case .warning(let text): inbox.put(.warning(text))
            }
        }
        dropper = try AddressDropper()
        startChecker = try StartChecker(settings: settings)
    }

    /// Without nf_tables virtual IPs work all the same; what they lose is named in every status.
    private static func openKeeper(
        _ realtimePriority: Int32?,
        _ inbox: Mailbox<AgentNews>
    ) -> (keeper: AddressKeeper?, notices: [String]) {
        do throws(SystemError) {
            let keeper = try AddressKeeper(realtimePriority: realtimePriority) { inbox.put(.remark($0)) }
            return (keeper, [])
        } catch {
            let notice =
                "the kernel does not enforce the lease of virtual IPs (\(error)): if this node hangs, only "
                + "haven-guard removes them"
            return (nil, [notice])
        }
    }

    /// Whether the kernel silences virtual IPs when the lease ends, so that they can stay configured.
    var canRetainAddresses: Bool { keeper != nil }

    /// What an earlier agent of this boot has left, given its guard's list, which a new container has lost.
    func inherited(guarded: Set<IPAddress>) -> InheritedAddresses {
        let left: Set<IPAddress> = keeper?.formerAddresses.intersection(presentAddresses) ?? []
        return InheritedAddresses(managed: guarded.union(left), answering: keeper?.inherited ?? [:])
    }

    var presentAddresses: Set<IPAddress> { dropper.present() ?? [] }

    /// Applies a table to the runner and the kernel; returns whether the state of an address has changed.
    func apply(_ new: AddressTable) -> Bool {
        let former: AddressTable = exchange(&table, with: new)
        let hasChanged: Bool = new.states != former.states
        if hasChanged || new.rules != former.rules {
            usesOvertime = new.answering.contains { new.rules[$0] == .silence }
        }
        // First, so that a start either sees the gate or is undone by a removal.
        if hasChanged { runner.gate.bar(new.addresses { !$0.permitsStart }) }
        do throws(SystemError) { try keeper?.apply(new) } catch {
            // Without its timer, an address would outlast a lease that the leader now relies on.
            log.error("the kernel did not take the new rules of the virtual IPs, so they are removed: \(error)")
            remove(new.managed.filter { new.rule(of: $0) != .fence })
        }
        // A routing daemon would keep announcing a silent address on `lo`.
        remove(new.suspended(since: former), onlyFromLoopback: true)
        if new.isContended != former.isContended { runner.keepAnnouncing(new.isContended) }
        return hasChanged
    }

    /// Whether the table has addresses in overtime that the kernel has silenced, because the guard has not run either.
    var hasOvertimeEnded: Bool {
        let now: Instant = Clock.monotonic()
        return usesOvertime && now >= table.timerEnd ?? .zero && now < table.overtimeEnd
            && keeper?.hasOvertimeEnded == true
    }

    /// Until when the guard has to cover a pause.
    var overtimeEnd: Instant { usesOvertime ? min(table.overtimeEnd, keeper?.latestOvertimeEnd ?? .zero) : .zero }

    /// Removes the expired addresses, and reports those of them and of the foreign ones that are on no interface.
    func checkInterfaces() -> NodeInput? {
        let awaited: Set<IPAddress> = table.addresses { $0 == .foreign || $0 == .expired }
        remove(table.addresses { $0 == .expired })
        guard !awaited.isEmpty, let present: Set<IPAddress> = dropper.present(), !awaited.isSubset(of: present)
        else { return nil }
        return .addressesMissing(awaited.subtracting(present))
    }

    /// Passes the configured virtual IPs to the runner.
    func follow(_ state: ClusterState) {
        var floating: Set<IPAddress> = table.managed
        if let followed, followed == (state.version, floating) { return }
        var virtual: [ResourceName: VirtualIP] = [:]
        for resource in state.configuration.resources {
            switch resource.kind {
            case .virtualIP(let address): virtual[resource.name] = address
            case .ocf(let agent) where Self.addressAgents.contains(agent.type):
                floating.formUnion(["ip", "ipv6addr"].compactMap { agent.parameters[$0].flatMap { IPAddress($0) } })
            case .ocf, .process, .systemd: break
            }
        }
        if runner.follow(virtual, floating: floating) { followed = (state.version, table.managed) }
    }

    /// What an operator should know.
    var warnings: [String] {
        let trouble = keeper?.trouble.map { "the kernel is not renewing the lease of virtual IPs on this node: \($0)" }
        return notices + [trouble].compactMap(\.self)
    }

    private func remove(_ addresses: Set<IPAddress>, onlyFromLoopback: Bool = false) {
        guard !addresses.isEmpty else { return }
        for failure in dropper.remove(addresses, onlyFromLoopback: onlyFromLoopback) {
            log.error("a virtual IP could not be removed: \(failure)")
        }
    }

    /// Ends the runner.
    ///
    /// - Parameter hasLeft: Whether nothing of this node's is left that the kernel must keep silent.
    func shutDown(hasLeft: Bool) {
        runner.shutDown()
        guard hasLeft else { return }
        do throws(SystemError) { try keeper?.end() } catch {
            log.error("\(error); remove them with: nft delete table inet haven, nft delete table arp haven")
        }
    }

    /// What is worth a line in the log: starts and stops, and what failed.
    private static func remark(_ end: OperationEnd) -> String? {
        let took = "\(end.took.milliseconds) ms"
        switch (end.kind, end.outcome) {
        case _ where end.leavesRunning: return "\(end.resource) is left as it is, outside cluster control"
        case (.reload, .failed(let reason)), (.reload, .timedOutWithReason(let reason)):
            return "restarting \(end.resource): \(reason)"
        case (.start, .succeeded), (.stop, .succeeded), (.kill, .succeeded), (.reload, .succeeded):
            return "\(end.resource): \(end.kind.rawValue) done in \(took)"
        case (_, .failed(let reason)), (_, .timedOutWithReason(let reason)):
            return "\(end.resource): \(end.kind.rawValue) failed after \(took): \(reason)"
        case (_, .obstructed(let reason)): return "\(end.resource): \(end.kind.rawValue) is blocked: \(reason)"
        case (_, .timedOut): return "\(end.resource): \(end.kind.rawValue) timed out (\(took))"
        default: return nil
        }
    }
}
