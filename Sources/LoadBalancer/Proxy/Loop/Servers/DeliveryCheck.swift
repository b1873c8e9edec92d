import Balancing

/// Finds the requests that a server's host does not acknowledge.
///
/// A connection that was opened before the host became unreachable gets no connect timeout, so its next request would
/// wait for `timeout-server`.
enum DeliveryCheck {
    /// The request goes to another server.
    case undelivered
    case waiting(until: Int64)
    /// The response is overdue.
    case timedOut

    /// Milliseconds between the checks of a request without a response.
    private static var interval: Int64 { 1000 }
    /// The unanswered retransmissions after which the host counts as unreachable; TCP paces them by the round trip.
    private static var mostRetransmissions: UInt8 { 2 }

    /// Returns the first wait for the response to a request that has just been sent in full.
    @inline(__always)
    static func begin(_ stream: StreamPointer, _ upstream: SlotPointer, timeout: Int64) -> Int64 {
        stream.clear(.awaitsDelivery)
        // A shared HTTP/2 connection stays open, and would deliver the abandoned request much later.
        guard timeout > interval, stream.has(.replayable), !upstream.usesHTTP2 else { return timeout }
        stream.set(.awaitsDelivery)
        return interval
    }

    /// Decides when the timer of a request without a response has fired.
    static func run(_ stream: StreamPointer, _ upstream: SlotPointer, _ routes: Routes, now: Int64) -> DeliveryCheck {
        let deadline: Int64 = stream.pointee.notes.connectedAt + routes.serverTimeout(of: stream)
        guard stream.has(.awaitsDelivery), stream.pointee.interims == 0, now < deadline else { return .timedOut }
        guard let backlog: TCPBacklog = TCPBacklog(upstream.pointee.fd), backlog.unacknowledged > 0 else {
            return .waiting(until: deadline)
        }
        let moves: Bool =
            backlog.retransmissions >= mostRetransmissions && stream.pointee.canReplay
            && routes.stepAfterTimeout(stream) == .anotherServer
        return moves ? .undelivered : .waiting(until: min(deadline, now + interval))
    }
}
