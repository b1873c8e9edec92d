import AdminAPI
import ClusterModel
import Primitives

/// What agents say of themselves, as text.
enum AgentText {
    /// An agent with its parameters, those that it needs first.
    static func text(_ view: AgentDescription) -> String {
        var lines = ["\(view.name): \(view.summary)"]
        if !view.parameters.isEmpty { lines.append("Parameters:") }
        for parameter in view.parameters.filter(\.required) + view.parameters.filter({ !$0.required }) {
            let need = parameter.required ? " (required)" : ""
            let usual = parameter.defaultValue.map { " [\($0)]" } ?? ""
            lines.append("  \(parameter.name)\(need): \(parameter.summary)\(usual)")
        }
        lines.append("Actions: \(view.actions.joined(separator: " "))")
        if let times = view.operations {
            let roles = [("promote", times.promoteTimeout), ("demote", times.demoteTimeout)]
                .compactMap { name, time in time.map { "\(name) \($0), " } }.joined()
            lines.append(
                "Times: start \(times.startTimeout), stop \(times.stopTimeout), \(roles)monitor \(times.monitorTimeout) "
                    + "every \(times.monitorInterval)"
            )
        }
        return lines.joined(separator: "\n")
    }

    /// A start by hand, in the form of `pcs resource debug-start`.
    static func text(_ view: AgentRunView, of resource: ResourceName) -> String {
        let code = view.exitCode.map { " (\($0))" } ?? ""
        var lines = [
            "Operation start for \(resource) (\(view.agentName)) on \(view.node) returned: '\(view.result)'\(code)"
        ]
        for (name, text) in [("stdout", view.output), ("stderr", view.errors)] {
            lines += text.split(separator: "\n").map { " >  \(name): \($0)" }
        }
        return lines.joined(separator: "\n")
    }
}
