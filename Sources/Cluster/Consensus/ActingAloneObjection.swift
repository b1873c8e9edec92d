public import Primitives

/// Why a node cannot go on alone.
public enum ActingAloneObjection: Hashable, Sendable {
    /// A quorum answers.
    case quorate
    /// This node leads, although no quorum answers it.
    case led(NodeID)
    /// A node of another branch is heard: one of the two gives way.
    case meeting
    /// The node has lost its disk, or cannot write to it.
    case unfit
    /// No other voter is listed: the node leads by itself in a moment, and another branch would only begin again what it
    /// has.
    case alone
    /// This voter is silent, and not confirmed dead.
    case unconfirmed(NodeID)
    /// This voter is said to be dead and is heard.
    case heard(NodeID)
    /// This voter is heard and has more of the log.
    case knowsMore(NodeID)
}
