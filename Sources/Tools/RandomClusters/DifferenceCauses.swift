import CIBReplay
import ClusterModel
import PacemakerCIB
import Primitives

/// Finds the known difference that accounts for two different outcomes.
///
/// Ties and the sequence of colocations are verified by another run. For the rest it tests whether the situation that a difference describes has
/// arisen in this decision.
struct DifferenceCauses {
    let cluster: RandomCluster
    let cib: ReplayedCIB
    let configuration: ClusterConfiguration
    /// Pacemaker's transitions.
    let answers: [ClusterOutcome]
    let decided: ClusterOutcome
    /// The resources that Haven reports as waiting for newer data.
    let stale: Set<ResourceName>

    /// The first difference that has arisen and is on the import's list.
    var cause: KnownDifference? { KnownDifference.allCases.first { cib.lists($0) && hasArisen($0) } }

    private var slots: Range<Int> { cluster.slots.indices }

    private func hasArisen(_ difference: KnownDifference) -> Bool {
        switch difference {
        case .ties: Set(answers).contains { cluster.differsOnlyInTies($0, cib, configuration) }
        case .lastNode: runsDespiteFailures
        case .disabledDependent:
            configuration.allColocations.contains { configuration.resource(named: $0.resource)?.enabled == false }
        case .antiColocation: givesUpAntiColocation
        case .severalColocations: Set(answers).contains { cluster.differsOnlyInTies($0, cib, sortedByName) }
        case .colocationOrder, .detection: false
        case .cloneLimits: answers.contains { cluster.breaksCloneRule($0, unlike: decided) } || changesClonedGroup
        case .staleReplica: promotesStoppedInstance
        case .blocked: hasBlockedResource
        case .unmanaged: hasUnmanagedTrouble || hasUnmanagedDependentElsewhere
        case .noQuorum: !cluster.hasQuorum && startsNothing
        case .fencing: answers.contains { !$0.fenced.isEmpty } && hasNoFencer
        }
    }

    private func resource(_ slot: Int) -> Resource? {
        configuration.resource(named: cluster.primitives[cluster.slots[slot].primitive].name)
    }

    private func nodes(of name: ResourceName, _ outcome: ClusterOutcome) -> UInt8 {
        slots.filter { resource($0)?.name == name }.reduce(0) { $0 | outcome.running[$1].bits }
    }

    private var sortedByName: ClusterConfiguration {
        var result: ClusterConfiguration = configuration
        result.resources.sort { $0.name < $1.name }
        return result
    }

    private var hasUnmanagedDependentElsewhere: Bool {
        configuration.allColocations.contains { colocation in
            configuration.resource(named: colocation.resource)?.managed == false
                && nodes(of: colocation.resource, cluster.present) & ~nodes(of: colocation.with, cluster.present) != 0
        }
    }

    private var runsDespiteFailures: Bool {
        slots.contains { slot in
            guard let limit: Int = resource(slot).flatMap(configuration.migrationThreshold) else { return false }
            return cluster.slots[slot].failures.contains {
                decided.running[slot].contains($0) && $1.count ?? .max >= limit
            }
        }
    }

    private var givesUpAntiColocation: Bool {
        configuration.allColocations.contains { colocation in
            colocation.score < Score(0) && colocation.score != .minusInfinity
                && (answers + [decided]).contains {
                    nodes(of: colocation.resource, $0) & nodes(of: colocation.with, $0) != 0
                }
        }
    }

    /// Whether a member of a cloned group has failed, or Pacemaker runs two instances of one on a node or moves one.
    private var changesClonedGroup: Bool {
        cluster.services.contains { service in
            guard service.clone != nil, service.group != nil else { return false }
            let own: [Int] = slots.filter { service.members.contains(cluster.slots[$0].primitive) }
            let hasLeft: Bool =
                cluster.nodes(of: service, cluster.present) & ~cluster.nodes(of: service, answers[0]) != 0
            return own.contains { answers[0].running[$0] != decided.running[$0] }
                && (hasLeft || own.contains { !cluster.slots[$0].failures.isEmpty })
        }
    }

    /// Whether Pacemaker replaces a primary by an instance that was not running beside it, and Haven waits instead.
    private var promotesStoppedInstance: Bool {
        slots.contains { slot in
            let before: UInt8 = cluster.slots[slot].running.bits
            return resource(slot).map { stale.contains($0.name) } == true
                && !cluster.slots[slot].promoted.isEmpty && decided.promoted[slot].isEmpty
                && answers.contains { $0.promoted[slot].bits & ~before != 0 }
        }
    }

    private var hasBlockedResource: Bool {
        slots.contains { slot in
            guard let resource: Resource = resource(slot) else { return false }
            return cluster.isActiveTwice(slot) && resource.multipleActive == .block
                || cluster.slots[slot].failures.values.contains { failure in
                    failure.isFresh
                        && (failure.operation == "stop" && !configuration.properties.stonithEnabled
                            || failure.operation == "monitor" && configuration.onFail(of: resource) == .block)
                }
        }
    }

    /// Whether something that is unmanaged has failed, runs twice, or is on a node that goes away.
    private var hasUnmanagedTrouble: Bool {
        cluster.nodes.indices.contains { node in
            let isGoing: Bool = cluster.nodes[node].state == .lost || cluster.nodes[node].state == .leaving
            if cluster.nodes[node].isInMaintenance, isGoing { return true }
            return slots.contains { slot in
                cluster.slots[slot].running.contains(node)
                    && (cluster.nodes[node].isInMaintenance || resource(slot)?.managed == false)
                    && (isGoing || cluster.isActiveTwice(slot) || cluster.slots[slot].failures[node]?.isFresh == true)
            }
        }
    }

    private var startsNothing: Bool {
        decided.fenced.isEmpty && slots.allSatisfy { decided.running[$0].bits & ~cluster.slots[$0].running.bits == 0 }
    }

    /// Whether Pacemaker fences every node that is up.
    private var hasNoFencer: Bool {
        cluster.nodes.indices.allSatisfy { cluster.nodes[$0].state != .online || answers[0].fenced.contains($0) }
    }
}
