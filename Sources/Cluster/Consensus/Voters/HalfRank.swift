/// The order in which the halves of an even split fence; each finds its own rank without asking the other.
public enum HalfRank: Int, CaseIterable, Sendable {
    case leads
    /// The other half had the leader when it was last heard.
    case facesLeader
    case hasLowestNode
    case last
}
