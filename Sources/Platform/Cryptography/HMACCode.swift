internal import COpenSSL

/// HMAC (RFC 2104) with the hashes that management controllers speak.
///
/// SHA-1 is broken for signatures, not for this; IPMI 2.0 makes it the one suite that every controller has.
public enum HMACCode {
    /// The hash below.
    public enum Hash: Hashable, Sendable {
        /// SHA-1 (FIPS 180-4).
        case sha1
        /// SHA-256 (FIPS 180-4).
        case sha256

        /// Bytes of a code.
        public var size: Int {
            switch self {
            case .sha1: 20
            case .sha256: 32
            }
        }
    }

    /// The whole code of one message.
    public static func code(_ hash: Hash, of message: [UInt8], key: [UInt8]) throws(CryptographyError) -> [UInt8] {
        let digest = hash == .sha1 ? EVP_sha1() : EVP_sha256()
        var output = [UInt8](repeating: 0, count: hash.size)
        var written: UInt32 = 0
        // A null key would mean "the one before" to libcrypto, which an empty array may be.
        let key = key.isEmpty ? [0] : key
        let result = HMAC(digest, key, Int32(key.count), message, message.count, &output, &written)
        guard result != nil, written == UInt32(hash.size) else { throw .library("HMAC") }
        return output
    }
}
