import ClusterModel
import Consensus
import Placement
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Connects `StorageHandover` to the reports.
extension NodeCore {
    mutating func reviewHandover(now: Instant, into effects: inout [NodeEffect]) {
        if now >= handover.observedAt + CoreTimes.reportInterval {
            handover.observe(consensus.voters.count == 2 ? servingFaults : [], now: now)
        }
        if let reason: String = handover.failure?.reason, handover.isDue(isPeerFit: isPeerFit, now: now) {
            effects.append(.handOver(reason))
        }
    }

    /// Whether this is one of two voters, and the other could take over.
    private var isPeerFit: Bool {
        let voters: [NodeID] = consensus.voters
        return voters.count == 2 && voters.contains(id) && addressRules.unfencedUnits(on: id, in: state).isEmpty
            && voters.contains {
                consensus.peer($0)?.wantsLease == true && isHeard($0) && state.acceptsResources($0)
            }
    }

    private var servingFaults: Set<StorageHandover.Fault> {
        var faults: Set<StorageHandover.Fault> = []
        for entry in reports[id]?.resources ?? [] where state.assignments[entry.resource]?.node == id {
            let (name, fitness): (ResourceName, Fitness) = (entry.resource, fitness(of: id, for: entry.resource))
            var own: [StorageHandover.Fault] =
                fitness.listeners.failed.map { .listener($0) } + fitness.checks.failed.map { .check($0) }
            if condition(of: name, on: id, entry).isFailing { own.append(.resource(name)) }
            if fitness.isCutOff { own.append(.network(name)) }
            if !own.isEmpty, state.configuration.isManaged(name, on: id) { faults.formUnion(own) }
        }
        return faults
    }
}
