import CLinux
import LinuxIO
import Primitives
import Synchronization

/// Ends what runs on threads.
final class StopFlag: Sendable {
    private let flag = Atomic<Bool>(false)
    var isUp: Bool { flag.load(ordering: .relaxed) }
    func raise() { flag.store(true, ordering: .relaxed) }
}

/// A client that breaks every rule that it can, reproducibly.
struct Vandal {
    private var random: SeededGenerator
    /// Connections that are left open and never read.
    private var ignored: [TestClient] = []

    init(seed: UInt64) { random = SeededGenerator(seed: seed) }

    private static let paths = [
        "/x", "/big?300000", "/chunked?200000", "/until-close?90000", "/drop", "/cut", "/garbage", "/smuggle", "/early",
        "/continue", "/204", "/hang",
    ]

    private mutating func below(_ limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }

    /// Does something wrong to one of the endpoints, again and again.
    mutating func run(_ endpoints: [Endpoint], until stop: StopFlag) {
        while !stop.isUp {
            guard let client = try? TestClient(endpoints[below(endpoints.count)]) else { continue }
            switch below(12) {
            case 0: trickle(client)
            case 1: flood(client)
            case 2: ignore(client)
            case 3: try? client.send((0..<below(3000)).map { _ in UInt8.random(in: 0...255, using: &random) })
            default: misuse(client)
            }
        }
        ignored = []
    }

    /// A head that comes a byte at a time, and may never end.
    private mutating func trickle(_ client: TestClient) {
        let head = Array("GET /x HTTP/1.1\r\nHost: a\r\nX-Slow: 1\r\n\r\n".utf8)
        for byte in head.prefix(below(head.count + 20)) { try? client.send([byte]) }
        if below(2) == 0 { haven_reset_on_close(client.number) }
    }

    /// More lines than any head may have, or a line longer than any head.
    private mutating func flood(_ client: TestClient) {
        let line = below(2) == 0 ? "X: y\r\n" : String(repeating: "y", count: 6)
        try? client.send("GET /x HTTP/1.1\r\nHost: a\r\nX: " + String(repeating: line, count: 1 + below(20_000)))
        _ = try? client.response()
    }

    /// Asks for much, and takes nothing of it.
    private mutating func ignore(_ client: TestClient) {
        let request = "GET /big?3000000 HTTP/1.1\r\nHost: a\r\n\r\n"
        try? client.send(String(repeating: request, count: 1 + below(50)))
        ignored.append(client)
        if ignored.count > 6 { ignored.removeFirst() }
    }

    /// Requests that are cut off, too long, or none, in any order, and ends of every kind.
    private mutating func misuse(_ client: TestClient) {
        let path = Self.paths[below(Self.paths.count)]
        let size = below(100_000)
        let requests = [
            "GET \(path) HTTP/1.1\r\nHost: a\r\n\r\n",
            "POST \(path) HTTP/1.1\r\nHost: a\r\nContent-Length: \(size)\r\n\r\n",
            "PUT \(path) HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nCookie: SRV=s1\r\n\r\n5\r\nhello\r\n",
            "GET \(path) HTTP/1.0\r\n\r\n", "GARBAGE\r\n\r\n",
        ]
        for _ in 0...below(3) {
            var bytes = Array(requests[below(requests.count)].utf8)
            if below(2) == 0 { bytes += [UInt8](repeating: 0x30, count: below(size + 1)) }
            if below(4) == 0 { bytes.removeLast(below(bytes.count)) }
            try? client.send(bytes)
        }
        switch below(4) {
        case 0: break
        case 1: client.finish()
        case 2: haven_reset_on_close(client.number)
        default: _ = try? client.read(1 + below(50_000))
        }
        if below(3) == 0 {
            client.finish()
            _ = try? client.readAll()
        }
    }
}

/// Which servers nobody may be sent to now.
final class Rotation: Sendable {
    struct Moment: Equatable {
        /// Grows with each change.
        var number = 0
        var out: Set<String> = []
    }

    private let moment = Mutex(Moment())
    var now: Moment { moment.withLock { $0 } }

    /// While a change is under way nothing is certain.
    func begin() { moment.withLock { $0 = Moment(number: $0.number + 1) } }
    func end(out: Set<String>) { moment.withLock { $0.out = out } }
}

/// A client that behaves, and wants every byte right whatever others do.
final class Witness: Sendable {
    /// Where the same servers are reached, and how.
    struct Doors: Sendable {
        var http: Endpoint
        var tcp: Endpoint
        var tls: Endpoint
        /// HTTP/2 by prior knowledge, to the same servers.
        var http2: Endpoint
        /// HTTP/2 by prior knowledge and HTTP/1.1, both to an HTTP/2 server.
        var multiplexed: (http2: Endpoint, http1: Endpoint)
        /// The file of the authority that is believed.
        var authority: String
    }

    let failures = FailureList()
    private let answered = Atomic<Int>(0)
    private let rotation: Rotation
    var successes: Int { answered.load(ordering: .relaxed) }

    init(_ rotation: Rotation) { self.rotation = rotation }

    func run(_ doors: Doors, seed: UInt64, until stop: StopFlag) {
        var random = SeededGenerator(seed: seed)
        guard let context = try? TestContext(authority: doors.authority) else { return failures.add("no context") }
        while !stop.isUp {
            let all = [
                ("http", doors.http), ("tcp", doors.tcp), ("tls", doors.tls), ("http", doors.http),
                ("h2 to h1", doors.http2), ("h2 to h2", doors.multiplexed.http2), ("h1 to h2", doors.multiplexed.http1),
            ]
            let (name, endpoint) = all[Int.random(in: all.indices, using: &random)]
            do {
                if name.hasPrefix("h2") {
                    answered.add(try ConcurrentRequests.run(at: endpoint, &random), ordering: .relaxed)
                    continue
                }
                let client = try TestClient(endpoint)
                if name == "tls" { try client.encrypt(context) }
                for _ in 0..<Int.random(in: 1...6, using: &random) {
                    // Of a TCP connection the server was picked when it began, and the HTTP/2 server has its own pool.
                    let moment = name == "tcp" || name == "h1 to h2" ? nil : rotation.now
                    let fault = try Self.ask(client, moment, rotation, &random)
                    if let fault { failures.add("\(name): \(fault)") } else { answered.add(1, ordering: .relaxed) }
                }
            } catch { failures.add("\(name): \(error)") }
        }
    }

    /// One request; what is wrong with its answer.
    private static func ask(
        _ client: TestClient,
        _ moment: Rotation.Moment?,
        _ rotation: Rotation,
        _ random: inout SeededGenerator
    ) throws -> String? {
        // Some are long enough to be spliced.
        let limit = Int.random(in: 0..<20, using: &random) == 0 ? 2_000_000 : 60_000
        let size = Int.random(in: 0..<limit, using: &random)
        let kind = Int.random(in: 0..<4, using: &random)
        guard kind > 1 else {
            let path = kind == 0 ? "/big?\(size)" : "/chunked?\(size)"
            let response = try client.get(path)
            let isRight = response.status == 200 && response.body == Origin.pattern(size)
            return isRight ? nil : "\(path): \(response.status) with \(response.body.count) bytes"
        }
        let body = Origin.pattern(size)
        let isChunked = kind == 2
        let framing = isChunked ? "Transfer-Encoding: chunked" : "Content-Length: \(size)"
        try client.send("POST /echo HTTP/1.1\r\nHost: a\r\n\(framing)\r\n\r\n")
        try client.send(isChunked ? Origin.chunked(body) : body)
        let response = try client.response()
        // Unoptimized, `elementsEqual` is so slow that the connection would reach its idle timeout on a busy machine.
        guard response.status == 200, Array(response.body.suffix(size)) == body else {
            return "echo of \(size): \(response.status) with \(response.body.count) bytes"
        }
        let server = response["x-server"] ?? "nobody"
        let isOut = moment.map { $0 == rotation.now && $0.out.contains(server) } ?? false
        return isOut ? "\(server) is out and has answered" : nil
    }
}
