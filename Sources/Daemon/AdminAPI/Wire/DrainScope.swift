public import Primitives

/// What an operator's `--now` applies to.
public enum DrainScope: Hashable, Codable, Sendable {
    /// Everything on these nodes.
    case nodes([NodeName])
    /// These resources, groups or clones.
    case resources([ResourceName])
    /// Everything.
    case cluster
}
