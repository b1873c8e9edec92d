import Primitives

/// The plain-text fields of a configuration that contain a secret, such as a URL with a password.
public struct EmbeddedSecrets {
    /// What identifies a field in an export.
    private struct Key: Hashable {
        let location: SecretLocation
        let syntax: SecretSyntax
        let masked: String
    }

    /// In the order of the configuration, because rules may differ only in their secrets.
    private let fields: [Key: [String]]

    /// Collects the fields, masked or not.
    public init(_ configuration: ClusterConfiguration) {
        var found: [Key: [String]] = [:]
        let traversal: SecretTraversal = SecretTraversal(text: { location, syntax, text in
            let masked: String = syntax.masking(text)
            guard masked != text || Self.hasMask(text) else { return }
            found[Key(location: location, syntax: syntax, masked: masked), default: []].append(text)
        })
        _ = configuration.visited(by: traversal)
        fields = found
    }

    /// The locations of the fields that differ in nothing but their secrets.
    public func changes(to other: EmbeddedSecrets) -> [SecretLocation] {
        let changed: [Key: [String]] = fields.filter { key, texts in
            other.fields[key].map { $0.count == texts.count && $0 != texts } ?? false
        }
        return Set(changed.keys.map(\.location)).sorted()
    }

    /// Puts these secrets back into the masked fields of a file.
    ///
    /// - Returns: The locations of the masked fields that match no stored field, or several.
    public func restore(in file: inout ClusterConfiguration) -> [SecretLocation] {
        let written: [Key: [String]] = EmbeddedSecrets(file).fields
        var seen: [Key: Int] = [:]
        var unknown: Set<SecretLocation> = []
        let traversal: SecretTraversal = SecretTraversal(text: { location, syntax, text in
            guard Self.hasMask(text) else { return }
            let key: Key = Key(location: location, syntax: syntax, masked: syntax.masking(text))
            let (stored, peers): ([String], [String]) = (fields[key] ?? [], written[key] ?? [])
            if stored.contains(text), stored == peers || text != key.masked { return }
            // With fewer masks than candidates, a guess could keep the very token that was to be revoked.
            let candidates: [String] = stored.filter { $0 == text || !peers.contains($0) }
            if text == key.masked, candidates.count == peers.count(where: { $0 == key.masked }) {
                text = candidates[seen[key, default: 0]]
                seen[key, default: 0] += 1
            } else if syntax.secrets(in: text).contains(Secret.masked.exposed) {
                unknown.insert(location)
            }
        })
        traversal.visit(&file)
        return unknown.sorted()
    }

    private static func hasMask(_ text: String) -> Bool {
        text.utf8.contains(UInt8(ascii: "*")) && text.utf8.firstRange(of: Secret.masked.exposed.utf8) != nil
    }
}
