import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// Completes the reboot of a fenced node if the node that fenced it dies between power-off and power-on.
struct PowerOnWatch: Sendable {
    private struct Reboot: Sendable {
        /// The incarnation that was fenced.
        let incarnation: Incarnation
        /// The node that should send the power-on, and its incarnation if this node had a session with it.
        let fencer: NodeID
        let fencerIncarnation: Incarnation?
        let devices: [FenceDevice]
        let expiry: Instant
    }

    private let own: NodeID
    private var reboots: [NodeID: Reboot] = [:]

    init(own: NodeID) { self.own = own }

    var isEmpty: Bool { reboots.isEmpty }

    /// Watches the reboot that follows a fence by another node; `fences` is from before the change.
    mutating func willApply(
        _ change: Change,
        fences: [NodeID: FenceRecord],
        peers: PeerRegistry,
        now: Instant,
        plan planOf: (NodeID, FenceRecord) -> FencingPlan
    ) {
        guard case .fenceEnded(let node, let incarnation, failure: nil, let means?) = change, means.node != own,
            let record: FenceRecord = fences[node], record.incarnation == incarnation, record.outcome != .verified
        else { return }
        let plan: FencingPlan = planOf(node, record)
        guard let level: Int = plan.levels.firstIndex(where: { $0.map(\.name) == means.devices }),
            plan.powersOn(after: level)
        else { return }
        reboots[node] = Reboot(
            incarnation: means.through ?? incarnation,
            fencer: means.node,
            fencerIncarnation: peers.session(of: means.node)?.incarnation,
            devices: plan.levels[level],
            expiry: now + CoreTimes.powerOnTimeout
        )
    }

    /// Drops the reboots that are over.
    ///
    /// The leader also takes over those whose fencer is lost or has restarted.
    mutating func poll(
        fences: [NodeID: FenceRecord],
        peers: PeerRegistry,
        isLeading: Bool,
        now: Instant,
        into effects: inout [NodeEffect],
        isLost: (NodeID) -> Bool
    ) {
        func hasRestarted(_ node: NodeID, since incarnation: Incarnation?) -> Bool {
            guard let incarnation, let session: PeerRegistry.Session = peers.session(of: node) else { return false }
            return session.incarnation > incarnation
        }
        for (node, reboot) in reboots.sorted(by: { $0.key < $1.key }) {
            let record: FenceRecord? = fences[node]
            let isSuperseded: Bool = record?.incarnation != reboot.incarnation || record?.outcome != .verified
            let isBack: Bool = node == own || hasRestarted(node, since: reboot.incarnation)
            if now >= reboot.expiry || isSuperseded || isBack {
                reboots[node] = nil
            } else if isLeading, hasRestarted(reboot.fencer, since: reboot.fencerIncarnation) || isLost(reboot.fencer) {
                reboots[node] = nil
                effects.append(.powerOn(node: node, reboot.devices))
            }
        }
    }
}
