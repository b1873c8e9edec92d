import ClusterModel
import ConfigurationSchema
import Primitives
import ReplicatedState

/// A cluster in which every resource is to be given to a node at once, as after a start of all machines.
///
/// The resources stand in groups of four and, as far as there may be such constraints, in large sets that must run together.
struct AssignedCluster {
    let nodes: Int
    let resources: Int

    /// The state before, and the entry of the log.
    var situation: (state: ClusterState, command: Command) {
        let machines = (1...nodes).map { Node(id: NodeID(UInt8($0)), name: "n\($0)", addresses: []) }
        var configuration = ClusterConfiguration(name: "large", nodes: machines)
        let names = (0..<resources).map { "r\($0)" }
        configuration.resources = names.map { Resource(name: $0, kind: .process(ProcessSpecification(command: []))) }
        let services = stride(from: 0, to: resources, by: 4).map { Array(names[$0..<min($0 + 4, resources)]) }
        configuration.groups = services.enumerated().map { ResourceGroup(name: "g\($0)", resources: $1) }
        let size = ConfigurationLimits.resourcesInSets
        let sets = stride(from: 0, to: resources, by: size).prefix(ConfigurationLimits.setConstraints)
        configuration.colocationSets = sets.map { first in
            ColocationSet(id: "c\(first)", sets: [ResourceSet(Array(names[first..<min(first + size, resources)]))])
        }
        configuration.orderSets = configuration.colocationSets?.map { OrderSet(id: "o\($0.id)", sets: $0.sets) }
        var state = ClusterState(configuration: configuration)
        for node in machines {
            _ = state.apply(Command(change: .announce(node: node.id, incarnation: 1), proposedAt: 0))
        }
        let batch = names.enumerated().map { index, name in
            NewAssignment(resource: name, node: machines[index / size % nodes].id, incarnation: 1)
        }
        return (state, Command(change: .assign(batch), proposedAt: 0))
    }
}
