import CLinux
import HTTP1
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import Testing

/// Whole connections at random: settings, sizes of heads and bodies, and the pieces in which bytes come and are taken.
///
/// Fuzzers of the parsers do not reach the buffers around them. HAVEN_FAULT_SEED is the first seed, and
/// HAVEN_FAULT_CONVERSATIONS says how many there are.
@Suite
struct ConversationTests {
    private static let usualSeeds: UInt64 = 100

    @Test
    func `Every byte reaches whom it is meant for, in whatever pieces it comes`() throws {
        let environment = Invocation.currentEnvironment()
        let first = environment["HAVEN_FAULT_SEED"].flatMap { UInt64($0) } ?? 1
        let count = environment["HAVEN_FAULT_CONVERSATIONS"].flatMap { UInt64($0) } ?? Self.usualSeeds
        let stage = try ConversationStage()
        for seed in first..<(first + count) {
            do {
                try stage.play(seed)
            } catch {
                Issue.record("seed \(seed): \(error)\n\(stage.state)")
                return
            }
        }
    }
}

/// A proxy between clients and servers that one thread plays in turn.
private final class ConversationStage {
    private let proxy: TestProxy
    private let authority: TestAuthority
    private let certificates: PlannedTLS
    private let context: TestContext
    /// Where clients connect, and where a second listener of the proxy decrypts for the servers.
    private let front: Endpoint
    private let relay: Endpoint
    private let listening: (descriptor: Int32, endpoint: Endpoint)
    private var random = SeededGenerator(seed: 0)
    private var clients: [ConversingClient] = []
    private var servers: [ConversingServer] = []
    private var unclaimed: [String: Conversation.Turn] = [:]

    /// Steps without progress after which the proxy is waited for.
    private static let idleSteps = 8
    /// Steps for each new plan, on average.
    private static let stepsPerPlan = 50

    init() throws {
        proxy = try TestProxy(threads: 1)
        authority = try TestAuthority()
        certificates = PlannedTLS(certificates: [try authority.certificate("a.test")])
        context = try authority.clientContext()
        (front, relay, listening) = (try TestNet.freeEndpoint(), try TestNet.freeEndpoint(), try TestNet.listen())
    }

    deinit { _ = haven_close(listening.descriptor) }

    var state: String {
        let lines = clients.map { client in
            "\(client.answered) of \(client.turns.map { "\($0.course)" }) answered, \(client.end.input.count) bytes held"
        }
        return (lines + ["the proxy's own answers: \((try? proxy.listener().answers) ?? [:])"]).joined(separator: "\n")
    }

    func play(_ seed: UInt64) throws {
        random = SeededGenerator(seed: seed)
        (clients, servers, unclaimed) = ([], [], [:])
        // The end of a listener is that of its idle connections.
        try proxy.apply([])
        while let (number, _) = try? StreamSocket.accept(from: listening.descriptor) { _ = haven_close(number) }
        let bounds = HeadBounds(
            bytes: one(of: [1024, 4096, 16_384, 16_384, 30_000, 65_536]),
            fields: one(of: [10, 250])
        )
        let listeners = try plan(bounds)
        try proxy.apply(listeners)
        for number in 0..<one(of: [1, 1, 2, 4]) {
            let story = Conversation(
                number: number,
                bounds: bounds,
                isDirect: listeners.count == 1,
                seed: random.next()
            )
            for turn in story.turns { unclaimed[turn.request.head.turn ?? ""] = turn }
            let client = try TestClient(front)
            if listeners[0].tls != nil { try client.encrypt(context) }
            try proxy.comeRound()
            if one(of: [true, false]) { TestNet.narrow(towards: client.number) }
            clients.append(ConversingClient(client, story))
        }
        var (idle, deadline) = (0, TestProxy.soon)
        while !clients.isEmpty {
            idle = try step() ? 0 : idle + 1
            if idle == 0 { deadline = TestProxy.soon }
            guard Clock.monotonic() < deadline else { throw ConversationFault(description: "nothing goes on") }
            // Then it sees each piece by itself; else several at once.
            if idle >= Self.idleSteps || (idle == 0 && one(of: [true, false, false])) { try proxy.comeRound() }
        }
    }

    private func plan(_ bounds: HeadBounds) throws -> [PlannedListener] {
        var planned = PlannedListener(.test(front, []))
        var server = Server(name: "s", endpoint: listening.endpoint)
        server.cookie = "s"
        (planned.listener.headSize, planned.listener.headFields) = (bounds.bytes, bounds.fields)
        planned.listener.forwardFor = one(of: [true, false])
        planned.listener.reuse = one(of: [.always, .always, .safe, .never])
        planned.listener.disableTimeouts()
        planned.listener.cookie = one(of: [nil, CookieMode.insert, .rewrite, .prefix]).map { mode in
            var cookie = CookiePersistence(name: "SRV")
            cookie.mode = mode
            return cookie
        }
        if one(of: [true, false, false]) {
            (planned.listener.tls, planned.tls) = (ListenerTLS(certificates: ["/a.pem"]), certificates)
        }
        server.maxConnections = one(of: [nil, nil, 1, 2])
        guard one(of: [true, false, false, false]) else {
            server.sendProxy = one(of: [nil, nil, .v1])
            planned.listener.servers = [server]
            return [planned]
        }
        var behind = PlannedListener(.test(relay, [], mode: .tcp))
        behind.listener.servers = [Server(name: "s", endpoint: listening.endpoint)]
        behind.listener.disableTimeouts()
        (behind.listener.tls, behind.tls) = (ListenerTLS(certificates: ["/a.pem"]), certificates)
        (server.endpoint, server.tls) = (relay, ServerTLS())
        server.tls?.serverName = "a.test"
        planned.listener.servers = [server]
        planned.serverTLS = ["s": PlannedServerTLS(authority: try authority.own)]
        return [planned, behind]
    }

    /// Lets one end read or write a piece; whether anything happened.
    private func step() throws -> Bool {
        if let (number, _) = try? StreamSocket.accept(from: listening.descriptor) {
            if one(of: [true, false]) { TestNet.narrow(towards: number) }
            servers.append(ConversingServer(number))
        }
        let end = one(of: clients.map(\.end) + servers.map(\.end))
        let most = Int.random(in: 1...one(of: [4, 300, 5000, 70_000, 300_000]), using: &random)
        // Ends read less often than they write, so that the proxy has to keep what they do not take.
        let hasMoved = end.write(most) && one(of: [true, true, false]) || end.read(most)
        for client in clients { try client.proceed() }
        for server in servers { try server.proceed { unclaimed.removeValue(forKey: $0) } }
        servers.removeAll { $0.end.isEnded && $0.end.hasSentAll && !$0.isListening }
        if !servers.contains(where: \.isListening) { clients.removeAll(where: \.isDone) }
        if Int.random(in: 0..<Self.stepsPerPlan, using: &random) == 0 { try changeSuspicion() }
        return hasMoved
    }

    /// A new plan, by which requests have to wait with what was read of them, or may go on.
    private func changeSuspicion() throws {
        var listeners = proxy.listeners
        listeners[0].lossesDue = listeners[0].lossesDue == nil ? ["s": Clock.monotonic().nanoseconds / 1_000_000] : nil
        try proxy.apply(listeners)
    }

    private func one<Value>(of values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }
}
