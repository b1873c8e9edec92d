import Consensus
import Primitives
import ReplicatedState

extension NodeCore {
    /// Whether `state` is still the snapshot that this node started from, because no leader has confirmed its log.
    public var awaitsLogReplay: Bool {
        consensus.leader == nil && appliedIndex == consensus.snapshotIndex && consensus.lastIndex > appliedIndex
            && !claims.usesStoredState
    }

    /// A copy for display whose state includes the stored log, the last entries of which may be uncommitted.
    ///
    /// It decodes the whole log, so the agent must not call it on its core thread.
    public func previewingStoredLog() -> NodeCore {
        guard awaitsLogReplay else { return self }
        var copy: NodeCore = self
        for index in (appliedIndex + 1)...consensus.lastIndex {
            guard case .command(let bytes)? = copy.consensus.entryInLog(at: index)?.payload else { continue }
            guard let command: Command = codec.decodeCommand(bytes) else { break }
            _ = copy.state.apply(command)
        }
        return copy
    }
}
