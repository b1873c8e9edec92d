import Bytes
import Cryptography
import Store

/// Seals what the log and its snapshot say, for they hold the passwords of fence devices and the cluster's secrets:
/// whoever finds a copy of the database alone, in a backup or on a disk that was sent back, cannot read them.
///
/// AES-256-GCM under a key that the node draws once and keeps in a file of its own; nonces are drawn at random, which is
/// sound for 2^32 entries under one key (NIST SP 800-38D §8.3).
final class StoreSeal: Sendable {
    private let cipher: AESGCM

    /// What sealed bytes begin with; JSON, which earlier stores hold, cannot.
    private static let mark: UInt8 = 1
    private static let overhead = 1 + AESGCM.nonceSize + AESGCM.tagSize

    /// Sets up a key of `AESGCM.keySize` bytes.
    init(key: SecretBytes) throws(CryptographyError) { cipher = try AESGCM(key: key) }

    /// Reads the node's key, or draws one where none was ever used.
    ///
    /// - Throws: when the file is readable for others or gone although the store needs it, or the disk refuses.
    static func load(from directory: StateDirectory, for recovered: RecoveredState) throws -> StoreSeal {
        if var bytes = try directory.read(.key) {
            defer { SecretBytes.wipe(&bytes) }
            guard bytes.count == AESGCM.keySize else {
                throw StoreError.damaged(path: directory.path(of: .key), detail: "\(bytes.count) bytes")
            }
            return try StoreSeal(key: SecretBytes(bytes))
        }
        let payloads = recovered.entries.map(\.payload) + [recovered.snapshot?.payload ?? []]
        if payloads.contains(where: isSealed) { throw StoreError.missing(path: directory.path(of: .key)) }
        let key = try SecretBytes.random(count: AESGCM.keySize)
        var bytes = key.exposed()
        defer { SecretBytes.wipe(&bytes) }
        try directory.write(bytes, to: .key)
        return try StoreSeal(key: key)
    }

    private static func isSealed(_ bytes: [UInt8]) -> Bool { bytes.first == mark && bytes.count >= overhead }

    /// The bytes as they lie on the disk.
    func seal(_ bytes: [UInt8]) throws(CryptographyError) -> [UInt8] {
        let drawn = try SecretBytes.random(count: AESGCM.nonceSize).exposed()
        var sealed = [Self.mark] + drawn + bytes
        try cipher.seal(&sealed, clear: 1 + AESGCM.nonceSize, nonce: Self.nonce(drawn[...]))
        return sealed
    }

    /// What was sealed; bytes of an earlier store are returned as they are, and nil for those of another key.
    func open(_ bytes: [UInt8]) -> [UInt8]? {
        guard Self.isSealed(bytes) else { return bytes }
        var buffer = bytes
        let nonce = Self.nonce(bytes[1...AESGCM.nonceSize])
        let clear = 1 + AESGCM.nonceSize
        guard let body = try? cipher.open(&buffer, count: bytes.count, clear: clear, nonce: nonce) else { return nil }
        return Array(buffer[body])
    }

    /// Whether this is the key that the store's snapshot and commands were sealed with.
    func opensAll(of recovered: RecoveredState) -> Bool {
        let commands: [StoredEntry] = recovered.entries.filter { $0.kind == DurableBatch.EntryKind.command }
        return (commands.map(\.payload) + [recovered.snapshot?.payload ?? []]).allSatisfy { open($0) != nil }
    }

    private static func nonce(_ bytes: ArraySlice<UInt8>) -> AESGCM.Nonce {
        let counter = bytes.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        let salt = bytes.dropFirst(8).reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        return AESGCM.Nonce(counter: counter, salt: salt)
    }
}
