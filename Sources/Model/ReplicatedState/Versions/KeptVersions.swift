public import ClusterModel
public import Primitives

/// The recent versions of the configuration, for `haven config log`, `diff` and `rollback`.
///
/// Only the current configuration is stored whole. Each entry holds the reverse delta to the entry before it, so a
/// change costs as much as it changes. Applying the log writes this and never reads it, and digests leave it out.
public struct KeptVersions: Hashable, Codable, Sendable {
    /// One version.
    public struct Entry: Hashable, Codable, Sendable {
        /// Its number.
        public let version: ConfigurationVersion
        /// When the leader proposed it, in milliseconds since 1970; nil for the version before recording began.
        public let time: Int64?
        /// Who asked for it; nil for the cluster's own changes.
        public let author: Author?
        /// Leads to the previous entry; nil for the oldest.
        fileprivate var undo: Indirect<ReverseDelta>?
        /// The estimated size of `undo`.
        fileprivate var bytes: Int
    }

    /// The operator who made a version.
    public struct Author: Hashable, Codable, Sendable {
        /// The node on which the command ran, by name because it may be removed later.
        public let node: NodeName
        /// The Unix user there.
        public let uid: UInt32

        /// Creates an author.
        public init(node: NodeName, uid: UInt32) {
            self.node = node
            self.uid = uid
        }
    }

    /// The protocol level from which a cluster keeps versions.
    public static let protocolLevel: UInt8 = 3
    /// The most versions, including the current one.
    public static let countLimit: Int = 100
    /// The most bytes of all deltas but the largest, which is exempt so that even deleting everything can be undone.
    public static let byteLimit: Int = 4 << 20
    /// How many of the newest versions are never merged.
    public static let unmergedCount: Int = 20

    /// Oldest first; the last one is the current version.
    public private(set) var entries: [Entry]

    /// Starts with the current version, whose origin is unknown.
    public init(startingAt version: ConfigurationVersion) {
        entries = [Entry(version: version, time: nil, author: nil, undo: nil, bytes: 0)]
    }

    /// The estimated size of all deltas.
    public var bytes: Int { entries.reduce(0) { $0 + $1.bytes } }

    /// Adds the version that follows the last entry, and drops what exceeds the limits.
    public mutating func record(
        _ configuration: ClusterConfiguration,
        version: ConfigurationVersion,
        replacing former: ClusterConfiguration,
        time: Int64,
        author: Author?
    ) {
        let undo: Indirect<ReverseDelta> = Indirect(wrappedValue: ReverseDelta(from: configuration, to: former))
        let bytes: Int = undo.wrappedValue.estimatedBytes
        entries.append(Entry(version: version, time: time, author: author, undo: undo, bytes: bytes))
        while isOverLimit {
            if !mergeRoutineChanges() { dropOldest() }
        }
    }

    /// Each entry with its configuration, newest first, rebuilt lazily from the current configuration.
    public func configurations(
        from current: ClusterConfiguration
    ) -> some Sequence<(entry: Entry, configuration: ClusterConfiguration)> {
        sequence(state: (index: entries.count, configuration: current)) { [entries] state in
            guard state.index > 0 else { return nil }
            if state.index < entries.count {
                let undo: ReverseDelta? = entries[state.index].undo?.wrappedValue
                guard let earlier: ClusterConfiguration = undo?.applied(to: state.configuration) else { return nil }
                state.configuration = earlier
            }
            state.index -= 1
            return (entries[state.index], state.configuration)
        }
    }

    private var isOverLimit: Bool {
        entries.count > Self.countLimit || bytes - (entries.lazy.map(\.bytes).max() ?? 0) > Self.byteLimit
    }

    /// Drops the oldest version that lies between two routine changes, so that a script that sets weights all day does
    /// not push out the versions that an operator would roll back to.
    private mutating func mergeRoutineChanges() -> Bool {
        for index in entries.indices.dropLast(Self.unmergedCount) {
            guard case .routine(let older)? = entries[index].undo?.wrappedValue,
                case .routine(let newer)? = entries[index + 1].undo?.wrappedValue
            else { continue }
            let merged: ReverseDelta = .routine(newer.followed(by: older))
            entries[index + 1].undo = Indirect(wrappedValue: merged)
            entries[index + 1].bytes = merged.estimatedBytes
            entries.remove(at: index)
            return true
        }
        return false
    }

    private mutating func dropOldest() {
        entries.removeFirst()
        entries[0].undo = nil
        entries[0].bytes = 0
    }
}

extension ClusterState {
    /// Records the configuration that `command` has just put in place of `former`.
    ///
    /// The protocol level is part of the state, so all nodes begin at the same entry of the log.
    mutating func keepVersion(replacing former: ClusterConfiguration, _ command: Command) {
        guard protocolLevel >= KeptVersions.protocolLevel else { return }
        let author: KeptVersions.Author? = command.request.map { request in
            KeptVersions.Author(node: former.node(request.node)?.name ?? "\(request.node)", uid: request.uid)
        }
        var kept: KeptVersions = keptVersions.take() ?? KeptVersions(startingAt: version - 1)
        kept.record(configuration, version: version, replacing: former, time: command.proposedAt, author: author)
        keptVersions = kept
    }
}
