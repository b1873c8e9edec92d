public import Primitives

/// The values of the type `Secret` in a configuration, which only the agent and a backup know.
public struct SecretInventory: Sendable {
    /// The secrets, masked or not.
    public let secrets: [SecretLocation: Secret]

    /// Collects the secrets.
    public init(_ configuration: ClusterConfiguration) {
        var found: [SecretLocation: Secret] = [:]
        _ = configuration.visited(by: SecretTraversal(secret: { found[$0] = $1 }))
        secrets = found
    }

    /// Whether the configuration has no secret.
    public var isEmpty: Bool { secrets.isEmpty }

    /// The locations at which both have a secret, and the values are known to differ.
    public func changes(to other: SecretInventory) -> [SecretLocation] {
        secrets.filter { location, value in
            other.secrets[location].map { $0 != value && $0 != .masked && value != .masked } ?? false
        }.keys.sorted()
    }

    /// The locations at which only this one has a secret.
    public func missing(in other: SecretInventory) -> [SecretLocation] {
        secrets.keys.filter { other.secrets[$0] == nil }.sorted()
    }
}

extension ClusterConfiguration {
    /// The configuration with these values for the secrets at their locations.
    public func replacingSecrets(_ values: [SecretLocation: Secret]) -> ClusterConfiguration {
        visited(by: SecretTraversal(secret: { $1 = values[$0] ?? $1 }))
    }

    /// The configuration as an agent sends it, with every `Secret` masked.
    public func maskingSecrets() -> ClusterConfiguration { visited(by: SecretTraversal(secret: { $1 = .masked })) }

    /// The configuration with its `EmbeddedSecrets` masked too.
    public func maskingAllSecrets() -> ClusterConfiguration {
        visited(by: SecretTraversal(secret: { $1 = .masked }, text: { $2 = $1.masking($2) }))
    }

    func visited(by traversal: SecretTraversal) -> ClusterConfiguration {
        var result: ClusterConfiguration = self
        traversal.visit(&result)
        return result
    }
}
