import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// `accept-invalid-http-response` through a whole proxy.
@Suite
struct RepairedResponseTests {
    private static let long = String(repeating: "1\nx\n", count: 30_000)

    @Test(arguments: [
        ("HTTP/1.1 200 OK\nContent-Length: 2\n\nok", 2),
        ("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok", 2),
        ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2 \nok\n0\n\n", 2),
        ("HTTP/1.1 200 OK\nA: \(String(repeating: "a", count: 9000))\nTransfer-Encoding: chunked\n\nLONG0\n\n", 30_000),
        ("HTTP/1.1 103 A\n\nHTTP/1.1 103 B\r\n\r\nHTTP/1.1 200 OK\nContent-Length: 2\n\nok", 2),
    ])
    func `A response with one reading is a 502 by default, and is repaired on request`(text: String, size: Int) throws {
        let answer = text.replacing("LONG", with: Self.long)
        let server = try ScriptedServer { peer in
            while !peer.hear().isEmpty { _ = OriginConnection(number: peer.number).send(raw: answer) }
        }
        let rig = try SingleServerRig(server.endpoint) { $0.disableTimeouts() }
        let client = try rig.connect()
        #expect(try client.get("/")["x-haven-reason"] == "bad-response")
        try rig.apply { $0.acceptsInvalidResponses = true }
        for _ in 0..<2 {
            // The client drops the byte before each LF, so it reads only well-formed lines correctly.
            var response = try client.get("/")
            while response.status < 200 { response = try client.response() }
            #expect(response.status == 200 && response.body.count == size)
            #expect(response.fields.count { $0.0 == "content-length" || $0.0 == "transfer-encoding" } == 1)
        }
        #expect(server.connections == 2)
    }

    @Test
    func `A head is repaired when it arrives in pieces`() throws {
        let desk = WorkDesk()
        let server = try ScriptedServer { peer in
            _ = peer.hear()
            peer.send("HTTP/1.1 200 OK\nA: b\n")
            desk.serve("/hold")
            peer.send(" c\n\nbody")
        }
        let rig = try SingleServerRig(server.endpoint) { $0.acceptsInvalidResponses = true }
        let client = try rig.connect()
        try client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try rig.proxy.eventually { _ in desk.present == 1 })
        try rig.proxy.comeRound()
        desk.release()
        let response = try client.response()
        #expect(response["a"] == "b c" && response.text == "body")
        withExtendedLifetime((server, rig)) {}
    }

    @Test(arguments: [
        "Content-Length: 2\nContent-Length: 3\n\nok", "Content-Length: 5\nTransfer-Encoding: chunked\n\n0\n\n",
        "Transfer-Encoding: chunked\n\n2;a\nok\n0\n\n",
    ])
    func `An ambiguous response stays a 502, and requests stay strict`(rest: String) throws {
        let server = try ScriptedServer { peer in while !peer.hear().isEmpty { peer.send("HTTP/1.1 200 OK\n\(rest)") } }
        let rig = try SingleServerRig(server.endpoint) { $0.acceptsInvalidResponses = true }
        let client = try rig.connect()
        #expect(try client.get("/")["x-haven-reason"] == "bad-response")
        #expect(try client.get("/", "A: b\n")["x-haven-reason"] == "bad-request")
        withExtendedLifetime((server, rig)) {}
    }
}
