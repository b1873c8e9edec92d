public import Primitives

/// Why a cluster whose voter set has shrunk does not come up yet.
public enum ColdStartWait: Hashable, Sendable {
    /// This node has booted, and these nodes may have continued without it.
    case others([NodeID])
    /// This node's majority is about to continue without these nodes.
    case bypass([NodeID])

    var nodes: [NodeID] {
        switch self {
        case .others(let nodes), .bypass(let nodes): nodes
        }
    }
}
