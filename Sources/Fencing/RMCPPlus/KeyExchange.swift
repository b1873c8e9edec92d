/// The numbers that both ends have told each other, and what they prove and derive from them (IPMI 2.0, 13.28 to 13.32).
struct KeyExchange: Sendable {
    let suite: CipherSuite
    /// The console's number for the session, chosen at random for each attempt.
    let console: UInt32
    /// The controller's.
    let controller: UInt32
    /// 16 random bytes of the console.
    let consoleRandom: [UInt8]
    /// 16 random bytes of the controller.
    let controllerRandom: [UInt8]
    /// The controller's 16 bytes.
    let guid: [UInt8]
    /// Role, length of the name, name.
    let user: [UInt8]

    /// What RAKP 2 proves: the controller knows the password.
    var controllerProof: [UInt8] {
        console.littleBytes + controller.littleBytes + consoleRandom + controllerRandom + guid + user
    }
    /// What RAKP 3 proves: so does the console.
    var consoleProof: [UInt8] { controllerRandom + console.littleBytes + user }
    /// What the session's keys come from.
    var keyInput: [UInt8] { consoleRandom + controllerRandom + user }
    /// What RAKP 4 proves: the controller has the same keys.
    var keyProof: [UInt8] { consoleRandom + controller.littleBytes + guid }

    /// The keys of a session.
    struct Keys: Sendable {
        /// Signs packets (K1).
        var signing: [UInt8]
        /// Encrypts them: the first 16 bytes of K2.
        var encryption: [UInt8]
        /// What RAKP 4 has to hold.
        let check: [UInt8]
    }

    /// Derives the keys; nil when the machine's cryptography refuses.
    func keys(seed: [UInt8], _ cryptography: SessionCryptography) -> Keys? {
        guard var session = cryptography.code(suite.hash, keyInput, seed) else { return nil }
        defer { cryptography.wipe(&session) }
        // Constants of 20 bytes, whatever the hash is (13.32).
        guard let signing = cryptography.code(suite.hash, [UInt8](repeating: 1, count: 20), session),
            var second = cryptography.code(suite.hash, [UInt8](repeating: 2, count: 20), session),
            let check = cryptography.code(suite.hash, keyProof, session)
        else { return nil }
        defer { cryptography.wipe(&second) }
        return Keys(signing: signing, encryption: Array(second.prefix(16)), check: Array(check.prefix(suite.checkSize)))
    }
}
