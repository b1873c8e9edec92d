public import ClusterModel
public import FenceProtocol
public import Primitives

/// A node to be powered off, or only on again.
public struct FenceOrder: Sendable {
    /// Named by the caller; events carry it.
    public var id: UInt64
    /// The node.
    public var node: NodeName
    /// By what it is powered off, and what becomes of it.
    public var plan: FencingPlan
    /// How long all attempts may take together, from the end of the plan's delay on.
    public var timeout: Duration
    /// Whether the node is off already, by the devices of the plan's first level, and only has to be powered on again.
    public var isOff = false

    /// States an order to power a node off.
    public init(id: UInt64, node: NodeName, plan: FencingPlan, timeout: Duration) {
        self.id = id
        self.node = node
        self.plan = plan
        self.timeout = timeout
    }
}

/// What became of an order; for each order to power off exactly one `ended`; and after a verified one that powers on, and for
/// each order that only does so, one `poweredOn`.
public enum FenceEvent: Hashable, Sendable {
    /// The order's attempts are over.
    case ended(order: UInt64, FenceResult)
    /// The node was powered on again; or could not be, for this reason, which is for the operator only.
    case poweredOn(order: UInt64, failure: String?)
}

/// How a fence ended.
public enum FenceResult: Hashable, Sendable {
    /// The node is off: "off" was accepted, and two readings after it, at least a second apart, said off; it stays off, or
    /// a `poweredOn` follows. The last reading was requested at `offAfter` or later. `timeToOff` is the part of `took`
    /// that these devices needed to cut the power.
    case verified(devices: [String], took: Duration, staysOff: Bool, offAfter: Instant, timeToOff: Duration)
    /// Whether the node is off is not known; the reasons of all devices, without secrets.
    case failed(String)
}

/// What a device said of a node's power.
public enum PowerReading: Hashable, Sendable {
    /// On.
    case on
    /// Off.
    case off
    /// Not known, for this reason.
    case unknown(String)
}

/// What a device said when it was asked for real.
public struct DeviceReport: Hashable, Sendable {
    /// How long that took, with the wait for its turn.
    public var took: Duration
    /// The power of the nodes that were asked for.
    public var powers: [NodeName: PowerReading]
    /// The nodes whose DMI UUID the device reported.
    public var identified: Set<NodeName> = []
}

/// Why a fence agent or device is not usable; for the operator, without secrets.
public struct FenceFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// The sentence.
    public let reason: String
    /// Whether another try may help.
    public let kind: FailureKind

    /// States a reason.
    public init(_ reason: String, _ kind: FailureKind = .passing) {
        self.reason = reason
        self.kind = kind
    }

    /// The text form.
    public var description: String { reason }
}
