import ClusterModel
import OCF
import Placement
import Primitives
import ReplicatedState

/// The resources that would start on a node before another one, and may bring what that one needs.
struct EarlierResources {
    private let configuration: ClusterConfiguration
    private let graph: ColocationGraph
    private let sequence: StartSequence?

    init(_ configuration: ClusterConfiguration) {
        (self.configuration, graph, sequence) = (
            configuration, ColocationGraph(configuration), StartSequence(configuration)
        )
    }

    /// Those that do not run on the node yet.
    func awaited(by name: ResourceName, on node: NodeID, running: Set<ResourceName>) -> [Resource] {
        let earlier: Set<ResourceName> = Precedence.reached(from: [name]) { unit in
            let ordered: [ResourceName] = sequence?.orders(before: unit).flatMap(\.firsts) ?? []
            return graph.mandatoryPrimaries(of: unit, on: node) { _ in true }
                + ordered.filter { graph.groups.areColocated($0, unit) }
        }
        return earlier.subtracting(running).subtracting([name]).sorted().compactMap(configuration.resource(named:))
    }
}

extension StartLack {
    /// Whether the start would fail even after those resources have started.
    func isCertain(awaiting earlier: [Resource]) -> Bool {
        switch source {
        case .none: !earlier.contains { $0.paths.contains { text.contains($0) } }
        case .storage: earlier.allSatisfy(\.isAddress)
        case .anyResource: earlier.isEmpty
        case .unknown: false
        }
    }
}

extension Resource {
    /// The paths that it makes appear, as the agents `Filesystem` and `symlink` name them.
    fileprivate var paths: [String] {
        guard case .ocf(let agent) = kind else { return [] }
        return ["directory", "link"].compactMap { agent.parameters[$0] }.filter { $0.count > 1 }
    }
}
