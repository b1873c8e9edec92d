import ClusterModel
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

@Test
func `A kept connection is treated like a new one after a change`() throws {
    let (proxy, _, endpoint) = try TestProxy.withOrigins("s1", "s2", "s3")
    try proxy.apply([PlannedListener(.test(endpoint, proxy.origins) { $0.forwardFor = false })])
    let sources = try (1...8).map { try #require(IPAddress(bytes: [127, 9, 0, $0])) }
    let kept = try sources.map { try TestClient(endpoint, from: $0) }
    for client in kept { #expect(try !client.get("/x").text.contains("X-Forwarded-For")) }
    try proxy.apply([PlannedListener(.test(endpoint, proxy.origins) { $0.balance = .source })])
    for (client, source) in zip(kept, sources) {
        let response = try client.get("/x")
        #expect(response.text.contains("X-Forwarded-For: \(source)\r\n"))
        #expect(try response["x-server"] == TestClient(endpoint, from: source).get("/x")["x-server"])
    }
}

@Test
func `A connection in clear text is not told as encrypted when its listener has become so`() throws {
    let (proxy, _, endpoint) = try TestProxy.withOrigin()
    var planned = PlannedListener(.test(endpoint, proxy.origins))
    try proxy.apply([planned])
    let client = try TestClient(endpoint)
    #expect(try client.get("/x").status == 200)
    let file = try TestAuthority().certificate("a.test")
    planned.listener.tls = ListenerTLS(certificates: [file.path])
    planned.tls = PlannedTLS(certificates: [file])
    try proxy.apply([planned])
    #expect(try !client.get("/x").text.contains("X-Forwarded-Proto"))
}

/// What is said first on a connection, a handshake or a header or the request itself, is that of the present settings.
@Test(arguments: [true, false])
func `A connection under way is given up when its server is gone or reached in another way`(isGone: Bool) throws {
    let hole = try BlackHole()
    defer { withExtendedLifetime(hole) {} }
    let (proxy, _, endpoint) = try TestProxy.withOrigin(threads: 1)
    var listener = Listener.test(endpoint, []) {
        $0.servers = [Server(name: "s", endpoint: hole.endpoint)]
        $0.redispatch = false
    }
    try proxy.apply([PlannedListener(listener)])
    let client = try TestClient(endpoint)
    try client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
    #expect(try proxy.eventually { $0.listeners[0].requests == 1 })
    listener.servers = [Server(name: isGone ? "other" : "s", endpoint: proxy.origins[0].endpoint)]
    try proxy.apply([PlannedListener(listener)])
    #expect(try client.response()["x-server"] == "s1")
}

/// Operators' changes of listeners and servers that are there, as the cluster makes them, while clients ask.
@Suite
struct SettingChangeTests {
    @Test
    func `Time-outs and a server's address change under load, and nobody notices`() throws {
        let (proxy, origins, endpoint) = try TestProxy.withOrigins("s1", "s2", "s2")
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        configuration.listeners = [.test(endpoint, Array(origins[..<2]))]
        func apply(_ edit: ConfigurationEdit) throws {
            configuration = try configuration.applying(edit)
            try proxy.apply(configuration.listeners.map { PlannedListener($0) })
        }
        try proxy.apply(configuration.listeners.map { PlannedListener($0) })
        let load = Load()
        let threads = (0..<3).map { _ in TestThread { load.run(endpoint) } }
        var requests: UInt64 = 0
        for round in 1...30 {
            // Each change meets requests that began under the one before.
            let before = load.successes
            #expect(try proxy.eventually { _ in load.successes > before + 3 || !load.failures.isEmpty })
            var listener = configuration.listeners[0]
            listener.timeouts.client = Milliseconds(20_000 + Int64(round))
            listener.timeouts.server = Milliseconds(30_000 + Int64(round))
            try apply(.replaceListener(listener))
            var server = configuration.listeners[0].servers[1]
            server.endpoint = origins[1 + round % 2].endpoint
            try apply(.replaceServer(listener: listener.name, server))
            // What was counted of the other server is not forgotten.
            let counted = try proxy.listener().servers[0].requests
            #expect(counted >= requests)
            requests = counted
        }
        load.stop()
        for thread in threads { thread.join() }
        #expect(load.failures.isEmpty, "\(load.failures)")
        #expect(origins.allSatisfy { $0.requests > 0 })
    }
}
