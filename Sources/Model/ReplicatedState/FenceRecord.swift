public import Primitives

/// A fence of one incarnation of a node.
public struct FenceRecord: Hashable, Codable, Sendable {
    /// The incarnation that was to be powered off.
    public var incarnation: Incarnation
    /// How far it came.
    public var outcome: FenceOutcome
    /// Why it was ordered.
    public var reason: String
    /// When it was ordered and when it ended, in milliseconds since 1970 by the leader's wall clock.
    public var orderedAt: Int64
    /// See `orderedAt`; nil while it goes on.
    public var endedAt: Int64?
    /// The operator who ordered it, or who said that the node is off; nil: the cluster by itself.
    public var request: RequestOrigin?
    /// By what the node was powered off; nil while it was not, and where that was proven otherwise.
    public var means: FenceMeans?
    /// How many attempts failed; nil for none.
    public var failures: Int?

    /// Opens a record.
    public init(incarnation: Incarnation, reason: String, orderedAt: Int64) {
        self.incarnation = incarnation
        outcome = .ordered
        self.reason = reason
        self.orderedAt = orderedAt
        endedAt = nil
    }
}

/// How far a fence came.
public enum FenceOutcome: Hashable, Codable, Sendable {
    /// Ordered; the first "off" may have been sent.
    case ordered
    /// Powered off and verified: a fact for ever about that incarnation.
    case verified
    /// The newest attempt failed; the reason is for the operator, and it is tried again.
    case failed(String)
}

/// By what a node was powered off.
public struct FenceMeans: Hashable, Codable, Sendable {
    /// The node whose agent did it.
    public var node: NodeID
    /// The devices that verified it; ``watchdog`` stands for the node's own.
    public var devices: [String]
    /// A later incarnation that started during the fence and was powered off by it; nil for none.
    public var through: Incarnation?
    /// How long the devices took to cut the power, without delays and verification; nil below protocol level 6.
    public var timeToOff: Milliseconds?

    /// What stands in the place of a device where the node's own watchdog must have reset it.
    ///
    /// No device has that name: names hold no `=`.
    public static let watchdog = "self-fence=watchdog"

    /// States both.
    public init(node: NodeID, devices: [String]) {
        self.node = node
        self.devices = devices
    }
}

/// An earlier fence, kept for the operator and to notice loops.
public struct PastFence: Hashable, Codable, Sendable {
    /// The node.
    public var node: NodeID
    /// Its name then.
    public var name: NodeName
    /// What became of it.
    public var record: FenceRecord

    /// Keeps a record.
    public init(node: NodeID, name: NodeName, record: FenceRecord) {
        self.node = node
        self.name = name
        self.record = record
    }
}

/// A node that is powered off, boots, is lost and powered off again helps nobody: after a few times it stays off.
public enum FencingLoop {
    /// Within what time fences are counted, in milliseconds.
    public static let window: Int64 = 1_800_000
}
