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

    /// The state after the whole stored log, the last entries of which may be uncommitted.
    ///
    /// After a start it decodes that log. The core thread may ask for it only when a branch begins, meets another or ends.
    var storedState: ClusterState {
        guard hasUnappliedStoredEntries else { return state }
        var (log, last): (ConsensusCore, ClusterState) = (consensus, state)
        for index in (appliedIndex + 1)...consensus.lastIndex {
            guard case .command(let bytes)? = log.entryInLog(at: index)?.payload else { continue }
            guard let command: Command = codec.decodeCommand(bytes) else { break }
            _ = last.apply(command)
        }
        return last
    }

    /// A peer's commit index may have let this node apply a part of them.
    private var hasUnappliedStoredEntries: Bool {
        consensus.leader == nil && applier.isWithinStoredLog && consensus.lastIndex > appliedIndex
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
        let last: ClusterState = storedState
        // The winner's count may include changes that a shrunken voter set never saw.
        let hasShrunk: Bool = consensus.voters == [id] || consensus.voters.count < last.configuration.voters.count
        let shared: UInt64 = hasShrunk ? 0 : consensus.branch.changesShared(with: winner)
        return last.operatorChanges ?? 0 > shared ? last : nil
    }

    /// Has consensus judge this node's branch by the whole stored log, before that branch begins or meets another.
    ///
    /// The snapshot may lack some operator changes, and a branch that seems unchanged loses to one that is changed.
    mutating func reviewStoredLog(now: Instant, into effects: inout [NodeEffect]) {
        guard hasUnappliedStoredEntries, wasPrimaryInStoredLog == nil else { return }
        let last: ClusterState = storedState
        wasPrimaryInStoredLog = last.wasLastPrimary(id)
        step(ConsensusSettings.ownStatus(of: last, digest: codec.digest(state)), now: now, into: &effects)
        updateService(now: now, into: &effects)
    }

    /// A copy for display that has the `storedState`; the agent must not call this on its core thread.
    public func previewingStoredLog() -> NodeCore {
        var copy: NodeCore = self
        if awaitsLogReplay { copy.state = storedState }
        return copy
    }
}
