import CTLS

/// Reads the blocks of one kind from PEM text, and skips other blocks and text.
///
/// An encrypted block is refused instead of prompting for a passphrase.
public final class PEMReader {
    private let source: OpaquePointer

    /// Fails if the text does not fit into memory.
    public init?(text: String) {
        let bytes: [UInt8] = Array(text.utf8)
        guard let count: Int32 = Int32(exactly: bytes.count), let source: OpaquePointer = BIO_new(BIO_s_mem()) else {
            return nil
        }
        guard BIO_write(source, bytes, count) == count else {
            BIO_free(source)
            return nil
        }
        self.source = source
    }

    deinit { BIO_free(source) }

    /// The certificates up to the end, or up to the first damaged block.
    public func certificates() -> [Certificate] {
        var all: [Certificate] = []
        while let next: OpaquePointer = PEM_read_bio_X509_AUX(source, nil, { _, _, _, _ in -1 }, nil) {
            all.append(Certificate(owning: next))
        }
        return all
    }

    /// The next private key, which the caller frees.
    public func nextKey() -> OpaquePointer? { PEM_read_bio_PrivateKey(source, nil, { _, _, _, _ in -1 }, nil) }

    /// The next certificate revocation list, which the caller frees.
    public func nextRevocationList() -> OpaquePointer? { PEM_read_bio_X509_CRL(source, nil, nil, nil) }
}
