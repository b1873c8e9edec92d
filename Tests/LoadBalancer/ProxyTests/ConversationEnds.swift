import CLinux
import LinuxIO

/// What is wrong with what one end of a conversation got.
struct ConversationFault: Error, CustomStringConvertible {
    var description: String
}

/// One end of a connection that never waits, and reads and writes in pieces of any size.
final class PiecewiseEnd {
    private let transmit: (UnsafeRawPointer?, Int) -> Int
    private let receive: (inout [UInt8]) -> Int
    private let number: Int32
    private var output: [UInt8] = []
    private var sent = 0
    /// The size of a write that has to be repeated: a session insists on the same.
    private var refused: Int?
    /// So many bytes at the end of the output are written at once.
    var inseparable = 0
    private(set) var input: [UInt8] = []
    private(set) var isEnded = false

    /// A socket that stays its owner's.
    init(_ number: Int32) {
        self.number = number
        transmit = { haven_send(number, $0, $1, 0) }
        receive = { haven_recv(number, &$0, $0.count, 0) }
        _ = haven_setsockopt_int(number, Int32(IPPROTO_TCP), TCP_NODELAY, 1)
    }

    /// A client, which may encrypt.
    init(_ client: TestClient) {
        (number, transmit, receive) = (client.number, client.transmit, client.receive)
        _ = haven_setsockopt_int(number, Int32(IPPROTO_TCP), TCP_NODELAY, 1)
    }

    var hasSentAll: Bool { sent == output.count }

    func say(_ bytes: [UInt8]) { output += bytes }

    /// Writes up to so many bytes; whether any went.
    ///
    /// What the other side refuses to hear is dropped.
    func write(_ most: Int) -> Bool {
        let left = output.count - sent
        guard left > 0 else { return false }
        let count = refused ?? (left - most < inseparable ? left : min(left, most))
        let result = output.withUnsafeBytes { transmit($0.baseAddress?.advanced(by: sent), count) }
        refused = result == -Int(EAGAIN) ? count : nil
        if refused == nil { sent += result < 0 ? left : result }
        return refused == nil
    }

    /// Reads up to so many bytes; whether any came, or the end.
    func read(_ most: Int) -> Bool {
        guard !isEnded else { return false }
        var piece = [UInt8](unsafeUninitializedCapacity: most) { $1 = most }
        let count = receive(&piece)
        // A sender with a small buffer would wait 40 ms for each acknowledgement.
        _ = haven_setsockopt_int(number, Int32(IPPROTO_TCP), TCP_QUICKACK, 1)
        if count == -Int(EAGAIN) { return false }
        if count > 0 { input += piece[..<count] } else { isEnded = true }
        return true
    }

    /// The next head, once it is there.
    func takeHead() -> [UInt8]? {
        guard let end = input.place(of: Array("\r\n\r\n".utf8)) else { return nil }
        defer { input.removeFirst(end + 4) }
        return Array(input[..<(end + 4)])
    }

    /// Takes a body once it is there, and says whether it was.
    ///
    /// - Throws: As soon as a byte is another one.
    func take(_ body: [UInt8]) throws -> Bool {
        guard memcmp(input, body, min(input.count, body.count)) == 0 else {
            let place = zip(input, body).prefix { $0 == $1 }.count
            throw ConversationFault(description: "byte \(place) of a body of \(body.count) is wrong")
        }
        guard input.count >= body.count else { return false }
        input.removeFirst(body.count)
        return true
    }
}

/// A client that holds its conversation.
final class ConversingClient {
    let end: PiecewiseEnd
    let turns: [Conversation.Turn]
    private var asked = 0
    private(set) var answered = 0
    private var hasHead = false

    init(_ client: TestClient, _ conversation: Conversation) {
        (end, turns) = (PiecewiseEnd(client), conversation.turns)
    }

    var isDone: Bool { answered == turns.count }

    /// Judges what has come, and asks on.
    func proceed() throws {
        while !isDone, try hear(turns[answered]) { (answered, hasHead) = (answered + 1, false) }
        guard isDone || !end.isEnded else { throw ConversationFault(description: "the client's connection has ended") }
        while asked < turns.count, asked == answered || turns[asked].isPipelined {
            end.say(turns[asked].request.head + (turns[asked].course == .continued ? [] : turns[asked].request.body))
            asked += 1
        }
    }

    /// Whether the response is complete.
    private func hear(_ turn: Conversation.Turn) throws -> Bool {
        while !hasHead {
            // A reset may overtake all of it.
            guard let head = end.takeHead() else { return turn.course == .cut && end.isEnded }
            if head.starts(with: "HTTP/1.1 103 ".utf8) {
                if turn.course == .continued { end.say(turn.request.body) }
                continue
            }
            let refusal = [.longRequest: "HTTP/1.1 431 ", .longResponse: "HTTP/1.1 502 "][turn.course]
            if let refusal, head.starts(with: refusal.utf8) { return true }
            guard refusal == nil, head.turn == turn.response.head.turn, head.place(of: turn.response.padding) != nil
            else { throw ConversationFault(description: "the client got \(head.beginning)") }
            hasHead = true
        }
        guard turn.course == .cut || turn.course == .untilClose else { return try end.take(turn.response.body) }
        guard end.isEnded else { return false }
        let isWhole = try end.take(turn.response.body)
        guard isWhole ? end.input.isEmpty : turn.course == .cut else {
            throw ConversationFault(description: "a body of \(turn.response.body.count) bytes has another length")
        }
        return true
    }
}

/// A server's end of one connection: answers whatever request of the conversations comes.
final class ConversingServer {
    let end: PiecewiseEnd
    private let number: Int32
    private var turn: Conversation.Turn?
    private var closes = false
    private var hasClosed = false
    /// Whether it has sent a surplus, after which it must not be asked again.
    private var isSpoilt = false

    init(_ number: Int32) { (self.number, end) = (number, PiecewiseEnd(number)) }

    deinit { _ = haven_close(number) }

    /// Whether bytes of another protocol are still to come.
    var isListening: Bool { turn?.course == .upgrade }

    /// Judges what has come, and answers.
    ///
    /// - Parameter claim: Gives the turn of a name, once.
    /// - Throws: When a request is not one that a client has sent, or comes twice.
    func proceed(claim: (String) -> Conversation.Turn?) throws {
        if turn == nil, let head = end.takeHead() {
            guard let named = head.turn.flatMap(claim), named.course != .longRequest, !closes, !isSpoilt,
                head.place(of: named.request.padding) != nil
            else { throw ConversationFault(description: "a server got \(head.beginning)") }
            turn = named
            end.say(named.interims)
            if named.course == .early || named.course == .upgrade { answer(named) }
        }
        if let turn, try end.take(turn.request.body) {
            if turn.course != .early, turn.course != .upgrade { answer(turn) }
            self.turn = nil
        }
        if closes, !hasClosed, end.hasSentAll { hasClosed = haven_shutdown(number, Int32(SHUT_WR)) == 0 }
    }

    private func answer(_ turn: Conversation.Turn) {
        end.say(turn.response.head + turn.response.body)
        closes = turn.closes
        guard turn.course == .surplus else { return }
        let surplus = Array("HTTP/1.1 200 X\r\nContent-Length: 0\r\n\r\n".utf8)
        end.say(surplus)
        (end.inseparable, isSpoilt) = (surplus.count + 1, true)
    }
}

extension [UInt8] {
    /// Where these bytes stand first; by the C library, for tests are not optimised.
    fileprivate func place(of wanted: [UInt8]) -> Int? {
        withUnsafeBytes { all -> Int? in
            guard let base = all.baseAddress else { return nil }
            var from = 0
            while count - from >= wanted.count,
                let found = memchr(base + from, Int32(wanted[0]), count - from - wanted.count + 1)
            {
                from = UnsafeRawPointer(found) - base
                if memcmp(found, wanted, wanted.count) == 0 { return from }
                from += 1
            }
            return nil
        }
    }

    /// The name of the turn that this head belongs to.
    var turn: String? {
        place(of: Array(Conversation.mark.utf8)).map { start in
            String(decoding: self[(start + Conversation.mark.utf8.count)...].prefix { $0 != 0x0D }, as: UTF8.self)
        }
    }

    fileprivate var beginning: String { String(decoding: prefix(200), as: UTF8.self).debugDescription }
}
