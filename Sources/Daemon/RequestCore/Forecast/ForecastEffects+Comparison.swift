import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives
import ReplicatedState
import RuleLanguage

/// The effects that follow from the two configurations alone.
extension ForecastEffects {
    /// The secrets that both configurations have with different values.
    static func changedSecrets(from old: ClusterConfiguration, to new: ClusterConfiguration) -> [ChangedSecret] {
        SecretInventory(old).changes(to: SecretInventory(new)).map { ChangedSecret(owner: $0.owner, name: $0.name) }
    }

    /// The nodes that can be fenced now and could not afterwards.
    static func fencingLosses(from before: ClusterState, to after: ClusterState) -> [FencingLoss] {
        guard before.configuration.properties.stonithEnabled else { return [] }
        let properties: ClusterProperties = after.configuration.properties
        return after.configuration.nodes.filter { !before.lacksFencing($0.id) }.compactMap { node in
            guard properties.stonithEnabled else {
                return FencingLoss(node: node.name, reason: "stonith-enabled=false")
            }
            // A watchdog is armed again after its settings change.
            let keepsWatchdog: Bool = properties.selfFence == .watchdog && before.watchdogs?[node.id] != nil
            guard after.lacksFencing(node.id), !keepsWatchdog else { return nil }
            let unasked: FenceDevice? = after.configuration.fenceDevices.first { device in
                device.isAskedForHosts && device.disabled == nil && device.mayFence(node.name)
                    && after.fenceHosts?[device.name] == nil
            }
            if let unasked {
                return FencingLoss(node: node.name, reason: "not until \(unasked.name) has been asked and has named it")
            }
            return FencingLoss(node: node.name, reason: "it would have no enabled fence device and no watchdog")
        }
    }
}
