import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema

extension NodeCommand {
    /// `node health`.
    struct Health: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show node health attributes and scores.",
            discussion: """
                Node health comes from attributes whose names begin with #health. Their values are green, yellow, red \
                or a score. Resource agents set them, or you can:

                haven node attribute controller1 '#health-fan=red'
                haven property set node-health-strategy=migrate-on-red
                """
        )

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            let facts: ClusterFacts = try session.query(.facts)
            let policy = try session.configuration().0.properties.nodeHealth ?? NodeHealthPolicy()
            let strategy = policy.strategy ?? .nothing
            if json { return try session.printJSON(NodeHealthJSON(facts.nodes, policy: policy)) }
            session.print("Node Health: (strategy:\(strategy.rawValue))")
            for node in facts.nodes {
                let words = NodeHealthPolicy.attributes(in: node.attributes)
                    .map { " \($0.name)=\(CommandWords.quoted($0.value))" }
                let score = policy.isUsed ? " (score:\(policy.score(of: node.attributes)))" : ""
                session.print("  \(node.name):\(words.isEmpty ? " no health attributes" : words.joined())\(score)")
            }
        }
    }
}
