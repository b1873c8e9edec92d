/// What the tour does to the cluster, in this order.
public enum StepName: String, CaseIterable, Codable, Sendable {
    /// The active node is put into standby, and back, under POST requests.
    case standby
    /// The process that runs on one node is killed.
    case processDeath = "process-death"
    /// The active node loses the carrier of its service port; its heartbeats go on.
    case carrierLoss = "carrier-loss"
    /// All nodes lose that carrier for a while.
    case switchReboot = "switch-reboot"
    /// The leader, which runs nothing but clone instances, loses its power.
    case idleLeaderLoss = "idle-leader-loss"
    /// A node that has nothing but servers loses its power, while they are in use.
    case serverLoss = "server-loss"
    /// The active node's proxy is killed and cannot start again.
    ///
    /// The next step restarts that node, which clears its warning about proxy restarts and its back-off.
    case proxyLoss = "proxy-loss"
    /// The active node, which is also the leader, loses its power.
    case powerOff = "power-off"
    /// That node comes back.
    case `return`
    /// The active node's cables are pulled.
    case linkDown = "link-down"
    /// The active node's agent and proxy are stopped where they are, as if their machine hung.
    case hang
    /// The active node, and then an idle one, is cut off for less than the fence grace.
    case blip

    /// What is told when it begins.
    var title: String {
        switch self {
        case .standby: "planned standby of the active node, under 20 POST requests per second"
        case .processDeath: "the process resource is killed"
        case .carrierLoss: "the active node loses carrier on its service port"
        case .switchReboot: "the service switch reboots"
        case .idleLeaderLoss: "power-off of an idle leader"
        case .serverLoss: "power-off of a node that runs only backend servers"
        case .proxyLoss: "the proxy of the active node is killed and cannot start again"
        case .powerOff: "power-off of the active node, which is also the leader"
        case .return: "return of the node"
        case .linkDown: "the links of the active node are disconnected"
        case .hang: "the agent and proxy of the active node hang"
        case .blip: "the active node, then an idle node, is cut off for 3 s"
        }
    }
}
