public import Balancing
import CNGHTTP2
public import LoadBalancerModel

/// An `httpchk` check over HTTP/2, without its socket.
///
/// The response is passed to the HTTP/1 conversation as text, so that both versions are judged alike.
public final class HTTP2Check {
    /// Fields that HTTP/2 forbids (RFC 9113 §8.2.2), and `host`, which becomes `:authority`.
    private static let omittedFields: Set<String> = ["host", "keep-alive", "proxy-connection", "upgrade"]

    private let fields: [(name: String, value: String)]
    private var unsentBody: ArraySlice<UInt8>
    private var session: OpaquePointer?
    private var judge: CheckConversation
    private var status: [UInt8] = []
    private var hasHead: Bool = false
    private var hasSettings: Bool = false
    private var verdict: CheckVerdict?

    /// `authority` is used if the check names no host.
    public init(_ check: HTTPCheck, isEncrypted: Bool, authority: String) {
        let own: [(name: String, value: String)] = (check.headers ?? []).map { ($0.name.lowercased(), $0.value) }
        let host: String = check.hostHeader ?? own.first { $0.name == "host" }?.value ?? authority
        unsentBody = Array((check.body ?? "").utf8)[...]
        var all: [(name: String, value: String)] = [
            (":method", check.method), (":scheme", isEncrypted ? "https" : "http"), (":authority", host),
            (":path", check.uri),
        ]
        all += own.filter { !Self.omittedFields.contains($0.name) }
        if !unsentBody.isEmpty { all.append(("content-length", "\(unsentBody.count)")) }
        fields = all
        judge = CheckConversation(.http(check))
    }

    deinit { nghttp2_session_del(session) }

    /// Continues after an event; nil if memory is short.
    public func next(_ event: CheckEvent) -> CheckStep? {
        switch event {
        case .connected:
            guard open(), submitRequest() else { return nil }
        case .sent:
            break
        case .received(let bytes):
            let used: Int = bytes.withUnsafeBufferPointer {
                nghttp2_session_mem_recv(session, $0.baseAddress, $0.count)
            }
            if used == Int(NGHTTP2_ERR_NOMEM.rawValue) { return nil }
            if used < 0 { fail("invalid HTTP/2 response") }
        case .closed:
            fail(hasSettings ? "connection closed before the end of the response" : "no HTTP/2 response")
        }
        let output: [UInt8] = pendingOutput()
        if nghttp2_session_want_read(session) == 0 {
            fail(hasSettings ? "the server ended the HTTP/2 connection" : "no HTTP/2 response")
        }
        guard let verdict else { return output.isEmpty ? .wait : .send(output) }
        nghttp2_session_terminate_session(session, NGHTTP2_NO_ERROR.rawValue)
        return .end(verdict, farewell: output + pendingOutput())
    }

    private func pendingOutput() -> [UInt8] {
        var output: [UInt8] = []
        var start: UnsafePointer<UInt8>?
        while case let count = nghttp2_session_mem_send(session, &start), count > 0 {
            output += UnsafeBufferPointer(start: start, count: count)
        }
        return output
    }

    private func fail(_ info: String) { verdict = verdict ?? CheckVerdict(.invalidResponse, info: info) }

    private func forward(_ event: CheckEvent) {
        if verdict == nil, case .end(let result, _) = judge.next(event) { verdict = result }
    }

    // MARK: Request

    private func submitRequest() -> Bool {
        var noPush: nghttp2_settings_entry = nghttp2_settings_entry(
            settings_id: Int32(NGHTTP2_SETTINGS_ENABLE_PUSH.rawValue),
            value: 0
        )
        guard nghttp2_submit_settings(session, 0, &noPush, 1) == 0 else { return false }
        var text: [UInt8] = fields.flatMap { Array($0.name.utf8) + $0.value.utf8 }
        var body: nghttp2_data_provider = nghttp2_data_provider()
        body.read_callback = { _, _, target, space, flags, _, owner in
            HTTP2Check.of(owner)?.readBody(into: UnsafeMutableBufferPointer(start: target, count: space), flags) ?? 0
        }
        return text.withUnsafeMutableBufferPointer { buffer in
            var position: UnsafeMutablePointer<UInt8>? = buffer.baseAddress
            let list: [nghttp2_nv] = fields.map { name, value in
                let (nameCount, valueCount): (Int, Int) = (name.utf8.count, value.utf8.count)
                defer { position = position?.advanced(by: nameCount + valueCount) }
                return nghttp2_nv(
                    name: position,
                    value: position?.advanced(by: nameCount),
                    namelen: nameCount,
                    valuelen: valueCount,
                    flags: 0
                )
            }
            return withUnsafePointer(to: body) {
                nghttp2_submit_request(session, nil, list, list.count, unsentBody.isEmpty ? nil : $0, nil) > 0
            }
        }
    }

    private func readBody(into target: UnsafeMutableBufferPointer<UInt8>, _ flags: UnsafeMutablePointer<UInt32>?) -> Int
    {
        let count: Int = target.initialize(fromContentsOf: unsentBody.prefix(target.count))
        unsentBody = unsentBody.dropFirst(count)
        if unsentBody.isEmpty { flags?.pointee |= NGHTTP2_DATA_FLAG_EOF.rawValue }
        return count
    }

    // MARK: Response

    private static func of(_ owner: UnsafeMutableRawPointer?) -> HTTP2Check? {
        owner.map { Unmanaged<HTTP2Check>.fromOpaque($0).takeUnretainedValue() }
    }

    private func open() -> Bool {
        var callbacks: OpaquePointer?
        guard nghttp2_session_callbacks_new(&callbacks) == 0 else { return false }
        defer { nghttp2_session_callbacks_del(callbacks) }
        nghttp2_session_callbacks_set_on_header_callback(callbacks) { _, _, name, nameCount, value, count, _, owner in
            if UnsafeBufferPointer(start: name, count: nameCount).elementsEqual(":status".utf8) {
                HTTP2Check.of(owner)?.status = Array(UnsafeBufferPointer(start: value, count: count))
            }
            return 0
        }
        nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, owner in
            if let header: nghttp2_frame_hd = frame?.pointee.hd { HTTP2Check.of(owner)?.received(header) }
            return 0
        }
        nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) { _, _, _, data, count, owner in
            HTTP2Check.of(owner)?.forward(.received(Array(UnsafeBufferPointer(start: data, count: count))[...]))
            return 0
        }
        nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) { _, _, code, owner in
            let name: String = nghttp2_http2_strerror(code).map { String(cString: $0) } ?? "\(code)"
            HTTP2Check.of(owner)?.fail("the stream was reset (\(name))")
            return 0
        }
        return nghttp2_session_client_new(&session, callbacks, Unmanaged.passUnretained(self).toOpaque()) == 0
    }

    private func received(_ header: nghttp2_frame_hd) {
        let type: nghttp2_frame_type = nghttp2_frame_type(UInt32(header.type))
        if type == NGHTTP2_SETTINGS { hasSettings = true }
        guard type == NGHTTP2_HEADERS || type == NGHTTP2_DATA else { return }
        if !hasHead, status.first != UInt8(ascii: "1") {
            hasHead = true
            forward(.received((Array("HTTP/1.1 ".utf8) + status + Array("\r\n\r\n".utf8))[...]))
        }
        if UInt32(header.flags) & NGHTTP2_FLAG_END_STREAM.rawValue != 0 { forward(.closed) }
    }
}
