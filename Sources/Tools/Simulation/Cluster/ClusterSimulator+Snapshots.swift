import Consensus
import NodeCore
import Primitives
import ReplicatedState
import TransportCore

/// Snapshots of a host's disk, and the transport's refusal of a host that runs from one (RULE 4.1-a).
extension ClusterSimulator {
    /// The state directory of a host.
    struct DiskImage: Sendable {
        fileprivate let disk: VirtualDisk
        fileprivate let contacts: [NodeID]
    }

    func image(of index: Int) -> DiskImage {
        var disk: VirtualDisk = hosts[index].disk
        disk.crash(surviving: 0)
        return DiskImage(disk: disk, contacts: hosts[index].contacts)
    }

    /// Replaces the state directory of a host that is off.
    mutating func revert(_ index: Int, to image: DiskImage) {
        precondition(!hosts[index].isPowered && !options.checksInvariants, "the host is off, and may break invariants")
        (hosts[index].disk, hosts[index].contacts) = (image.disk, image.contacts)
        hosts[index].reverts += 1
        hasReverts = true
        note(index, "is reverted to its snapshot")
    }

    /// Whether the handshake of two hosts succeeds.
    mutating func admitsSession(of peer: NodeID, at index: Int) -> Bool {
        guard let other: Int = self.index(of: peer) else { return false }
        return !refuses(other, at: index) && !refuses(index, at: other)
    }

    /// Whether a host has seen a later start of a peer; it then has that peer restart as a learner.
    private mutating func refuses(_ peerIndex: Int, at index: Int) -> Bool {
        let peer: SimulatedHost = hosts[peerIndex]
        guard let agent: SimulatedHost.Agent = hosts[index].agent, let theirs: SimulatedHost.Agent = peer.agent,
            agent.revertCounts[peer.id].map({ $0 != peer.reverts }) == true
        else { return false }
        let known: Incarnation = agent.sessions[Int(peer.id.rawValue)]
        guard theirs.core.incarnation <= known else {
            return agent.refusals[peer.id] != nil && agent.core.defersRevertedPeers
        }
        let since: TrueTime = max(agent.refusals[peer.id] ?? now, peer.bootedAt)
        agent.refusals[peer.id] = since
        guard hosts[index].isRunning, now >= since + TransportLimit.silence.nanoseconds,
            now >= agent.heard[Int(peer.id.rawValue)] + TransportLimit.silenceBeforeRevert.nanoseconds
        else { return true }
        let mark: BranchMark = theirs.core.consensus.branch
        note(peerIndex, "runs from an old disk image, and restarts as a learner")
        endAgent(peerIndex, surviving: 0)
        peer.replaceDisk(with: DurableState(isNewcomer: true, branch: DurableBranch(mark: mark)))
        peer.disk.incarnation = known + ClusterState.unseenRestarts
        startAgent(peer.id)
        return true
    }
}
