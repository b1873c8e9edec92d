import AdminAPI
import Bytes
import Consensus
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState
import RequestCore

/// Decides when the leader takes the next step in rotating the cluster key.
///
/// The log distributes the keys.
struct KeyRotation {
    enum Step: Equatable {
        /// Distribute a new generation, because a node was removed.
        case install
        /// Encrypt with the newest generation.
        case activate
        /// Retire the generations before the current one.
        case retire
    }

    /// How often the leader checks whether the next step is possible.
    static let interval: Duration = .milliseconds(500)

    /// Nil unless this node leads a rotation.
    private(set) var nextDeadline: Instant?

    /// The step to propose now.
    ///
    /// `allAreCurrent` tells whether all other nodes have applied what this one has.
    mutating func nextStep(
        _ keys: ClusterKeys?,
        isLeading: Bool,
        now: Instant,
        allAreCurrent: (_ includingUnreachable: Bool) -> Bool
    ) -> Step? {
        guard let keys, isLeading, keys.isRotating || keys.mustRotate || keys.retiresByItself else {
            nextDeadline = nil
            return nil
        }
        if let nextDeadline, now < nextDeadline { return nil }
        nextDeadline = now + Self.interval
        if !keys.isRotating, keys.mustRotate { return .install }
        guard allAreCurrent(!keys.leavesAbsentBehind) else { return nil }
        return keys.isRotating ? .activate : .retire
    }
}

extension ClusterKeys {
    /// The keys of the snapshot and of the log entries after it.
    ///
    /// Entries count before they are known to be committed: without their keys this node could not decrypt the message
    /// that commits them. A surplus key decrypts only what a member encrypted.
    static func onDisk(_ applied: ClusterKeys?, _ durable: DurableState) -> ClusterKeys {
        var keys: ClusterKeys = applied ?? ClusterKeys()
        for entry in durable.log where entry.index > durable.snapshot?.lastIndex ?? 0 {
            guard case .command(let bytes) = entry.payload, let command = WireCodec.codec.decodeCommand(bytes) else {
                continue
            }
            switch command.change {
            case .installKey(let generation, let secret, _): keys.secrets[generation] = secret
            case .useKey(let generation) where keys.secrets[generation] != nil: keys.current = generation
            default: break
            }
        }
        return keys
    }

    /// The change that takes a step; nil if the kernel provides no random bytes for a new key.
    func change(for step: KeyRotation.Step) -> Change? {
        switch step {
        case .install: nextInstallation(leavesAbsentBehind: false, Secret.random)
        case .activate: .useKey(generation: newest)
        case .retire: .retireKeys
        }
    }
}

extension Secret {
    /// The agent's `SecretGenerator`.
    static func random(bytes count: Int) -> Secret? { (try? SystemRandom.bytes(count)).map { Secret(Hex.encode($0)) } }
}

extension KeyView {
    /// The reply to `haven key status`.
    init(_ core: NodeCore) {
        let keys: ClusterKeys = core.state.keys ?? ClusterKeys()
        self.init(current: keys.current, newest: keys.newest, oldest: keys.retired + 1)
        let waits: Bool = keys.isRotating || keys.retiresByItself
        waitsFor = waits ? core.nodesBehind(absentCount: !keys.leavesAbsentBehind) : []
        mustRotate = keys.mustRotate
    }
}
