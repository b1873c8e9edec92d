import Primitives
import Testing

@testable import RMCPPlus

/// Every recorded answer, cut anywhere or with any bit turned, is refused.
@Suite
struct DamageTests {
    /// What can become of a datagram: every shorter one, and every one that differs in one bit.
    private static func damaged(_ bytes: [UInt8]) -> [(position: Int, bytes: [UInt8])] {
        let cut = bytes.indices.map { ($0, Array(bytes[..<$0])) }
        let turned = (0..<(bytes.count * 8)).map { bit in
            var copy = bytes
            copy[bit / 8] ^= 1 << UInt8(bit % 8)
            return (bit / 8, copy)
        }
        return cut + turned
    }

    @Test(arguments: Vectors.all.sessions)
    func `Answers in a session`(recording: Vectors.Recording) {
        let channel = recording.channel()
        for message in recording.messages where !message.fromConsole {
            for (position, bytes) in Self.damaged(hex(message.packet)) {
                let opened = Result { () throws(Rejection) -> [UInt8]? in
                    var channel = channel
                    guard try Datagram(parsing: bytes) == .sealed else { return nil }
                    return try channel.open(bytes, .real)
                }
                if case .success(.some) = opened { Issue.record("accepted with a fault at \(position)") }
            }
        }
    }

    /// Bytes of the log-in's payloads that nobody reads: reserved ones, and in the first answer the highest privilege.
    private static let unread = [18, 19]
    /// The controller's number for the session: any will do at first, and RAKP 2 proves it.
    private static let controllerNumber = 24..<28

    @Test(arguments: Vectors.all.sessions.filter { $0.recordedLogin != nil })
    func `Answers of the log-in`(recording: Vectors.Recording) throws {
        let login = try #require(recording.recordedLogin)
        let packets = recording.login.map(hex)
        var handshake = Handshake(
            login,
            suite: recording.cipherSuite,
            console: UInt32(littleBytes: recording.bytes(\.console)),
            random: recording.bytes(\.consoleRandom),
            tag: packets[1][16]
        )
        for step in 0..<3 {
            var answer = packets[step * 2 + 1]
            answer[16] = packets[1][16]
            for (position, bytes) in Self.damaged(answer) {
                var copy = handshake
                guard bytes.count < answer.count || !Self.unread.contains(position) else { continue }
                var next = Self.receive(bytes, &copy)
                if step == 0, bytes.count == answer.count, Self.controllerNumber.contains(position) {
                    var proof = packets[3]
                    proof[16] = packets[1][16]
                    next = Self.receive(proof, &copy)
                }
                #expect(!next, "step \(step), accepted with a fault at \(position)")
            }
            #expect(Self.receive(answer, &handshake))
        }
    }

    /// Whether the log-in went on.
    private static func receive(_ bytes: [UInt8], _ handshake: inout Handshake) -> Bool {
        guard case .login(let type, let payload) = try? Datagram(parsing: bytes),
            let progress = try? handshake.receive(type, payload, .real)
        else { return false }
        if case .refused = progress { return false }
        return true
    }

    @Test
    func `The answer about capabilities`() throws {
        let question = Command.capabilities(.administrator)
        let answer = hex("0600ff0700000000000000000010811c6320003800019705030000000008")
        // Only the checksums, which are ignored, would protect the completion code and the data.
        for (position, bytes) in Self.damaged(answer)
        where bytes.count < answer.count || position < 20 && position != 16 {
            guard case .plain(let message) = try? Datagram(parsing: bytes) else { continue }
            #expect(throws: Rejection.self, "\(position)") { try question.answer(in: message, number: 0) }
        }
    }

    @Test
    func `Recorded refusals are refusals`() throws {
        let expected = [
            "sim-c3-wrongpw": "wrong password", "sim-c3-kg-wrong": "key (Kg) is wrong",
            "sim-c3-nouser": "no such user (0Dh)", "sim-c17-refused": "invalid authentication algorithm (04h)",
            "mini-c17-role": "unauthorized role or privilege level (0Ah)", "sim-c0-bypass": "a different cipher suite",
        ]
        for refusal in Vectors.all.refusals {
            let packets = refusal.packets.map(hex)
            // Against suite 0 stands what we would have asked for.
            let suite: CipherSuite = packets[2][28] == 3 ? .sha256 : .sha1
            var handshake = Handshake(
                try Login(username: refusal.user, password: Secret(refusal.password), privilege: .administrator),
                suite: suite,
                console: UInt32(littleBytes: packets[2][20..<24]),
                random: packets.count > 4 ? Array(packets[4][24..<40]) : [],
                tag: 0
            )
            var words: String?
            for answer in stride(from: 3, to: packets.count, by: 2) where words == nil {
                guard case .login(let type, let payload) = try Datagram(parsing: packets[answer]) else { continue }
                if case .refused(let problem, _) = try handshake.receive(type, payload, .real) {
                    words = problem.description
                }
            }
            let wanted = try #require(expected[refusal.name])
            #expect(words?.contains(wanted) == true, "\(refusal.name): \(words ?? "accepted")")
        }
    }
}
