import ClusterModel
import LinuxIO
import Logging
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
    /// Every address that was ordered here since the agent started, so that one whose resource is deleted meanwhile is
    /// dropped with the rest; as many as a configuration may hold resources.
    private(set) var ordered: Set<IPAddress> = []
    /// Whether this agent has had a lease.
    private(set) var hasHadLease: Bool = false
    private var inherited: InheritedAddresses = InheritedAddresses([])
    var unclaimed: UnclaimedAddresses = UnclaimedAddresses()
    /// The configuration whose virtual IPs the runner has.
    private var followed: ConfigurationVersion?

    /// OCF agents that move the address in their parameter `ip` or `ipv6addr` between nodes.
    private static let addressAgents: Set<String> = ["IPaddr", "IPaddr2", "IPv6addr"]
    /// The most addresses that are remembered beyond the configuration's.
    private static let mostOrdered = 4096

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
                inbox.put(.processExited(resource, startedBy: startedBy, reason: reason))
            case .rival(let resource, let address, let hardwareAddress):
                inbox.put(.warning("\(resource): another host (\(hardwareAddress)) answers for \(address)"))
            case .network(let event): inbox.put(.network(event))
            case .warning(let text): inbox.put(.warning(text))
            }
        }
        dropper = try AddressDropper(for: runner)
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

    /// The node's lease now ends then; nil: there is none.
    func renewLease(until end: Instant?) {
        hasHadLease = hasHadLease || end != nil
        keeper?.renew(until: end)
    }

    /// The addresses that an earlier agent has left answering.
    var answeringAddresses: [IPAddress: AddressRule] { keeper?.inherited ?? [:] }

    /// The virtual IPs of an earlier agent of this boot that are still on an interface.
    var leftAddresses: Set<IPAddress> { keeper?.formerAddresses.intersection(presentAddresses) ?? [] }

    func setRules(_ rules: [IPAddress: AddressRule]) {
        do throws(SystemError) { try keeper?.setRules(rules) } catch {
            // Without its timer, an address would outlast a lease that the leader now relies on.
            log.error("the kernel did not take the new rules of the virtual IPs, so they are removed: \(error)")
            let failures: [SystemError] = dropper.remove(
                ordered.union(answeringAddresses.keys).filter { rules[$0] != .fence }
            )
            report(failures)
        }
    }

    func silence(_ addresses: Set<IPAddress>) { for address in addresses { keeper?.silence(address) } }

    func serveClaims(until end: Instant) { keeper?.renew(until: end) }

    /// These are the virtual IPs of the cluster, as far as the log has been replayed.
    func manage(_ configuration: ClusterConfiguration) { keeper?.manage(claimed(of: configuration)) }

    /// The virtual IPs that answer on this node only under its lease.
    func claimed(of configuration: ClusterConfiguration) -> Set<IPAddress> {
        let configured: Set<IPAddress> = configuration.virtualAddresses
        unclaimed.follow(configured, own: ordered.union(inherited.remaining)) { dropper.present() }
        return configured.union(inherited.remaining).subtracting(unclaimed.all)
    }

    var presentAddresses: Set<IPAddress> { dropper.present() }

    /// An earlier agent of this boot may have left these addresses on the interfaces.
    func inherit(_ addresses: Set<IPAddress>) { inherited = InheritedAddresses(addresses) }

    /// Takes the state once the log has been replayed.
    ///
    /// - Returns: Whether no address of an earlier agent is left that the configuration does not have.
    func follow(_ state: ClusterState) -> Bool {
        defer { manage(state.configuration) }
        guard followed != state.version else { return true }
        let configured: Set<IPAddress> = state.configuration.virtualAddresses
        // Before the kernel is told: it stops silencing what is not configured.
        let isPruned: Bool = inherited.prune(configured: configured, started: ordered) { obsolete in
            let failures: [SystemError] = dropper.remove(obsolete)
            return report(failures)
        }
        var virtual: [ResourceName: VirtualIP] = [:]
        var floating: Set<IPAddress> = ordered.union(inherited.remaining)
        for resource in state.configuration.resources {
            switch resource.kind {
            case .virtualIP(let address): virtual[resource.name] = address
            case .ocf(let agent) where Self.addressAgents.contains(agent.type):
                floating.formUnion(["ip", "ipv6addr"].compactMap { agent.parameters[$0].flatMap { IPAddress($0) } })
            case .ocf, .process, .systemd: break
            }
        }
        if runner.follow(virtual, floating: floating), isPruned { followed = state.version }
        return isPruned
    }

    /// Lets the kernel forget the virtual IPs that only an earlier agent knew.
    func forgetInherited() { keeper?.forgetInherited() }

    /// What an operator should know.
    var warnings: [String] {
        let trouble = keeper?.trouble.map { "the kernel is not renewing the lease of virtual IPs on this node: \($0)" }
        return notices + [trouble].compactMap(\.self)
    }

    /// Records the address that a start or stop claims or abandons.
    func note(_ operation: Operation) {
        guard case .virtualIP(let virtual) = operation.resource.kind else { return }
        guard !operation.leavesRunning else {
            ordered.remove(virtual.address)
            inherited.abandon(virtual.address)
            return unclaimed.abandon(virtual.address)
        }
        guard operation.kind == .start else { return unclaimed.claim(virtual.address) }
        unclaimed.claim(virtual.address, after: operation.id)
        if ordered.count < Self.mostOrdered { ordered.insert(virtual.address) }
    }

    func run(_ operation: Operation) { runner.run(operation) }

    func cancel(_ operation: UInt64) { runner.cancel(operation) }

    /// Tells the neighbours again who has the addresses.
    func announceAgain() { runner.announceAgain() }

    /// Repeats that until told otherwise, and looks for others who answer for them.
    func keepAnnouncing(_ keeps: Bool) { runner.keepAnnouncing(keeps) }

    /// Silences every other virtual IP and leaves it configured, except on `lo`, where it would keep attracting routed traffic.
    func suspendVirtualIPs(except kept: Set<IPAddress> = []) {
        // In this order: a start that has passed the gate is released, and a later one is refused.
        dropper.cancelStarts()
        keeper?.releaseAll(except: kept)
        if !ordered.isEmpty { report(dropper.remove(ordered, onlyFromLoopback: true)) }
    }

    /// Takes every virtual IP from this node's interfaces, now.
    func dropAllVirtualIPs(of configuration: ClusterConfiguration) {
        suspendVirtualIPs()
        let addresses = ordered.union(claimed(of: configuration))
        if addresses.isEmpty { return }
        let failures: [SystemError] = dropper.drop(addresses)
        report(failures)
    }

    /// Logs failed removals; returns whether there were none.
    @discardableResult
    private func report(_ failures: [SystemError]) -> Bool {
        for failure in failures { log.error("a virtual IP could not be removed: \(failure)") }
        return failures.isEmpty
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
