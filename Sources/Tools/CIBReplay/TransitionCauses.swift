import ClusterModel
import Primitives

/// Finds the known differences that account for two different transitions.
///
/// Each one removes only the calls, variables or orderings that it describes. What is left must be equal.
struct TransitionCauses {
    private let status: CIBStatus
    private let configuration: ClusterConfiguration
    private let graph: TransitionGraph
    private let outcome: ReplayOutcome

    init?(_ cib: ReplayedCIB, _ graph: TransitionGraph, _ outcome: ReplayOutcome) {
        guard let configuration: ClusterConfiguration = cib.configuration else { return nil }
        (status, self.configuration, self.graph, self.outcome) = (cib.status, configuration, graph, outcome)
    }

    /// The last difference that it takes; nil if something remains, which `transition` then shows.
    func cause(of transition: inout ResourceTransition) -> TransitionDifference? {
        TransitionDifference.allCases.first { difference in
            removeFromLists(difference, &transition)
            for node in transition.nodes where explainsActions(difference, transition, on: node) {
                transition.forgetActions(on: node)
            }
            return transition.mismatch == nil
        }
    }

    /// The differences in notifications, variables and order.
    private func removeFromLists(_ difference: TransitionDifference, _ transition: inout ResourceTransition) {
        let clone: ResourceClone? = configuration.clone(of: transition.resource)
        switch difference {
        case .fenceKey:
            for index in transition.expected.indices
            where transition.expected[index].variables["key_operation"] == "stonith" {
                transition.expected[index].variables["key_operation"] = "stopped"
            }
        case .clonedGroup where clone != nil && clone?.resource != transition.resource:
            transition.expected = transition.expected.compactMap(\.withoutOtherMembers)
        case .noQuorum where !status.hasQuorum:
            transition.forgetNotifications()
            transition.forgetOrder { $0.isStop && $1.isStop }
        case .independentInstances where clone != nil && clone?.notify != true && clone?.promoted ?? 0 <= 1:
            // The limits `promoted-max` and `clone-max` hold, and so does `ordered`.
            let kept: [[String]] =
                [["demote", "promote"]] + (clone?.maximum != nil && clone?.unique != true ? [["stop", "start"]] : [])
            transition.forgetOrder { $0.action != $1.action && !kept.contains([$0.action, $1.action]) }
        case .orderedByNode where clone?.ordered == true:
            let actions: [AgentCall] = transition.actual.filter { !$0.isNotification }
            transition.forgetOrder { first, then in
                let stages: [Int] = actions.filter { $0.action == first.action }.map(\.stage)
                return first.action == then.action && Set(stages).count == stages.count
            }
        case .surplusInstance:
            guard let limit: Int = clone?.maximum else { return }
            for (index, call) in transition.expected.enumerated() {
                guard let active: Int = call.variables["active_resource"]?.split(separator: " ").count else { continue }
                transition.expected[index].variables["inactive_resource"] = call.variables["inactive_resource"]?
                    .split(separator: " ").prefix(max(0, limit - active)).joined(separator: " ")
            }
        case .replanning:
            // Before the promotion is announced, the forecast may name another node with the same score.
            let key: String = "master-\(transition.resource)"
            let chosen: String? = transition.expected.first?.variables["promote_uname"]
            guard let score: String = status.nodes.first(where: { $0.name == chosen })?.attributes[key] else { return }
            let tied: [String?] = status.nodes.filter { $0.attributes[key] == score }.map(\.name)
            for (index, call) in transition.actual.enumerated()
            where !call.action.hasSuffix("promote") && tied.contains(call.variables["promote_uname"]) {
                transition.actual[index].variables["promote_uname"] = chosen
            }
        case .optIn where configuration.properties.symmetricCluster == false:
            for index in transition.expected.indices { transition.expected[index].variables["available_uname"] = nil }
            for index in transition.actual.indices { transition.actual[index].variables["available_uname"] = nil }
        case .omittedPost where clone != nil && clone?.resource != transition.resource:
            let sent: Set<String> = Set(transition.expected.map(\.action))
            let omitted: Set<String> = Set(sent.filter { $0.hasPrefix("pre-") }.map { "post-" + $0.dropFirst(4) })
            transition.actual.removeAll { omitted.contains($0.action) && !sent.contains($0.action) }
        case .blockedGroup where clone != nil && clone?.resource != transition.resource:
            let members: [ResourceName] = clone.map(configuration.copiedResources) ?? []
            let all: [OperationHistory] = members.flatMap { name in
                status.nodes.flatMap { histories(of: name, on: $0.name) }
            }
            if all.contains(where: { $0.failure?.operation == "stop" }) { transition.forgetNotifications() }
        default: break
        }
    }

    /// Whether a difference accounts for the different actions on one node.
    private func explainsActions(
        _ difference: TransitionDifference,
        _ transition: ResourceTransition,
        on node: String
    ) -> Bool {
        let (expected, actual): ([String], [String]) = transition.actions(on: node)
        if expected == actual { return false }
        let name: String = transition.resource
        let history: OperationHistory? = histories(of: name, on: node).first
        let failed: String? = histories(of: name, on: node).compactMap(\.failure).first { !$0.isRecovered }?.operation
        let onlyStops: Bool = expected.isEmpty && Set(actual).isSubset(of: ["demote", "stop"])
        let isSpared: Bool = Self.withoutRestart(expected) == actual && failed == nil
        switch difference {
        case .repeatedStop: return failed == "stop" && onlyStops
        case .stopBeforeFence: return graph.fenced.contains(node) && onlyStops
        case .failureLimit:
            return expected.last == "stop" && actual == expected + ["start"] && configuration.clone(of: name) != nil
                && hasReachedLimit(name, on: node)
        case .renumbering:
            // Another instance takes its place, so the number of the one that stops differs from that of the one that starts.
            return isSpared
                && Set(transition.expected.filter { $0.node == node && !$0.isNotification }.map(\.instance)).count > 1
        case .cloneDependent: return isSpared && followsChangingClone(name)
        case .replanning: return Self.withoutRestart(actual) == expected && isLoose(name)
        case .refusedProbe:
            let isRefused: Bool = history?.failure.map { OperationHistory.Code.isRefusal($0.code) } ?? false
            return isRefused && !expected.contains("start") && actual.last != "start"
        case .pendingStart: return history?.isStartPending == true && expected == ["start"] && actual.isEmpty
        case .orphan:
            let surplus: Int =
                histories(of: name, on: node).count(where: \.isActive)
                - (configuration.resource(named: name) == nil ? 0 : 1)
            return configuration.clone(of: name)?.unique != true && actual.isEmpty && Set(expected) == ["stop"]
                && expected.count <= surplus
        case .groupGap:
            let earlier: [String] = Array(configuration.group(with: name)?.resources.prefix { $0 != name } ?? [])
            return isSpared && earlier.contains { !histories(of: $0, on: node).contains(where: \.isActive) }
        case .fenceKey, .clonedGroup, .noQuorum, .independentInstances, .orderedByNode, .surplusInstance, .optIn,
            .omittedPost,
            .blockedGroup:
            return false
        }
    }

    /// What remains of a restart in place: a change of role, or nothing; nil for other actions.
    private static func withoutRestart(_ actions: [String]) -> [String]? {
        let roles: [String] = actions.filter { $0 == "demote" || $0 == "promote" }
        guard actions.filter({ !roles.contains($0) }) == ["stop", "start"] else { return nil }
        return roles == ["demote", "promote"] ? [] : roles
    }

    private func histories(of resource: String, on node: String) -> [OperationHistory] {
        status.nodes.filter { $0.name == node }.flatMap(\.histories).filter { UnitName.configured($0.id) == resource }
            .map(\.history)
    }

    private func hasReachedLimit(_ name: String, on node: String) -> Bool {
        let counts: [Int] = status.nodes.filter { $0.name == node }.flatMap(\.attributes)
            .filter { $0.key.hasPrefix("fail-count-\(name)#") }.compactMap { Int($0.value) }
        return counts.reduce(0, +) >= configuration.resource(named: name).flatMap(configuration.migrationThreshold)
            ?? .max
    }

    /// Whether it is ordered after a clone of which Pacemaker starts or stops an instance.
    private func followsChangingClone(_ name: String) -> Bool {
        let firsts: Set<String> = Precedence.reached(from: [name]) { next in
            configuration.allOrders.filter { $0.kind == .mandatory && $0.then == next }.map(\.first)
                + [configuration.member(before: next)].compactMap(\.self)
        }
        return firsts.contains { first in
            guard let clone: ResourceClone = configuration.clone(of: first), clone != configuration.clone(of: name)
            else { return false }
            let touched: [String] = outcome.calls.filter { $0.resource == first && $0.isStop }.map(\.node)
            let runsOn: Bool = status.nodes.contains {
                !touched.contains($0.name) && histories(of: first, on: $0.name).contains(where: \.isActive)
            }
            let needsRole: Bool = configuration.allOrders.contains {
                $0.first == first && $0.firstRole != nil && firsts.contains($0.then)
            }
            return runsOn && !needsRole && graph.calls.contains { $0.resource == first }
        }
    }

    /// Whether nothing holds it on its node while another resource starts.
    private func isLoose(_ name: String) -> Bool {
        configuration.resource(named: name)?.stickiness ?? configuration.properties.resourceStickiness == Score(0)
            && graph.calls.contains { $0.resource != name && !$0.isNotification }
    }
}
