import Balancing
import CLinux
import FoundationEssentials
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import RuleLanguage
import Testing

/// Clients and servers that do the wrong thing at random, while plans change without a pause: nobody else suffers, and
/// nothing leaks.
///
/// HAVEN_FAULT_SEED repeats a run (as far as threads let it), HAVEN_FAULT_PLANS says how many plans there are.
@Suite(.serialized)
struct ChaosTests {
    private static let usualPlans = 300
    /// Descriptors of the proxy where they are no subject: far more than it needs.
    private static let manyDescriptors = 4096

    @Test
    func `Whatever all of them do, good requests succeed and everything is given back`() throws {
        let environment = Invocation.currentEnvironment()
        let seed = environment["HAVEN_FAULT_SEED"].flatMap { UInt64($0) } ?? 1
        let plans = environment["HAVEN_FAULT_PLANS"].flatMap { Int($0) } ?? Self.usualPlans
        print("chaos of the proxy: HAVEN_FAULT_SEED=\(seed) HAVEN_FAULT_PLANS=\(plans)")
        let proxy = try TestProxy(programWith: Self.manyDescriptors)
        var storm = try Storm(proxy, seed: seed)
        // What the first part leaves behind are pools and caches; the second one must not add to them.
        try storm.blow(plans: plans / 3)
        let before = try Remains(proxy)
        try storm.blow(plans: plans - plans / 3)
        let after = try Remains(proxy)
        print("\(storm.witness.successes) right answers; \(before), then \(after)")
        let failures = storm.witness.failures.all
        #expect(failures.isEmpty, "\(failures.count): \(failures.prefix(10))")
        #expect(storm.witness.successes > 0)
        // An HTTP/2 server connection may still be delivering the end of a request.
        #expect(try proxy.eventually { _ in (try? Remains.descriptors(of: proxy)) ?? .max <= before.descriptors })
        #expect(after.bytes < before.bytes + Remains.tolerance)
        try end(proxy)
    }

    @Test
    func `A check that gets no descriptor says nothing of its server`() throws {
        let few = 64
        let proxy = try TestProxy(programWith: few, threads: 1)
        let origin = try Origin("s1")
        let endpoint = try TestNet.freeEndpoint()
        func plan(checks: Bool) -> PlannedListener {
            var check = ServerCheck()
            (check.inter, check.fall, check.rise) = (200, 1, 100)
            let listener = Listener.test(endpoint, [origin]) {
                $0.servers[0].check = checks ? check : nil
            }
            return PlannedListener(listener)
        }
        try proxy.apply([plan(checks: false)])
        var silent = try (0..<few).map { _ in try TestClient(endpoint) }
        #expect(try proxy.eventually { _ in (try? proxy.descriptors().count) == few })
        // The first check begins at once.
        try proxy.apply([plan(checks: true)])
        try proxy.comeRound()
        silent.removeAll()
        #expect(try proxy.eventually { $0.listeners[0].servers[0].lastCheck?.result == .connected })
        #expect(try proxy.listener().servers[0].status == .up)
        try end(proxy)
    }

    @Test
    func `Where descriptors run out requests wait, and no server is blamed`() throws {
        let few = 64
        let proxy = try TestProxy(programWith: few, threads: 1)
        let origin = try Origin("s1")
        let endpoint = try TestNet.freeEndpoint()
        let listener = Listener.test(endpoint, [origin]) {
            $0.servers[0].observe = Observation(.layer4)
            $0.servers[0].observe?.onError = .markDown
            $0.servers[0].observe?.errorLimit = 2
        }
        try proxy.apply([PlannedListener(listener)])
        let client = try TestClient(endpoint)
        #expect(try proxy.eventually { $0.connections == 1 })
        var silent = try (0..<few).map { _ in try TestClient(endpoint) }
        #expect(try proxy.eventually { _ in (try? proxy.descriptors().count) == few })
        try client.send("GET /x HTTP/1.1\r\nHost: a\r\n\r\n")
        // The loop has seen the request when it has come round.
        try proxy.comeRound()
        silent.removeAll()
        #expect(try client.response().status == 200)
        #expect(try TestClient(endpoint).get("/y").status == 200)
        let server = try proxy.listener().servers[0]
        #expect(server.status == .up && server.connectFailures == 0)
        try end(proxy)
    }

    /// It ends when it is told to, and has not complained.
    private func end(_ proxy: TestProxy) throws {
        let program = try #require(proxy.program)
        program.signalGroup(SIGTERM)
        _ = try program.wait(until: TestProxy.soon) { $0.exit != nil }
        #expect(program.exit == .exited(code: 0), "\(program.errors.text)")
    }
}

/// What the proxy holds when nobody wants anything of it.
private struct Remains: CustomStringConvertible {
    /// Without pipes, which are kept for later.
    var descriptors: Int
    var bytes: UInt64
    /// What the allocator may keep back.
    static let tolerance: UInt64 = 12 << 20

    var description: String { "\(descriptors) descriptors and \(bytes >> 10) KiB" }

    init(_ proxy: TestProxy) throws {
        let isIdle = try proxy.eventually { status in
            status.connections == 0 && status.listeners.allSatisfy { $0.servers.allSatisfy { $0.connections == 0 } }
        }
        let left = try proxy.status()
        #expect(isIdle, "\(left)")
        try proxy.apply([])
        #expect(try proxy.eventually { $0.listeners.isEmpty })
        // A loop closes what it no longer needs after it has said that it follows the plan.
        try proxy.client.heartbeat(patience: .seconds(30))
        descriptors = try Self.descriptors(of: proxy)
        bytes = try proxy.status().residentBytes
    }

    static func descriptors(of proxy: TestProxy) throws -> Int {
        try proxy.descriptors().count { !$0.hasPrefix("pipe:") }
    }
}

/// All troubles at once, for as long as a number of plans takes.
private struct Storm {
    let witness: Witness
    private let proxy: TestProxy
    private let rotation = Rotation()
    private let authority: TestAuthority
    private let certificates: [PlannedFile]
    private let origins: [Origin]
    private let badServers: [ScriptedServer]
    private let doors: Witness.Doors
    private let targets: [Endpoint]
    private let spares: [Endpoint]
    /// Another proxy, which is the well-behaved HTTP/2 server.
    private let relay: (proxy: TestProxy, endpoint: Endpoint)
    private let badHTTP2Servers: [ScriptedServer]
    private let http2Target: Endpoint
    private var random: SeededGenerator
    private let seed: UInt64

    init(_ proxy: TestProxy, seed: UInt64) throws {
        self.proxy = proxy
        self.seed = seed
        random = SeededGenerator(seed: seed)
        witness = Witness(rotation)
        let authority = try TestAuthority()
        self.authority = authority
        certificates = try (0..<2).map { _ in try authority.certificate("a.test") }
        origins = try ["s1", "s2", "s3"].map { try Origin($0) }
        badServers = try (0..<3 as Range<UInt64>).map { try BadServer.start(seed: seed + $0) }
        doors = Witness.Doors(
            http: try TestNet.freeEndpoint(),
            tcp: try TestNet.freeEndpoint(),
            tls: try TestNet.freeEndpoint(),
            http2: try TestNet.freeEndpoint(),
            multiplexed: (try TestNet.freeEndpoint(), try TestNet.freeEndpoint()),
            authority: authority.path("ca.pem")
        )
        (relay, http2Target) = ((try TestProxy(threads: 1), try TestNet.freeEndpoint()), try TestNet.freeEndpoint())
        badHTTP2Servers = try (0..<2 as Range<UInt64>).map { try BadHTTP2Server.start(seed: seed + $0) }
        var behind = Listener.test(relay.endpoint, origins)
        behind.bindHTTP2(relay.endpoint)
        try relay.proxy.apply([PlannedListener(behind)])
        targets = try (0..<2).map { _ in try TestNet.freeEndpoint() }
        spares = try (0..<4).map { _ in try TestNet.freeEndpoint() }
    }

    mutating func blow(plans: Int) throws {
        try change()
        let stop = StopFlag()
        let threads =
            (0..<3 as Range<UInt64>).map { [witness, doors, seed] index in
                TestThread { witness.run(doors, seed: seed + index, until: stop) }
            }
            + (0..<4 as Range<UInt64>).map { [targets, doors, seed] index in
                TestThread {
                    var vandal = Vandal(seed: seed &* 1000 + index)
                    vandal.run(targets + [doors.tls], until: stop)
                }
            }
            + [
                // Its streams share server connections with those of the well-behaved clients.
                TestThread { [http2Target, doors, seed] in
                    var client = BadHTTP2Client(seed: seed)
                    client.run([http2Target, http2Target, doors.multiplexed.http2], until: stop)
                }
            ]
        defer {
            stop.raise()
            for thread in threads { thread.join() }
        }
        for _ in 1..<max(plans, 1) { try change() }
    }

    private mutating func below(_ limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }

    /// Another plan: servers, weights, listeners and certificates are others than before.
    private mutating func change() throws {
        // One always serves.
        let out = below(2) == 0 ? "s2" : below(2) == 0 ? "s3" : ""
        let weight = below(3)
        let order = below(2) == 0 ? origins : origins.reversed()
        let certificate = certificates[below(2)]
        func listener(_ name: String, _ endpoint: Endpoint, _ mode: ListenerMode = .http) -> Listener {
            .test(endpoint, order, mode: mode) { listener in
                listener.name = name
                for index in listener.servers.indices {
                    if listener.servers[index].name == out { listener.servers[index].state = .maint }
                    if listener.servers[index].name == "s2" { listener.servers[index].weight = weight }
                }
            }
        }
        var secure = listener("secure", doors.tls)
        secure.tls = ListenerTLS(certificates: [certificate.path])
        var encrypted = PlannedListener(secure)
        encrypted.tls = PlannedTLS(certificates: [certificate])
        var (good, shared) = (listener("good", doors.http), listener("shared", doors.multiplexed.http1))
        good.bindHTTP2(doors.http2)
        shared.bindHTTP2(doors.multiplexed.http2)
        // It gets no pool that comes and goes: an HTTP/2 connection that is being opened fails with its pool.
        (shared.servers, shared.reuse) = (
            [.http2("relay", relay.endpoint)], [.always, .always, .safe, .never][below(4)]
        )
        let fronts =
            [good, listener("stream", doors.tcp, .tcp)]
            + [badListener("web", targets[0], .http), badListener("raw", targets[1], .tcp)]
        let plain =
            [shared] + fronts.flatMap { withRules($0) }
            + spares.prefix(below(spares.count + 1)).map { listener("spare \($0)", $0) }
        rotation.begin()
        try proxy.apply([encrypted] + plain.map { PlannedListener($0) })
        rotation.end(out: out.isEmpty ? [] : [out])
    }

    /// The listener as it is, or with rules that route to a pool of the same servers, which comes and goes.
    private mutating func withRules(_ listener: Listener) -> [Listener] {
        guard below(2) == 0 else { return [listener] }
        var (front, pool, rules) = (listener, listener, ListenerRules())
        (pool.name, pool.binds, pool.bindSettings) = ("\(listener.name)-pool", [], nil)
        rules.tcpRequest = ["connection reject if { src 192.0.2.1 }"]
        if listener.mode == .http {
            rules.httpRequest = ["set-header X-Rule %[src]-%[path]", "deny if { hdr(x-deny) -m found }"]
            rules.httpResponse = ["set-header X-Pool %[be_name]-%[method]"]
            pool.rules = rules
            pool.rules?.tcpRequest = nil
        } else {
            (rules.inspectDelay, rules.tcpRequest) = (5, ["content reject if { req.ssl_sni none }"])
        }
        rules.useBackend = [pool.name]
        front.rules = rules
        return [front, pool]
    }

    /// Where bad clients meet bad servers among good ones.
    private mutating func badListener(_ name: String, _ endpoint: Endpoint, _ mode: ListenerMode) -> Listener {
        let lost = below(8) == 0
        return .test(endpoint, origins, mode: mode) { listener in
            listener.name = name
            listener.cookie = mode == .http ? CookiePersistence(name: "SRV") : nil
            listener.timeouts.server = 300
            listener.timeouts.client = 300
            listener.timeouts.httpRequest = 300
            for (index, server) in badServers.enumerated() {
                listener.servers.append(Server(name: "bad\(index)", endpoint: server.endpoint))
            }
            if mode == .http {
                listener.bindHTTP2(http2Target)
                listener.servers += badHTTP2Servers.enumerated().map { .http2("bad-h2-\($0)", $1.endpoint) }
                listener.servers.append(.http2("relay", relay.endpoint))
            }
            if lost { listener.servers.removeFirst() }
        }
    }
}
