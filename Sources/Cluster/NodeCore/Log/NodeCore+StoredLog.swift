import ClusterModel
public import Consensus
import Primitives
public import ReplicatedState

extension NodeCore {
    /// Whether `state` is still the snapshot that this node started from, because no leader has confirmed its log.
    public var awaitsLogReplay: Bool {
        consensus.leader == nil && appliedIndex == consensus.snapshotIndex && consensus.lastIndex > appliedIndex
            && !claims.usesStoredState
    }

    /// How many entries `holdsUndecidedEdit` decodes; a leader appends few after it has lost its quorum.
    private static let undecidedTail: LogIndex = 32

    /// Whether the log ends with a change of the configuration that this node has not applied.
    public var holdsUndecidedEdit: Bool {
        var log: ConsensusCore = consensus
        let count: LogIndex = min(log.lastIndex - min(appliedIndex, log.lastIndex), Self.undecidedTail)
        return (0..<count).contains { offset in
            guard case .command(let bytes)? = log.entryInLog(at: consensus.lastIndex - offset)?.payload else {
                return false
            }
            switch codec.decodeCommand(bytes)?.change {
            case .configure, .amend, .storeCertificate, .removeCertificate, nil: return true
            default: return false
            }
        }
    }

    /// The state to save when this node yields to another branch; nil if that branch has all its operator changes.
    public func stateDiscarded(for winner: BranchMark) -> ClusterState? {
        let last: ClusterState = previewingStoredLog().state
        // The winner's count may include changes that a shrunken voter set never saw.
        let hasShrunk: Bool = consensus.voters == [id] || consensus.voters.count < last.configuration.voters.count
        let shared: UInt64 = hasShrunk ? 0 : consensus.branch.changesShared(with: winner)
        return last.operatorChanges ?? 0 > shared ? last : nil
    }

    /// Has consensus count the operator changes of the whole stored log, before a branch begins or meets another.
    ///
    /// The snapshot may lack some, and a branch that seems unchanged loses to one that is changed. The node has no
    /// lease and no claim yet, so the time that this takes costs no service.
    mutating func countStoredChanges(now: Instant, into effects: inout [NodeEffect]) {
        guard awaitsLogReplay, !exchange(&hasCountedStoredChanges, with: true) else { return }
        let status: Input = ConsensusSettings.ownStatus(of: previewingStoredLog().state, digest: codec.digest(state))
        step(status, now: now, into: &effects)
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
