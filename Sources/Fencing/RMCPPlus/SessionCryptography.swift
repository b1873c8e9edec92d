/// The algorithms that a session needs, handed in by its shell: pure targets call no library.
///
/// A function that returns nil could not be carried out (a machine in a mode that forbids SHA-1, for example); the
/// session then ends and says so.
public struct SessionCryptography: Sendable {
    /// What codes are made with.
    public enum Hash: Hashable, Sendable {
        /// SHA-1.
        case sha1
        /// SHA-256.
        case sha256
    }

    /// HMAC: hash, message, key.
    public typealias Code = @Sendable (Hash, _ message: [UInt8], _ key: [UInt8]) -> [UInt8]?
    /// AES-128-CBC of whole blocks without padding: text, key, initialisation vector.
    public typealias Cipher = @Sendable (_ text: [UInt8], _ key: [UInt8], _ vector: [UInt8]) -> [UInt8]?

    let code: Code
    let encrypt: Cipher
    let decrypt: Cipher
    let areEqual: @Sendable ([UInt8], [UInt8]) -> Bool
    let wipe: @Sendable (inout [UInt8]) -> Void
    let randomBytes: @Sendable (Int) -> [UInt8]

    /// Collects the functions.
    ///
    /// - Parameters:
    ///   - code: HMAC.
    ///   - encrypt: AES-128-CBC.
    ///   - decrypt: The same backwards.
    ///   - areEqual: Comparison whose time does not tell where the inputs differ.
    ///   - wipe: Overwrites key material with zeros.
    ///   - randomBytes: That many bytes that nobody can guess.
    public init(
        code: @escaping Code,
        encrypt: @escaping Cipher,
        decrypt: @escaping Cipher,
        areEqual: @escaping @Sendable ([UInt8], [UInt8]) -> Bool,
        wipe: @escaping @Sendable (inout [UInt8]) -> Void,
        randomBytes: @escaping @Sendable (Int) -> [UInt8]
    ) {
        self.code = code
        self.encrypt = encrypt
        self.decrypt = decrypt
        self.areEqual = areEqual
        self.wipe = wipe
        self.randomBytes = randomBytes
    }
}
