import ClusterModel
import ConfigurationSchema
import Primitives
import RuleLanguage

/// `"****"`, which stands for a secret that the cluster has stored.
extension ClusterDocument {
    /// The configuration with the stored values of the secrets that are plain text.
    ///
    /// Other secrets stay masked, because only the agent knows them.
    ///
    /// - Throws: One diagnostic for each masked secret that the cluster does not have.
    func fillingStoredSecrets(
        _ file: ClusterConfiguration,
        from current: ClusterConfiguration
    ) throws(Diagnostics) -> ClusterConfiguration {
        var result: ClusterConfiguration = file
        var missing: [(owner: String, label: String, name: String)] = []
        for (index, resource) in file.resources.enumerated() {
            for name in (secrets[resource.secretOwner] ?? [:]).keys
            where resource[secret: name] == Secret.masked.exposed {
                let stored: String? = current.resources.first { $0.name == resource.name }?[secret: name]
                result.resources[index][secret: name] = stored
                if stored == nil { missing.append((resource.secretOwner, resource.secretOwner, name)) }
            }
        }
        let written: SecretInventory = SecretInventory(file)
        for location in written.missing(in: SecretInventory(current)) where written.secrets[location] == .masked {
            let label: String = location.section == .userLists ? location.fileOwner : location.owner
            missing.append((location.fileOwner, label, location.fileName))
        }
        let unmatched: [SecretLocation] = EmbeddedSecrets(current).restore(in: &result)
        if missing.isEmpty, unmatched.isEmpty { return result }
        throw Diagnostics(
            unmatched.map(diagnostic)
                + missing.map { secret in
                    Diagnostic(
                        secretPositions[secret.owner]?[secret.name] ?? SourcePosition(line: 1, column: 1),
                        "\(secret.label): \(secret.name) is masked and no such secret is stored",
                        remedy: "write it to a file with mode 0600, and replace \"****\" with \"@FILE\""
                    )
                }
        )
    }

    private func diagnostic(forUnmatched location: SecretLocation) -> Diagnostic {
        // An owner ends in the object's name, except for "alert NAME recipient NAME".
        let words: [Substring] = location.owner.split(separator: " ")
        let name: Substring? = location.section == .alerts ? words.dropFirst().first : words.last
        let index: Int? = configuration.identifiers(in: location.section).firstIndex { $0[...] == name }
        return Diagnostic(
            places.position(of: ConfigurationPlace(location.section, index: index, field: location.name, label: "")),
            "\(location.owner): \(location.name) has a masked secret and does not match what is stored",
            remedy: "replace **** with the secret, or keep the text as haven config export prints it"
        )
    }
}
