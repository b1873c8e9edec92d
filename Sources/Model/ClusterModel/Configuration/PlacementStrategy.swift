/// Pacemaker's placement-strategy: whether nodes have room for a number of resources only, and how these are spread.
///
/// Nodes with a higher score always come first.
public enum PlacementStrategy: String, Hashable, Codable, Sendable, CaseIterable {
    /// Room does not count; the node with the fewest resources is taken.
    case `default`
    /// A node must have room; of those that have, the one with the fewest resources is taken.
    case utilization
    /// A node must have room; of those that have, the first one is taken, so that others stay free.
    case minimal
    /// A node must have room; of those that have, the one with the most is taken.
    case balanced
}
