import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState

extension Session {
    /// Moves a resource.
    ///
    /// The starts of a group can outlast the agent's timeout, so the status then decides.
    func move(
        _ name: ResourceName,
        to node: NodeName?,
        for end: OrderEnd? = nil,
        skippingDrain: Bool = false,
        within wait: WaitTime
    ) throws(CommandFailure) {
        let before: [ResourceView] = isStaged ? [] : (try? started(name)) ?? []
        if skippingDrain { skipDrain(of: .resources([name])) }
        let response: AdminResponse = try answer(to: .move(resource: name, to: node, for: end))
        guard case .failed(let failure) = response, failure.kind == .timeout,
            let target: NodeName = try? started(name).first?.node, target == node ?? target,
            target != before.first?.node
        else { return try conclude(response) }
        try SettlementWait(limit: wait.limit, command: nil, self).finish()
        let arrived: Set<ResourceName> = Set(try started(name).filter { $0.node == target }.map(\.name))
        guard !arrived.isEmpty, arrived.isSuperset(of: before.map(\.name)) else {
            throw CommandFailure(.failed, "\(name) could not be moved to \(target); see haven status")
        }
        noteBans()
    }

    /// What a move of that name is about, as far as it runs: of a clone, only the promoted role.
    private func started(_ name: ResourceName) throws(CommandFailure) -> [ResourceView] {
        try status().resources(named: name).filter { $0.state == .started && $0.copy?.isRole != false }
    }
}
