import CLinux
import HTTP1
import ProxyControl
import Rules

/// The seconds since 1970.
func wallClockSeconds() -> Int64 { haven_clock(CLOCK_REALTIME) / 1_000_000_000 }

/// Parses and writes HTTP/1 heads.
///
/// A loop has one, so its contents last only until the next head is parsed or written.
struct HeadCodec {
    /// The request head that was parsed last.
    var request: RequestHead = RequestHead()
    /// The response head that was parsed last.
    var response: ResponseHead = ResponseHead()
    /// What was written last.
    ///
    /// A head leaves space behind it for the body bytes that were read with it.
    let output: BytePointer = .allocate(capacity: ProxyLimits.outBytes)
    private let cookie: PersistenceCookie = PersistenceCookie()
    private let dateText: BytePointer = .allocate(capacity: DateText.length)
    /// The second that `dateText` shows.
    private var dateSecond: Int64 = -1

    private static var nothing: ByteView { ByteView(start: nil, count: 0) }

    mutating func destroy() {
        output.deallocate()
        cookie.destroy()
        dateText.deallocate()
    }

    /// Writes `request` for the server, followed by the start of its body; nil if the head does not fit.
    mutating func writeRequest(_ message: Message, for stream: StreamPointer, _ routes: Routes) -> Int? {
        let pool: PoolPointer = routes.pool(of: stream)
        let client: SlotPointer = stream.client
        let treatment: RequestCookie = pool.pointee.hasCookie ? pool.pointee.cookie.requestTreatment : .untouched
        let name: ByteView = treatment == .untouched ? Self.nothing : routes.text(pool.pointee.cookieName)
        let addressCount: Int = stream.has(.forwardsFor) ? Int(client.pointee.addressLength) : 0
        let forwardsEncryption: Bool = client.pointee.tls != nil && routes.frontend(of: stream).pointee.forwardsProto
        let head: ByteView = message.head
        var writer: HeadWriter = HeadWriter(base: output, capacity: ProxyLimits.outBytes - HeadLimits.longestHead)
        withUnsafeBytes(of: &client.pointee.address) { raw in
            let address: ByteView = ByteView(rebasing: raw.bindMemory(to: UInt8.self)[..<addressCount])
            var edits: RequestEdits = RequestEdits(
                cookie: name.span,
                treatment,
                forwardedFor: address.span,
                forwardsEncryption: forwardsEncryption
            )
            edits.closesConnection = routes.closesUpstream(stream) && !pool.pointee.pretendsKeepAlive
            request.write(head.span, edits: edits, into: &writer)
        }
        if writer.overflowed { return nil }
        (output + writer.count).update(from: message.body, count: message.bodyCount)
        return writer.count + message.bodyCount
    }

    /// Writes the final `response` for the client; nil if it does not fit.
    mutating func writeResponse(_ head: ByteView, for stream: StreamPointer, _ routes: Routes) -> Int? {
        let pool: PoolPointer = routes.pool(of: stream)
        // Constants, because the compiler moves a variable to the heap if a span borrows it.
        let hasCookie: Bool =
            pool.pointee.hasCookie && stream.pointee.flags.isDisjoint(with: [.served, .ignoresPersistence])
        let name: ByteView = hasCookie ? routes.text(pool.pointee.cookieName) : Self.nothing
        let value: ByteView = hasCookie ? routes.text(routes.server(of: stream).pointee.cookieValue) : Self.nothing
        let isSet: Bool = hasCookie && response.hasSetCookie && response.sets(name.span, head.span)
        let treatment: ResponseCookie = isSet ? PersistenceCookie.treatServersCookie(for: stream, routes) : .untouched
        let added: ByteView = hasCookie ? cookie.setCookieValue(for: stream, routes) : Self.nothing
        // The head must fit in front of the body that was read with it.
        let capacity: Int = min(head.count + ProxyLimits.headRoom, ProxyLimits.outBytes - HeadLimits.longestHead)
        var writer: HeadWriter = HeadWriter(base: output, capacity: capacity)
        let date: ByteView = response.hasDate ? Self.nothing : date()
        let edits: ResponseEdits = ResponseEdits(
            cookie: name.span,
            treatment,
            serverValue: value.span,
            addedCookie: added.span,
            marksPrivate: pool.pointee.cookie.marksPrivate,
            connection: connectionLine(stream),
            date: date.span
        )
        response.write(head.span, edits: edits, into: &writer)
        return writer.overflowed ? nil : writer.count
    }

    @inline(__always)
    private mutating func connectionLine(_ stream: StreamPointer) -> ConnectionLine {
        // An upgrade has its own Connection header.
        if response.switchesProtocol { return .absent }
        if !stream.client.has(.keepAlive) { return .close }
        return stream.has(.oldVersion) ? .keepAlive : .absent
    }

    /// Writes the 1xx `response` for the client.
    mutating func writeInterim(_ head: ByteView) -> Int {
        let nothing: ByteView = Self.nothing
        var writer: HeadWriter = HeadWriter(base: output, capacity: ProxyLimits.outBytes)
        let edits: ResponseEdits = ResponseEdits(
            cookie: nothing.span,
            .untouched,
            serverValue: nothing.span,
            addedCookie: nothing.span,
            marksPrivate: false,
            connection: .absent,
            date: nothing.span
        )
        response.write(head.span, edits: edits, into: &writer)
        return writer.count
    }

    /// Writes an error response of the proxy.
    mutating func writeAnswer(_ reason: AnswerReason, withBody: Bool, keepsAlive: Bool) -> Int {
        var writer: HeadWriter = HeadWriter(base: output, capacity: ProxyLimits.outBytes)
        let before: StaticString = "<html><body><h1>"
        let after: StaticString = "</h1>\n</body></html>\n"
        let length: Int = before.utf8CodeUnitCount + reason.status.utf8CodeUnitCount + after.utf8CodeUnitCount
        writer.append("HTTP/1.1 ")
        writer.append(reason.status)
        writer.append("\r\nContent-Type: text/html\r\nCache-Control: no-cache\r\nX-Haven-Reason: ")
        writer.append(reason.name)
        writer.append("\r\nDate: ")
        writer.append(date().span)
        if reason == .methodNotAllowed { writer.append("\r\nAllow: GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS") }
        writer.append("\r\nContent-Length: ")
        writer.append(decimal: Int64(length))
        writer.append(keepsAlive ? "\r\n\r\n" : "\r\nConnection: close\r\n\r\n")
        if withBody {
            writer.append(before)
            writer.append(reason.status)
            writer.append(after)
        }
        return writer.count
    }

    /// Writes the reply that the engine has prepared; nil if it does not fit.
    mutating func writeReply(
        _ engine: UnsafeMutablePointer<RuleEngine>,
        _ reason: AnswerReason,
        for stream: StreamPointer,
        keepsAlive: Bool
    ) -> Int? {
        var writer: HeadWriter = HeadWriter(base: output, capacity: ProxyLimits.outBytes)
        engine.pointee.writeReplyHeaders(into: &writer)
        // These three are the operator's own responses, not errors.
        if reason != .returned, reason != .redirected, reason != .monitored {
            writer.append("X-Haven-Reason: ")
            writer.append(reason.name)
            writer.append("\r\n")
        }
        if !engine.pointee.replyHasDate {
            writer.append("Date: ")
            writer.append(date().span)
            writer.append("\r\n")
        }
        let hasBody: Bool = engine.pointee.replyStatus != 204 && engine.pointee.replyStatus != 304
        if hasBody {
            writer.append("Content-Length: ")
            writer.append(decimal: Int64(engine.pointee.replyLength))
            writer.append("\r\n")
        }
        if keepsAlive, stream.has(.oldVersion) { writer.append("Connection: keep-alive\r\n") }
        writer.append(keepsAlive ? "\r\n" : "Connection: close\r\n\r\n")
        if hasBody, stream.pointee.method != .head { engine.pointee.writeReplyBody(into: &writer) }
        return writer.overflowed ? nil : writer.count
    }

    /// The value of a Date header (RFC 9110 §6.6.1), formatted once a second.
    mutating func date() -> ByteView {
        let second: Int64 = wallClockSeconds()
        if second != dateSecond {
            dateSecond = second
            var writer: HeadWriter = HeadWriter(base: dateText, capacity: DateText.length)
            DateText.append(second, into: &writer)
        }
        return ByteView(start: dateText, count: DateText.length)
    }
}
