import CTLS
public import Primitives

/// Why a certificate is refused, without quoting any input.
public struct CertificateFault: Error, Hashable, CustomStringConvertible {
    /// The cause and the remedy.
    public let description: String

    init(_ description: String) { self.description = description }
}

/// A certificate with its chain and its matching private key.
public struct CertificateBundle {
    /// The most certificates in one bundle.
    private static let longestChain: Int = 16

    /// The key in PEM.
    public let key: Secret
    private let leaf: Certificate
    private let issuers: [Certificate]

    /// Reads PEM text that has the blocks in any order.
    public init(pem text: String) throws(CertificateFault) {
        defer { ERR_clear_error() }
        let all: [Certificate] = PEMReader(text: text)?.certificates() ?? []
        let begun: Int = text.split(separator: "\n").count { $0.hasPrefix("-----BEGIN") && $0.contains("CERTIFICATE-") }
        guard all.count >= begun else {
            throw CertificateFault("certificate \(all.count + 1) of \(begun) is damaged or truncated")
        }
        guard let first: Certificate = all.first else {
            throw CertificateFault("it contains no certificate in PEM format")
        }
        guard all.count <= Self.longestChain else {
            throw CertificateFault("it contains more than \(Self.longestChain) certificates; include only the chain")
        }
        guard let key: OpaquePointer = PEMReader(text: text)?.nextKey() else { throw Self.keyFault(in: text) }
        defer { EVP_PKEY_free(key) }
        guard let leaf: Certificate = all.first(where: { X509_check_private_key($0.pointer, key) == 1 }) else {
            throw CertificateFault(
                "the private key does not match the certificate \(first.subject); use the key of its signing request"
            )
        }
        self.key = Secret(MemoryBIO.text { PEM_write_bio_PrivateKey($0, key, nil, nil, 0, nil, nil) })
        self.leaf = leaf
        issuers = leaf.chain(among: all)
    }

    /// The certificate and then its issuers, in PEM.
    public var chain: String { ([leaf] + issuers).map(\.pem).joined() }

    /// The issuer, if the certificate comes without any chain and is not self-signed.
    public var absentIssuer: String? { issuers.isEmpty && leaf.issuer != leaf.subject ? leaf.issuer : nil }

    /// Refuses what clients or the proxy would reject at a time in seconds since 1970.
    ///
    /// Whether the root is trusted is not checked, because only the clients know.
    public func verify(at now: Int64) throws(CertificateFault) {
        defer { ERR_clear_error() }
        try Self.checkDates(of: leaf, "the certificate", remedy: "renew it", at: now)
        var linked: [Certificate] = [leaf]
        for issuer in issuers {
            // Not only the last one, because a cross-signed CA appears twice.
            guard linked.contains(where: issuer.hasSigned) else {
                let last: Certificate = linked[linked.count - 1]
                throw CertificateFault(
                    "the chain is broken: \(last.subject) names the issuer \(last.issuer), and was not signed by the "
                        + "included \(issuer.subject); use the chain that came with the certificate"
                )
            }
            try Self.checkDates(
                of: issuer,
                "the chain's certificate",
                remedy: "get the current chain from the CA",
                at: now
            )
            linked.append(issuer)
        }
        // Public CAs always sign with an intermediate, and publish it under this extension.
        if let absentIssuer, leaf.extensionText(NID_info_access).contains("CA Issuers") {
            throw CertificateFault(
                "the chain is broken: the issuer \(absentIssuer) is missing; append it, or use fullchain.pem"
            )
        }
        try checkStrength()
    }

    private func checkStrength() throws(CertificateFault) {
        guard let context: OpaquePointer = SSL_CTX_new(TLS_server_method()) else {
            throw CertificateFault("out of memory")
        }
        defer { SSL_CTX_free(context) }
        haven_tls_set_defaults(context)
        ERR_clear_error()
        if SSL_CTX_use_certificate(context, leaf.pointer) == 1,
            issuers.allSatisfy({ haven_tls_add_chain(context, $0.pointer) == 1 })
        {
            return
        }
        let reason: String = ERR_reason_error_string(ERR_get_error()).map { String(cString: $0) } ?? "unknown reason"
        throw CertificateFault("OpenSSL rejects the certificate (\(reason)); use a stronger key or signature")
    }

    private static func checkDates(
        of certificate: Certificate,
        _ role: String,
        remedy: String,
        at now: Int64
    ) throws(CertificateFault) {
        let name: String = "\(role) \(certificate.subject)"
        if now > certificate.notAfter {
            throw CertificateFault("\(name) expired on \(CertificateDetails.date(certificate.notAfter)); \(remedy)")
        }
        if now < certificate.notBefore {
            let start: String = CertificateDetails.date(certificate.notBefore)
            throw CertificateFault("\(name) is not valid before \(start); load it then, or correct this node's clock")
        }
    }

    private static func keyFault(in text: String) -> CertificateFault {
        if text.contains("ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED") {
            return CertificateFault("the private key is encrypted; remove its passphrase with openssl pkey")
        }
        return CertificateFault(
            PEMText.holdsKey(text) ? "the private key is damaged or truncated" : "it contains no private key"
        )
    }
}
