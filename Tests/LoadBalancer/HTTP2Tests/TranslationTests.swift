import HTTP1
import HTTP2
import Testing

private typealias Fields = [(String, String)]

private func translate(_ fields: Fields, _ message: inout InboundMessage, ends: Bool) throws(MessageFault) -> String {
    var list = HeaderList()
    list.begin(for: message, headBytes: 1000)
    for (name, value) in fields {
        let (name, value) = (Array(name.utf8), Array(value.utf8))
        list.add(name: name.span, value: value.span)
    }
    try list.finish(&message, endsStream: ends)
    return String(decoding: list.text, as: UTF8.self)
}

private func request(_ fields: Fields, ends: Bool = true) throws(MessageFault) -> String {
    var message = InboundMessage.request
    return try translate(fields, &message, ends: ends)
}

private func pseudo(method: String = "GET", scheme: String = "https", host: String = "h", path: String = "/") -> Fields
{
    [(":method", method), (":scheme", scheme), (":authority", host), (":path", path)]
}

@Suite
struct HeaderListTests {
    @Test
    func `A request gets its Host, one Cookie field and explicit framing`() throws {
        let start = "GET / HTTP/1.1\r\nhost: h\r\n"
        let crumbs = [("cookie", "a=1"), ("host", "H"), ("x", ""), ("cookie", "b=2")]
        #expect(try request(pseudo() + crumbs) == start + "x: \r\ncookie: a=1; b=2\r\n\r\n")
        #expect(try request(pseudo(), ends: false) == start + "transfer-encoding: chunked\r\n\r\n")
        #expect(
            try request(pseudo() + [("content-length", "100")], ends: false) == start + "content-length: 100\r\n\r\n"
        )
        #expect(try request(pseudo(method: "POST")).hasSuffix("content-length: 0\r\n\r\n"))
        #expect(try request(pseudo().filter { $0.0 != ":authority" } + [("host", "h")]) == start + "\r\n")
    }

    @Test(arguments: [
        ("https", "A.test:443", "A.test"), ("https", "a:80", "a:80"), ("http", "a:80", "a"), ("http", "a:443", "a:443"),
        ("https", "a:", "a"), ("https", "a:0443", "a:0443"), ("https", "[::1]:443", "[::1]"),
        ("https", "a:1:443", "a:1:443"), ("https", ":443", ":443"),
    ])
    func `The authority loses the default port of its scheme`(scheme: String, host: String, expected: String) throws {
        for fields: Fields in [[], [("host", host)], [("host", expected)]] {
            let text: String = try request(pseudo(scheme: scheme, host: host) + fields)
            #expect(text == "GET / HTTP/1.1\r\nhost: \(expected)\r\n\r\n")
        }
    }

    @Test(arguments: [
        ("x", "a\rb"), ("x", "a\nb"), ("x", "a\0b"), ("x", "a long value\u{7F}"), ("X", "a"), ("a-long-Name", "a"),
        ("", "a"), ("x y", "a"), ("x:y", "a"), ("x\r\ny", "a"), ("connection", "close"), ("keep-alive", "1"),
        ("proxy-connection", "x"), ("upgrade", "websocket"), ("transfer-encoding", "chunked"), ("te", "gzip"),
        ("content-length", "+0"), ("content-length", "00"), ("content-length", "1"), ("host", "other"),
        (":path", "/"), (":status", "200"), (":protocol", "websocket"), (":", "x"),
    ])
    func `A field makes a request malformed`(name: String, value: String) {
        #expect(throws: MessageFault.malformed) { try request(pseudo() + [(name, value)]) }
    }

    @Test
    func `Pseudo-header fields are complete, first, and cannot leave their place in the request line`() {
        let lists =
            [
                pseudo(method: "GET /"), pseudo(method: ""), pseudo(scheme: "x://y/#"), pseudo(host: "a b"),
                pseudo(path: ""), pseudo(path: "http://other/"), pseudo(path: "/ x"), pseudo(path: "/\tx"),
                [("x", "y")] + pseudo(), pseudo() + [("host", "h"), ("host", "h")],
                pseudo() + [("content-length", "0"), ("content-length", "0")],
            ] + [":method", ":scheme", ":path"].map { name in pseudo().filter { $0.0 != name } }
        for fields in lists { #expect(throws: MessageFault.malformed, "\(fields)") { try request(fields) } }
        #expect(throws: MessageFault.tooLong) { try request(pseudo(path: "/" + String(repeating: "x", count: 1100))) }
    }

    @Test
    func `A body must have its declared length, and trailers must end the stream`() throws {
        var message = InboundMessage.request
        _ = try translate(pseudo() + [("content-length", "3")], &message, ends: false)
        try message.receiveData(count: 2)
        var (short, long) = (message, message)
        #expect(throws: MessageFault.malformed) { try short.receiveEnd() }
        #expect(throws: MessageFault.malformed) { try long.receiveData(count: 2) }
        try message.receiveData(count: 1)
        #expect(message.awaitsEnd)
        for (fields, ends) in [([("x", "y")], false), ([(":path", "/")], true), ([("content-length", "3")], true)] {
            var copy = message
            #expect(throws: MessageFault.malformed) { try translate(fields, &copy, ends: ends) }
        }
        #expect(try translate([("x", "y")], &message, ends: true) == "x: y\r\n\r\n" && !message.awaitsEnd)
    }

    @Test
    func `A response is framed by its status, its request and its client`() throws {
        func framing(
            _ status: String,
            _ fields: Fields = [],
            toHead: Bool = false,
            chunks: Bool = true
        ) throws -> Framing {
            var message = InboundMessage.response(toHead: toHead, allowsChunks: chunks)
            _ = try translate([(":status", "103")], &message, ends: false)
            _ = try translate([(":status", status)] + fields, &message, ends: false)
            return message.framing
        }
        let length = [("content-length", "5")]
        #expect(try framing("200") == .chunked && framing("200", chunks: false) == .untilClose)
        #expect(try framing("200", length) == .length && framing("200", length + [("trailer", "x")]) == .chunked)
        #expect(try framing("200", length, toHead: true) == .none && framing("304", length) == .none)
        for status in ["101", "20", "2000", "099", "2x0"] {
            #expect(throws: MessageFault.malformed) { try framing(status) }
        }
    }
}

@Suite
struct OutboundMessageTests {
    @Test(arguments: [1, 2, 7, 100])
    func `A chunked body yields its data and trailers, however it is split`(step: Int) throws {
        let head = Array(
            "POST /p HTTP/1.1\r\nHost: h\r\nConnection: close\r\nA:  b \r\nTransfer-Encoding: chunked\r\n\r\n".utf8
        )
        var (message, fields) = (OutboundMessage(), [String]())
        let parts = message.readRequestHead(head.span) { name, value, _ in
            fields.append(String(decoding: head[name] + [0x3D] + head[value], as: UTF8.self))
        }
        #expect(fields == ["A=b"] && parts?.path == 5..<7 && parts?.authority == 24..<25 && parts?.end == head.count)
        let body = Array("2;a=\"1\"\r\nab\r\nA\r\n\r\n0\r\n\r\nxyz\r\n0\r\nT: 1\r\n\r\n".utf8)
        var (data, trailers) = ([UInt8](), [UInt8]())
        for start in stride(from: 0, to: body.count, by: step) {
            #expect(!message.isEnded)
            let piece = Array(body[start...].prefix(step))
            var at = 0
            while at < piece.count {
                switch message.next(piece.span, at: &at) {
                case .data(let range): data += piece[range]
                case .trailers(let range): trailers += piece[range]
                case .other: break
                }
            }
        }
        #expect(message.isEnded && data == Array("ab\r\n0\r\n\r\nxyz".utf8) && trailers == Array("T: 1\r\n\r\n".utf8))
    }
}

@Suite
struct FrameBudgetTests {
    @Test(arguments: FrameBudget.Kind.allCases)
    func `The burst is allowed at once, and the rate for ever`(kind: FrameBudget.Kind) {
        var budget = FrameBudget(streams: 100)
        let burst = (0..<kind.burst(streams: 100)).map { _ in budget.charge(kind, now: 5000) }
        let steady = (1...1000).map { budget.charge(kind, now: 5000 + Int64($0 * 1000 / kind.rate)) }
        let excess = budget.charge(kind, now: 5000 + Int64(1_000_000 / kind.rate))
        #expect(!burst.contains(false) && !steady.contains(false) && !excess)
    }

    @Test
    func `A PING and a reset for each response are never too many`() {
        var budget = FrameBudget(streams: 100)
        let results = (0..<10_000).map { _ in
            budget.noteProgress(endsResponse: true)
            return budget.charge(.pings, now: 5000) && budget.charge(.resets, now: 5000)
        }
        #expect(!results.contains(false))
    }
}
