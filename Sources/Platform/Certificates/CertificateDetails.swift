import Bytes
import CTLS

/// The public facts of a certificate, in the notation of OpenSSL and HAProxy.
public struct CertificateDetails: Hashable, Sendable {
    /// Such as `/O=Example/CN=example.org`.
    public let subject: String
    /// The subject of the CA.
    public let issuer: String
    /// Such as `DNS:example.org` and `IP Address:192.0.2.1`.
    public let alternativeNames: [String]
    /// In hexadecimal digits.
    public let serial: String
    /// The start of its validity, in seconds since 1970.
    public let notBefore: Int64
    /// The end of its validity, in seconds since 1970.
    public let notAfter: Int64
    /// The type and size of the key, such as `RSA2048`.
    public let algorithm: String
    /// The SHA-1 fingerprint.
    public let sha1: String
    /// The SHA-256 fingerprint.
    public let sha256: String

    /// Describes each certificate of a PEM text.
    public static func all(in pem: String) -> [CertificateDetails] {
        defer { ERR_clear_error() }
        return (PEMReader(text: pem)?.certificates() ?? []).map(CertificateDetails.init)
    }

    /// Formats seconds since 1970 as `Jan 27 12:22:50 2027 GMT`.
    public static func date(_ seconds: Int64) -> String {
        guard let time: UnsafeMutablePointer<ASN1_TIME> = ASN1_TIME_set(nil, time_t(seconds)) else { return "" }
        defer { ASN1_TIME_free(time) }
        return MemoryBIO.text { ASN1_TIME_print($0, time) }
    }

    private init(_ certificate: Certificate) {
        (subject, issuer) = (certificate.subject, certificate.issuer)
        (notBefore, notAfter) = (certificate.notBefore, certificate.notAfter)
        alternativeNames = certificate.extensionText(NID_subject_alt_name).split(separator: ", ").map(String.init)
        serial = MemoryBIO.text { i2a_ASN1_INTEGER($0, X509_get0_serialNumber(certificate.pointer)) }
        if let key: OpaquePointer = X509_get0_pubkey(certificate.pointer),
            let type: UnsafePointer<CChar> = EVP_PKEY_get0_type_name(key)
        {
            let name: String = String(cString: type)
            algorithm = name.last?.isNumber == true ? name : "\(name)\(EVP_PKEY_get_bits(key))"
        } else {
            algorithm = "unknown"
        }
        sha1 = Self.fingerprint(of: certificate, EVP_sha1())
        sha256 = Self.fingerprint(of: certificate, EVP_sha256())
    }

    private static func fingerprint(of certificate: Certificate, _ digest: OpaquePointer?) -> String {
        var bytes: [UInt8] = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
        var count: UInt32 = 0
        X509_digest(certificate.pointer, digest, &bytes, &count)
        return Hex.encode(bytes.prefix(Int(count))).uppercased()
    }
}
