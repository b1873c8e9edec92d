import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Where the resources of a node would go without it.
///
/// A resource may have no other node by configuration: it is pinned, or it is a role that every instance has. That is
/// no obstacle to a failover test. It is told from a resource that is only stranded now (by failures, bans or standby)
/// by placing everything a second time in a cluster whose other nodes are as fit as this one.
struct FailoverOutlook {
    /// The resources that have to move, with their new node; nil for one that is stranded.
    private(set) var moves: [(resource: ResourceName, to: NodeID?)] = []

    /// `input` describes the cluster with `node` unavailable.
    init(_ input: PlacementInput, node: NodeID, recorded: RecordedAttributes) {
        let actual: [ResourceName: NodeID] = input.finalPlaces
        let ideal: [ResourceName: NodeID] = Self.idealized(input, like: node, recorded).finalPlaces
        let configuration: ClusterConfiguration = input.configuration
        for name in input.current.filter({ $0.value.node == node }).keys.sorted() {
            let copy: ResourceCopy? = configuration.resource(named: name)?.copy
            if copy?.node != nil { continue }
            guard let copy, copy.isPromotion else {
                if actual[name] != nil || ideal[name] != nil { moves.append((name, actual[name])) }
                continue
            }
            // The promoted roles of a clone are interchangeable, so a plan may number them differently.
            let roles: [ResourceName] = UnitName.promotions(of: copy.resource, copy.promoted)
            let holders: [NodeID] = roles.compactMap { input.current[$0]?.node }
            let planned: [NodeID] = roles.compactMap { actual[$0] }
            let target: NodeID? = planned.first { !holders.contains($0) }
            if target != nil || planned.count < roles.count(where: { ideal[$0] != nil }) {
                moves.append((name, target))
            }
        }
    }

    /// The same configuration without failures, bans or standby, and with the attributes that agents set on `node`.
    private static func idealized(
        _ input: PlacementInput,
        like node: NodeID,
        _ recorded: RecordedAttributes
    ) -> PlacementInput {
        var ideal: PlacementInput = PlacementInput(configuration: input.configuration, nodes: [:])
        (ideal.current, ideal.attributes, ideal.dates) = (input.current, input.attributes, input.dates)
        var scores: [NodeID: Score] = [:]
        for (index, other) in input.configuration.nodes.enumerated() {
            guard other.id != node, other.role.runsResources else {
                ideal.nodes[other.id] = input.nodes[other.id]
                continue
            }
            ideal.nodes[other.id] = .available
            ideal.configuration.nodes[index].standby = false
            ideal.configuration.nodes[index].maintenance = false
            scores[other.id] = Score(1)
            for name in (recorded.transient[other.id] ?? [:]).keys { ideal.attributes[other.id]?[name] = nil }
            ideal.attributes[other.id, default: [:]].merge(recorded.transient[node] ?? [:]) { $1 }
        }
        ideal.promotionScores = input.promotionScores.mapValues { _ in scores }
        return ideal
    }
}
