import ClusterModel
import Consensus
import Primitives
import ReplicatedState

/// What an agent has cost its host and its networks.
struct AgentLoad: Sendable {
    var messages: Int = 0
    var wakeUps: Int = 0
    var probes: Int = 0
    var bmcRequests: Int = 0
}

extension ClusterSimulator {
    private static let idleSeconds: Int = 3

    /// L8: a healthy cluster sends no probes or BMC requests, and little more than its heartbeats.
    public mutating func expectIdleRates() throws(SimulationFailure) {
        for host in hosts { host.load = AgentLoad() }
        try run(for: .seconds(Self.idleSeconds))
        let interval: Duration = ConsensusTiming(state.configuration.properties.profile).heartbeatInterval
        // On a fast clock, and with one round a second for reports and instructions.
        let rounds: Int = Int(Duration.seconds(Self.idleSeconds) / interval * 1.1) + Self.idleSeconds + 1
        let peers: Int = members.count - 1
        let monitors: Int = state.configuration.units.count
        for host in hosts where host.isMember {
            let load: AgentLoad = host.load
            // A heartbeat and an acknowledgement for each peer; a timer for each peer, the round and the lease.
            let isIdle: Bool = load.messages <= rounds * peers * 2 && load.wakeUps <= rounds * (peers + 2) + monitors
            guard !isIdle || load.probes > 0 || load.bmcRequests > 0 else { continue }
            throw failure("L8: \(host.id) is not idle in \(Self.idleSeconds) s without a fault: \(load)")
        }
    }
}
