public import Primitives

/// The generations of the cluster's secret that the log has seen; the first came with each node's identity.
///
/// A rotation has two steps: a generation is installed, and opens datagrams; once every node has it, it is used, and seals.
public struct ClusterKeys: Hashable, Codable, Sendable {
    /// The generation that seals.
    public var current: UInt32
    /// Secrets that were installed by the log and are not retired, by generation; 64 hexadecimal digits each.
    public var secrets: [UInt32: Secret]
    /// Generations up to here open nothing any more.
    public var retired: UInt32
    /// The newest rotation does not wait for nodes that are away: they need a token afterwards.
    public var leavesAbsentBehind: Bool
    /// A node was removed that knows the present secret.
    public var mustRotate: Bool
    /// The generations before the newest are retired as soon as it is used everywhere.
    public var retiresByItself: Bool

    /// As a cluster is set up: one generation, known from the identities.
    public init(current: UInt32 = 1) {
        self.current = current
        secrets = [:]
        retired = 0
        leavesAbsentBehind = false
        mustRotate = false
        retiresByItself = false
    }

    /// The newest generation, in use or not.
    public var newest: UInt32 { max(current, secrets.keys.max() ?? 0) }

    /// Whether a generation is installed and not used yet.
    public var isRotating: Bool { newest > current }

    /// Opens datagrams under one more generation; nil when the previous rotation has not ended.
    mutating func install(_ generation: UInt32, _ secret: Secret, leavesAbsentBehind: Bool) -> RequestAnswer? {
        guard !isRotating else { return .refused("key generation \(newest) is still being distributed") }
        guard generation == current + 1 else { return .refused("the next key generation is \(current + 1)") }
        guard secret.exposed.utf8.count == 64 else { return .refused("a cluster key must have 64 hexadecimal digits") }
        secrets[generation] = secret
        self.leavesAbsentBehind = leavesAbsentBehind
        retiresByItself = mustRotate
        mustRotate = false
        return nil
    }

    /// Seals with the newest generation.
    mutating func use(_ generation: UInt32) {
        if generation == newest { current = generation }
    }

    /// Opens nothing any more under generations before the one in use.
    mutating func retire() -> RequestAnswer? {
        guard !isRotating else { return .refused("key generation \(newest) is still being distributed") }
        guard retired + 1 < current else { return .refused("only key generation \(current) is left, and it is in use") }
        retired = current - 1
        secrets = secrets.filter { $0.key > retired }
        retiresByItself = false
        return nil
    }
}

extension ClusterState {
    mutating func changeKeys(_ change: Change) -> RequestAnswer? {
        var keys = keys ?? ClusterKeys()
        defer { self.keys = keys }
        switch change {
        case .installKey(let generation, let secret, let leavesAbsentBehind):
            return keys.install(generation, secret, leavesAbsentBehind: leavesAbsentBehind)
        case .useKey(let generation): keys.use(generation)
        case .retireKeys: return keys.retire()
        default: break
        }
        return nil
    }
}
