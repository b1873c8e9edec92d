import AdminAPI
import AdminIO
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import RequestCore

extension VersionReader {
    /// Reads this node's state, and describes changes and their authors as the timeline does.
    init(_ core: NodeCore) {
        let own: NodeName = core.nodeName(core.id)
        self.init(
            state: core.state,
            hasLeader: core.consensus.leader != nil || core.isLastOfPair,
            summary: { ConfigurationChanges(from: $0, to: $1).text },
            userName: { LocalEvents.userName($0.uid, isLocal: $0.node == own) }
        )
    }
}
