/// One event at a site, as its operator would describe it.
public enum SiteStep: Hashable, Sendable, CustomStringConvertible {
    /// A node, by what it does when the step begins.
    public enum Role: String, CaseIterable, Sendable {
        /// It has the database's primary, or else the virtual IP.
        case active
        /// Another one.
        case idle
    }

    /// A kind of switch port.
    public enum Port: String, CaseIterable, Sendable {
        case heartbeat
        case service
        case bmc
    }

    /// The nodes shut down in turn, the active one first; then those at these positions boot, and the rest are late.
    case shutdowns(boots: [Int])
    /// All nodes lose power at once; then those at these positions boot, counted from the active one.
    case powerCut(boots: [Int])
    /// The nodes that are off boot.
    case boot
    /// A node shuts down and stays off.
    case shutdown(Role)
    /// A node goes off without warning; its BMC still answers.
    case crash(Role)
    /// A node loses its mains, BMC included.
    case mainsLoss(Role)
    /// A node shuts down and boots.
    case reboot(Role)
    /// The switch restarts, and its ports return in this order.
    case switchRestart([Port])
    /// A firewall drops all heartbeats until the switch restarts or the site is repaired.
    case blockedHeartbeats
    /// The heartbeat and service ports of a node forward nothing, for as long.
    case deadPorts(Role)
    /// An agent does not run for some seconds.
    case pause(Role)
    /// A snapshot of every node is taken, while they run or after they have shut down in turn.
    case snapshot(isCold: Bool)
    /// A node returns to its snapshot.
    case revert(Role)
    /// A node crashes, and rejoins with an empty disk.
    case lostDisk(Role)
    /// A node is added.
    case addNode
    /// A node dies, and a new host takes its name.
    case replace(Role)
    /// A node is put in standby, until the next `unstandby` that has a quorum.
    case standby(Role)
    /// The standby ends.
    case unstandby
    /// A replica is stopped by hand in maintenance, which ends after the active node has shut down.
    case maintenance
    /// An operator changes the configuration on any node that the service network reaches.
    case edit
    /// A client writes, and the next step follows before the row is replicated.
    case write

    /// Every step for a site of that size.
    public static func all(nodes: Int) -> [SiteStep] {
        let subsets: [[Int]] = (1..<1 << nodes).map { bits in (0..<nodes).filter { bits >> $0 & 1 == 1 } }
        let orders: [[Port]] = Port.allCases.flatMap { first in
            let rest: [Port] = Port.allCases.filter { $0 != first }
            return [[first] + rest, [first] + rest.reversed()]
        }
        let ofOneNode: [SiteStep] = Role.allCases.flatMap {
            [.shutdown($0), .crash($0), .mainsLoss($0), .reboot($0), .deadPorts($0), .pause($0)]
                + [.revert($0), .lostDisk($0), .replace($0), .standby($0)]
        }
        let rest: [SiteStep] = [
            .boot, .blockedHeartbeats, .snapshot(isCold: false), .snapshot(isCold: true), .addNode, .edit, .write,
            .unstandby, .maintenance,
        ]
        return subsets.map(shutdowns) + subsets.map(powerCut) + orders.map(switchRestart) + ofOneNode + rest
    }

    /// Its name on the command line, such as `shutdowns:0+1`.
    public var description: String {
        switch self {
        case .shutdowns(let boots): "shutdowns:" + boots.map { "\($0)" }.joined(separator: "+")
        case .powerCut(let boots): "power-cut:" + boots.map { "\($0)" }.joined(separator: "+")
        case .boot: "boot"
        case .shutdown(let role): "shutdown:\(role.rawValue)"
        case .crash(let role): "crash:\(role.rawValue)"
        case .mainsLoss(let role): "mains-loss:\(role.rawValue)"
        case .reboot(let role): "reboot:\(role.rawValue)"
        case .switchRestart(let order): "switch:" + order.map(\.rawValue).joined(separator: "+")
        case .blockedHeartbeats: "blocked-heartbeats"
        case .deadPorts(let role): "dead-ports:\(role.rawValue)"
        case .pause(let role): "pause:\(role.rawValue)"
        case .snapshot(let isCold): "snapshot:\(isCold ? "cold" : "live")"
        case .revert(let role): "revert:\(role.rawValue)"
        case .lostDisk(let role): "lost-disk:\(role.rawValue)"
        case .addNode: "add-node"
        case .replace(let role): "replace:\(role.rawValue)"
        case .standby(let role): "standby:\(role.rawValue)"
        case .unstandby: "unstandby"
        case .maintenance: "maintenance"
        case .edit: "edit"
        case .write: "write"
        }
    }
}
