import ClusterModel
import NodeCore
public import Primitives
import ReplicatedState

extension ClusterSimulator {
    /// Lets a device check on one node read this power state for another, whatever the truth is.
    public mutating func checkDevices(of target: NodeID, on node: NodeID, readsOff: Bool) {
        guard let index: Int = self.index(of: node), let name: NodeName = state.configuration.node(target)?.name else {
            return
        }
        for device in state.fencingConfiguration.fencingPlan(for: name).devices {
            let began: Instant = hosts[index].clock.local(now)
            let readings: PowerReadings = PowerReadings(device: device, isOff: [name: readsOff], began: began)
            queue.insert(.tell(index, hosts[index].disk.incarnation, .powerReadings(readings)), at: now)
        }
    }
}
