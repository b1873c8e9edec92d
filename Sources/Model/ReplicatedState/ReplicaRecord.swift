import ClusterModel
public import Primitives

/// Which instances of a promotable clone have the newest data, judged by when each last ran beside a primary.
///
/// Some agents offer any replica for promotion, as `redis` does by default.
public struct ReplicaRecord: Hashable, Codable, Sendable {
    /// The protocol level from which the log has it.
    public static let protocolLevel: UInt8 = 7

    /// Where the clone was last promoted.
    public fileprivate(set) var primaries: [NodeID]
    /// The nodes whose instances ran at that time, and then those that stopped earlier, the latest first.
    fileprivate var generations: [[NodeID]]
    /// The replicas among the first whose instances were not monitored, and so may have been stopped by hand.
    fileprivate var unmonitored: [NodeID]
    /// The highest epoch at that time; an instance with a higher one has restarted since.
    var epoch: Epoch
    /// The nodes whose data an operator has given up.
    fileprivate var writtenOff: [NodeID] = []
    /// Whether a promotion waits for absent nodes; not after an operator has begun a branch without them.
    public fileprivate(set) var awaitsAbsentNodes: Bool = true

    /// The nodes whose instances ran beside the last primary, its own included.
    public var current: [NodeID] { generations.first ?? [] }

    /// Whether an assignment is the one that was recorded.
    public func covers(_ assignment: Assignment) -> Bool { assignment.epoch <= epoch }

    /// The primaries that are not written off.
    public var trustedPrimaries: [NodeID] { primaries.filter { !writtenOff.contains($0) } }

    /// The nodes whose instances ran beside a primary after that of `node`, and are not written off; the latest first.
    ///
    /// `hasRestarted` is whether that instance has stopped since this record.
    public func nodes(newerThan node: NodeID, hasRestarted: Bool = true) -> [NodeID] {
        let newer: [NodeID] =
            hasRestarted && unmonitored.contains(node)
            ? current.filter { !unmonitored.contains($0) } : Array(generations.prefix { !$0.contains(node) }.joined())
        return newer.filter { !writtenOff.contains($0) }
    }

    /// What a leader has seen of a clone.
    public struct Update: Hashable, Codable, Sendable {
        /// Where it is promoted.
        public let primaries: [NodeID]
        /// Where its instances run.
        public let running: [NodeID]
        /// The replicas among those that are in maintenance or unmanaged.
        public let unmonitored: [NodeID]

        /// States all three.
        public init(primaries: [NodeID], running: [NodeID], unmonitored: [NodeID] = []) {
            (self.primaries, self.running, self.unmonitored) = (primaries, running, unmonitored)
        }
    }

    /// The update that this record has last taken.
    public var latest: Update { Update(primaries: primaries, running: current, unmonitored: unmonitored) }
}

extension ClusterState {
    /// The nodes to which the promoted role of a resource is assigned.
    public func promotedNodes(of resource: ResourceName) -> [NodeID] {
        UnitName.promotions(of: resource, configuration.clone(of: resource)?.promoted)
            .compactMap { assignments[$0]?.node }
    }

    /// Whether some clone was last promoted on a node.
    public func wasLastPrimary(_ node: NodeID) -> Bool {
        replicas?.values.contains { $0.primaries.contains(node) } == true
    }

    /// Whether some clone has no primary, and a node has older data of it than this one.
    func hasNewerReplica(on node: NodeID) -> Bool {
        (replicas ?? [:]).contains { resource, record in
            promotedNodes(of: resource).isEmpty
                && configuration.nodes.contains {
                    $0.role.runsResources && record.nodes(newerThan: $0.id).contains(node)
                }
        }
    }

    mutating func recordReplicas(of resource: ResourceName, _ update: ReplicaRecord.Update) {
        // The leader decided on an earlier state.
        let known: ReplicaRecord? = replicas?[resource]
        guard update.primaries == known?.primaries || update.primaries.allSatisfy(promotedNodes(of: resource).contains)
        else { return }
        let older: [[NodeID]] = (known?.generations ?? []).map { $0.filter { !update.running.contains($0) } }
        var records: [ResourceName: ReplicaRecord] = replicas ?? [:]
        records[resource] = ReplicaRecord(
            primaries: update.primaries,
            generations: [update.running] + older,
            unmonitored: update.unmonitored,
            epoch: lastEpoch
        )
        replicas = records
        pruneReplicas()
    }

    mutating func writeOffReplicas(on node: NodeID) {
        replicas = replicas?.mapValues { record in
            var record: ReplicaRecord = record
            if !record.writtenOff.contains(node) { record.writtenOff.append(node) }
            return record
        }
    }

    mutating func noteForcedBranch() {
        operatorChanges = (operatorChanges ?? 0) + 1
        for resource in (replicas ?? [:]).keys { replicas?[resource]?.awaitsAbsentNodes = false }
    }

    /// Drops the clones and nodes that the configuration no longer has, and a node whose disk is `lost`.
    mutating func pruneReplicas(lost: NodeID? = nil) {
        let nodes: [NodeID] = configuration.nodes.map(\.id).filter { $0 != lost }
        replicas = replicas?.filter { configuration.clone(of: $0.key)?.promoted != nil }.mapValues { record in
            var record: ReplicaRecord = record
            record.generations = record.generations.map { $0.filter(nodes.contains) }.filter { !$0.isEmpty }
            record.primaries = record.primaries.filter(nodes.contains)
            record.unmonitored = record.unmonitored.filter(nodes.contains)
            record.writtenOff = record.writtenOff.filter(nodes.contains)
            return record
        }
        if replicas?.isEmpty == true { replicas = nil }
    }

    /// Takes the records of another branch, except for the clones that this one has promoted since `base`.
    mutating func adoptReplicas(_ returned: [ResourceName: ReplicaRecord], base: [ResourceName: ReplicaRecord]) {
        var records: [ResourceName: ReplicaRecord] = replicas ?? [:]
        for (resource, record) in returned where records[resource]?.generations == base[resource]?.generations {
            var adopted: ReplicaRecord = record
            // The epochs of two branches cannot be compared.
            adopted.epoch = 0
            adopted.writtenOff += records[resource]?.writtenOff ?? []
            records[resource] = adopted
        }
        replicas = records
        pruneReplicas()
    }
}
