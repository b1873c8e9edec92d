import ClusterModel
import ConfigurationSchema
import Primitives

/// Passwords among the parameters of a resource, which a cluster file can keep out of its text.
extension Resource {
    /// The parameters whose names say that they are secrets.
    var secretParameters: Set<String> {
        Set(ResourceWords.parameters(kind).filter { Secret.isValue($0.value, named: $0.name) }.map(\.name))
    }

    /// A parameter of an OCF agent, or `env.NAME` of a process; other classes have none that can be a secret.
    subscript(secret name: String) -> String? {
        get { ResourceWords.parameters(kind).first { $0.name == name }?.value }
        set {
            switch kind {
            case .ocf(var agent):
                agent.parameters[name] = newValue
                kind = .ocf(agent)
            case .process(var process) where name.hasPrefix("env."):
                process.environment[String(name.dropFirst("env.".count))] = newValue
                kind = .process(process)
            default: break
            }
        }
    }
}
