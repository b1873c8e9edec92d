import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import Testing

/// Concurrent streams at random: settings, sizes, frames, windows, resets, and the pieces in which bytes move.
///
/// HAVEN_FAULT_SEED is the first seed, and HAVEN_FAULT_CONVERSATIONS sets their number.
@Suite
struct HTTP2ConversationTests {
    @Test
    func `Every message arrives whole on its own stream, or is reset as its sender did`() throws {
        let environment = Invocation.currentEnvironment()
        let first = environment["HAVEN_FAULT_SEED"].flatMap { UInt64($0) } ?? 1
        let count = environment["HAVEN_FAULT_CONVERSATIONS"].flatMap { UInt64($0) } ?? 30
        let stage = try HTTP2Stage()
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

/// A proxy between HTTP/2 clients and servers that one thread plays in turn.
private final class HTTP2Stage {
    private let proxy: TestProxy
    private let front: Endpoint
    /// A second listener, which the first one reaches over HTTP/1.1 in half of the conversations.
    private let relay: Endpoint
    private let listening: (descriptor: Int32, endpoint: Endpoint)
    private var random = SeededGenerator(seed: 0)
    private var clients: [HTTP2ConversingPeer] = []
    private var servers: [(peer: HTTP2ConversingPeer, number: Int32)] = []
    private var turns: [String: (turn: HTTP2Turn, attempt: Int)] = [:]

    init() throws {
        proxy = try TestProxy(threads: 1)
        (front, relay, listening) = (try TestNet.freeEndpoint(), try TestNet.freeEndpoint(), try TestNet.listen())
    }

    deinit { for number in servers.map(\.number) + [listening.descriptor] { _ = haven_close(number) } }

    var state: String {
        let answers = (try? proxy.status().listeners.map { "\($0.name): \($0.answers)" }) ?? []
        return ((clients + servers.map(\.peer)).map(\.state) + answers).joined(separator: "\n")
    }

    func play(_ seed: UInt64) throws {
        random = SeededGenerator(seed: seed)
        try proxy.apply(plan())
        for number in 0..<one(of: [1, 1, 2, 3]) {
            let own = (0..<one(of: [1, 3, 8])).map { HTTP2Turn("\(number) \($0)", &random) }
            for turn in own { turns[turn.name] = (turn, 0) }
            let socket = try TestClient(front)
            try proxy.comeRound()
            if one(of: [true, false]) { TestNet.narrow(towards: socket.number) }
            clients.append(HTTP2ConversingPeer(PiecewiseEnd(socket), turns: own, seed: random.next()))
        }
        var (idle, deadline) = (0, TestProxy.soon)
        while !clients.allSatisfy(\.isDone) {
            idle = try step() ? 0 : idle + 1
            if idle == 0 { deadline = TestProxy.soon }
            guard Clock.monotonic() < deadline else { throw ConversationFault(description: "no progress") }
            if idle >= 8 || (idle == 0 && one(of: [true, false, false])) { try proxy.comeRound() }
        }
        try end()
    }

    /// Closes everything, so that the next conversation meets no stream of this one.
    private func end() throws {
        (clients, turns) = ([], [:])
        try proxy.apply([])
        let isIdle = try proxy.eventually { status in
            for server in servers { _ = haven_close(server.number) }
            servers = []
            while let (number, _) = try? StreamSocket.accept(from: listening.descriptor) { _ = haven_close(number) }
            return status.connections == 0
        }
        guard isIdle else { throw ConversationFault(description: "connections remain") }
        try proxy.comeRound()
        while let (number, _) = try? StreamSocket.accept(from: listening.descriptor) { _ = haven_close(number) }
    }

    private func plan() -> [PlannedListener] {
        func listener(_ name: String, _ endpoint: Endpoint, to server: Server) -> Listener {
            .test(endpoint, []) {
                ($0.name, $0.servers, $0.reuse) = (name, [server], one(of: [.always, .always, .safe, .never]))
                $0.disableTimeouts()
            }
        }
        let (server, isDirect) = (Server.http2("s", listening.endpoint), one(of: [true, false]))
        var first = listener("web", front, to: isDirect ? server : Server(name: "relay", endpoint: relay))
        first.bindHTTP2(front)
        return ([first] + (isDirect ? [] : [listener("relay", relay, to: server)])).map { PlannedListener($0) }
    }

    /// Lets one peer read or write a piece; returns whether anything happened.
    private func step() throws -> Bool {
        if let (number, _) = try? StreamSocket.accept(from: listening.descriptor) {
            if one(of: [true, false]) { TestNet.narrow(towards: number) }
            let peer = HTTP2ConversingPeer(PiecewiseEnd(number), seed: random.next()) { [unowned self] name in
                defer { turns[name]?.attempt += 1 }
                return turns[name]
            }
            servers.append((peer, number))
        }
        let peer = one(of: clients + servers.map(\.peer).filter { !$0.end.isEnded })
        let most = Int.random(in: 1...one(of: [12, 300, 5000, 70_000, 300_000]), using: &random)
        let hasMoved = peer.end.write(most) && one(of: [true, false]) || peer.end.read(most)
        if Int.random(in: 0..<200, using: &random) == 0 { try proxy.apply(proxy.listeners) }
        return try peer.proceed() || hasMoved
    }

    private func one<Value>(of values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }
}
