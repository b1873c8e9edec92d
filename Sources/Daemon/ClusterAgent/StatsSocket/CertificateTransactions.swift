import AdminAPI
import Certificates
import LoadBalancerModel
import Primitives
import ReplicatedState
import RuntimeAPI

/// The uncommitted `set ssl cert` commands of this node, and HAProxy's replies about certificates.
///
/// A transaction outlives its connection. There is at most one for each known certificate.
struct CertificateTransactions {
    enum Outcome: Equatable {
        case reply(String)
        /// Store it, and call `finish` if that succeeds.
        case commit(StoredCertificate)
    }

    /// PEM texts that may not match yet, because certificate and key can be set separately.
    private struct Draft {
        var chain: String
        var key: Secret?
    }

    private static let keySuffix: String = ".key"
    private var drafts: [String: Draft] = [:]

    /// `now` is in seconds since 1970.
    mutating func run(_ command: SSLCertCommand, known: [CertificateView], now: Int64) -> Outcome {
        drafts = drafts.filter { path, _ in known.contains { $0.path == path } }
        switch command {
        case .list:
            let open: [String] = drafts.isEmpty ? [] : ["# transaction"] + drafts.keys.sorted().map { "*\($0)" }
            return .reply((open + ["# filename"] + known.map(\.path)).joined(separator: "\n"))
        case .show(let path): return .reply(describe(path, known: known))
        case .set(let path, let payload): return .reply(set(path, to: payload, known: known, now: now))
        case .abort(let path):
            let wasOpen: Bool = drafts.removeValue(forKey: TLSPath.canonical(path)) != nil
            return .reply(wasOpen ? "Transaction aborted for certificate '\(path)'!" : "No ongoing transaction!")
        case .commit(let path):
            guard let draft: Draft = drafts[TLSPath.canonical(path)] else {
                return .reply("No ongoing transaction!\nCan't commit \(path)!")
            }
            do throws(CertificateFault) {
                return .commit(try Self.verified(draft.chain + (draft.key?.exposed ?? ""), path: path, now: now))
            } catch { return .reply("\(path): \(error)\nCan't commit \(path)!") }
        }
    }

    /// Closes the transaction, unless another certificate was set during the commit.
    mutating func finish(_ stored: StoredCertificate) {
        let drafted: [CertificateDetails] = CertificateDetails.all(in: drafts[stored.path]?.chain ?? "")
        if Set(drafted) == Set(CertificateDetails.all(in: stored.chain)) { drafts[stored.path] = nil }
    }

    private mutating func set(_ name: String, to payload: Secret, known: [CertificateView], now: Int64) -> String {
        let path: String = name.hasSuffix(Self.keySuffix) ? String(name.dropLast(Self.keySuffix.count)) : name
        func refusal(_ reason: String) -> String { "\(reason)\nCan't update \(path)!" }
        guard let current: CertificateView = known.first(where: { $0.path == TLSPath.canonical(path) }) else {
            return refusal("Can't replace a certificate which is not referenced by the configuration!")
        }
        let text: String = PEMText.decode(Array(payload.exposed.utf8))
        var draft: Draft = drafts[current.path] ?? Draft(chain: current.chain, key: current.key)
        switch (PEMText.holdsCertificate(text), PEMText.holdsKey(text)) {
        case (true, false): draft.chain = text
        case (false, true): draft.key = Secret(text)
        default:
            do throws(CertificateFault) {
                let whole: StoredCertificate = try Self.verified(text, path: path, now: now)
                draft = Draft(chain: whole.chain, key: whole.key)
            } catch { return refusal("\(path): \(error)") }
        }
        let isNew: Bool = drafts.updateValue(draft, forKey: current.path) == nil
        return "Transaction \(isNew ? "created" : "updated") for certificate \(path)!"
    }

    private static func verified(_ pem: String, path: String, now: Int64) throws(CertificateFault) -> StoredCertificate
    {
        let bundle: CertificateBundle = try CertificateBundle(pem: pem)
        try bundle.verify(at: now)
        return StoredCertificate(path: path, chain: bundle.chain, key: bundle.key)
    }

    private func describe(_ name: String, known: [CertificateView]) -> String {
        let view: CertificateView? = known.first { $0.path == TLSPath.canonical(name) }
        let pem: String? =
            name.hasPrefix("*") ? drafts[TLSPath.canonical(String(name.dropFirst()))]?.chain : view?.chain
        let chain: [CertificateDetails] = CertificateDetails.all(in: pem ?? "")
        guard let leaf: CertificateDetails = chain.first else {
            return "Can't display the certificate: \(view?.fault ?? "Not found or the certificate is a bundle")!"
        }
        let lines: [String] = [
            "Filename: \(name)",
            "Status: \(view?.usedBy.isEmpty == false ? "Used" : "Unused")",
            "Serial: \(leaf.serial)",
            "notBefore: \(CertificateDetails.date(leaf.notBefore))",
            "notAfter: \(CertificateDetails.date(leaf.notAfter))",
            "Subject Alternative Name: \(leaf.alternativeNames.joined(separator: ", "))",
            "Algorithm: \(leaf.algorithm)",
            "SHA1 FingerPrint: \(leaf.sha1)",
            "Subject: \(leaf.subject)",
            "Issuer: \(leaf.issuer)",
        ]
        let issuers: [String] = chain.dropFirst().map { "Chain Subject: \($0.subject)\nChain Issuer: \($0.issuer)" }
        return (lines + issuers).joined(separator: "\n")
    }
}
