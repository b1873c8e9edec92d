import ProxyControl

/// Why and in which phase a stream ended: the first two letters of HAProxy's termination state.
struct Termination: Equatable {
    /// The raw values are HAProxy's letters.
    enum Cause: UInt8 {
        case none = 0x2D
        case clientAbort = 0x43
        case serverAbort = 0x53
        case proxy = 0x50
        case local = 0x4C
        case resource = 0x52
        case serverDown = 0x44
        case killed = 0x4B
        case clientTimeout = 0x63
        case serverTimeout = 0x73
    }

    /// The raw values are HAProxy's letters.
    enum Phase: UInt8 {
        case none = 0x2D
        case request = 0x52
        case queue = 0x51
        case connect = 0x43
        case headers = 0x48
        case data = 0x44
    }

    var cause: Cause = .none
    var phase: Phase = .none

    /// Whether nothing went wrong; a response that a rule or a service generates counts as normal.
    var isNormal: Bool { cause == .none || cause == .local }
}

extension UnsafeMutablePointer<Stream> {
    /// How the stream ended; valid in `Loop.endStream`.
    @inline(__always)
    func termination(isCut: Bool) -> Termination {
        !isCut && pointee.notes.answer == nil ? Termination() : abnormalTermination
    }

    private var abnormalTermination: Termination {
        guard let reason: AnswerReason = pointee.notes.answer else {
            return Termination(cause: pointee.notes.abortCause, phase: phaseAtEnd)
        }
        switch reason {
        case .badRequest, .methodNotAllowed, .targetTooLong, .expectation, .headTooLong, .notImplemented, .version,
            .ambiguousPath, .ruleFailed, .denied, .rejected, .badResponse, .responseHeadTooLong:
            return Termination(cause: .proxy, phase: phaseAtEnd)
        case .http2Protocol, .http2Streams, .http2HeaderList, .http2Resets, .http2Continuations, .http2Pings,
            .http2Settings, .http2EmptyFrames:
            return Termination(cause: .proxy, phase: phaseAtEnd)
        case .redirected, .returned, .unauthorized, .monitored: return Termination(cause: .local, phase: phaseAtEnd)
        case .requestTimeout: return Termination(cause: .clientTimeout, phase: .request)
        case .clientTimeout, .tunnelTimeout: return Termination(cause: .clientTimeout, phase: .data)
        case .clientClosed:
            let isUploading: Bool = pointee.phase == .forwarding && !has(.requestDone)
            return Termination(cause: .clientAbort, phase: isUploading ? .data : phaseAtEnd)
        case .noServer, .serversDown, .serversInMaintenance, .serversLost, .serversUnresolved, .connectRefused,
            .connectUnreachable,
            .handshakeFailed, .tlsFilesUnusable:
            return Termination(cause: .serverAbort, phase: .connect)
        case .connectTimeout, .handshakeTimeout: return Termination(cause: .serverTimeout, phase: .connect)
        case .queueTimeout, .queueFull: return Termination(cause: .serverTimeout, phase: .queue)
        case .serverClosed: return Termination(cause: .serverAbort, phase: phaseAtEnd)
        case .serverTimeout: return Termination(cause: .serverTimeout, phase: phaseAtEnd)
        case .serverLeft: return Termination(cause: .serverDown, phase: phaseAtEnd)
        case .noDescriptors, .noSourcePort: return Termination(cause: .resource, phase: .connect)
        case .noMemory: return Termination(cause: .resource, phase: phaseAtEnd)
        case .addressGone: return Termination(cause: .killed, phase: phaseAtEnd)
        }
    }

    private var phaseAtEnd: Termination.Phase {
        switch pointee.phase {
        case .request, .ended: .request
        case .queued: .queue
        case .connecting, .paused: .connect
        case .forwarding: .headers
        case .responding, .tunnel: .data
        }
    }
}
