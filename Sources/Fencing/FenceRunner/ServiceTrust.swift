internal import Bytes
internal import CLinux
internal import CTLS
internal import Primitives

/// What makes the other end of an encrypted connection the right one.
public enum ServiceTrust: Hashable, Sendable {
    /// Its certificate has this SHA-256 digest; who signed it, for which name and until when does not matter.
    case certificate([UInt8])
    /// Its certificate bears the name or address that we connect to, and was signed by an authority of this PEM file, or
    /// of the system where there is none.
    case authority(file: String?)
    /// Anybody who answers.
    case anybody

    /// Bytes of a digest.
    public static let digestSize = 32

    /// Reads a digest as `openssl x509 -fingerprint -sha256` prints it, or without colons; nil for anything else.
    public static func digest(_ text: String) -> [UInt8]? {
        Hex.decode(text.filter { $0 != ":" }).flatMap { $0.count == digestSize ? $0 : nil }
    }

    /// Why the other end of a connection is not the right one, with the way out; nil if it is.
    ///
    /// - Parameter session: One whose handshake is complete, so that the other end has the key of its certificate.
    /// - Returns: The sentence.
    func doubt(_ session: OpaquePointer) -> String? {
        guard let certificate = SSL_get1_peer_certificate(session) else { return "the service has no certificate" }
        defer { X509_free(certificate) }
        var digest = [UInt8](repeating: 0, count: Self.digestSize)
        var count: UInt32 = 0
        guard X509_digest(certificate, EVP_sha256(), &digest, &count) == 1, count == digest.count else {
            return "cannot compute the fingerprint of the service's certificate"
        }
        let wayOut = "if it is the right service, trust it with ssl_fingerprint=\(Hex.encode(digest))"
        switch self {
        case .anybody: return nil
        case .certificate(let wanted):
            return wanted == digest
                ? nil : "the service's certificate does not match the expected fingerprint; \(wayOut)"
        case .authority:
            let result = SSL_get_verify_result(session)
            guard result != X509_V_OK else { return nil }
            let reason = X509_verify_cert_error_string(result).map { String(cString: $0) } ?? "code \(result)"
            return "the service's certificate is not trusted (\(reason)); \(wayOut)"
        }
    }
}

/// What all connections to one service share: an `SSL_CTX`.
final class ServiceContext {
    let pointer: OpaquePointer
    let trust: ServiceTrust
    /// The name that the service is asked for; nil for an address.
    let serverName: String?

    /// - Parameters:
    ///   - trust: What makes the service the right one.
    ///   - host: The name or the address that it is configured by.
    /// - Throws: When the file of authorities cannot be used.
    init(_ trust: ServiceTrust, host: String) throws(FenceFailure) {
        guard let pointer = SSL_CTX_new(TLS_client_method()) else { throw FenceFailure("out of memory for TLS") }
        self.pointer = pointer
        self.trust = trust
        let isAddress = IPAddress(host) != nil
        serverName = isAddress ? nil : host
        haven_tls_set_defaults(pointer)
        haven_tls_cache_nothing(pointer)
        // Answers say where they end.
        haven_tls_believe_ends(pointer)
        // The certificate is examined after the handshake, to say which one it was. Nothing is sent before that.
        SSL_CTX_set_verify(pointer, SSL_VERIFY_NONE, nil)
        guard haven_tls_set_versions(pointer, TLS1_2_VERSION) == 1 else {
            throw FenceFailure("TLS 1.2 is not available on this node")
        }
        guard case .authority(let file) = trust else { return }
        let parameters = SSL_CTX_get0_param(pointer)
        X509_VERIFY_PARAM_set_hostflags(parameters, UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        let isNamed =
            isAddress
            ? X509_VERIFY_PARAM_set1_ip_asc(parameters, host) : X509_VERIFY_PARAM_set1_host(parameters, host, 0)
        guard isNamed == 1 else { throw FenceFailure("\(host) is not a valid name for certificate verification") }
        let isLoaded =
            file.map { SSL_CTX_load_verify_locations(pointer, $0, nil) } ?? SSL_CTX_set_default_verify_paths(pointer)
        ERR_clear_error()
        guard isLoaded == 1 else {
            throw FenceFailure("cannot read a CA certificate from \(file ?? "the system's store")")
        }
    }

    deinit { SSL_CTX_free(pointer) }
}
