import Primitives
import SealedTransport
import Testing
import TransportCore

@Suite
struct BootstrapDatagramTests {
    private let query = BootstrapQuery(cluster: "site", node: "n1", volume: Random128(high: 1, low: 2), plan: 3)

    private func open(_ exchange: BootstrapExchange, secret: [UInt8]) throws -> BootstrapResponder.Request {
        var (responder, buffer) = (BootstrapResponder(secret), exchange.datagram)
        let request = responder.open(&buffer, count: exchange.datagram.count, now: .zero)
        return try #require(request)
    }

    @Test(arguments: [
        BootstrapAnswer.empty("n2", volume: Random128(high: 4, low: 5)), .token("t"), .wait("w"),
        .refused(String(repeating: "r", count: JoinLimit.request)),
    ])
    func `An answer is valid for one query, and is no larger`(answer: BootstrapAnswer) throws {
        let exchange = try #require(BootstrapExchange(query, secret: [1]))
        let request = try open(exchange, secret: [1])
        let reply = try #require(request.sealing(answer))
        #expect(request.query == query && exchange.answer(in: reply) == answer)
        #expect(reply.count <= exchange.datagram.count)
        #expect(try #require(BootstrapExchange(query, secret: [1])).answer(in: reply) == nil)
    }

    @Test
    func `Without the secret, a node can only report that`() throws {
        let exchange = try #require(BootstrapExchange(query, secret: [1]))
        let request = try open(exchange, secret: [2])
        #expect(request.query == nil)
        for forged in [BootstrapAnswer.empty("n2", volume: query.volume), .token("t"), .refused("r")] {
            #expect(exchange.answer(in: try #require(request.sealing(forged))) == nil)
        }
        let report = BootstrapAnswer.otherSecret(isMember: true)
        #expect(exchange.answer(in: try #require(request.sealing(report))) == report)
    }
}
