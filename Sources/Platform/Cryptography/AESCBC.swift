internal import COpenSSL

/// AES-128-CBC (NIST SP 800-38A) of whole blocks, without padding: whoever calls has a padding of his own.
///
/// It hides and proves nothing: what it opened has to be authenticated by other means first.
public enum AESCBC {
    /// Bytes of a key.
    public static let keySize = 16
    /// Bytes of a block and of an initialisation vector.
    public static let blockSize = 16

    /// Encrypts whole blocks.
    public static func encrypt(_ text: [UInt8], key: [UInt8], vector: [UInt8]) throws(CryptographyError) -> [UInt8] {
        try run(text, key: key, vector: vector, encrypting: true)
    }

    /// Decrypts whole blocks.
    public static func decrypt(_ text: [UInt8], key: [UInt8], vector: [UInt8]) throws(CryptographyError) -> [UInt8] {
        try run(text, key: key, vector: vector, encrypting: false)
    }

    private static func run(
        _ text: [UInt8],
        key: [UInt8],
        vector: [UInt8],
        encrypting: Bool
    ) throws(CryptographyError) -> [UInt8] {
        guard key.count == keySize, vector.count == blockSize, text.count.isMultiple(of: blockSize),
            let size = Int32(exactly: text.count)
        else { throw .invalidSize }
        guard let context = EVP_CIPHER_CTX_new() else { throw .library("EVP_CIPHER_CTX_new") }
        // Freeing also wipes the key.
        defer { EVP_CIPHER_CTX_free(context) }
        guard EVP_CipherInit_ex(context, EVP_aes_128_cbc(), nil, key, vector, encrypting ? 1 : 0) == 1,
            EVP_CIPHER_CTX_set_padding(context, 0) == 1
        else { throw .library("EVP_CipherInit_ex") }
        // libcrypto may write one block more than it was given.
        var output = [UInt8](repeating: 0, count: text.count + blockSize)
        var written: Int32 = 0
        guard EVP_CipherUpdate(context, &output, &written, text, size) == 1, written == size else {
            throw .library("EVP_CipherUpdate")
        }
        output.removeLast(blockSize)
        return output
    }
}
