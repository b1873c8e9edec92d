import Bytes
import Primitives
import Testing

@testable import RMCPPlus

/// What others recorded comes out byte for byte, and what is not quite that is refused.
@Suite
struct VectorTests {
    @Test
    func `There are twenty recordings and six refusals`() {
        #expect(Vectors.all.sessions.count == 20)
        #expect(Vectors.all.refusals.count == 6)
        #expect(Vectors.all.sessions.map(\.messages.count).reduce(0, +) == 252)
    }

    @Test(arguments: Vectors.all.sessions)
    func `Proofs and keys are those of the recording`(recording: Vectors.Recording) throws {
        let exchange = recording.exchange
        let hash = exchange.suite.hash
        let password = Array(recording.password.utf8)
        let crypto = SessionCryptography.real
        #expect(crypto.code(hash, exchange.controllerProof, password) == recording.bytes(\.controllerProof))
        #expect(crypto.code(hash, exchange.consoleProof, password) == recording.bytes(\.consoleProof))
        let keys = try #require(exchange.keys(seed: recording.seed, crypto))
        #expect(keys.signing == recording.bytes(\.signingKey))
        #expect(keys.encryption == recording.bytes(\.encryptionKey))
        #expect(keys.check == recording.bytes(\.keyProof))
    }

    @Test(arguments: Vectors.all.sessions)
    func `Each message gives its packet, and each packet its message`(recording: Vectors.Recording) throws {
        let crypto = SessionCryptography.real
        var fromConsole = recording.channel()
        // The recorded consoles begin at another number than ours.
        for message in recording.messages where message.fromConsole {
            while fromConsole.sent + 1 < message.number {
                _ = fromConsole.seal([], vector: hex(message.vector), crypto)
            }
            let packet = fromConsole.seal(hex(message.message), vector: hex(message.vector), crypto)
            #expect(packet.map(Hex.encode) == message.packet)
        }
        var toConsole = recording.channel()
        for message in recording.messages where !message.fromConsole {
            #expect(try Datagram(parsing: hex(message.packet)) == .sealed)
            let opened = try toConsole.open(hex(message.packet), crypto)
            #expect(Hex.encode(opened) == message.message)
            #expect(throws: Rejection.repeated) { try toConsole.open(hex(message.packet), crypto) }
        }
    }

    @Test(arguments: Vectors.all.sessions.filter { $0.recordedLogin != nil })
    func `The log-in is that of the recording`(recording: Vectors.Recording) throws {
        let login = try #require(recording.recordedLogin)
        let packets = recording.login.map(hex)
        var handshake = Handshake(
            login,
            suite: recording.cipherSuite,
            console: UInt32(littleBytes: recording.bytes(\.console)),
            random: recording.bytes(\.consoleRandom),
            tag: packets[0][16]
        )
        var opening = handshake.opening
        // ipmipower names the privilege here already, and counts its tags.
        opening[17] = packets[0][17]
        #expect(opening == packets[0])
        for step in 0..<3 {
            var answer = packets[step * 2 + 1]
            answer[16] = packets[0][16]
            guard case .login(let type, let payload) = try Datagram(parsing: answer) else {
                Issue.record("no log-in payload")
                return
            }
            switch try handshake.receive(type, payload, .real) {
            case .send(var bytes):
                bytes[16] = packets[step * 2 + 2][16]
                #expect(bytes == packets[step * 2 + 2])
            case .opened(_, let guid):
                #expect(step == 2)
                #expect(guid == Random128(recording.guid))
            case .refused(let problem, _): Issue.record("\(problem)")
            }
        }
    }

    @Test
    func `The questions outside of a session are those that others ask`() throws {
        let question = Datagram.plain(Command.capabilities(.administrator).message(number: 0)).bytes
        #expect(Hex.encode(question) == "0600ff07000000000000000000092018c88100388e04b5")
        let answers = [
            "0600ff0700000000000000000010811c6320003800019705030000000008",
            "0600ff0700000000000000000010811c632000380001840602000000001b",
        ]
        for answer in answers {
            guard case .plain(let message) = try Datagram(parsing: hex(answer)) else {
                Issue.record("not read")
                continue
            }
            let read = try Command.capabilities(.administrator).answer(in: message, number: 0)
            #expect(read.completion == .done)
            #expect(read.data.count == 8)
        }
        // An answer to a presence ping is none of IPMI.
        #expect(throws: Rejection.malformed) {
            try Datagram(parsing: hex("0600ff06000011be40f70010000011be000000008100000000000000"))
        }
    }

    @Test
    func `A packet of an unlucky size may end in one byte more`() throws {
        let message = [UInt8](repeating: 1, count: 41)
        let packet = Datagram.plain(message).bytes
        #expect(packet.count == 55)
        #expect(try Datagram(parsing: packet + [0]) == .plain(message))
        #expect(throws: Rejection.malformed) { try Datagram(parsing: packet + [1]) }
        #expect(throws: Rejection.malformed) { try Datagram(parsing: packet + [0, 0]) }
    }
}
