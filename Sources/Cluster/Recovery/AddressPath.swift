import ClusterModel
import Placement
import Primitives

/// The resources that the move of a virtual IP waits for; their operations do not queue behind others.
struct AddressPath: Sendable {
    /// The virtual IPs, and what starts before them.
    private(set) var starts: Set<ResourceName> = []
    /// Those, and what stops before them.
    private(set) var stops: Set<ResourceName> = []

    init() {}

    init(_ configuration: ClusterConfiguration, graph: ColocationGraph?, sequence: StartSequence?, node: NodeID) {
        guard let graph else { return }
        let addresses: [ResourceName] = configuration.addressUnits.map(\.name)
        starts = Precedence.reached(from: addresses) { unit in
            graph.mandatoryPrimaries(of: unit, on: node) { _ in true }
                + (sequence?.orders(before: unit).flatMap(\.firsts) ?? [])
        }
        stops = Precedence.reached(from: Array(starts)) { unit in
            graph.mandatoryFollowers(of: unit, on: node) + (sequence?.orders(after: unit).map(\.then) ?? [])
        }
    }
}
