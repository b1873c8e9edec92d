import ClusterModel
import LoadBalancerModel
import Placement
import Primitives
import ReplicatedState
import StandbyChecks

/// Finds the resources that would start on a node before another one, or with it, and may bring what that one needs.
struct StartJobs {
    private let configuration: ClusterConfiguration
    private let graph: ColocationGraph
    private let sequence: StartSequence?

    init(_ configuration: ClusterConfiguration) {
        (self.configuration, graph, sequence) = (
            configuration, ColocationGraph(configuration), StartSequence(configuration)
        )
    }

    /// The earlier resources that are not among `running`.
    func awaited(by name: ResourceName, on node: NodeID, running: Set<ResourceName>) -> [Resource] {
        let earlier: Set<ResourceName> = Precedence.reached(from: [name]) { unit in
            let ordered: [ResourceName] = sequence?.orders(before: unit).flatMap(\.firsts) ?? []
            return graph.mandatoryPrimaries(of: unit, on: node) { _ in true }
                + ordered.filter { graph.groups.areColocated($0, unit) }
        }
        return earlier.subtracting(running).subtracting([name]).sorted().compactMap(configuration.resource(named:))
    }

    /// `running` are the units that a standby has already; a holder passes none.
    func job(for resource: Resource, on node: NodeID, running: Set<ResourceName>) -> StartJob {
        let companions: [Resource] = configuration.resources.filter {
            $0.enabled && $0.name != resource.name && graph.groups.areColocated($0.name, resource.name)
        }
        let all: Provisions = Provisions(of: configuration.resources)
        var job: StartJob = StartJob(resource)
        job.earlier = Provisions(of: awaited(by: resource.name, on: node, running: running))
        job.nodes = configuration.nodes.map(\.name).sorted { $0.count > $1.count }
        job.neighbours = Provisions(of: companions)
        job.clusterPaths = all.mountPoints + all.links.keys.sorted()
        job.virtualAddresses = Set(configuration.resources.compactMap(\.heldAddress))
        job.residents = configuration.resources.filter { running.contains($0.name) && !$0.isAddress }
        guard let address: IPAddress = resource.virtualAddress else { return job }
        job.services = companions.filter { !$0.isAddress }
        job.ports = configuration.listeners.flatMap(\.binds).filter { $0.accepts(address) }.map(\.port)
        return job
    }
}
