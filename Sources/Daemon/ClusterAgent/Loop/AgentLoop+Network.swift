import ClusterModel
import LinuxIO
import Logging
import NodeCore
import Primitives
import ReplicatedState
import ResourceRunner

/// Connects the runner's view of the network with the core and the peers.
extension AgentLoop {
    /// Takes an event of the runner.
    func handle(_ event: NetworkEvent) {
        switch event {
        case .obstacles(let obstacles): feed(.obstacles(obstacles))
        case .check(let resource): feed(.check(resource))
        case .ownAddresses(let addresses): feed(.addresses(addresses))
        case .connections(let buckets): sendToPeers(buckets.map { .connections($0) })
        case .conflict(let conflict):
            if operations.conflicts.note(conflict, now: Clock.monotonic()) {
                log.warning("\(AddressConflicts.warning(conflict))")
            }
            sendToPeers([.conflict(conflict)])
        case .warning(let text): log.warning("\(text)")
        }
    }

    /// Takes a message of a peer.
    func handle(_ message: NetworkMessage, from peer: NodeID) {
        switch message {
        case .connections(let bucket): operations.runner.learn(bucket, from: peer)
        case .conflict(let conflict): _ = operations.conflicts.note(conflict, now: Clock.monotonic())
        }
    }

    /// The warnings about other hosts that answer for virtual IPs.
    var conflictWarnings: [String] {
        operations.conflicts.warnings(configured: core.state.configuration.virtualAddresses, now: Clock.monotonic())
    }

    /// Passes the configuration's virtual IPs on, and forgets an earlier agent's once that is safe.
    func followVirtualIPs() {
        guard hasCaughtUp else { return operations.manage(core.state.configuration) }
        guard operations.follow(core.state), operations.hasHadLease else { return }
        operations.forgetInherited()
        guarding.forgetInherited()
    }

    private func sendToPeers(_ messages: [NetworkMessage]) {
        let now: Instant = Clock.monotonic()
        for node in core.state.configuration.nodes.map(\.id)
        where node != core.id && (core.level(with: node) ?? 0) >= NetworkMessage.level && core.isHeard(node) {
            for message in messages { links.send(.network(message), to: node, now: now) }
        }
    }
}
