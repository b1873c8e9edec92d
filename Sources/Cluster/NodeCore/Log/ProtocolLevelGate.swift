import ClusterModel
import Consensus
import LoadBalancerModel
import ReplicatedState

/// Lets two adjacent versions share a cluster (docs/guide/upgrades.md).
///
/// An entry goes into the log only when every node can read it, and a node that cannot read the log stops.
struct ProtocolLevelGate: Sendable {
    /// The highest protocol level that this node supports.
    let supported: UInt8
    /// Whether the node has stopped because the cluster's protocol level is above `supported`.
    private(set) var isTooOld: Bool = false
    /// The highest protocol level that the disk needs, uncommitted entries included: an older version that took part
    /// would have to stop when they commit.
    private let requiredByDisk: UInt8

    init(supported: UInt8, clusterLevel: UInt8, storedLog: [LogEntry], codec: CommandCodec) {
        self.supported = supported
        var required: UInt8 = max(clusterLevel, ProtocolLevel.first)
        for entry in storedLog {
            guard case .command(let bytes) = entry.payload, let command: Command = codec.decodeCommand(bytes) else {
                continue
            }
            required = max(required, command.change.levelToApply)
        }
        requiredByDisk = required
    }

    /// Whether the node may start with what is on its disk; stops it if not.
    mutating func admitStart(into effects: inout [NodeEffect]) -> Bool {
        if requiredByDisk > supported { stop(needing: requiredByDisk, into: &effects) }
        return requiredByDisk <= supported
    }

    /// Handles the cluster's protocol level as reported by a peer that has none in common with this node.
    ///
    /// A node with a leader trusts only its log. One without a leader might wait for the log forever.
    mutating func peerReported(clusterLevel: UInt8, hasLeader: Bool, into effects: inout [NodeEffect]) {
        if clusterLevel > supported, !hasLeader { stop(needing: clusterLevel, into: &effects) }
    }

    mutating func stop(needing level: UInt8, into effects: inout [NodeEffect]) {
        isTooOld = true
        effects.append(.mustStop(LevelOffer(speaking: supported).tooOld(for: level)))
    }

    /// The protocol level to raise the cluster to; nil if there is none.
    ///
    /// `peerLevels` has one element for each other node that reads the log: nil unless it is alive and in session.
    func raise(from clusterLevel: UInt8, peerLevels: [UInt8?]) -> UInt8? {
        let common: UInt8 = peerLevels.reduce(supported) { min($0, $1 ?? 0) }
        return common > clusterLevel ? common : nil
    }

    /// Why a change must not go into the log at the cluster's protocol level; nil if it may.
    ///
    /// `current` is the configuration that the change would replace.
    static func objection(to change: Change, current: ClusterConfiguration, clusterLevel: UInt8) -> String? {
        // This runs on the core thread, and checking every option of 10,000 servers takes tens of milliseconds.
        guard clusterLevel < ProtocolLevel.newest else { return nil }
        let needed: UInt8
        if case .configure(_, var configuration) = change {
            let admitted: [String: Listener] = Dictionary(current.listeners.map { ($0.name, $0) }) { first, _ in first }
            configuration.listeners.removeAll { admitted[$0.name] == $0 }
            // A new cluster has these from the start, and its identity keeps older versions out.
            if current.properties.heartbeatFallback != nil { configuration.properties.heartbeatFallback = nil }
            if current.properties.lastNodeServes != nil { configuration.properties.lastNodeServes = nil }
            needed = configuration.level
        } else {
            needed = change.level
        }
        guard needed > clusterLevel else { return nil }
        return
            "this requires protocol level \(needed), but the cluster is at protocol level "
            + "\(clusterLevel): upgrade every node first"
    }
}

extension Change {
    /// The protocol level that a node must support to apply this change.
    var levelToApply: UInt8 {
        if case .raiseLevel(let wanted) = self { return wanted }
        return level
    }
}
