import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// When HTTP/2 clients get their GOAWAY during a drain or a handover.
@Suite
struct HTTP2DrainTests {
    @discardableResult
    private func drain(_ rig: HTTP2Rig, _ hold: DrainQuery.Hold) throws -> InFlight {
        var query: DrainQuery = DrainQuery()
        (query.addresses, query.hold) = ([rig.endpoint.address], hold)
        return try rig.proxy.client.drain(query, deadline: TestProxy.soon).clients
    }

    private func hasGoAway(_ client: HTTP2Peer) throws -> Bool {
        for _ in 0..<2 { try client.synchronize() }
        return client.pending.contains { $0.kind == .goAway }
    }

    @Test
    func `Before the hold, old and new clients keep their connections`() throws {
        let rig: HTTP2Rig = try HTTP2Rig()
        let old: HTTP2Peer = try rig.connect()
        _ = try old.get("/")
        try drain(rig, .nothing)
        for client in [old, try rig.connect()] {
            #expect(try client.get("/")[":status"] == "200" && !hasGoAway(client))
        }
    }

    @Test(arguments: [false, true])
    func `A request under way gets its response before the GOAWAY`(isHandover: Bool) throws {
        let rig: HTTP2Rig = try HTTP2Rig(proxy: isHandover ? TestProxy(programWith: 1024) : nil)
        let client: HTTP2Peer = try rig.connect()
        let held: Int = try client.open(HTTP2Peer.pseudo("/hold"))
        #expect(try rig.proxy.eventually { _ in rig.origin.desk.present == 1 })
        let successor: TestProxy? = isHandover ? try TestProxy(programWith: 1024) : nil
        try successor?.takeOver(from: rig.proxy, [rig.planned])
        if !isHandover { #expect(try drain(rig, .http).requests == 1) }
        #expect(try !hasGoAway(client))
        rig.origin.desk.release()
        #expect(try client.message(held)[":status"] == "200" && !client.pending.contains { $0.kind == .goAway })
        if !isHandover { try drain(rig, .http) }
        #expect(try client.next(.goAway).number(0) == held && client.isClosed())
        if successor != nil { #expect(try rig.connect().get("/")[":status"] == "200") }
    }

    @Test(arguments: [("python-httpx/0.23.3", false), ("python-httpx/0.27.0", true)])
    func `A client that cannot recover from a GOAWAY gets none`(agent: String, getsGoAway: Bool) throws {
        let rig: HTTP2Rig = try HTTP2Rig()
        let client: HTTP2Peer = try rig.connect()
        #expect(try client.get("/", [("user-agent", agent)])[":status"] == "200")
        try drain(rig, .http)
        #expect(((try? client.next(.goAway)) != nil) == getsGoAway)
        #expect(client.isClosed())
    }

    @Test
    func `A client that never pauses is told in two steps, and its streams finish`() throws {
        let rig: HTTP2Rig = try HTTP2Rig()
        let client: HTTP2Peer = try rig.connect()
        let held: Int = try client.open(HTTP2Peer.pseudo("/hold"))
        #expect(
            try rig.proxy.eventually { _ in
                _ = try? (drain(rig, .http), client.get("/"))
                return (try? hasGoAway(client)) == true
            }
        )
        #expect(try client.next(.goAway).number(0) == 0x7FFF_FFFF)
        rig.origin.desk.release()
        #expect(try client.message(held)[":status"] == "200")
    }

    @Test(arguments: [false, true])
    func `A report has the time of a request that has finished, once`(isHTTP2: Bool) throws {
        let rig: HTTP2Rig = try HTTP2Rig()
        try rig.apply { $0.listener.bindSettings = nil }
        let (client, other): (HTTP2Peer, TestClient) = (try rig.connect(), try TestClient(rig.endpoint))
        if isHTTP2 { try client.open(HTTP2Peer.pseudo("/hold")) }
        if !isHTTP2 { try other.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n") }
        #expect(try rig.proxy.eventually { _ in rig.origin.desk.present == 1 })
        #expect(try drain(rig, .nothing).longestFinished == nil)
        rig.origin.desk.release()
        #expect(try rig.proxy.eventually { _ in (try? drain(rig, .nothing).longestFinished) != nil })
        #expect(try drain(rig, .nothing).longestFinished == nil)
        withExtendedLifetime((client, other)) {}
    }
}
