import AdminAPI
import Primitives

extension StatusView {
    /// The node on which the command was typed; `answeredBy` is usually the leader.
    var localNode: NodeName { agent?.node ?? answeredBy }
}
