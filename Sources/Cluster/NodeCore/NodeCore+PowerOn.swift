import ClusterModel
import Consensus
import Primitives
import ReplicatedState

/// Nodes that were powered off to be powered on again by another node, which may die before.
struct PowerOnWatch: Sendable {
    struct Debt: Sendable {
        /// What was powered off.
        var incarnation: Incarnation
        /// Who is to power it on.
        var executor: NodeID
        /// The start of its agent that is, as far as it was heard.
        var life: Incarnation?
        var devices: [FenceDevice]
        var until: Instant
    }

    /// How long that is looked after: the time for powering on, a lost leader and an election.
    ///
    /// What is off later than that is off because somebody wanted it.
    static let patience = Duration.seconds(120)

    var debts: [NodeID: Debt] = [:]
}

extension NodeCore {
    /// Notes that a node will be powered on again by another one, which powered it off; called before the entry is applied.
    mutating func notePowerOn(_ change: Change, now: Instant) {
        guard case .fenceEnded(let node, let incarnation, failure: nil, let means?) = change, means.node != id,
            let record = state.fences[node], record.incarnation == incarnation, record.outcome != .verified
        else { return }
        let plan = breakingLoops(state.fencingPlan(for: node, at: record.orderedAt), of: node, now: now)
        let level = plan.levels.firstIndex { $0.map(\.name) == means.devices }
        guard let level, plan.powersOn(after: level) else { return }
        powerOns.debts[node] = PowerOnWatch.Debt(
            incarnation: incarnation,
            executor: means.node,
            life: sessions[means.node]?.incarnation,
            devices: plan.levels[level],
            until: now + PowerOnWatch.patience
        )
    }

    /// The leader powers on what a dead node had powered off.
    mutating func takeOverPowerOns(now: Instant, into effects: inout [NodeEffect]) {
        if powerOns.debts.isEmpty { return }
        for (node, debt) in powerOns.debts.sorted(by: { $0.key < $1.key }) {
            let record = state.fences[node]
            let isSettled = record?.incarnation != debt.incarnation || record?.outcome != .verified
            let isBack = node == id || sessions[node].map { $0.incarnation > debt.incarnation } ?? false
            if now >= debt.until || isSettled || isBack {
                powerOns.debts[node] = nil
            } else if isLeading, isGone(debt.executor, since: debt.life) {
                powerOns.debts[node] = nil
                effects.append(.powerOn(node: node, debt.devices))
            }
        }
    }

    /// Whether the start of an agent that was heard then has ended.
    private func isGone(_ node: NodeID, since life: Incarnation?) -> Bool {
        if let life, let present = sessions[node]?.incarnation, present > life { return true }
        switch consensus.state(of: node) {
        case .lost, .left: return true
        case .alive, .suspect, nil: return false
        }
    }
}
