import Bytes
import CTLS
import Certificates
import Primitives
import ProxyControl

/// A private key with its certificate and chain, from a PEM file that has them in any order.
final class TLSIdentity {
    let leaf: Certificate
    /// OpenSSL's number for the key's algorithm.
    ///
    /// A context holds one identity of each.
    let keyType: Int32
    /// The certificate of the file that expires first.
    let expiry: CertificateExpiry
    /// What became of its OCSP response; nil if it has none.
    private(set) var staple: StapleReport?
    private var response: OCSPResponse?
    private let chain: [Certificate]
    private let key: OpaquePointer
    private let path: String

    init(_ file: PlannedFile) throws(TLSFault) {
        let all: [Certificate] = try file.certificates()
        guard let key: OpaquePointer = try file.reader().nextKey() else {
            throw TLSFault("it contains no private key that can be read without a passphrase", path: file.path)
        }
        guard let leaf: Certificate = all.first(where: { X509_check_private_key($0.pointer, key) == 1 }) else {
            EVP_PKEY_free(key)
            throw TLSFault("the private key does not match the certificate", path: file.path)
        }
        ERR_clear_error()
        self.key = key
        self.leaf = leaf
        path = file.path
        keyType = EVP_PKEY_get_base_id(key)
        chain = leaf.chain(among: all)
        expiry = file.expiry(of: ([leaf] + chain).min { $0.notAfter < $1.notAfter } ?? leaf)
        if let planned: PlannedStaple = file.staple { read(planned) }
    }

    /// An unusable response is only reported: most clients need none.
    private func read(_ planned: PlannedStaple) {
        staple = StapleReport(path: path + PlannedStaple.suffix, fault: planned.fault)
        guard planned.fault == nil else { return }
        let issuers: [Certificate] = planned.issuer.flatMap { PEMReader(text: $0) }?.certificates() ?? []
        do throws(CertificateFault) {
            response = try OCSPResponse(Hex.decode(planned.response) ?? [], for: leaf, others: chain + issuers)
            staple?.validity = response?.validity
            staple?.isRevoked = response?.isRevoked == true
        } catch { staple?.fault = error.description }
    }

    deinit { EVP_PKEY_free(key) }

    func install(in context: OpaquePointer) throws(TLSFault) {
        guard SSL_CTX_use_certificate(context, leaf.pointer) == 1, SSL_CTX_use_PrivateKey(context, key) == 1 else {
            throw TLSFault("the certificate cannot be used", path: path)
        }
        for certificate in chain where haven_tls_add_chain(context, certificate.pointer) != 1 {
            throw TLSFault("the chain cannot be used", path: path)
        }
        guard let response else { return }
        let (from, until): (Int64, Int64) = (response.validity.lowerBound, response.validity.upperBound)
        guard haven_ocsp_staple(context, leaf.pointer, response.bytes, response.bytes.count, from, until) == 0 else {
            throw TLSFault("out of memory for OCSP responses")
        }
    }
}
