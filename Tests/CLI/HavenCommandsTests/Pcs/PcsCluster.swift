import AdminAPI
import AdminIO
import ClusterModel
import Primitives
import Testing

extension CommandLineHarness {
    /// Three nodes with the agents that guides use; every agent can promote, and advises only the defaults.
    static func forPcs() -> CommandLineHarness {
        let cluster = CommandLineHarness(nodes: ["ctl1", "ctl2", "ctl3"])
        cluster.files["/pw"] = "secret"
        cluster.answer = { request throws(AdminClientError) in
            switch request {
            case .resourceAgents(.agents):
                let names = [
                    "heartbeat:Dummy", "heartbeat:IPaddr2", "heartbeat:Filesystem", "heartbeat:apache", "linbit:drbd",
                    "pacemaker:Dummy", "pacemaker:ping", "pacemaker:Stateful", "heartbeat:twin", "other:Twin",
                ]
                return .resourceAgents(.agents(names.map { "ocf:\($0)" }))
            case .resourceAgents(.agent(let agent)):
                let actions = ["start", "stop", "monitor", "promote", "demote"]
                var view = AgentDescription(name: agent.type, summary: "", parameters: [], actions: actions)
                if agent.type == "apache" { view.operations = exampleAgent(agent).operations }
                return .resourceAgents(.agent(view))
            case .resourceAgents(.validate): return .resourceAgents(.objections([], advised: nil))
            default: return nil
            }
        }
        return cluster
    }

    /// Runs each line, which must succeed; returns everything that was printed.
    @discardableResult
    func script(_ lines: String, at place: SourceLocation = #_sourceLocation) -> String {
        lines.split(separator: "\n").map { line in
            let result = run(String(line))
            #expect(result.code == 0, "\(line): \(result.errors)", sourceLocation: place)
            return [result.output, result.errors].filter { !$0.isEmpty }.joined(separator: "\n")
        }.filter { !$0.isEmpty }.joined(separator: "\n")
    }

    /// Checks that a line fails with that advice and changes nothing.
    func refuses(_ line: String, advising advice: String, at place: SourceLocation = #_sourceLocation) {
        let before = configuration
        let result = run(line)
        #expect(result.code != 0 && result.errors.contains(advice), "\(line): \(result.errors)", sourceLocation: place)
        #expect(configuration == before, "\(line)", sourceLocation: place)
    }

    subscript(resource: String) -> Resource? { configuration.resources.first { $0.name == resource } }

    /// The ids of all constraints, sorted.
    var constraintIDs: [String] {
        let pairs = configuration.colocations.map(\.id) + (configuration.orders ?? []).map(\.id)
        let sets = (configuration.colocationSets ?? []).map(\.id) + (configuration.orderSets ?? []).map(\.id)
        return (configuration.locations.map(\.id) + (configuration.locationRules ?? []).map(\.id) + pairs + sets)
            .sorted()
    }
}
