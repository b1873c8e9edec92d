import CTLS
import Glibc
import RuleLanguage
import Rules

/// Reads the properties of a client's TLS session and certificate, in HAProxy's formats.
struct SessionProperties {
    /// OpenSSL's `XN_FLAG_RFC2253`, a macro that Swift cannot import: its escapes, with commas and in reverse order.
    private static let rfc2253Flags: UInt = 0x317 | 1 << 16 | 1 << 20 | 1 << 24

    let session: OpaquePointer

    func value(of property: TLSProperty) -> TLSValue? {
        let certificate: OpaquePointer? = SSL_get0_peer_certificate(session)
        switch property {
        case .version: return Self.text(SSL_get_version(session))
        case .cipher: return Self.text(SSL_CIPHER_get_name(SSL_get_current_cipher(session)))
        case .keyBits: return .integer(Int64(SSL_CIPHER_get_bits(SSL_get_current_cipher(session), nil)))
        case .applicationProtocol: return applicationProtocol.isEmpty ? nil : .bytes(Array(applicationProtocol))
        case .isResumed: return Self.flag(SSL_session_reused(session) == 1)
        case .hasServerName: return Self.flag(SSL_get_servername(session, TLSEXT_NAMETYPE_host_name) != nil)
        case .usesCertificate: return Self.flag(certificate != nil)
        case .sentCertificate: return Self.flag(certificate != nil && SSL_session_reused(session) == 0)
        case .verifyResult: return .integer(Int64(SSL_get_verify_result(session)))
        default: return certificate.flatMap { value(of: property, in: $0) }
        }
    }

    /// The name that ALPN has selected; empty for none.
    var applicationProtocol: ByteView {
        var (name, length): (UnsafePointer<UInt8>?, UInt32) = (nil, 0)
        SSL_get0_alpn_selected(session, &name, &length)
        return ByteView(start: name, count: Int(length))
    }

    var selectedHTTP2: Bool { applicationProtocol.elementsEqual("h2".utf8) }

    private func value(of property: TLSProperty, in certificate: OpaquePointer) -> TLSValue? {
        switch property {
        case .certificate: return .bytes(Self.encoded(certificate))
        case .chain:
            guard let chain: OpaquePointer = SSL_get_peer_cert_chain(session), OPENSSL_sk_num(chain) > 0 else {
                return nil
            }
            let members: [OpaquePointer] = (0..<OPENSSL_sk_num(chain)).compactMap {
                OpaquePointer(OPENSSL_sk_value(chain, $0))
            }
            return .bytes(members.flatMap(Self.encoded))
        case .fingerprint:
            var digest: [UInt8] = Array(repeating: 0, count: Int(SHA_DIGEST_LENGTH))
            return X509_digest(certificate, EVP_sha1(), &digest, nil) == 1 ? .bytes(digest) : nil
        case .serialNumber: return .bytes(Self.bytes(X509_get0_serialNumber(certificate)))
        case .notBefore: return Self.time(X509_get0_notBefore(certificate))
        case .notAfter: return Self.time(X509_get0_notAfter(certificate))
        case .certificateVersion: return .integer(Int64(X509_get_version(certificate) + 1))
        case .signatureAlgorithm: return Self.text(OBJ_nid2sn(X509_get_signature_nid(certificate)))
        case .keyAlgorithm:
            return X509_get0_pubkey(certificate).flatMap { Self.text(OBJ_nid2sn(EVP_PKEY_get_base_id($0))) }
        case .subject(let part): return Self.name(X509_get_subject_name(certificate), part)
        case .issuer(let part): return Self.name(X509_get_issuer_name(certificate), part)
        default: return nil
        }
    }

    private static func flag(_ value: Bool) -> TLSValue { .integer(value ? 1 : 0) }

    private static func text(_ string: UnsafePointer<CChar>?) -> TLSValue? {
        string.map { .bytes(Array(UnsafeRawBufferPointer(start: $0, count: strlen($0)))) }
    }

    private static func bytes(_ string: UnsafePointer<ASN1_STRING>?) -> [UInt8] {
        guard let string else { return [] }
        return Array(ByteView(start: ASN1_STRING_get0_data(string), count: Int(ASN1_STRING_length(string))))
    }

    /// `YYMMDDhhmmssZ`, also for a time that is stored with four digits of the year.
    private static func time(_ time: UnsafePointer<ASN1_TIME>?) -> TLSValue {
        .bytes(Array(bytes(time).suffix("YYMMDDhhmmssZ".utf8.count)))
    }

    private static func encoded(_ certificate: OpaquePointer) -> [UInt8] {
        let length: Int = max(0, Int(i2d_X509(certificate, nil)))
        return Array(unsafeUninitializedCapacity: length) { buffer, count in
            var target: BytePointer? = buffer.baseAddress
            count = length > 0 ? max(0, Int(i2d_X509(certificate, &target))) : 0
        }
    }

    private static func name(_ name: OpaquePointer?, _ part: TLSProperty.NamePart) -> TLSValue? {
        let entries: [(attribute: String, value: [UInt8])] = (0..<X509_NAME_entry_count(name)).map { index in
            let entry: OpaquePointer? = X509_NAME_get_entry(name, index)
            return (attribute(X509_NAME_ENTRY_get_object(entry)), bytes(X509_NAME_ENTRY_get_data(entry)))
        }
        switch part {
        case .whole:
            return entries.isEmpty ? nil : .bytes(entries.flatMap { Array("/\($0.attribute)=".utf8) + $0.value })
        case .attribute(let wanted, let occurrence):
            let values: [[UInt8]] = entries.filter { $0.attribute.lowercased() == wanted.lowercased() }.map(\.value)
            let index: Int = occurrence < 0 ? values.count + occurrence : occurrence - 1
            return values.indices.contains(index) ? .bytes(values[index]) : nil
        case .rfc2253:
            guard let memory: OpaquePointer = BIO_new(BIO_s_mem()) else { return nil }
            defer { BIO_free(memory) }
            let length: Int32 = X509_NAME_print_ex(memory, name, 0, rfc2253Flags)
            guard length > 0 else { return nil }
            var text: [UInt8] = Array(repeating: 0, count: Int(length))
            return BIO_read(memory, &text, length) == length ? .bytes(text) : nil
        }
    }

    /// The short name of an attribute, or its number if OpenSSL knows none.
    private static func attribute(_ object: OpaquePointer?) -> String {
        let number: Int32 = OBJ_obj2nid(object)
        if number != NID_undef, let name: UnsafePointer<CChar> = OBJ_nid2sn(number) { return String(cString: name) }
        var text: [CChar] = Array(repeating: 0, count: 128)
        OBJ_obj2txt(&text, Int32(text.count), object, 1)
        return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}
