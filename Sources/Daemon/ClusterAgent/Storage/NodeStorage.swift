import CLinux
import ClusterSetup
import Consensus
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState
import Supervision

/// The core thread's access to the disk: the log, snapshots, and the files that direct the next start.
final class NodeStorage {
    private let disk: DiskWorker
    private let paths: AgentPaths
    private var recordedAdmission: Bool?
    private let inbox: Mailbox<AgentNews>
    /// Encoding a state with thousands of servers takes long.
    ///
    /// The core requests one snapshot at a time.
    private let encoder: JobWorker

    init(disk: DiskWorker, paths: AgentPaths, inbox: Mailbox<AgentNews>) throws(SystemError) {
        self.disk = disk
        self.paths = paths
        self.inbox = inbox
        encoder = try JobWorker(name: "haven-snapshot")
    }

    /// A warning while disk space is low.
    var findings: [Finding] { disk.space?.findings ?? [] }

    /// Queues a write; its receipt arrives in the inbox.
    func write(_ batch: PersistBatch) { disk.write(batch) }

    /// Encodes a state on another thread; the bytes arrive in the inbox.
    func encodeSnapshot(of state: ClusterState, upTo index: LogIndex) {
        encoder.run { [inbox] in inbox.put(.input(.snapshot(upTo: index, data: WireCodec.codec.encodeState(state)))) }
    }

    /// Makes the next agent start on another branch of the log.
    func recordRejoin(
        _ mark: BranchMark,
        former: Incarnation,
        key: BranchRecord.Key?,
        discarding state: ClusterState?,
        keeping attributes: PermanentAttributes?
    ) -> AgentExit {
        do {
            try attributes?.save(paths)
        } catch {
            let path: String = paths.formerAttributes
            return .fault("the cluster continues on another branch, and \(path) cannot be written: \(error)")
        }
        do {
            try BranchRecord(mark, former: former, key: key).write(paths)
        } catch {
            return .fault("the cluster continues on another branch, and \(paths.rejoin) cannot be written: \(error)")
        }
        let text: String = "the cluster continues on another branch of the log: the agent restarts on it"
        do {
            if let state { try DiscardedChanges.save(state, of: former, paths) }
            return .restart(text)
        } catch {
            return .restart("\(text); the discarded changes cannot be saved in \(paths.histories): \(error)")
        }
    }

    /// Makes the next agent start as after a lost disk, because this one has forgotten votes and acknowledgements.
    func recordRevert(on mark: BranchMark, known: Incarnation, key: BranchRecord.Key?) -> AgentExit {
        let cause: String = "this node runs from an old disk image"
        do {
            try BranchRecord(mark, former: known + ClusterState.unseenRestarts, key: key).write(paths)
            return .restart("\(cause): the agent restarts and rejoins as a learner")
        } catch { return quarantine("\(cause), and \(paths.rejoin) cannot be written: \(error)") }
    }

    /// Keeps the admission for later agents of this boot; the directory is in memory, and a failure only costs a wait.
    func record(isAdmitted: Bool) {
        guard exchange(&recordedAdmission, with: isAdmitted) != isAdmitted else { return }
        if isAdmitted {
            _ = try? Descriptor.open(paths.admitted, O_WRONLY | O_CREAT, mode: 0o600)
        } else {
            unlink(paths.admitted)
        }
    }

    /// Keeps this node from voting, even after a restart, until it has joined again.
    ///
    /// This is needed when another host uses its identity, or when it has lost the record of its votes.
    func quarantine(_ reason: String) -> AgentExit {
        let text: String =
            "\(reason). This node must join again: run haven cluster destroy here, then haven cluster token on "
            + "another node"
        try? DurableFile.replace(paths.quarantine, content: Array(text.utf8), mode: 0o600)
        return .fault(text)
    }

    func close() { disk.close() }
}
