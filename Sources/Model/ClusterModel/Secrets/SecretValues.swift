import ConfigurationSchema
public import Primitives

extension Redactor {
    /// Creates the redactor for the output of a resource's agent or process.
    public init(_ kind: ResourceKind) {
        self.init(secrets: SecretTraversal.values(in: kind) { $0.visit(&$1, of: "") })
    }

    /// Creates the redactor for the output of a fence agent.
    public init(_ device: FenceDevice) { self.init(secrets: SecretTraversal.values(in: device) { $0.visit(&$1) }) }
}

extension ClusterConfiguration {
    /// The secrets that an agent or a server could quote, for a `Redactor`.
    public var secretValues: [String] { SecretTraversal.values(in: self) { $0.visit(&$1) } }
}

extension SecretTraversal {
    fileprivate static func values<Part>(in part: Part, _ visit: (SecretTraversal, inout Part) -> Void) -> [String] {
        var values: [String] = []
        let traversal: SecretTraversal = SecretTraversal(
            secret: { location, secret in
                // No program gets a user's password, and masking a weak one in known sentences would reveal it.
                if location.section != .userLists { values.append(secret.exposed) }
            },
            text: { _, syntax, text in
                values += syntax.secrets(in: text).filter { $0 == text || $0.utf8.count >= Redactor.uncommonLength }
            }
        )
        var copy: Part = part
        visit(traversal, &copy)
        return values.filter { $0 != Secret.masked.exposed }
    }
}
