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
    /// The highest epoch at that time; an instance with a higher one has restarted since.
    var epoch: Epoch
    /// The nodes whose data an operator has given up.
    fileprivate var writtenOff: [NodeID] = []

    /// The nodes whose instances ran beside the last primary, its own included.
    public var current: [NodeID] { generations.first ?? [] }

    /// Whether an assignment is the one that was recorded.
    public func covers(_ assignment: Assignment) -> Bool { assignment.epoch <= epoch }

    /// The primaries that are not written off.
    public var trustedPrimaries: [NodeID] { primaries.filter { !writtenOff.contains($0) } }

    /// The nodes whose instances ran beside a primary after that of `node`, and are not written off; the latest first.
    public func nodes(newerThan node: NodeID) -> [NodeID] {
        generations.prefix { !$0.contains(node) }.joined().filter { !writtenOff.contains($0) }
    }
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

    mutating func recordReplicas(of resource: ResourceName, primaries: [NodeID], running: [NodeID]) {
        // The leader decided on an earlier state.
        guard primaries == replicas?[resource]?.primaries || primaries.allSatisfy(promotedNodes(of: resource).contains)
        else { return }
        let older: [[NodeID]] = (replicas?[resource]?.generations ?? []).map { $0.filter { !running.contains($0) } }
        var records: [ResourceName: ReplicaRecord] = replicas ?? [:]
        records[resource] = ReplicaRecord(primaries: primaries, generations: [running] + older, epoch: lastEpoch)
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

    /// Drops the clones and nodes that the configuration no longer has, and a node whose disk is `lost`.
    mutating func pruneReplicas(lost: NodeID? = nil) {
        let nodes: [NodeID] = configuration.nodes.map(\.id).filter { $0 != lost }
        replicas = replicas?.filter { configuration.clone(of: $0.key)?.promoted != nil }.mapValues { record in
            var record: ReplicaRecord = record
            record.generations = record.generations.map { $0.filter(nodes.contains) }.filter { !$0.isEmpty }
            record.primaries = record.primaries.filter(nodes.contains)
            record.writtenOff = record.writtenOff.filter(nodes.contains)
            return record
        }
        if replicas?.isEmpty == true { replicas = nil }
    }

    /// Takes the records of another branch, except for the clones that this one has promoted since `base`.
    mutating func adoptReplicas(_ returned: [ResourceName: ReplicaRecord], base: [ResourceName: ReplicaRecord]) {
        var records: [ResourceName: ReplicaRecord] = replicas ?? [:]
        for (resource, record) in returned where records[resource]?.generations == base[resource]?.generations {
            // The epochs of two branches cannot be compared.
            records[resource] = ReplicaRecord(
                primaries: record.primaries,
                generations: record.generations,
                epoch: 0,
                writtenOff: record.writtenOff + (records[resource]?.writtenOff ?? [])
            )
        }
        replicas = records
        pruneReplicas()
    }
}
