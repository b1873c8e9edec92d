import Bytes
import Cryptography
import Foundation
import Primitives
import Testing

@testable import RMCPPlus

/// Recorded sessions of other consoles (ipmitool, ipmipower) with other controllers, with all their keys.
struct Vectors: Decodable {
    /// A session that succeeded.
    struct Recording: Decodable, CustomTestStringConvertible {
        let name: String
        let suite: UInt8
        let user: String
        let password: String
        let controllerKey: String
        let role: UInt8
        let console: String
        let controller: String
        let consoleRandom: String
        let controllerRandom: String
        let guid: String
        let controllerProof: String
        let consoleProof: String
        let keyProof: String
        let signingKey: String
        let encryptionKey: String
        /// Open Session and RAKP, requests and answers in turn.
        let login: [String]
        let messages: [Message]

        var testDescription: String { name }
    }

    /// A message of a session, and the packet that it came in.
    struct Message: Decodable {
        let fromConsole: Bool
        let number: UInt32
        let vector: String
        let message: String
        let packet: String
    }

    /// A session that must not come about.
    struct Refusal: Decodable {
        let name: String
        let user: String
        let password: String
        /// From the question about capabilities on, requests and answers in turn.
        let packets: [String]
    }

    let sessions: [Recording]
    let refusals: [Refusal]

    static let all: Vectors = {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Vectors/sessions.json")
        do {
            return try JSONDecoder().decode(Vectors.self, from: Data(contentsOf: file))
        } catch {
            Issue.record("\(file.path): \(error)")
            return Vectors(sessions: [], refusals: [])
        }
    }()
}

extension Vectors.Recording {
    func bytes(_ field: KeyPath<Self, String>) -> [UInt8] { Hex.decode(self[keyPath: field]) ?? [] }

    var cipherSuite: CipherSuite { suite == 3 ? .sha1 : .sha256 }

    var exchange: KeyExchange {
        KeyExchange(
            suite: cipherSuite,
            console: UInt32(littleBytes: bytes(\.console)),
            controller: UInt32(littleBytes: bytes(\.controller)),
            consoleRandom: bytes(\.consoleRandom),
            controllerRandom: bytes(\.controllerRandom),
            guid: bytes(\.guid),
            user: [role, UInt8(user.utf8.count)] + Array(user.utf8)
        )
    }

    var seed: [UInt8] { controllerKey.isEmpty ? Array(password.utf8) : bytes(\.controllerKey) }

    func channel(swapped: Bool = false) -> SecureChannel {
        SecureChannel(
            suite: cipherSuite,
            console: UInt32(littleBytes: bytes(swapped ? \.controller : \.console)),
            controller: UInt32(littleBytes: bytes(swapped ? \.console : \.controller)),
            keys: KeyExchange.Keys(signing: bytes(\.signingKey), encryption: bytes(\.encryptionKey), check: [])
        )
    }

    /// The log-in of this recording; nil for the null user and the look-up by privilege, which we do not do.
    var recordedLogin: Login? {
        guard role & 0x10 != 0, let privilege = Login.Privilege(rawValue: role & 15) else { return nil }
        return try? Login(
            username: user,
            password: Secret(password),
            controllerKey: controllerKey.isEmpty ? nil : Secret(controllerKey),
            privilege: privilege
        )
    }
}

extension SessionCryptography {
    /// libcrypto, with random bytes of the test's choice.
    static func real(random: @escaping @Sendable (Int) -> [UInt8]) -> SessionCryptography {
        SessionCryptography(
            code: { try? HMACCode.code($0 == .sha1 ? .sha1 : .sha256, of: $1, key: $2) },
            encrypt: { try? AESCBC.encrypt($0, key: $1, vector: $2) },
            decrypt: { try? AESCBC.decrypt($0, key: $1, vector: $2) },
            areEqual: { ConstantTime.equal($0, $1) },
            wipe: { SecretBytes.wipe(&$0) },
            randomBytes: random
        )
    }

    static let real = real { count in
        var random = SystemRandomNumberGenerator()
        return (0..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
    }
}

func hex(_ text: String) -> [UInt8] { Hex.decode(text) ?? [] }
