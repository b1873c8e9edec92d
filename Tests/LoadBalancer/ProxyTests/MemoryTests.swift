import Balancing
import CLinux
import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import Testing

/// A proxy that may have little memory, and clients that want much of it.
@Suite
struct MemoryTests {
    /// What it may have beyond that which it has when it starts; clients' buffers get a half of it.
    private static let room = 32 << 20
    private static let unsanitized: ConditionTrait = .disabled(
        if: dlsym(nil, "__asan_init") != nil || dlsym(nil, "__tsan_init") != nil,
        "memory limits have no meaning under a sanitizer"
    )

    /// What one takes that nobody asks anything of.
    private func dataBytes(of proxy: TestProxy) throws -> Int {
        let file = try Descriptor.open("/proc/\(proxy.client.hello.process)/statm", O_RDONLY)
        let fields = String(decoding: try file.read(upTo: 4096), as: UTF8.self).split(separator: " ")
        return try #require(Int(fields[5])) * Int(sysconf(Int32(_SC_PAGESIZE)))
    }

    /// Heads that never end, and requests whose server does not take the connection.
    @Test(unsanitized, arguments: ["", "\r\n\r\n"])
    func `Who holds memory for long is reset when it runs short, and others are served`(end: String) throws {
        let needed = try dataBytes(of: TestProxy(programWith: 8192, threads: 1))
        let proxy = try TestProxy(programWith: 8192, threads: 1, dataBytes: needed + Self.room)
        let (hole, origin) = (try BlackHole(), try Origin("s1"))
        let (busy, good) = (try TestNet.freeEndpoint(), try TestNet.freeEndpoint())
        let stuck = Listener.test(busy, []) {
            $0.name = "stuck"
            $0.servers = [Server(name: "hole", endpoint: hole.endpoint)]
        }
        try proxy.apply([PlannedListener(stuck), PlannedListener(.test(good, [origin]))])
        let before = try proxy.status().residentBytes
        // Together they want twice what there is.
        var greedy: [TestClient] = []
        for _ in 0..<1600 {
            let client = try TestClient(busy)
            try client.send("GET /x HTTP/1.1\r\nHost: a\r\nX: " + String(repeating: "y", count: 9000) + end)
            greedy.append(client)
        }
        #expect(try proxy.eventually { $0.listeners[0].resetForMemory ?? 0 > 0 })
        let body = Origin.pattern(50_000)
        for _ in 0..<20 {
            let client = try TestClient(good)
            try client.send("POST /x HTTP/1.1\r\nHost: a\r\nContent-Length: \(body.count)\r\n\r\n")
            try client.send(body)
            #expect(try Array(client.response().body.suffix(body.count)) == body)
        }
        let status = try proxy.status()
        #expect(status.residentBytes < before + UInt64(Self.room) && status.listeners[1].resetForMemory == nil)
        greedy.removeAll()
        // Who only closes may still want his answer: that there is none.
        var lost = PlannedListener(stuck)
        lost.nodes["hole"] = .lost
        try proxy.apply([lost, PlannedListener(.test(good, [origin]))])
        #expect(try proxy.eventually { $0.connections == 0 })
        proxy.program?.progress()
        #expect(proxy.program?.exit == nil)
    }

    @Test(unsanitized)
    func `What HTTP2 streams hold counts towards the limit`() throws {
        let needed = try dataBytes(of: TestProxy(programWith: 8192, threads: 1))
        let proxy = try TestProxy(programWith: 8192, threads: 1, dataBytes: needed + Self.room)
        // The server takes one request, and the others wait with their bodies: twice what the proxy may have.
        let rig = try HTTP2Rig(proxy: proxy) { ($0.servers[0].maxConnections, $0.timeouts.queue) = (1, 60_000) }
        let before = try proxy.status().residentBytes
        let first = try TestClient(rig.http1)
        try first.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try proxy.eventually { _ in rig.origin.desk.present == 1 })
        var greedy: [HTTP2Peer] = []
        for _ in 0..<12 {
            // The proxy may close the connection at any point.
            guard let client = try? rig.connect() else { continue }
            greedy.append(client)
            for _ in 0..<100 {
                let stream = try? client.open(HTTP2Peer.pseudo("/", "PUT"), ends: false)
                _ = try? stream.map { try client.fillWindow(of: $0, limit: 60_000) {} }
            }
            try? client.synchronize()
        }
        #expect(try proxy.eventually { $0.listeners[0].resetForMemory ?? 0 > 0 })
        #expect(try proxy.status().residentBytes < before + UInt64(Self.room))
        greedy.removeAll()
        rig.origin.desk.release()
        #expect(try proxy.eventually { $0.connections <= 1 && $0.listeners[0].waiting == 0 })
        #expect(try rig.connect().get("/big?100000").body.count == 100_000)
    }
}
