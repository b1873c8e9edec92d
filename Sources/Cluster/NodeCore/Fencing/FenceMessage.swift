public import ClusterModel
public import Primitives
public import ReplicatedState

/// The messages by which a leader uses a fence device through another node, the delegate.
public enum FenceMessage: Hashable, Codable, Sendable {
    /// From the leader, repeated until the task has ended.
    case request(FenceTask)
    /// The delegate's answer to each request.
    case progress(FenceTask.ID, FenceTask.Progress)
    /// From the leader: read the power state of a node in its grace. `token` only identifies the query.
    case readPower(NodeID, token: Int64)
    /// The answer to `readPower`; `isOff` is nil if the state could not be read.
    case powerRead(NodeID, token: Int64, isOff: Bool?)
    /// To the leader: the nodes of a device from which it gets no list.
    case hosts(device: String, version: ConfigurationVersion, FenceHosts)
    /// To the leader: a reading that the log lacks; sent only once the cluster has `LiveReading.protocolLevel`.
    case reading(LiveReading)

    /// The lowest protocol level of a session in which it can be sent.
    public static let protocolLevel: UInt8 = 5
}

/// One delegated attempt; the delegate takes the devices and their secrets from its own state.
public struct FenceTask: Hashable, Codable, Sendable {
    /// Unique, because a term has one leader.
    public struct ID: Hashable, Codable, Sendable {
        let term: Term
        let number: UInt64
    }

    /// How far the delegate is.
    public enum Progress: Hashable, Codable, Sendable {
        /// It has accepted the task.
        case running
        /// These devices have verified that the node is off, up to that incarnation.
        case verified(devices: [String], through: Incarnation, timeToOff: Milliseconds? = nil)
        /// Nothing is proven.
        case failed(String)
    }

    enum Action: Hashable, Codable, Sendable {
        /// `hasWaited` means that the grace has covered the delays of the devices.
        case off(staysOff: Bool, hasWaited: Bool)
        case on(devices: [String])
    }

    let id: ID
    let node: NodeID
    let incarnation: Incarnation
    let action: Action
    /// A restarted delegate has forgotten the task, and must not run it again.
    let delegateIncarnation: Incarnation
    /// The log entry that the delegate must have applied, so that an older record cannot justify the task.
    let after: LogIndex
    var isWithdrawn: Bool = false
}
