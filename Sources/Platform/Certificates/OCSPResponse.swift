import CTLS

/// An OCSP response that is about a certificate and is signed by its issuer.
public struct OCSPResponse: Sendable {
    /// How many seconds the responder's clock may be ahead; HAProxy allows the same.
    private static let clockSkew: Int64 = 300

    /// The response in DER.
    public let bytes: [UInt8]
    /// When clients accept it, in seconds since 1970.
    public let validity: Range<Int64>
    /// Whether it reports the certificate as revoked.
    public let isRevoked: Bool

    /// Reads untrusted DER; the issuer must be among `others`.
    public init(_ bytes: [UInt8], for certificate: Certificate, others: [Certificate]) throws(CertificateFault) {
        defer { ERR_clear_error() }
        guard let issuer: Certificate = (others + [certificate]).first(where: { $0.hasSigned(certificate) }) else {
            throw CertificateFault("the certificate's issuer is neither in its chain nor in its .issuer file")
        }
        var (from, until): (Int64, Int64) = (0, 0)
        let result: Int32 = haven_ocsp_read(bytes, bytes.count, certificate.pointer, issuer.pointer, &from, &until)
        switch result {
        case HAVEN_OCSP_GOOD, HAVEN_OCSP_REVOKED: break
        case HAVEN_OCSP_UNKNOWN: throw CertificateFault("the responder does not know the certificate")
        case HAVEN_OCSP_UNSUCCESSFUL: throw CertificateFault("it is an error message of the responder")
        case HAVEN_OCSP_OTHER_CERTIFICATE: throw CertificateFault("it is for another certificate")
        case HAVEN_OCSP_BAD_SIGNATURE: throw CertificateFault("it is not signed by the certificate's issuer")
        case HAVEN_OCSP_NO_NEXT_UPDATE: throw CertificateFault("it has no nextUpdate time")
        default: throw CertificateFault("it is not an OCSP response in DER format")
        }
        self.bytes = bytes
        validity = min(from - Self.clockSkew, until)..<until
        isRevoked = result == HAVEN_OCSP_REVOKED
    }
}
