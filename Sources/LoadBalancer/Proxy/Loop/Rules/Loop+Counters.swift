import CLinux
import ProxyControl
import ProxyProtocol
import RuleLanguage
import Rules

/// Counting what happens to a client in the stick table entries that rules track for it.
extension Loop {
    /// Counts the status of a server's response as HAProxy does.
    @inline(never)
    mutating func countResponse(_ stream: StreamPointer, status: Int) {
        if (400..<500).contains(status) { stream.client.addToTrackers(to: .errors, now: now) }
        if (500..<600).contains(status), status != 501, status != 505 {
            stream.client.addToTrackers(to: .failures, now: now)
        }
    }

    /// Counts a response of the proxy itself: as an error if the client is at fault, as a failure if the server is.
    mutating func countAnswer(_ stream: StreamPointer) {
        guard stream.pointee.ruleState != nil || stream.client.socket.pointee.ruleState != nil else { return }
        switch stream.pointee.notes.answer {
        // A server connection shows that a response rule has denied it.
        case .denied where stream.pointee.upstream != nil: break
        case .denied, .unauthorized, .ambiguousPath, .badRequest, .methodNotAllowed, .requestTimeout, .targetTooLong,
            .expectation, .headTooLong, .version, .clientTimeout, .clientClosed:
            // An invalid request has not reached the rules.
            rules.countRequest(of: stream, routes, now: now)
            stream.client.addToTrackers(to: .errors, now: now)
        case .badResponse, .serverClosed, .serverTimeout, .responseHeadTooLong:
            stream.client.addToTrackers(to: .failures, now: now)
        default: break
        }
    }

    /// Counts a stream's bytes, and releases its entries and variables.
    @inline(never)
    mutating func endRuleState(of stream: StreamPointer) {
        stream.client.addToTrackers(stream.pointee.bytesIn, to: .bytesIn, now: now)
        stream.client.addToTrackers(stream.pointee.bytesOut, to: .bytesOut, now: now)
        if let source: ClientAddress = stream.pointee.ruleState?.takeUnretainedValue().connectionSource.take() {
            var storage: sockaddr_storage = ProxyEnd(source).socketAddress(isV6: source.isV6)
            if !source.isKnown { storage.ss_family = sa_family_t(AF_UNIX) }
            stream.client.setSource(&storage)
        }
        rules.release(&stream.pointee.ruleState, now: now)
    }
}
