/// Why the agent's loop ends.
enum AgentExit: Equatable {
    /// The node has left the cluster as requested.
    case left
    /// The agent must restart from what is on disk now, or on another branch.
    case restart(String)
    /// An operator must intervene.
    case fault(String)
}
