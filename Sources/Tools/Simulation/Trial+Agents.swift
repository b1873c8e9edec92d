import ClusterModel
import Primitives

extension ClusterOptions {
    /// In three runs of four the resources have OCF agents, and then often any `on-fail` for each action.
    mutating func drawAgents(seed: UInt64, isMixed: Bool) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x0CF0_C0DE)
        guard Int.random(in: 0..<4, using: &random) > 0 else { return }
        SimulatedAgents.install(in: &configuration.resources)
        guard !isMixed, Bool.random(using: &random) else { return }
        for (index, resource) in configuration.resources.enumerated() {
            guard case .ocf = resource.kind else { continue }
            let isPromotable: Bool = configuration.clone(of: resource.name)?.promoted != nil
            for action in ["monitor", "start", "stop"] + (isPromotable ? ["promote", "demote"] : []) {
                let choices: [OnFail] = ActionFailurePolicies.choices(for: action).filter {
                    ($0 != .demote || isPromotable) && ($0 != .fence || configuration.properties.stonithEnabled)
                }
                let policy: OnFail? = choices.randomElement(using: &random)
                if action == "monitor" {
                    configuration.resources[index].operations.onFail = policy
                } else {
                    configuration.resources[index].operations.setFailurePolicy(policy, of: action)
                }
            }
        }
    }
}
