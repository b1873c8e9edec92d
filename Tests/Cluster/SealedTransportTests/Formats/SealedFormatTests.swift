import Bytes
import ClusterModel
import Cryptography
import Primitives
import TestSupport
import Testing
import TransportCore

@testable import SealedTransport

/// Datagrams that a release sealed are opened today, so framing and key derivation are unchanged.
@Suite
struct SealedFormatTests {
    private static func token() throws -> JoinToken {
        let endpoints = ["192.0.2.7:5480", "[2001:db8::7]:5480"].compactMap { Endpoint($0) }
        return try #require(JoinToken(secret: Array(1...32), endpoints: endpoints, clusterName: "openstack"))
    }

    private static func datagram(_ file: String, of release: Fixture) throws -> [UInt8] {
        let line = try #require(release.lines(file).first)
        return try #require(Hex.decode(line))
    }

    @Test(arguments: Fixture.allCases)
    func `A hello is answered`(release: Fixture) throws {
        try release.record("hello.txt") {
            let fleet = Fleet()
            try fleet.start(1, peers: [2])
            fleet.run(for: .milliseconds(200))
            return fleet.recorded.prefix(1).map { Hex.encode($0.bytes) }
        }
        let fleet = Fleet()
        try fleet.start(2, peers: [1])
        let hello = try Self.datagram("hello.txt", of: release)
        fleet.deliver(Travelling(bytes: hello, from: try Fleet.endpoint(1), to: try Fleet.endpoint(2)))
        #expect(fleet.recorded.first?.bytes[1] == DatagramKind.answer.rawValue)
    }

    @Test(arguments: Fixture.allCases)
    func `A join token is read and written as before`(release: Fixture) throws {
        let token = try Self.token()
        try release.record("join-token.txt") { [token.text] }
        #expect(try JoinToken(text: release.text("join-token.txt")) == token)
        #expect(try [token.text] == release.lines("join-token.txt"))
    }

    @Test(arguments: Fixture.allCases)
    func `A join request is opened`(release: Fixture) throws {
        let token = try Self.token()
        try release.record("join-request.txt") {
            var client = try JoinClient(token, payload: LevelOffer().joining, now: .zero, deadline: .zero + .seconds(1))
            return client.tick(now: .zero).prefix(1).map { Hex.encode($0.bytes) }
        }
        var bytes = try Self.datagram("join-request.txt", of: release)
        let header = try JoinHeader(parsing: bytes.span.bytes)
        #expect(try header.token == JoinKeys.name(of: SecretBytes(token.secret)))
        let keys = try JoinKeys(secret: SecretBytes(token.secret), attempt: header.attempt)
        let range = try keys.requests.opened(header, &bytes, count: bytes.count)
        let content = try JoinRequestContent(parsing: bytes.span.bytes.extracting(range))
        #expect(content == JoinRequestContent(part: 0, payload: [1, release.protocolLevel]))
    }

    @Test(arguments: Fixture.allCases.filter { $0.protocolLevel >= 6 })
    func `A bootstrap query is opened`(release: Fixture) throws {
        let secret: [UInt8] = Array(1...32)
        let query = BootstrapQuery(cluster: "openstack", node: "ctl1", volume: Random128(high: 1, low: 2), plan: 3)
        try release.record("bootstrap-query.txt") {
            [Hex.encode(try #require(BootstrapExchange(query, secret: secret)).datagram)]
        }
        var (responder, bytes) = (BootstrapResponder(secret), try Self.datagram("bootstrap-query.txt", of: release))
        let request = responder.open(&bytes, count: bytes.count, now: .zero)
        #expect(request?.query == query)
    }

    @Test(arguments: Fixture.allCases.filter { $0.protocolLevel >= 6 })
    func `Every bootstrap answer is read and written as before`(release: Fixture) throws {
        let answers: [BootstrapAnswer] = [
            .empty("ctl2", volume: Random128(high: 4, low: 5)), .token("token"), .wait("wait"), .refused("refused"),
            .otherSecret(isMember: true), .otherSecret(isMember: false), .isConfigured(true), .isConfigured(false),
        ]
        let written: [String] = answers.map { Hex.encode($0.encoded) }
        try release.record("bootstrap-answers.txt") { written }
        let stored: [String] = try release.lines("bootstrap-answers.txt")
        #expect(stored == written)
        #expect(stored.compactMap { Hex.decode($0).flatMap(BootstrapAnswer.init(parsing:)) } == answers)
    }

    @Test(arguments: Fixture.allCases)
    func `A join response is sealed as before`(release: Fixture) throws {
        let attempt = Random128(high: 3, low: 4)
        let name = Random128(high: 1, low: 2)
        let header = JoinHeader(kind: .joinResponse, token: name, attempt: attempt, counter: 5, salt: 6)
        let keys = try JoinKeys(secret: SecretBytes(Self.token().secret), attempt: attempt)
        let content = try #require(JoinResponseContent(document: Array("identity".utf8), part: 0))
        let sealed = try keys.responses.sealed(header) { content.encode(into: &$0) }
        try release.record("join-response.txt") { [Hex.encode(sealed)] }
        var bytes = try Self.datagram("join-response.txt", of: release)
        #expect(bytes == sealed)
        let range = try keys.responses.opened(header, &bytes, count: bytes.count)
        #expect(try JoinResponseContent(parsing: bytes.span.bytes.extracting(range)) == content)
    }
}
