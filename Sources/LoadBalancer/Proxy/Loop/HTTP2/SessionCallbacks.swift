import CNGHTTP2
import HTTP2
import ProxyControl

/// The functions that libnghttp2 calls; a session's user data is its `Multiplexer`, and a stream's is its `Channel`.
enum SessionCallbacks {
    /// Nil when memory is short.
    static func make() -> OpaquePointer? {
        var callbacks: OpaquePointer?
        guard nghttp2_session_callbacks_new(&callbacks) == 0 else { return nil }
        nghttp2_session_callbacks_set_on_begin_frame_callback(callbacks) { _, header, user in
            if let header { user.connection?.beginFrame(header) }
            return user.verdict
        }
        nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks) { _, frame, user in
            if let frame { user.connection?.beginHeaders(frame) }
            return 0
        }
        nghttp2_session_callbacks_set_on_header_callback(callbacks) { _, _, name, length, value, count, _, user in
            user.connection?.addField(ByteView(start: name, count: length), ByteView(start: value, count: count))
            return user.verdict
        }
        nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) { session, _, id, data, count, user in
            nghttp2_session_consume_connection(session, count)
            user.connection?.listeningChannel(id)?.accept(data: ByteView(start: data, count: count))
            return 0
        }
        nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, user in
            if let frame { user.connection?.endFrame(frame) }
            return user.verdict
        }
        nghttp2_session_callbacks_set_on_invalid_frame_recv_callback(callbacks) { _, frame, error, user in
            if let frame { user.connection?.noteInvalidFrame(frame, error: error) }
            return user.verdict
        }
        nghttp2_session_callbacks_set_on_frame_send_callback(callbacks) { _, frame, user in
            if let frame { user.connection?.noteSent(frame) }
            return 0
        }
        nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) { _, id, code, user in
            user.connection?.pointee.openStreams -= 1
            user.connection?.channel(id)?.noteClosed(isRefused: code == NGHTTP2_REFUSED_STREAM.rawValue)
            return 0
        }
        nghttp2_session_callbacks_set_send_data_callback(callbacks) { _, frame, header, count, _, user in
            guard let frame, let header, let connection: MultiplexerPointer = user.connection,
                let channel: ChannelPointer = connection.channel(frame.pointee.hd.stream_id)
            else { return NGHTTP2_ERR_CALLBACK_FAILURE.rawValue }
            connection.pointee.context.pointee.write(header, 9)
            channel.writeData(count: count)
            let isFull: Bool = connection.pointee.context.pointee.outputCount >= HTTP2Limits.writeBytes
            return isFull ? NGHTTP2_ERR_PAUSE.rawValue : 0
        }
        return callbacks
    }

    /// The source of every body.
    static var bodyProvider: nghttp2_data_provider {
        nghttp2_data_provider(source: nghttp2_data_source()) { session, id, _, limit, flags, _, user in
            // A released channel has reset its stream.
            guard let flags, let channel: ChannelPointer = user.connection?.channel(id) else {
                return Int(NGHTTP2_ERR_DEFERRED.rawValue)
            }
            return channel.planData(limit: limit, flags: flags, session)
        }
    }
}

extension UnsafeMutableRawPointer? {
    fileprivate var connection: MultiplexerPointer? { self?.assumingMemoryBound(to: Multiplexer.self) }

    /// Stops the session from reading on after a violation.
    fileprivate var verdict: Int32 { connection?.pointee.violation == nil ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE.rawValue }
}

extension nghttp2_frame_hd {
    fileprivate var kind: nghttp2_frame_type { nghttp2_frame_type(UInt32(type)) }

    fileprivate func has(_ flag: nghttp2_flag) -> Bool { UInt32(flags) & flag.rawValue != 0 }
}

extension UnsafeMutablePointer<Multiplexer> {
    fileprivate func channel(_ id: Int32) -> ChannelPointer? {
        nghttp2_session_get_stream_user_data(session, id)?.assumingMemoryBound(to: Channel.self)
    }

    fileprivate func listeningChannel(_ id: Int32) -> ChannelPointer? {
        channel(id).flatMap { $0.has(.deaf) ? nil : $0 }
    }

    // MARK: Limits

    private func charge(_ kind: FrameBudget.Kind, else reason: AnswerReason) {
        guard pointee.isClient, !pointee.budget.charge(kind, now: pointee.context.pointee.now) else { return }
        noteViolation(reason)
    }

    /// Tells a client that abandons slow requests from one that resets streams to evade the limit on their number.
    private func chargeReset(of id: Int32) {
        let now: Int64 = pointee.context.pointee.now
        if let slot: SlotPointer = channel(id)?.pointee.slot {
            if now - slot.pointee.started >= FrameBudget.freeCancellationAge { return }
            if pointee.budget.charge(.cancellations, now: now) { return }
            pointee.cancelsTooOften = true
        }
        charge(.resets, else: .http2Resets)
    }

    fileprivate func beginFrame(_ header: UnsafePointer<nghttp2_frame_hd>) {
        switch header.pointee.kind {
        case NGHTTP2_HEADERS: (pointee.continuations, pointee.lastFragment) = (0, header.pointee.length)
        case NGHTTP2_CONTINUATION:
            pointee.continuations += 1
            if pointee.continuations > FrameBudget.continuationsPerBlock { noteViolation(.http2Continuations) }
            if pointee.lastFragment < FrameBudget.longFragment { charge(.continuations, else: .http2Continuations) }
            pointee.lastFragment = header.pointee.length
        case NGHTTP2_RST_STREAM where pointee.isClient: chargeReset(of: header.pointee.stream_id)
        case NGHTTP2_PING: charge(.pings, else: .http2Pings)
        case NGHTTP2_SETTINGS: charge(.settings, else: .http2Settings)
        case NGHTTP2_PRIORITY: charge(.emptyFrames, else: .http2EmptyFrames)
        default: break
        }
    }

    fileprivate func noteInvalidFrame(_ frame: UnsafePointer<nghttp2_frame>, error: Int32) {
        guard pointee.isClient, frame.pointee.hd.kind == NGHTTP2_HEADERS, pointee.openStreams >= pointee.streamLimit
        else { return }
        // The session only refuses the stream while the client has not acknowledged the limit.
        if error == NGHTTP2_ERR_PROTO.rawValue { noteViolation(.http2Streams) }
    }

    // MARK: Received frames

    fileprivate func beginHeaders(_ frame: UnsafePointer<nghttp2_frame>) {
        pointee.listOwner = nil
        guard frame.pointee.hd.kind == NGHTTP2_HEADERS else { return }
        let id: Int32 = frame.pointee.hd.stream_id
        if pointee.isClient, frame.pointee.headers.cat == NGHTTP2_HCAT_REQUEST {
            if exchange(&pointee.closesWithoutGoAway, with: false) { pointee.shutdown = .none }
            pointee.retirement.noteStream(
                idleSince: pointee.channelCount == 0 ? socket.pointee.started : nil,
                now: pointee.context.pointee.now
            )
            pointee.listOwner = .open(on: self, id: id, .request, headLimit: pointee.headLimit)
            nghttp2_session_set_stream_user_data(session, id, pointee.listOwner)
            pointee.openStreams += 1
        } else {
            pointee.listOwner = listeningChannel(id)
        }
        guard let owner: ChannelPointer = pointee.listOwner else { return }
        pointee.listBegan = pointee.context.pointee.now
        pointee.list.begin(for: owner.pointee.inbound.message, headBytes: owner.pointee.headLimit)
    }

    fileprivate func addField(_ name: ByteView, _ value: ByteView) {
        guard pointee.listOwner != nil else { return }
        pointee.list.add(name: name.span, value: value.span)
        if pointee.isClient { pointee.retirement.noteField(name: name.span, value: value.span) }
        if pointee.isClient, pointee.list.size > HTTP2Limits.headerListFactor * pointee.headLimit {
            noteViolation(.http2HeaderList)
        }
    }

    fileprivate func endFrame(_ frame: UnsafePointer<nghttp2_frame>) {
        let header: nghttp2_frame_hd = frame.pointee.hd
        switch header.kind {
        case NGHTTP2_HEADERS: endHeaders(header)
        case NGHTTP2_DATA where header.has(NGHTTP2_FLAG_END_STREAM): listeningChannel(header.stream_id)?.acceptEnd()
        case NGHTTP2_DATA where header.length == frame.pointee.data.padlen:
            charge(.emptyFrames, else: .http2EmptyFrames)
        case NGHTTP2_RST_STREAM:
            channel(header.stream_id)?.pointee.receivedReset = nghttp2_error_code(frame.pointee.rst_stream.error_code)
        case NGHTTP2_SETTINGS where !pointee.isClient && !header.has(NGHTTP2_FLAG_ACK):
            let allowed: UInt32 = nghttp2_session_get_remote_settings(session, NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS)
            (pointee.streamLimit, pointee.hasSettings) = (Swift.min(Int(allowed), HTTP2Limits.serverStreams), true)
        case NGHTTP2_PING where header.has(NGHTTP2_FLAG_ACK):
            // The client has seen the first GOAWAY, and all of its requests are here.
            if case .announced = pointee.shutdown { pointee.shutdown = .announced(until: 0) }
        case NGHTTP2_GOAWAY where !pointee.isClient: pointee.shutdown = .final
        default: break
        }
    }

    private func endHeaders(_ header: nghttp2_frame_hd) {
        guard let owner: ChannelPointer = pointee.listOwner.take(), owner.pointee.id == header.stream_id else { return }
        owner.accept(&pointee.list, endsStream: header.has(NGHTTP2_FLAG_END_STREAM))
    }

    // MARK: Sent frames

    fileprivate func noteSent(_ frame: UnsafePointer<nghttp2_frame>) {
        let header: nghttp2_frame_hd = frame.pointee.hd
        switch header.kind {
        case NGHTTP2_HEADERS, NGHTTP2_DATA:
            let isEnd: Bool = header.has(NGHTTP2_FLAG_END_STREAM)
            pointee.budget.noteProgress(endsResponse: isEnd)
            guard isEnd || !pointee.isClient, let channel: ChannelPointer = channel(header.stream_id) else { return }
            channel.set(isEnd ? [.sentHead, .sentEnd] : .sentHead)
            if isEnd, channel.pointee.slot?.pointee.phase == .closing { channel.signal() }
            if isEnd, pointee.retirement.followsResponse, case .none = pointee.shutdown { goAway() }
        case NGHTTP2_RST_STREAM:
            // A client can cause the same work with invalid frames as with resets of its own.
            switch nghttp2_error_code(frame.pointee.rst_stream.error_code) {
            case NGHTTP2_REFUSED_STREAM: charge(.resets, else: .http2Streams)
            case NGHTTP2_PROTOCOL_ERROR, NGHTTP2_FLOW_CONTROL_ERROR, NGHTTP2_STREAM_CLOSED, NGHTTP2_FRAME_SIZE_ERROR:
                charge(.resets, else: .http2Resets)
            // Like the end of a response, this can cross the client's own reset.
            default: pointee.budget.noteProgress(endsResponse: true)
            }
        case NGHTTP2_GOAWAY where frame.pointee.goaway.error_code != NGHTTP2_NO_ERROR.rawValue:
            noteViolation(.http2Protocol)
        case NGHTTP2_GOAWAY:
            // Submitted any earlier, the PING would overtake the GOAWAY.
            if case .announced = pointee.shutdown { nghttp2_submit_ping(session, 0, nil) }
        default: break
        }
    }
}
