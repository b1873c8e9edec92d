import ClusterModel
import Primitives
import ReplicatedState

/// Selects the clones whose actions the leader runs in phases: demote, stop, start, promote.
///
/// Notifications need the phases. So do several promoted instances, which join each other: a Galera node that is being
/// promoted would wait until its timeout for a peer that was demoted meanwhile.
enum ClonePhases {
    static func apply(to instance: ResourceCopy) -> Bool { instance.notify || instance.promoted ?? 0 > 1 }

    /// Below the protocol level of permits, nodes report the instances of only those clones that have notifications.
    static func apply(to clone: ResourceClone?, level: UInt8) -> Bool {
        clone?.notify == true || clone?.promoted ?? 0 > 1 && level >= CopyReport.permitLevel
    }

    /// The resources with phases, and whether their agents are notified.
    static func resources(in state: ClusterState) -> [ResourceName: Bool] {
        var result: [ResourceName: Bool] = [:]
        for clone in state.configuration.clones ?? []
        where clone.promoted ?? 0 > 1 && state.protocolLevel >= CopyReport.permitLevel {
            for name in state.configuration.copiedResources(of: clone) { result[name] = false }
        }
        for name in state.configuration.notifiedResources { result[name] = true }
        return result
    }
}
