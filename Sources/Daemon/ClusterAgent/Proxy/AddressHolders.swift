import ClusterModel
import Primitives
import ReplicatedState

/// Which virtual IPs are assigned to one node, and which to others.
struct AddressHolders {
    /// The node's addresses, each with its newest epoch.
    private(set) var epochs: [IPAddress: Epoch] = [:]
    /// The node's cloned addresses; they have no epoch, because no holder's stick entries outrank another's.
    private(set) var shared: Set<IPAddress> = []
    /// The addresses of other nodes, which this one has therefore stopped.
    private(set) var elsewhere: Set<IPAddress> = []

    init(_ state: ClusterState, seenFrom node: NodeID, claimed: Set<ResourceName> = []) {
        for resource in state.configuration.addressUnits {
            guard case .virtualIP(let virtual) = resource.kind else { continue }
            let assignment: Assignment? = state.assignments[resource.name]
            if resource.copy != nil, assignment?.node == node {
                shared.insert(virtual.address)
            } else if assignment?.node == node || claimed.contains(resource.name) {
                epochs[virtual.address] = max(epochs[virtual.address] ?? 0, assignment?.epoch ?? 0)
            } else if assignment != nil {
                elsewhere.insert(virtual.address)
            }
        }
        elsewhere.subtract(shared)
    }
}
