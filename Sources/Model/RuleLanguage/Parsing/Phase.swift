/// When a rule is evaluated.
enum Phase: String {
    case connection = "tcp-request connection"
    case session = "tcp-request session"
    case content = "tcp-request content"
    case monitor = "monitor-fail"
    case request = "http-request"
    case redirect
    case routing = "use_backend"
    case persistence = "ignore-persist"
    case serverChoice = "use-server"
    case stick
    case balanceHash = "balance-hash"
    case uniqueID = "unique-id-format"
    case response = "http-response"
}

/// What must exist for a fetch to have a value.
enum FetchSource: Hashable {
    case connection, handshake, clientHello, stream, transaction, uniqueID, request, response

    init(_ fetch: Fetch) {
        switch fetch {
        case .source, .destination, .sourcePort, .destinationPort, .usableServers, .uuid, .listenerName, .hostName,
            .seconds, .milliseconds, .requestCounter, .processID, .text, .integer, .boolean, .counter, .variable,
            .isServerUp:
            self = .connection
        case .isTLS, .serverName, .tls: self = .handshake
        case .helloServerName, .helloType: self = .clientHello
        case .isHTTP, .poolName, .hasWaited, .payloadLength: self = .stream
        case .method: self = .transaction
        case .uniqueID: self = .uniqueID
        case .version, .url, .path, .pathAndQuery, .query, .base, .urlParameter, .cookie, .isAuthenticated, .groups,
            .headerBlock, .baseAndSource:
            self = .request
        case .status, .chosenServerName, .responseCookie: self = .response
        case .header(let header), .headerCount(let header), .headerAddress(let header), .headerInteger(let header):
            switch header.message {
            case .request: self = .request
            case .response: self = .response
            case .current: self = .transaction
            }
        }
    }

    /// Refuses a fetch that would never have a value.
    ///
    /// `subject` names it in the message.
    func check(_ subject: @autoclosure () -> String, in phase: Phase, isHTTP: Bool) throws(RuleError) {
        let needsHTTP: Bool = ![.connection, .handshake, .clientHello, .stream].contains(self)
        if needsHTTP, !isHTTP {
            throw RuleError("\(subject()) is not available in TCP mode", remedy: "set mode to http")
        }
        if self == .clientHello, isHTTP {
            throw RuleError(
                "\(subject()) is not available in HTTP mode",
                remedy: "use ssl_fc_sni where the listener terminates TLS, or set mode to tcp"
            )
        }
        guard let remedy: String = remedy(in: phase) else { return }
        throw RuleError("\(subject()) is not available in \(phase.rawValue)", remedy: remedy)
    }

    /// Nil if the value is available.
    private func remedy(in phase: Phase) -> String? {
        switch (self, phase) {
        case (.connection, _), (.response, .response), (.handshake, .session): nil
        case (.response, _): "use it in an http-response rule"
        case (.handshake, .connection): "use tcp-request session, which follows the TLS handshake"
        case (_, .connection), (_, .session): "use tcp-request content, which sees the client's data"
        case (.request, .response): "of the request, only method and unique-id are left when the response arrives"
        case (.uniqueID, .uniqueID): "the ID cannot contain itself"
        default: nil
        }
    }
}
