import ClusterModel
import ImportReport
import Primitives

/// The VRRP election of one address group, as location scores and stickiness.
struct Election {
    /// A difference of one in priority must outweigh the stickiness that settles ties.
    private static let scorePerPriority: Int = NotifyScript.scorePerPriority
    /// Keeps the addresses in place between nodes of equal priority, as VRRP does.
    private static let tieStickiness: Score = Score(1)
    /// Above every priority, and below the INFINITY of `haven resource move`.
    private static let noPreemptStickiness: Score = Score(30_000)

    private(set) var scores: [(node: NodeName, score: Score)] = []
    /// The stickiness of each address; nil for the cluster's default.
    private(set) var stickiness: Score?

    /// - Parameters:
    ///   - group: The instances.
    ///   - routers: All imported nodes.
    ///   - nodeCount: The number of nodes that any input knows of.
    ///   - report: Receives the findings.
    init(_ group: AddressGroup, routers: [Router], nodeCount: Int, report: inout Report) {
        // A sync group has several instances on a node; the first one stands for them.
        var voted: Set<Int> = []
        let candidates: [AddressGroup.Member] = group.members.filter { voted.insert($0.router).inserted }
        let priorities: [Int] = candidates.map(\.instance.priority)
        let isTie: Bool = candidates.count > 1 && Set(priorities).count == 1
        let byRouter: [Int: Int] = Dictionary(uniqueKeysWithValues: zip(candidates.map(\.router), priorities))
        for member in group.members where member.instance.priority != byRouter[member.router] {
            let reason: String = "the first instance of a sync group sets the preference for all of its addresses"
            report.add(.warning, member.instance.priorityOrigin, Self.label(member), reason)
        }
        let unnamed: [AddressGroup.Member] = candidates.filter { routers[$0.router].node == nil }
        if isTie {
            for member in candidates {
                let reason: String = "all nodes have the same priority, so none is preferred"
                report.add(.note, member.instance.priorityOrigin, Self.label(member), reason)
            }
        } else if unnamed.isEmpty {
            scores = candidates.compactMap { member in
                routers[member.router].node.map { ($0, Score(member.instance.priority * Self.scorePerPriority)) }
            }
            if routers.count < max(nodeCount, 2) {
                let reason: String =
                    "nodes whose file is not imported can hold the addresses, with the lowest preference"
                let remedy: String = "pass every node's keepalived.conf"
                report.add(.warning, candidates[0].instance.priorityOrigin, Self.label(candidates[0]), reason, remedy)
            }
        } else {
            // Scores for only some nodes could reverse the ranking.
            for member in unnamed {
                let reason: String = "the node that uses this file is unknown, so no node is preferred"
                let remedy: String = "pass every node's keepalived.conf as NODE=FILE"
                report.add(.missing, member.instance.priorityOrigin, Self.label(member), reason, remedy)
            }
        }
        decidePreemption(candidates, &report)
        banOthers(of: candidates, routers, &report)
    }

    /// Lets the weights of checks move the addresses exactly when they would change the VRRP election.
    mutating func weigh(_ checks: [ScriptBuilder.Variant<NodeCheck>], _ report: inout Report) {
        let weighted: [ScriptBuilder.Variant<NodeCheck>] = checks.filter { $0.value.weight != nil }
        guard let first: ScriptBuilder.Variant<NodeCheck> = weighted.first else { return }
        let total: Int = weighted.reduce(0) { $0 + abs($1.value.weight ?? 0) }
        // A node without a constraint has the score 0.
        let ranking: [Int] = scores.map { Int($0.score.value) }.filter { $0 > 0 }.sorted(by: >) + [0, 0]
        let remedy: String = "remove the weight to make the check a veto"
        if stickiness == Self.noPreemptStickiness {
            stickiness = max(
                Self.noPreemptStickiness,
                Score(min(ranking[0] + total + 1, Int(Score.infinity.value) - 1))
            )
            return report.add(
                .warning,
                first.origin,
                first.element,
                "with nopreempt a weight never moves the addresses",
                remedy
            )
        }
        stickiness = Self.tieStickiness
        guard total <= ranking[0] - ranking[1] else { return }
        let reason: String =
            "the weights do not exceed the lead of the highest priority, so that node keeps the addresses"
        report.add(.warning, first.origin, first.element, reason, remedy)
    }

    private static func label(_ member: AddressGroup.Member) -> String {
        "priority \(member.instance.priority) of \(member.instance.name)"
    }

    private mutating func decidePreemption(_ candidates: [AddressGroup.Member], _ report: inout Report) {
        let instances: [VRRPInstance] = candidates.map(\.instance)
        guard let best: VRRPInstance = instances.max(by: { $0.priority < $1.priority }) else { return }
        let lowest: Int = instances.map(\.priority).min() ?? 0
        if !best.preempts {
            stickiness = Self.noPreemptStickiness
        } else if !scores.isEmpty {
            stickiness = Self.tieStickiness
        }
        for instance in instances {
            // The node with the lowest priority never preempts, whatever its setting.
            let canPreempt: Bool = instance.priority > lowest || instances.count == 1
            if canPreempt, instance.preempts != best.preempts {
                let reason: String = "preemption is one setting for all nodes, taken from the highest priority"
                report.add(.missing, instance.origin, "preemption of \(instance.name)", reason)
            }
            guard let delay: Origin = instance.preemptDelay else { continue }
            if canPreempt, instance.preempts {
                let remedy: String = "raise resource-stickiness to \(Self.noPreemptStickiness) to fail back by hand"
                report.add(.missing, delay, "preempt_delay", "the addresses return without a delay", remedy)
            } else {
                report.add(.note, delay, "preempt_delay", "this node does not preempt")
            }
        }
    }

    /// Keeps the addresses off nodes whose configuration does not have them.
    private mutating func banOthers(of candidates: [AddressGroup.Member], _ routers: [Router], _ report: inout Report) {
        for (position, router) in routers.enumerated() where !candidates.contains(where: { $0.router == position }) {
            let instance: VRRPInstance = candidates[0].instance
            if let node: NodeName = router.node {
                scores.append((node, .minusInfinity))
                let reason: String = "node \(node) does not have it, so the addresses never go there"
                report.add(.note, instance.origin, "vrrp_instance \(instance.name)", reason)
            } else {
                let reason: String = "\(router.file) does not have it, but that file's node is unknown and can hold it"
                let remedy: String = "pass that file as NODE=FILE"
                report.add(.missing, instance.origin, "vrrp_instance \(instance.name)", reason, remedy)
            }
        }
    }
}
