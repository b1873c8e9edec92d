import HTTP1
import Rules

/// Keeping what a log line needs of a stream's messages, before rules change them.
extension Loop {
    /// Keeps the start of the line in `heads.request` for `haven lb why`, and more if the listener logs.
    @inline(__always)
    mutating func noteRequestLine(_ stream: StreamPointer, _ head: ByteView, log program: LogPointer?) {
        let version: StaticString = " HTTP/1.1"
        let start: Int = heads.request.methodRange.lowerBound
        let count: Int = heads.request.targetRange.upperBound &+ version.utf8CodeUnitCount &- start
        let line: ByteView = ByteView(start: head.baseAddress?.advanced(by: start), count: count)
        stream.pointee.excerpt.set(line)
        if let program { captureRequest(stream, head, line: line, program) }
    }

    @inline(__always)
    func beginCaptures(_ stream: StreamPointer, _ program: LogPointer) {
        stream.set(.logged)
        stream.pointee.texts.owner = program.pointee.id
    }

    /// Keeps the wanted parts of the request in `heads.request`.
    @inline(never)
    private mutating func captureRequest(
        _ stream: StreamPointer,
        _ head: ByteView,
        line: ByteView,
        _ program: LogPointer
    ) {
        beginCaptures(stream, program)
        if stream.pointee.excerpt.isCut { keep(.requestLine, line.first(LogLimits.valueBytes), for: stream) }
        capture(program.pointee.request, head, isResponse: false, for: stream)
        guard !program.pointee.request.samples.isEmpty else { return }
        logger.focus(on: stream.client, routes, now: now)
        logger.sampler.pointee.begin(&heads.request, head.span)
        for index in program.pointee.request.samples {
            keep(.sample(index), logger.sample(index, program), for: stream)
        }
    }

    /// Keeps the wanted parts of the response in `heads.response`.
    @inline(never)
    mutating func captureResponse(_ stream: StreamPointer, _ head: ByteView) {
        guard let program: LogPointer = captureProgram(of: stream) else { return }
        stream.set(.capturedResponse)
        capture(program.pointee.response, head, isResponse: true, for: stream)
        guard !program.pointee.response.samples.isEmpty else { return }
        logger.focus(on: stream.client, routes, now: now)
        logger.sampler.pointee.begin(&heads.response, head.span)
        for index in program.pointee.response.samples {
            keep(.sample(index), logger.sample(index, program), for: stream)
        }
    }

    /// Keeps the `unique-id` of the request that the rules have just seen.
    mutating func captureUniqueID(_ stream: StreamPointer) {
        guard captureProgram(of: stream)?.pointee.needsUniqueID == true else { return }
        keep(.uniqueID, logger.uniqueID(rules.engine), for: stream)
    }

    /// Keeps the local address of the server connection, which is closed or reused before the line is written.
    @inline(never)
    mutating func captureSource(_ stream: StreamPointer, _ upstream: SlotPointer) {
        guard captureProgram(of: stream)?.pointee.needsSource == true,
            let address: ClientAddress = ClientAddress(ownEndOf: upstream.pointee.fd)
        else { return }
        withUnsafeBytes(of: address) { keep(.source, $0.assumingMemoryBound(to: UInt8.self), for: stream) }
    }

    /// Nil if the log settings have changed since the stream began.
    @inline(__always)
    private func captureProgram(of stream: StreamPointer) -> LogPointer? {
        let program: LogPointer? = routes.frontend(of: stream).pointee.log
        return program?.pointee.id == stream.pointee.texts.owner ? program : nil
    }

    private mutating func keep(_ key: StreamTexts.Key, _ value: ByteView, for stream: StreamPointer) {
        if !value.isEmpty { stream.pointee.texts.set(key, value, &transport) }
    }

    @inline(__always)
    private mutating func capture(
        _ plan: LogProgram.MessagePlan,
        _ head: ByteView,
        isResponse: Bool,
        for stream: StreamPointer
    ) {
        for header in plan.headers { captureHeader(header, head, isResponse: isResponse, for: stream) }
        for header in plan.idHeaders { captureHeader(header, head, isResponse: isResponse, for: stream) }
        if let cookie: LogProgram.Capture = plan.cookie {
            captureCookie(cookie, head, isResponse: isResponse, for: stream)
        }
    }

    /// As in HAProxy, the last header of the name counts.
    private mutating func captureHeader(
        _ capture: LogProgram.Capture,
        _ head: ByteView,
        isResponse: Bool,
        for stream: StreamPointer
    ) {
        for index in (0..<(isResponse ? heads.response.fields.count : heads.request.fields.count)).reversed() {
            let field: Field = isResponse ? heads.response.field(at: index) : heads.request.field(at: index)
            guard field.name.count == capture.name.count,
                head[field.name].elementsEqual(capture.name, by: { $0 == $1 || ($0 &- 0x41 < 26 && $0 | 0x20 == $1) })
            else { continue }
            return keep(capture.key, ByteView(rebasing: head[field.value].prefix(capture.length)), for: stream)
        }
    }

    /// Keeps the first `NAME=VALUE` that starts with the capture's name.
    private mutating func captureCookie(
        _ capture: LogProgram.Capture,
        _ head: ByteView,
        isResponse: Bool,
        for stream: StreamPointer
    ) {
        for index in 0..<(isResponse ? heads.response.fields.count : heads.request.fields.count) {
            let field: Field = isResponse ? heads.response.field(at: index) : heads.request.field(at: index)
            var rest: Slice<ByteView> = head[field.value]
            while !rest.isEmpty, field.kind == (isResponse ? .setCookie : .cookie) {
                let pair: Slice<ByteView> = rest.prefix { $0 != UInt8(ascii: ";") }
                if pair.starts(with: capture.name) {
                    return keep(capture.key, ByteView(rebasing: pair.prefix(capture.length)), for: stream)
                }
                // What follows in a `Set-Cookie` are attributes.
                if isResponse { break }
                rest = rest.dropFirst(pair.count + 1).drop { $0 == 0x20 }
            }
        }
    }
}
