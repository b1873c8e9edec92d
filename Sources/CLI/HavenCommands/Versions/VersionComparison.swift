import AdminAPI
import ClusterConfig
import ClusterModel
import Primitives

/// The result of `config diff`.
///
/// It says that a secret differs, but never its value.
struct VersionComparison: Encodable {
    /// One difference.
    struct Difference: Encodable {
        /// `added`, `removed` or `changed`.
        let change: String
        let text: String
    }

    let from: String
    let to: String
    let differences: [Difference]

    init(from: ConfigurationSource, to: ConfigurationSource, _ client: VersionClient) throws(CommandFailure) {
        let old: LoadedConfiguration = try from.load(client)
        let new: LoadedConfiguration = try to.load(client)
        (self.from, self.to) = (old.label, new.label)
        let visible: [ConfigurationDifference] = ConfigurationDifference.between(
            old.comparable(with: new),
            new.comparable(with: old)
        )
        let secrets: [String] = try Self.changedSecrets(old, new, client)
        var (before, after): ([CertificateView]?, [CertificateView]?) = (old.certificates, new.certificates)
        if from == .current, after != nil { before = try Self.storedCertificates(client.session) }
        if to == .current, before != nil { after = try Self.storedCertificates(client.session) }
        differences =
            visible.map { Difference(change: "\($0.kind)", text: $0.text) }
            + secrets.map { Difference(change: "changed", text: "\($0) differs") }
            + Self.changedCertificates(before, after)
    }

    var text: String {
        guard !differences.isEmpty else { return "no differences between \(from) and \(to)" }
        let signs: [String: String] = ["added": "+", "removed": "-"]
        let lines: [String] = differences.map { "\(signs[$0.change] ?? "~") \($0.text)" }
        return (["from \(from) to \(to):"] + lines).joined(separator: "\n")
    }

    private static func storedCertificates(_ session: Session) throws(CommandFailure) -> [CertificateView] {
        switch try session.answer(to: .certificates) {
        case .certificates(let views): return views.filter(\.isStored)
        // An agent that does not know the query stores none.
        case .failed(let failure) where failure.kind == .malformed: return []
        case .failed(let failure): throw CommandFailure(failure)
        default: throw Session.unexpected
        }
    }

    /// Only backups and the running cluster have certificates to compare.
    private static func changedCertificates(_ old: [CertificateView]?, _ new: [CertificateView]?) -> [Difference] {
        guard let old, let new else { return [] }
        return Set((old + new).map(\.path)).sorted().compactMap { path in
            let before: CertificateView? = old.first { $0.path == path }
            let after: CertificateView? = new.first { $0.path == path }
            guard before?.chain != after?.chain else { return nil }
            let sides: [String] = [before, after].compactMap { $0.map { CertificateSummary($0).identity } }
            let detail: String = Set(sides).count < sides.count ? "its chain differs" : sides.joined(separator: " -> ")
            let change: String = before == nil ? "added" : after == nil ? "removed" : "changed"
            return Difference(change: change, text: "certificate \(path): \(detail)")
        }
    }

    private static func changedSecrets(
        _ old: LoadedConfiguration,
        _ new: LoadedConfiguration,
        _ client: VersionClient
    ) throws(CommandFailure) -> [String] {
        if SecretInventory(old.configuration).isEmpty || SecretInventory(new.configuration).isEmpty { return [] }
        if let first = old.version, let second = new.version { return try client.changedSecrets(first, second) }
        return try secrets(of: old, client).changes(to: try secrets(of: new, client)).map(\.description)
    }

    private static func secrets(
        of loaded: LoadedConfiguration,
        _ client: VersionClient
    ) throws(CommandFailure) -> SecretInventory {
        guard let version: ConfigurationVersion = loaded.version else { return SecretInventory(loaded.configuration) }
        if let revealed = try client.revealedIfPermitted(version) { return SecretInventory(revealed) }
        client.session.printError("note: only root can compare the secrets of a file with those of the cluster")
        return SecretInventory(loaded.configuration)
    }
}
