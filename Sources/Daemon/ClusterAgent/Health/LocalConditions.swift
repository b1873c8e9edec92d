import ClusterModel
import Netlink
import NodeCore
import Primitives
import ReplicatedState

/// Corrects the results of the proxy and the node checks for stalled workers and firewall reloads.
struct LocalConditions {
    private static let interval: Duration = .milliseconds(250)
    /// The protocol level from which a stall is part of a node's readiness.
    private static let stallLevel: UInt8 = 5

    private(set) var workers: WorkerWatch = WorkerWatch()
    /// For `NodeReadiness.isStalled`.
    private(set) var isStalled: Bool?
    private(set) var reload: FirewallReload = FirewallReload()
    private let firewall: FirewallProbe = FirewallProbe()
    private var nextSample: Instant = .zero

    mutating func read(
        _ proxy: ProxySupervisor,
        _ nodeChecks: NodeCheckService,
        core: NodeCore,
        now: Instant
    ) -> (ProxyCondition, [String: NodeCheckState]) {
        if now >= nextSample {
            nextSample = now + Self.interval
            workers.sample(now: now)
            isStalled = workers.isImpaired && core.state.protocolLevel >= Self.stallLevel ? true : nil
            // Without nf_tables, each query would wait for the kernel's attempt to load it.
            let isReloading: Bool = core.retainsAddresses && firewall.isReloading()
            let time: Duration = isReloading ? FirewallReload.recoveryTime(core.state.configuration) : .zero
            reload.observe(isReloading: isReloading, recoveryTime: time, now: now)
        }
        var condition: ProxyCondition =
            workers.isStalled(proxy.activity) ? .down("haven-proxy is not supervised") : proxy.condition(now: now)
        var checks: [String: NodeCheckState] = nodeChecks.states
        reload.excuse(&condition, &checks, now: now)
        return (condition, checks)
    }
}
