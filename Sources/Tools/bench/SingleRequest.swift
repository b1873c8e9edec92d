import LoadBalancerModel

/// One way in which a client and a server exchange a single request; neither sets `TCP_NODELAY`.
struct SingleRequest {
    /// What one side sends before the other continues, with one write for each piece.
    struct Turn {
        let isClient: Bool
        let pieces: [[UInt8]]
        /// The last bytes, which the proxy passes on unchanged.
        let end: [UInt8]

        init(isClient: Bool, _ pieces: [String], end: String = "~") {
            self.init(isClient: isClient, bytes: pieces.map { Array($0.utf8) }, end: end)
        }

        init(isClient: Bool, bytes: [[UInt8]], end: String) {
            (self.isClient, pieces, self.end) = (isClient, bytes, Array(end.utf8))
        }
    }

    let name: String
    var mode: ListenerMode = .http
    var encryptsClient: Bool = false
    var encryptsServer: Bool = false
    var usesHTTP2: Bool = false
    /// The turns of a connection's request with this index.
    let turns: @Sendable (Int) -> [Turn]

    private static let blankLine: String = "\r\n\r\n"
    private static let post: String = "POST / HTTP/1.1\r\nHost: bench.test\r\nContent-Length: 4\r\n"
    private static let head: String = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n"
    private static let get: Turn = Turn(isClient: true, ["GET / HTTP/1.1\r\nHost: bench.test\r\n\r\n"], end: blankLine)
    private static let splitPost: Turn = Turn(isClient: true, [post + "\r\n", "abc~"])
    private static let whole: Turn = Turn(isClient: false, [head + "abc~"])
    private static let split: Turn = Turn(isClient: false, [head, "abc~"])

    static let all: [SingleRequest] = [
        SingleRequest(name: "whole messages") { _ in [get, whole] },
        SingleRequest(name: "server: head, body") { _ in [get, split] },
        SingleRequest(name: "server: head in pieces") { _ in
            [get, Turn(isClient: false, [String(head.prefix(17)), head.dropFirst(17) + "abc~"])]
        },
        SingleRequest(name: "server: chunks") { _ in
            let chunked: String = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
            return [get, Turn(isClient: false, [chunked, "3\r\nabc\r\n", "0\r\n\r\n"], end: "\n0\r\n\r\n")]
        },
        SingleRequest(name: "client: head, body") { _ in [splitPost, whole] },
        SingleRequest(name: "client: head in pieces") { _ in
            [Turn(isClient: true, ["GET / HTTP/1.1\r\n", "Host: bench.test\r\n\r\n"], end: blankLine), whole]
        },
        SingleRequest(name: "100-continue") { _ in
            [
                Turn(isClient: true, [post + "Expect: 100-continue\r\n\r\n"], end: blankLine),
                Turn(isClient: false, ["HTTP/1.1 100 Continue\r\n\r\n"], end: blankLine),
                Turn(isClient: true, ["ab", "c~"]), split,
            ]
        },
        SingleRequest(name: "TCP, client first", mode: .tcp) { _ in [pieces(isClient: true), pieces(isClient: false)] },
        SingleRequest(name: "TCP, server first", mode: .tcp) { _ in [pieces(isClient: false), pieces(isClient: true)] },
        SingleRequest(name: "TCP, whole messages", mode: .tcp) { _ in [get, whole] },
        SingleRequest(name: "TLS to the client", encryptsClient: true) { _ in [splitPost, split] },
        SingleRequest(name: "TLS to the server", encryptsServer: true) { _ in [splitPost, split] },
        SingleRequest(name: "HTTP/2", usesHTTP2: true) { [http2Post(index: $0), split] },
    ]

    private static func pieces(isClient: Bool) -> Turn { Turn(isClient: isClient, ["ab", "c~"]) }

    /// HEADERS and DATA in separate writes, the first time after the preface and the settings.
    private static func http2Post(index: Int) -> Turn {
        func frame(_ type: UInt8, flags: UInt8, stream: Int, _ payload: [UInt8]) -> [UInt8] {
            [0, 0, UInt8(payload.count), type, flags, 0, 0, 0, UInt8(stream)] + payload
        }
        let preface: [UInt8] = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8) + frame(4, flags: 0, stream: 0, [])
        // POST, http and / from HPACK's static table, then :authority and content-length as literals.
        let fields: [UInt8] = [0x83, 0x86, 0x84, 0x01, 10] + Array("bench.test".utf8) + [0x0F, 0x0D, 1, 0x34]
        let headers: [UInt8] = frame(1, flags: 4, stream: 2 * index + 1, fields)
        let data: [UInt8] = frame(0, flags: 1, stream: 2 * index + 1, Array("abc~".utf8))
        return Turn(isClient: true, bytes: [(index == 0 ? preface : []) + headers, data], end: "~")
    }
}
