/// The programs of Pacemaker that OCF agents call, in the forms in which those of resource-agents call them.
///
/// `haven` is one of them where it is called by its name: havend puts a directory with such names first into the PATH of
/// agents.
public enum AgentTool: String, CaseIterable, Sendable {
    /// Attributes of nodes and options of the cluster.
    case attribute = "crm_attribute"
    /// How much the calling resource wants to be promoted on a node.
    case master = "crm_master"
    /// Attributes of nodes that last until the machine starts again.
    case updater = "attrd_updater"
    /// The nodes.
    case node = "crm_node"
    /// Where a resource runs.
    case resource = "crm_resource"
    /// The whole status.
    case monitor = "crm_mon"
    /// Attributes of nodes by XPath, which is how RabbitMQ's agent finds the other copies.
    case administration = "cibadmin"
    /// Nothing but a version: it tells agents that `crm_node -n` knows the node's name.
    case daemon = "pacemakerd"
}
