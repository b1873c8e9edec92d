public import AdminAPI
import ClusterModel
import LoadBalancerModel
public import NodeCore
public import Primitives
import ReplicatedState

/// Failures that several handlers share.
extension AdminFailure {
    /// For a request that needs the scheduler.
    public static let safeMode: AdminFailure =
        AdminFailure(.refused, "the leader is in safe mode, so no placement is computed", remedy: "see haven status")

    /// The kernel gave no random bytes.
    public static let noRandomness: AdminFailure = AdminFailure(.failed, "cannot get random numbers from the kernel")
    /// A queue is full.
    public static let busy: AdminFailure = AdminFailure(.refused, "too many requests are in progress; try again")
    /// The request has expired, and may have taken effect.
    public static let timedOut: AdminFailure = AdminFailure(
        .timeout,
        "the request did not complete in time",
        remedy: "check its result with haven status"
    )
    static let outcomeUnknown: AdminFailure = AdminFailure(
        .timeout,
        "the request did not complete in time, so its outcome is unknown: it may still take effect",
        remedy: "check its result with haven status"
    )
    static let leaderLacksQuorum: AdminFailure = AdminFailure(
        .noQuorum,
        "there is no quorum, so nothing was changed",
        remedy: "haven quorum status shows which nodes are missing"
    )
    static let noLeader: AdminFailure = AdminFailure(
        .noQuorum,
        "there is no leader, so nothing can be decided",
        remedy: "haven quorum status shows which nodes are missing"
    )

    static func conflict(at version: ConfigurationVersion) -> AdminFailure {
        let text: String = "the configuration was changed concurrently (it is now at version \(version))"
        return AdminFailure(.conflict, text, remedy: "review it and repeat the command")
    }

    static func noNode(_ name: NodeName, _ core: NodeCore) -> AdminFailure {
        let names: String = core.state.configuration.nodes.map(\.name).joined(separator: ", ")
        return AdminFailure(.refused, "there is no node \"\(name)\"; nodes: \(names)")
    }

    /// For a name that no listener has.
    public static func noListener(_ name: String, _ core: NodeCore) -> AdminFailure {
        if core.state.configuration.node(core.id) == nil {
            let text: String = "this node has just started and does not have the configuration yet"
            return AdminFailure(.failed, text, remedy: "try again in a moment")
        }
        let names: String = core.state.configuration.listeners.map(\.name).joined(separator: ", ")
        return AdminFailure(.refused, "there is no listener \"\(name)\"; listeners: \(names)")
    }

    /// For a node name that is unknown or this node's own.
    public static func noOtherNode(_ name: NodeName, _ core: NodeCore) -> AdminFailure {
        let names: String = core.state.configuration.nodes.map(\.name).joined(separator: ", ")
        return AdminFailure(.refused, "\"\(name)\" is not another node of this cluster; nodes: \(names)")
    }
}
