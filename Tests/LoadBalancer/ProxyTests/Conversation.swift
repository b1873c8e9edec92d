import HTTP1
import Primitives

/// What one client and the servers say to each other, made up from a seed; sizes lie where buffers of the proxy end.
struct Conversation {
    /// One head with what follows it, as it is sent.
    ///
    /// The proxy rewrites heads, and passes all else on as it is.
    struct Message {
        var head: [UInt8]
        /// Long fields of the head, which have to arrive.
        var padding: [UInt8]
        var body: [UInt8] = []
    }

    /// How an exchange goes; after all but the first two the conversation is over.
    enum Course: CaseIterable {
        case plain
        /// The server sends more than its response.
        case surplus
        /// The client sends its body once it has an interim response.
        case continued
        /// The response ends with the server's connection.
        case untilClose
        /// The server answers after the head, and reads on.
        case early
        /// The bodies are of another protocol.
        case upgrade
        /// The server closes in the middle of its body.
        case cut
        /// A head is one byte longer than the listener allows.
        case longRequest, longResponse
    }

    /// A request with its response.
    struct Turn {
        var course: Course
        var request: Message
        var interims: [UInt8] = []
        var response: Message
        /// Whether the request is sent before the response to the one before it is there.
        var isPipelined: Bool
        /// Whether the server closes after it.
        var closes = false
    }

    /// What names an exchange in both of its heads.
    static let mark = "X-Turn: "
    private static let edges = [
        1, 1024, 4096, 16_384, 20_480, 32_768, 33_792, 65_536, 69_632, 131_072, 262_144,
    ]

    private(set) var turns: [Turn] = []
    private var random: SeededGenerator
    private let bounds: HeadBounds

    /// Makes one up.
    ///
    /// - Parameters:
    ///   - number: That of the client.
    ///   - bounds: Those of the listener.
    ///   - isDirect: Whether what a server writes at once reaches the proxy at once: else a surplus is a next response.
    ///   - seed: Decides all the rest.
    init(number: Int, bounds: HeadBounds, isDirect: Bool, seed: UInt64) {
        (random, self.bounds) = (SeededGenerator(seed: seed), bounds)
        let count = draw(1...6)
        for index in 0..<count {
            var course = index == count - 1 ? one(of: Course.allCases) : one(of: [.plain, .plain, .plain, .surplus])
            if course == .surplus, !isDirect { course = .plain }
            turns.append(turn(course, named: "\(number) \(index)"))
        }
    }

    private mutating func turn(_ course: Course, named name: String) -> Turn {
        let method = course == .upgrade ? "GET" : one(of: ["GET", "POST", "PUT"] + (course == .plain ? ["HEAD"] : []))
        let upgrade = course == .upgrade ? ["Connection: upgrade", "Upgrade: other"] : []
        let asked = method == "GET" || method == "HEAD" ? (fields: [], bytes: []) : framed(size())
        let cookie = one(of: [[], ["Cookie: SRV=s"], ["Cookie: a=b; SRV=s~c; d=e"]])
        var request = head(
            ["\(method) / HTTP/1.1", "Host: a", Self.mark + name] + upgrade + cookie + asked.fields,
            length: course == .longRequest ? bounds.bytes + 1 : min(size(), bounds.bytes)
        )
        request.body = course == .upgrade ? noise(size()) : asked.bytes
        // A surplus has to fit the first window of a connection, with all before it.
        let most = course == .surplus ? 8192 : Int.max
        let isOpen = course == .untilClose || course == .upgrade
        let told = isOpen ? (fields: [], bytes: noise(size())) : framed(min(size() + (course == .cut ? 2 : 0), most))
        let closes = course == .plain && draw(0...4) == 0
        var response = head(
            ["HTTP/1.1 \(course == .upgrade ? 101 : 200) X", Self.mark + name] + upgrade + told.fields
                + (closes ? ["Connection: close"] : []) + one(of: [[], ["Set-Cookie: SRV=app"]]),
            length: course == .longResponse ? bounds.bytes + 1 : min(size(), bounds.bytes, most)
        )
        if method != "HEAD" { response.body = told.bytes }
        if course == .cut { response.body.removeLast(draw(1...response.body.count)) }
        // A reset takes with it what earlier responses have left in the proxy's socket.
        var turn = Turn(course: course, request: request, response: response, isPipelined: course != .cut && coin())
        turn.closes = closes || course == .untilClose || course == .cut
        for _ in 0..<(course == .continued ? 1 : one(of: [0, 0, 0, 1, 3])) {
            turn.interims += head(["HTTP/1.1 103 X"], length: min(size(), bounds.bytes, most / 3)).head
        }
        return turn
    }

    /// A head of that length, or the shortest one with these lines; now and then with as many fields as there may be.
    private mutating func head(_ lines: [String], length: Int) -> Message {
        var text = lines.map { $0 + "\r\n" }.joined()
        let frame = "X-Pad: \r\n\r\n".utf8.count
        let room = (length - text.utf8.count - frame - 1) / "a:b\r\n".utf8.count
        if draw(0...3) == 0 {
            text += String(repeating: "a:b\r\n", count: max(0, min(room, bounds.fields - lines.count)))
        }
        let padding = Array("X-Pad: ".utf8) + noise(max(1, length - text.utf8.count - frame)) + [0x0D, 0x0A]
        return Message(head: Array(text.utf8) + padding + [0x0D, 0x0A], padding: padding)
    }

    /// A body of so many bytes, with a length or in chunks.
    private mutating func framed(_ count: Int) -> (fields: [String], bytes: [UInt8]) {
        if coin() { return (["Content-Length: \(count)"], noise(count)) }
        var (bytes, left) = ([UInt8](), count)
        while left > 0 {
            let chunk = min(left, max(1, size()))
            bytes +=
                Array("\(String(chunk, radix: 16))\(one(of: ["", ";a=b"]))\r\n".utf8) + noise(chunk) + [0x0D, 0x0A]
            left -= chunk
        }
        return (["Transfer-Encoding: chunked"], bytes + Array("0\r\n\(one(of: ["", "Sum: 1\r\n"]))\r\n".utf8))
    }

    /// Mostly small, else at an edge or a head's length before it.
    private mutating func size() -> Int {
        if coin() { return draw(0...300) }
        return max(0, one(of: Self.edges) + one(of: [0, 0, 1, -1, -draw(0...300)]))
    }

    /// Letters that are others in each message.
    private mutating func noise(_ count: Int) -> [UInt8] {
        let start = draw(0...Self.period)
        return Array(Self.letters[start..<(start + count)])
    }

    private static let period = 8191
    private static let letters: [UInt8] = {
        var random = SeededGenerator(seed: 0)
        let piece = (0..<period).map { _ in UInt8.random(in: 0x61...0x7A, using: &random) }
        var letters: [UInt8] = []
        while letters.count < 2 * (edges.last ?? 0) { letters += piece }
        return letters
    }()

    private mutating func draw(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }
    private mutating func coin() -> Bool { draw(0...1) == 0 }
    private mutating func one<Value>(of values: [Value]) -> Value { values[draw(0...(values.count - 1))] }
}
