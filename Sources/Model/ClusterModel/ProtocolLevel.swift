/// What agents can say to each other and write into the log, counted in levels, so that a cluster can be upgraded node by
/// node (docs/guide/upgrades.md).
///
/// Whatever is added to peer messages, to log entries or to the replicated state belongs to a new level. Two nodes talk at
/// the newest level that both speak. What goes into the log waits until the cluster's own level, which is a part of
/// ``ClusterState``, says that every node can read it.
///
/// Level 1 is what there was when levels began.
///
/// Level 2 added the list `gaveWay` and the flag `lacksQuorum` to heartbeats, the entries ``Change/historyGaveWay(_:)``,
/// ``Change/watchdog(node:incarnation:_:)``, ``Change/attributes(_:_:)`` and ``Change/amend(expected:_:)``, the message by
/// which a node that was away learns who is part of the cluster by now (`PeerMessage.contacts`), groups, clones, what
/// failures lead to (``FailureResponse``), orders of operators that hold for a while (``StandingOrder``), and settings of
/// listeners and resources (`ClusterConfiguration.level`).
///
/// Level 3 added the entries ``Change/addresses(node:_:)``, ``Change/drain(resource:epoch:scope:)``,
/// ``Change/restart(resource:node:)`` and ``Change/adopt(node:incarnation:version:_:)``, the clearing of failures by a changed
/// definition, the fields of reports and sheets that `limited(to:)` removes, the list of connections for tickle ACKs, pools,
/// rules with their files and user lists, fence devices without a host list (``Change/fenceHosts(device:version:_:)``),
/// orders that override the stop order of a colocation, the kept versions of the configuration, and more settings.
///
/// Level 4 added `fence-grace` with the waits that derive from it, the entries ``Change/fenceCancelled(node:incarnation:reason:)``
/// and ``Change/policyAcknowledged(_:)``, `FenceMeans.through`, `NodeReport.diskDelay` and `NodeProgress.log`.
///
/// docs/internals/formats.md lists what later levels added.
public enum ProtocolLevel {
    /// The oldest level that this build speaks.
    public static let oldest: UInt8 = 1
    /// The newest level that this build speaks.
    public static let newest: UInt8 = 7
    /// The level of a cluster whose log says nothing of it.
    public static let first: UInt8 = 1
}

/// What one node says of levels in each handshake.
public struct LevelOffer: Hashable, Sendable {
    /// The oldest level that it speaks.
    public let oldest: UInt8
    /// The newest level that it speaks.
    public let newest: UInt8
    /// The level of its cluster, as far as it has applied the log; it talks with nobody who is below that.
    public let cluster: UInt8

    /// What a node says; nil for a range that is none.
    ///
    /// - Parameters:
    ///   - oldest: At least 1.
    ///   - newest: Not below `oldest`.
    ///   - cluster: At least 1; above `newest` only for a moment, as such a node ends.
    public init?(oldest: UInt8, newest: UInt8, cluster: UInt8) {
        guard oldest >= ProtocolLevel.first, oldest <= newest, cluster >= ProtocolLevel.first else { return nil }
        self.oldest = oldest
        self.newest = newest
        self.cluster = cluster
    }

    /// What this build says, or an older one.
    ///
    /// - Parameters:
    ///   - newest: The newest level that is spoken.
    ///   - cluster: The cluster's level.
    public init(speaking newest: UInt8 = ProtocolLevel.newest, cluster: UInt8 = ProtocolLevel.first) {
        self.newest = max(newest, ProtocolLevel.first)
        oldest = min(ProtocolLevel.oldest, self.newest)
        self.cluster = max(cluster, ProtocolLevel.first)
    }

    /// The level of a session of two nodes: the newest that both speak, unless the cluster of one of them is above it.
    ///
    /// Both come to the same, as nothing in it depends on who asks.
    public func common(with other: LevelOffer) -> UInt8? {
        let level = min(newest, other.newest)
        return level >= max(oldest, other.oldest, cluster, other.cluster) ? level : nil
    }

    /// The range in words: "level 1", "levels 1 to 2".
    public var range: String {
        oldest == newest ? "protocol level \(newest)" : "protocol levels \(oldest) to \(newest)"
    }
}

extension LevelOffer {
    /// What an operator must know where a peer and this node have no level in common.
    ///
    /// - Parameters:
    ///   - other: What the peer says.
    ///   - peer: What operators call the peer.
    /// - Returns: Both ranges, and the way out.
    public func objection(to other: LevelOffer, of peer: String) -> String {
        if other.cluster > newest {
            return "\(peer) is in a cluster at protocol level \(other.cluster), and \(tooOld(for: other.cluster))"
        }
        let ranges = "\(peer) supports \(other.range) and this node supports \(range)"
        if cluster > other.newest {
            return
                "\(ranges), but the cluster is at protocol level \(cluster): \(peer) cannot participate until "
                + "a newer version of Haven is installed there"
        }
        let place = other.newest < oldest ? "on \(peer)" : "on this node"
        return
            "\(ranges), so they are incompatible: install a newer version of Haven \(place), without skipping a version"
    }

    /// Why a node takes no part in a cluster of that level.
    public func tooOld(for cluster: UInt8) -> String {
        "this node supports at most protocol level \(newest), but the cluster is at protocol level \(cluster): "
            + "install the version of Haven that the other nodes run"
    }
}

/// Joining has no handshake: a machine says what it speaks with its token.
extension LevelOffer {
    /// What a machine says of itself when it asks to join: the oldest and the newest level that it speaks.
    public var joining: [UInt8] { [oldest, newest] }

    /// Why a machine cannot join whoever makes this offer; nil when it can.
    ///
    /// - Parameter payload: What it said of itself; a machine that says nothing is of the time before levels.
    /// - Returns: A sentence for its operator.
    public func objection(toJoiner payload: [UInt8]) -> String? {
        let said = payload.count == 2 ? payload : [ProtocolLevel.first, ProtocolLevel.first]
        guard let joiner = LevelOffer(oldest: said[0], newest: said[1], cluster: ProtocolLevel.first) else {
            return "the joining host offers no valid protocol level"
        }
        guard common(with: joiner) == nil else { return nil }
        let nodes = "the cluster is at protocol level \(cluster) and its nodes support \(range)"
        return "the joining host supports \(joiner.range), but \(nodes): install the version of Haven that they run"
    }
}
