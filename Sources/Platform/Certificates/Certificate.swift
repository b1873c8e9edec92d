import CTLS

/// An `X509` and its reference.
public final class Certificate {
    /// The `X509`, which lives as long as this object.
    public let pointer: OpaquePointer

    init(owning pointer: OpaquePointer) { self.pointer = pointer }

    deinit { X509_free(pointer) }

    /// The common name; empty if it has none.
    public var commonName: String {
        var text: [CChar] = [CChar](repeating: 0, count: 256)
        let subject: OpaquePointer? = X509_get_subject_name(pointer)
        let count: Int32 = X509_NAME_get_text_by_NID(subject, NID_commonName, &text, Int32(text.count))
        let bytes: [UInt8] = text.prefix(max(0, Int(count))).map { UInt8(truncatingIfNeeded: $0) }
        // It is shown in a terminal.
        return String(decoding: bytes.filter { (0x20..<0x7F).contains($0) }, as: UTF8.self)
    }

    /// The DNS names and the common name, in lower case.
    public var names: [String] {
        var names: [String] = []
        withUnsafeMutablePointer(to: &names) { names in
            haven_tls_names_of(pointer, names) { names, text, count in
                guard let names, let text else { return }
                let bytes: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: text, count: count)
                guard bytes.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { return }
                let list: UnsafeMutablePointer<[String]> = names.assumingMemoryBound(to: [String].self)
                list.pointee.append(String(decoding: bytes, as: UTF8.self).lowercased())
            }
        }
        return names
    }

    /// The end of its validity, in seconds since 1970.
    public var notAfter: Int64 { haven_tls_not_after(pointer) }

    /// The start of its validity, in seconds since 1970.
    var notBefore: Int64 {
        var start: tm = tm()
        return ASN1_TIME_to_tm(X509_get0_notBefore(pointer), &start) == 1 ? Int64(timegm(&start)) : 0
    }

    /// The other certificates, each followed by its issuer, as TLS 1.2 requires (RFC 5246 §7.4.2).
    ///
    /// Unrelated ones come last.
    public func chain(among all: [Certificate]) -> [Certificate] {
        var rest: [Certificate] = all.filter { X509_cmp($0.pointer, pointer) != 0 }
        var chain: [Certificate] = []
        var subject: Certificate = self
        while let next: Int = rest.firstIndex(where: { X509_check_issued($0.pointer, subject.pointer) == X509_V_OK }) {
            subject = rest.remove(at: next)
            chain.append(subject)
        }
        return chain + rest
    }

    var subject: String { Self.text(of: X509_get_subject_name(pointer)) }
    var issuer: String { Self.text(of: X509_get_issuer_name(pointer)) }
    var pem: String { MemoryBIO.text { PEM_write_bio_X509($0, pointer) } }

    func hasSigned(_ other: Certificate) -> Bool {
        X509_check_issued(pointer, other.pointer) == X509_V_OK && X509_check_ca(pointer) != 0
            && X509_verify(other.pointer, X509_get0_pubkey(pointer)) == 1
    }

    /// An extension as `openssl x509 -text` prints it, in printable ASCII; empty if it is absent.
    func extensionText(_ id: Int32) -> String {
        guard let found: OpaquePointer = X509_get_ext(pointer, X509_get_ext_by_NID(pointer, id, -1)) else { return "" }
        let text: String = MemoryBIO.text { X509V3_EXT_print($0, found, 0, 0) }
        return String(decoding: text.utf8.filter { (0x20..<0x7F).contains($0) }, as: UTF8.self)
    }

    /// OpenSSL escapes the bytes that are not printable.
    private static func text(of name: OpaquePointer?) -> String {
        var text: [CChar] = [CChar](repeating: 0, count: 1024)
        X509_NAME_oneline(name, &text, Int32(text.count))
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
}

/// Collects the output of OpenSSL's printing functions.
enum MemoryBIO {
    static func text(_ write: (OpaquePointer) -> Int32) -> String {
        guard let sink: OpaquePointer = BIO_new(BIO_s_mem()) else { return "" }
        defer { BIO_free(sink) }
        guard write(sink) > 0 else { return "" }
        var bytes: [UInt8] = [UInt8](repeating: 0, count: BIO_ctrl_pending(sink))
        let count: Int32 = BIO_read(sink, &bytes, Int32(bytes.count))
        return String(decoding: bytes.prefix(max(0, Int(count))), as: UTF8.self)
    }
}
