import CNGHTTP2
import HTTP2
import ProxyControl

typealias MultiplexerPointer = UnsafeMutablePointer<Multiplexer>

/// An HTTP/2 connection to a client or a server: a session of libnghttp2 and its channels.
///
/// It does no I/O and never calls the loop. The loop feeds it what the socket delivers, serves the channels that became
/// ready, and writes its frames once per iteration. The session calls back into it, so it is only used through a pointer.
struct Multiplexer {
    /// The steps of a graceful shutdown (RFC 9113 §6.8).
    enum Shutdown {
        case none
        /// The first GOAWAY and a PING are on their way; requests are accepted until the answer, or this time.
        case announced(until: Int64)
        /// No further stream is opened.
        case final
    }

    let context: ContextPointer
    let socket: SlotPointer
    /// Whether the peer is a client.
    let isClient: Bool
    /// The most concurrent streams; a server may lower it.
    var streamLimit: Int
    /// Client: `head-size`.
    let headLimit: Int
    fileprivate var session: OpaquePointer?

    /// The streams that the session has not closed.
    var openStreams: Int = 0
    fileprivate(set) var channelCount: Int = 0
    fileprivate(set) var firstChannel: ChannelPointer?
    fileprivate var firstReady: ChannelPointer?
    fileprivate var lastReady: ChannelPointer?
    fileprivate var wideStreams: Int = 0
    /// Server: the channels that carry a request.
    var activeChannels: Int = 0
    /// Server: the streams that the proxy has reset.
    fileprivate var resets: Int = 0

    /// The header list that is being received, its channel, and when it began.
    var list: HeaderList = HeaderList()
    var listOwner: ChannelPointer?
    var listBegan: Int64 = 0
    fileprivate var listBytes: Int = 0
    var continuations: Int = 0
    var lastFragment: Int = 0

    var budget: FrameBudget
    /// Why the connection must be closed at once.
    var violation: AnswerReason?
    var shutdown: Shutdown = .none
    /// Client: a request head was too long, which ends the connection gracefully.
    var hasRefusedHead: Bool = false
    /// Client: it has used up its budget of cancellations, which also ends the connection gracefully.
    var cancelsTooOften: Bool = false
    /// Client: the end of the connection for a drain or a handover.
    var retirement: Retirement = Retirement()
    /// Whether the final GOAWAY was left out; a new stream then cancels the shutdown.
    var closesWithoutGoAway: Bool = false
    /// Server: its first SETTINGS frame has arrived, and whether the loop has acted on that.
    var hasSettings: Bool = false
    var isEstablished: Bool = false

    /// Whether it is among the context's scheduled connections.
    var isScheduled: Bool = false
    /// Whether the session may have frames to send.
    var needsWrite: Bool = false
    var lastRead: Int64 = 0
    /// When the socket last took bytes, or had none waiting.
    var lastWrite: Int64 = 0
}

extension UnsafeMutablePointer<Multiplexer> {
    // MARK: Lifetime

    /// Starts a session on a socket and queues the connection preface; nil when memory is short.
    static func open(on socket: SlotPointer, _ context: ContextPointer, streams: Int, headLimit: Int) -> Self? {
        guard let callbacks = context.pointee.callbacks, let options = context.pointee.options else { return nil }
        let isClient: Bool = socket.pointee.kind == .client
        let connection: MultiplexerPointer = .allocate(capacity: 1)
        connection.initialize(
            to: Multiplexer(
                context: context,
                socket: socket,
                isClient: isClient,
                streamLimit: streams,
                headLimit: headLimit,
                budget: FrameBudget(streams: streams)
            )
        )
        var allocator: nghttp2_mem = haven_nghttp2_allocator(context.pointee.sessionBytes)
        var session: OpaquePointer?
        let result: Int32 =
            isClient
            ? nghttp2_session_server_new3(&session, callbacks, connection, options, &allocator)
            : nghttp2_session_client_new3(&session, callbacks, connection, options, &allocator)
        if result == 0 { connection.pointee.session = session }
        guard result == 0, connection.submitSettings() else {
            connection.destroy()
            return nil
        }
        socket.pointee.beginMultiplexing(connection)
        connection.scheduleWrite()
        return connection
    }

    private func submitSettings() -> Bool {
        func setting(_ id: nghttp2_settings_id, _ value: Int) -> nghttp2_settings_entry {
            nghttp2_settings_entry(settings_id: Int32(id.rawValue), value: UInt32(value))
        }
        // The protocol counts 32 bytes per field beside its text. Without SETTINGS_ENABLE_CONNECT_PROTOCOL, browsers
        // open an HTTP/1.1 connection for a WebSocket.
        let listSize: Int = pointee.headLimit + 32 * HTTP2Limits.fields
        let settings: [nghttp2_settings_entry] =
            pointee.isClient
            ? [
                setting(NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, pointee.streamLimit),
                setting(NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, listSize),
            ] : [setting(NGHTTP2_SETTINGS_ENABLE_PUSH, 0)]
        return nghttp2_submit_settings(session, 0, settings, settings.count) == 0
            && nghttp2_session_set_local_window_size(session, 0, 0, HTTP2Limits.connectionWindow) == 0
    }

    /// Frees the session.
    ///
    /// Channels that remain must have been detached from it.
    func destroy() {
        while nextReady() != nil {}
        nghttp2_session_del(session)
        pointee.context.pointee.sessionBytes.pointee -= pointee.listBytes
        pointee.socket.pointee.endMultiplexing()
        deinitialize(count: 1).deallocate()
    }

    var session: OpaquePointer? { pointee.session }
    var socket: SlotPointer { pointee.socket }

    /// Whether the session has nothing left to read or write.
    var isFinished: Bool { nghttp2_session_want_read(session) == 0 && nghttp2_session_want_write(session) == 0 }

    /// Server: whether another request may be submitted.
    var hasVacancy: Bool {
        guard case .none = pointee.shutdown, pointee.violation == nil else { return false }
        return pointee.hasSettings && pointee.openStreams < pointee.streamLimit
            && nghttp2_session_get_next_stream_id(session) < Int32.max
    }

    // MARK: Bytes

    /// Processes bytes from the socket; sets `violation` if the connection cannot continue.
    func receive(_ bytes: BytePointer, _ count: Int, now: Int64) {
        (pointee.context.pointee.now, pointee.lastRead) = (now, now)
        let result: Int = nghttp2_session_mem_recv(session, bytes, count)
        if result == Int(HAVEN_NGHTTP2_TOO_MANY_CONTINUATIONS) { noteViolation(.http2Continuations) }
        if result == Int(NGHTTP2_ERR_FLOODED.rawValue) { noteViolation(.http2Pings) }
        if result < 0 { noteViolation(.http2Protocol) }
        // Only streams that were reset can add frames beyond these.
        if nghttp2_session_get_outbound_queue_size(session) > HTTP2Limits.queuedFrames + 4 * pointee.streamLimit {
            noteViolation(.http2Resets)
        }
        if pointee.listOwner == nil { pointee.list.shrink() }
        let listBytes: Int = pointee.list.allocatedBytes
        pointee.context.pointee.sessionBytes.pointee += listBytes - pointee.listBytes
        pointee.listBytes = listBytes
    }

    /// Serializes frames into the context's output, and returns their length.
    ///
    /// `needsWrite` tells whether more remain.
    func produce(now: Int64) -> Int {
        let context: ContextPointer = pointee.context
        (context.pointee.now, context.pointee.outputCount) = (now, 0)
        while context.pointee.outputCount < HTTP2Limits.writeBytes {
            var bytes: UnsafePointer<UInt8>?
            let count: Int = nghttp2_session_mem_send(session, &bytes)
            if count < 0 { noteViolation(.http2Protocol) }
            guard count > 0, let bytes else { break }
            context.pointee.write(bytes, count)
        }
        pointee.needsWrite = context.pointee.outputCount >= HTTP2Limits.writeBytes
        return context.pointee.outputCount
    }

    func noteViolation(_ reason: AnswerReason) {
        if pointee.violation == nil { pointee.violation = reason }
    }

    /// Has the loop review the connection at the end of the iteration.
    func schedule() {
        guard !pointee.isScheduled else { return }
        pointee.isScheduled = true
        pointee.context.pointee.scheduled.append(socket)
        pointee.context.pointee.hasWork = true
    }

    func scheduleWrite() {
        pointee.needsWrite = true
        schedule()
    }

    // MARK: Shutdown

    /// Sends the GOAWAY that only stops the client from opening further streams.
    func announceShutdown(until deadline: Int64) {
        pointee.shutdown = .announced(until: deadline)
        nghttp2_submit_shutdown_notice(session)
        scheduleWrite()
    }

    /// Sends the GOAWAY that names the last accepted stream; the session finishes when all streams have.
    func goAway() {
        if case .final = pointee.shutdown { return }
        if case .none = pointee.shutdown, pointee.channelCount == 0 {
            pointee.closesWithoutGoAway = pointee.retirement.omitsGoAway
        }
        pointee.shutdown = .final
        let last: Int32 = nghttp2_session_get_last_proc_stream_id(session)
        if !pointee.closesWithoutGoAway { nghttp2_submit_goaway(session, 0, last, NGHTTP2_NO_ERROR.rawValue, nil, 0) }
        scheduleWrite()
    }

    // MARK: Channels

    func link(_ channel: ChannelPointer) {
        channel.pointee.next = pointee.firstChannel
        pointee.firstChannel?.pointee.previous = channel
        pointee.firstChannel = channel
        pointee.channelCount += 1
    }

    /// Detaches a channel, and resets its stream unless that has closed.
    func unlink(_ channel: ChannelPointer) {
        let (previous, next): (ChannelPointer?, ChannelPointer?) = (channel.pointee.previous, channel.pointee.next)
        next?.pointee.previous = previous
        if let previous { previous.pointee.next = next } else { pointee.firstChannel = next }
        pointee.channelCount -= 1
        if channel.has(.wide) { pointee.wideStreams -= 1 }
        if pointee.listOwner == channel { pointee.listOwner = nil }
        channel.pointee.connection = nil
        guard channel.pointee.id > 0, !channel.has(.closed) else { return schedule() }
        // After a complete response, this only asks the client to stop sending (RFC 9113 §8.1).
        let code: nghttp2_error_code =
            pointee.isClient && channel.has(.sentEnd) ? NGHTTP2_NO_ERROR : channel.pointee.resetCode
        nghttp2_session_set_stream_user_data(session, channel.pointee.id, nil)
        nghttp2_submit_rst_stream(session, 0, channel.pointee.id, code.rawValue)
        if !pointee.isClient {
            pointee.resets += 1
            if pointee.resets >= HTTP2Limits.serverResets { pointee.shutdown = .final }
        }
        scheduleWrite()
    }

    func appendReady(_ channel: ChannelPointer) {
        channel.set(.ready)
        channel.pointee.nextReady = nil
        if let last = pointee.lastReady { last.pointee.nextReady = channel } else { pointee.firstReady = channel }
        pointee.lastReady = channel
    }

    /// Removes and returns the next channel with an event.
    func nextReady() -> ChannelPointer? {
        while let channel: ChannelPointer = pointee.firstReady {
            pointee.firstReady = channel.pointee.nextReady
            if pointee.firstReady == nil { pointee.lastReady = nil }
            channel.clear(.ready)
            guard channel.has(.released) else { return channel }
            channel.deallocateChannel()
        }
        return nil
    }

    /// Lets the peer send as many more bytes on a stream as the loop has read.
    func replenish(_ channel: ChannelPointer, by count: Int) {
        nghttp2_session_consume_stream(session, channel.pointee.id, count)
        if channel.pointee.inbound.consumed >= HTTP2Limits.bytesBeforeWidening, !channel.has(.wide),
            pointee.wideStreams < HTTP2Limits.wideStreams
        {
            channel.set(.wide)
            pointee.wideStreams += 1
            nghttp2_session_set_local_window_size(session, 0, channel.pointee.id, HTTP2Limits.wideWindow)
        }
        scheduleWrite()
    }
}
