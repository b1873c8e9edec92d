import CLinux
import LoadBalancerModel
import Primitives
import Testing

@testable import Proxy

/// A peer without `TCP_NODELAY` sends the rest of a message only when its beginning is acknowledged.
@Suite
struct AcknowledgementTests {
    private static let get = "GET / HTTP/1.1\r\nHost: a.test\r\n\r\n"
    private static let ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

    /// Runs a test with a client that has sent `get`, and the server's end of the connection for it.
    private func connect(
        _ mode: ListenerMode = .http,
        _ body: (SingleServerRig, _ client: TestClient, _ server: TestClient) throws -> Void
    ) throws {
        let (listening, endpoint) = try TestNet.listenAlone()
        defer { _ = haven_close(listening) }
        let rig = try SingleServerRig(endpoint, mode: mode)
        let client = try rig.connect()
        try client.send(Self.get)
        let server = try TestClient(acceptingFrom: listening)
        try readHead(server)
        try body(rig, client, server)
    }

    private func readHead(_ server: TestClient) throws {
        var head: [UInt8] = []
        while head.suffix(4) != [13, 10, 13, 10] { head += try server.read(1) }
    }

    /// Linux delays ACKs once the sides have taken turns.
    private func takeTurns(_ count: Int, _ client: TestClient, _ server: TestClient) throws {
        for _ in 0..<count {
            try server.send(Self.ok)
            #expect(try client.response().status == 200)
            try client.send(Self.get)
            try readHead(server)
        }
    }

    private func isAcknowledged(_ bytes: String, from peer: TestClient, _ rig: SingleServerRig) throws -> Bool {
        try peer.send(bytes)
        try rig.proxy.comeRound()
        return TCPBacklog(peer.number)?.unacknowledged == 0
    }

    @Test(
        arguments: [
            "HTTP/1.1 200 OK\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n", "HTTP/1.1 103 Early Hints\r\n\r\n",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n",
        ],
        [0, 4]
    )
    func `The beginning of a response is acknowledged at once`(beginning: String, earlier: Int) throws {
        try connect { rig, client, server in
            try takeTurns(earlier, client, server)
            #expect(try isAcknowledged(beginning, from: server, rig))
        }
    }

    @Test(arguments: ["GET / HTTP/1.1\r\n", "POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: 2\r\n\r\n"])
    func `The beginning of a later request is acknowledged at once`(beginning: String) throws {
        try connect { rig, client, server in
            try takeTurns(4, client, server)
            try server.send(Self.ok)
            #expect(try client.response().status == 200)
            #expect(try isAcknowledged(beginning, from: client, rig))
        }
    }

    @Test
    func `The first answer of a TCP server is acknowledged at once`() throws {
        try connect(.tcp) { rig, _, server throws in #expect(try isAcknowledged("hello", from: server, rig)) }
    }
}
