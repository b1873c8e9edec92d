import CLinux
import CNGHTTP2
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

typealias HTTP2Fields = [(String, String)]

/// One end of an HTTP/2 connection that sends exactly the frames that a test names, valid or not.
final class HTTP2Peer {
    enum Kind: UInt8 { case data, headers, priority, reset, settings, push, ping, goAway, window, continuation }

    struct Frame {
        var kind: Kind?
        var flags: UInt8
        var stream: Int
        var payload: [UInt8]
        var fields: HTTP2Fields = []

        var endsStream: Bool { (kind == .data || kind == .headers) && flags & 1 != 0 }
        subscript(name: String) -> String? { fields.first { $0.0 == name }?.1 }
        func number(_ index: Int) -> Int { payload[(4 * index)..<(4 * index + 4)].reduce(0) { $0 << 8 | Int($1) } }
    }

    /// What arrived on a stream up to its end.
    struct Message {
        var heads: [Frame] = []
        var body: [UInt8] = []
        var reset: Int?

        var text: String { String(decoding: body, as: UTF8.self) }
        /// The last field of that name, in heads or trailers.
        subscript(name: String) -> String? { heads.compactMap { $0[name] }.last }
    }

    let socket: TestClient
    /// Frames that were read while another was awaited.
    private(set) var pending: [Frame] = []
    /// What the other side's connection window and each stream's window have grown by.
    private var credit: [Int: Int] = [:]
    private let decoder = HeaderDecoder()
    private var nextStream = 1

    /// A client by prior knowledge, whose connection window is never the limit.
    convenience init(_ endpoint: Endpoint) throws {
        let socket = try TestClient(endpoint)
        try socket.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        try self.init(socket, settings: [])
    }

    /// A server on a connection whose PROXY header, if any, has been read.
    convenience init(serving socket: TestClient, streams: Int = 100) throws {
        #expect(try socket.read(24).starts(with: "PRI * HTTP/2.0".utf8))
        try self.init(socket, settings: [0, 3] + Self.bytes(streams))
    }

    private init(_ socket: TestClient, settings: [UInt8]) throws {
        self.socket = socket
        _ = haven_setsockopt_int(socket.number, Int32(IPPROTO_TCP), TCP_NODELAY, 1)
        try socket.send(Self.frame(.settings, 0, settings) + Self.frame(.window, 0, Self.bytes(1 << 30)))
        _ = try next(.settings)
        try send(.settings, 0, [], flags: 1)
    }

    // MARK: Sending

    static func bytes(_ number: Int) -> [UInt8] { [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: number >> $0) } }

    static func frame(_ kind: Kind, _ stream: Int, _ payload: [UInt8], flags: UInt8 = 0) -> [UInt8] {
        bytes(payload.count).dropFirst() + [kind.rawValue, flags] + bytes(stream) + payload
    }

    /// Literal fields without indexing or Huffman coding.
    static func block(_ fields: HTTP2Fields) -> [UInt8] {
        func literal(_ text: String) -> [UInt8] {
            guard text.utf8.count >= 127 else { return [UInt8(text.utf8.count)] + text.utf8 }
            var (length, rest): ([UInt8], Int) = ([127], text.utf8.count - 127)
            while rest >= 128 { (length, rest) = (length + [UInt8(rest & 127 | 128)], rest >> 7) }
            return length + [UInt8(rest)] + text.utf8
        }
        return fields.flatMap { [0] + literal($0.0) + literal($0.1) }
    }

    static func pseudo(_ path: String, _ method: String = "GET") -> HTTP2Fields {
        [(":method", method), (":scheme", "http"), (":authority", "a.test"), (":path", path)]
    }

    func send(_ kind: Kind, _ stream: Int, _ payload: [UInt8], flags: UInt8 = 0) throws {
        try socket.send(Self.frame(kind, stream, payload, flags: flags))
    }

    func send(_ fields: HTTP2Fields, on stream: Int, ends: Bool) throws {
        var (rest, kind) = (Self.block(fields)[...], Kind.headers)
        repeat {
            let flags: UInt8 = (kind == .headers && ends ? 1 : 0) | (rest.count <= 16_384 ? 4 : 0)
            try send(kind, stream, Array(rest.prefix(16_384)), flags: flags)
            (rest, kind) = (rest.dropFirst(16_384), .continuation)
        } while !rest.isEmpty
    }

    func send(_ text: String, on stream: Int, ends: Bool) throws {
        try send(.data, stream, Array(text.utf8), flags: ends ? 1 : 0)
    }

    /// Sends a whole body as the stream's window allows, and ends the stream.
    func upload(_ body: [UInt8], on stream: Int) throws {
        var sent = 0
        repeat {
            while 65_535 + credit[stream, default: 0] == sent { _ = try next(.window) }
            let end = min(sent + 16_384, body.count, 65_535 + credit[stream, default: 0])
            try send(.data, stream, Array(body[sent..<end]), flags: end == body.count ? 1 : 0)
            sent = end
        } while sent < body.count
    }

    /// Sends DATA until the stream's window stays shut, or `limit` is reached; returns the count.
    func fillWindow(of stream: Int, limit: Int, settle: () throws -> Void) throws -> Int {
        var sent = 0
        while sent < limit {
            if 65_535 + credit[stream, default: 0] == sent { try settle() }
            let count = min(16_384, 65_535 + credit[stream, default: 0] - sent)
            if count == 0 { break }
            try send(.data, stream, [UInt8](repeating: 0x78, count: count))
            sent += count
        }
        return sent
    }

    @discardableResult
    func open(_ fields: HTTP2Fields, ends: Bool = true) throws -> Int {
        defer { nextStream += 2 }
        try send(fields, on: nextStream, ends: ends)
        return nextStream
    }

    func get(_ path: String, _ fields: HTTP2Fields = []) throws -> Message {
        try message(open(Self.pseudo(path) + fields))
    }

    /// A PING round trip: the other side has processed everything before it.
    func synchronize() throws {
        try send(.ping, 0, [UInt8](repeating: 7, count: 8))
        _ = try next { $0.kind == .ping && $0.flags == 1 }
    }

    // MARK: Receiving

    func next(_ kind: Kind, on stream: Int? = nil) throws -> Frame {
        try next { $0.kind == kind && $0.stream == stream ?? $0.stream }
    }

    func next(where isWanted: (Frame) -> Bool) throws -> Frame {
        if let index = pending.firstIndex(where: isWanted) { return pending.remove(at: index) }
        while true {
            let frame = try read()
            if isWanted(frame) { return frame }
            if frame.kind != .window { pending.append(frame) }
        }
    }

    /// Reads a stream to its end, and replenishes its window.
    func message(_ stream: Int) throws -> Message {
        var message = Message()
        while true {
            let frame = try next { $0.stream == stream && $0.kind != .window }
            if frame.kind == .headers { message.heads.append(frame) }
            if frame.kind == .data { message.body += frame.payload }
            if frame.kind == .reset { message.reset = frame.number(0) }
            if frame.endsStream || message.reset != nil { return message }
            if frame.kind == .data, !frame.payload.isEmpty {
                try send(.window, stream, Self.bytes(frame.payload.count))
            }
        }
    }

    /// Whether the connection ends, whatever comes before.
    func isClosed() -> Bool {
        do { _ = try socket.readAll() } catch TestClient.Failure.timeout { return false } catch {}
        return true
    }

    private func read() throws -> Frame {
        let header = try socket.read(9).map(Int.init)
        var frame = Frame(
            kind: Kind(rawValue: UInt8(header[3])),
            flags: UInt8(header[4]),
            stream: header[5...].reduce(0) { $0 << 8 | $1 },
            payload: try socket.read(header[..<3].reduce(0) { $0 << 8 | $1 })
        )
        if frame.kind == .window { credit[frame.stream, default: 0] += frame.number(0) }
        guard frame.kind == .headers else { return frame }
        var isComplete = frame.flags & 4 != 0
        while !isComplete {
            let more = try read()
            frame.payload += more.payload
            isComplete = more.flags & 4 != 0
        }
        frame.fields = try decoder.decode(frame.payload)
        return frame
    }
}

/// The HPACK state of one direction of a connection.
final class HeaderDecoder {
    private var inflater: OpaquePointer?

    init() { nghttp2_hd_inflate_new(&inflater) }

    deinit { nghttp2_hd_inflate_del(inflater) }

    func decode(_ block: [UInt8]) throws -> HTTP2Fields {
        var (fields, at, flags): (HTTP2Fields, Int, Int32) = ([], 0, 0)
        try block.withUnsafeBufferPointer { bytes in
            while UInt32(flags) & NGHTTP2_HD_INFLATE_FINAL.rawValue == 0 {
                var field = nghttp2_nv()
                let start = bytes.baseAddress?.advanced(by: at)
                let used = nghttp2_hd_inflate_hd2(inflater, &field, &flags, start, bytes.count - at, 1)
                try #require(used >= 0)
                at += used
                guard UInt32(flags) & NGHTTP2_HD_INFLATE_EMIT.rawValue != 0 else { continue }
                let name = String(decoding: UnsafeBufferPointer(start: field.name, count: field.namelen), as: UTF8.self)
                let value = UnsafeBufferPointer(start: field.value, count: field.valuelen)
                fields.append((name, String(decoding: value, as: UTF8.self)))
            }
        }
        nghttp2_hd_inflate_end_headers(inflater)
        return fields
    }
}

/// A proxy with an HTTP/2 bind and an HTTP/1.1 bind, in front of an `Origin` or of a socket that the test serves.
final class HTTP2Rig {
    let proxy: TestProxy
    let origin: Origin
    let endpoint: Endpoint
    let http1: Endpoint
    private(set) var planned: PlannedListener
    private let listening: Int32

    /// With `serverSpeaksHTTP2`, the test must `accept` the server's connections.
    init(serverSpeaksHTTP2: Bool = false, proxy: TestProxy? = nil, _ change: (inout Listener) -> Void = { _ in }) throws
    {
        self.proxy = try proxy ?? TestProxy(threads: 1)
        (origin, endpoint, http1) = (try Origin("s1"), try TestNet.freeEndpoint(), try TestNet.freeEndpoint())
        let server = try TestNet.listen()
        listening = server.descriptor
        var listener = Listener.test(endpoint, [origin])
        listener.binds = [endpoint, http1]
        listener.bindHTTP2(endpoint)
        if serverSpeaksHTTP2 { listener.servers = [.http2("s1", server.endpoint)] }
        planned = PlannedListener(listener)
        try apply { change(&$0.listener) }
    }

    deinit { _ = haven_close(listening) }

    func apply(_ change: (inout PlannedListener) -> Void) throws {
        change(&planned)
        try proxy.apply([planned])
    }

    func connect() throws -> HTTP2Peer { try HTTP2Peer(endpoint) }

    func acceptSocket() throws -> TestClient { try TestClient(acceptingFrom: listening) }

    func accept(streams: Int = 100) throws -> HTTP2Peer { try HTTP2Peer(serving: acceptSocket(), streams: streams) }

    func counts(_ answers: [String: UInt64]) throws -> Bool {
        try proxy.eventually { $0.listeners[0].answers == answers }
    }
}

extension Listener {
    /// Gives it one bind with `proto h2`.
    mutating func bindHTTP2(_ endpoint: Endpoint) {
        var bind = BindSettings(place: .network(endpoint))
        bind.httpProtocol = .h2
        bindSettings = [bind]
        if !binds.contains(endpoint) { binds.append(endpoint) }
    }
}

extension Server {
    /// A server with `proto h2`.
    static func http2(_ name: String, _ endpoint: Endpoint) -> Server {
        var server = Server(name: name, endpoint: endpoint)
        server.httpProtocol = .h2
        return server
    }
}
