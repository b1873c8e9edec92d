/// Why the proxy answered itself instead of a server, or ended a connection in the middle of something.
///
/// They are told by number within a proxy and by name to others: new ones belong at the end.
public enum AnswerReason: UInt8, CaseIterable, Codable, Sendable {
    /// 400: the request breaks the rules of HTTP/1.1 or could be read in two ways.
    case badRequest
    /// 405: TRACE.
    case methodNotAllowed
    /// 408: the request's head did not come within `timeout-http-request`.
    case requestTimeout
    /// 414: the request line is longer than a head may be.
    case targetTooLong
    /// 417: an expectation that is not 100-continue.
    case expectation
    /// 431: the head is longer or has more fields than allowed.
    case headTooLong
    /// 501: CONNECT over HTTP/2. Earlier versions also reported an unknown transfer coding this way.
    case notImplemented
    /// 502: the server's answer was no HTTP.
    case badResponse
    /// 502: the server closed before it had answered.
    case serverClosed
    /// 503: there is no server that it could go to.
    case noServer
    /// 503: the server refused the connection, after all retries.
    case connectRefused
    /// 504: the server was silent for `timeout-server`.
    case serverTimeout
    /// 505: no HTTP/1.x.
    case version
    /// 503: it waited for a place at a server, and none became free within `timeout-queue`.
    case queueTimeout
    /// 503: too many wait for its server already.
    case queueFull
    /// 408: the client was silent for `timeout-client`, in its request's body or while the response waited for it.
    case clientTimeout
    /// 503: the server did not take the connection within `timeout-connect`, after all retries.
    case connectTimeout
    /// 503: no encrypted connection: the server proved to be another one, or speaks no TLS.
    case handshakeFailed
    /// 503: the server's handshake was not over within `timeout-connect`.
    case handshakeTimeout
    /// 503: the proxy itself has no descriptors left for a connection to the server.
    case noDescriptors
    /// 503: all servers that are not in maintenance have failed their checks, or some of them, and the others are on lost
    /// nodes.
    case serversDown
    /// 503: all servers are in maintenance or in drain, or have weight 0.
    case serversInMaintenance
    /// 503: the nodes of all servers that are not in maintenance are lost.
    case serversLost
    /// 502: the server went down or into maintenance, or its node was lost, before it had answered.
    case serverLeft
    /// Neither side of a connection that only passes bytes on said anything for `timeout-tunnel`.
    case tunnelTimeout
    /// The node has lost its lease, or another one has the virtual IP now.
    case addressGone
    /// 503 or cut: the buffers of all clients took more memory than there was, or the kernel had none for a socket.
    case noMemory
    /// 503: this host has no free source port for a connection to the server.
    case noSourcePort
    /// 503: no route leads to the server, or a firewall or a file permission denies the connection.
    case connectUnreachable
    /// 502: the response head exceeds `head-size` or `head-fields`.
    case responseHeadTooLong
    /// 400 or cut: the client closed its connection before its request was complete.
    case clientClosed
    /// 503: the CA, CRL or certificate file for connections to the server cannot be used on this node.
    case tlsFilesUnusable
    /// A `deny` rule; 403 unless it names another status.
    case denied
    /// A `tcp-request … reject` rule closed the connection.
    case rejected
    /// A `redirect` rule.
    case redirected
    /// A `return` rule.
    case returned
    /// 401: an `auth` rule.
    case unauthorized
    /// `monitor-uri`.
    case monitored
    /// 400: servers read the path in different ways, and the result of a rule depends on it.
    case ambiguousPath
    /// 500: what a rule computed is too large, or not valid where it goes.
    case ruleFailed
    /// An HTTP/2 client violated the protocol in a way that ends the connection.
    case http2Protocol
    /// An HTTP/2 client exceeded `h2-max-concurrent-streams`.
    case http2Streams
    /// An HTTP/2 client sent a header list beyond `head-size`.
    case http2HeaderList
    /// An HTTP/2 client reset streams, or caused resets, too fast.
    case http2Resets
    /// An HTTP/2 client sent too many CONTINUATION frames.
    case http2Continuations
    /// An HTTP/2 client sent too many PING frames.
    case http2Pings
    /// An HTTP/2 client sent too many SETTINGS frames.
    case http2Settings
    /// An HTTP/2 client sent too many PRIORITY frames or empty DATA frames.
    case http2EmptyFrames
    /// 503: the host names of all servers that are not in maintenance have no address.
    case serversUnresolved

    /// The name in counters, and in the answer's `X-Haven-Reason`.
    public var name: StaticString {
        switch self {
        case .badRequest: "bad-request"
        case .methodNotAllowed: "method-not-allowed"
        case .requestTimeout: "request-timeout"
        case .targetTooLong: "target-too-long"
        case .expectation: "expectation"
        case .headTooLong: "head-too-long"
        case .notImplemented: "not-implemented"
        case .badResponse: "bad-response"
        case .serverClosed: "server-closed"
        case .noServer: "no-server"
        case .connectRefused: "connect-refused"
        case .serverTimeout: "server-timeout"
        case .version: "version"
        case .queueTimeout: "queue-timeout"
        case .queueFull: "queue-full"
        case .clientTimeout: "client-timeout"
        case .connectTimeout: "connect-timeout"
        case .handshakeFailed: "handshake-failed"
        case .handshakeTimeout: "handshake-timeout"
        case .noDescriptors: "no-descriptors"
        case .serversDown: "servers-down"
        case .serversInMaintenance: "servers-in-maintenance"
        case .serversLost: "servers-lost"
        case .serversUnresolved: "servers-unresolved"
        case .serverLeft: "server-left"
        case .tunnelTimeout: "tunnel-timeout"
        case .addressGone: "address-gone"
        case .noMemory: "no-memory"
        case .noSourcePort: "no-source-port"
        case .connectUnreachable: "connect-unreachable"
        case .responseHeadTooLong: "response-head-too-long"
        case .clientClosed: "client-closed"
        case .tlsFilesUnusable: "tls-files-unusable"
        case .denied: "denied"
        case .rejected: "rejected"
        case .redirected: "redirected"
        case .returned: "returned"
        case .unauthorized: "unauthorized"
        case .monitored: "monitored"
        case .ambiguousPath: "ambiguous-path"
        case .ruleFailed: "rule-failed"
        case .http2Protocol: "h2-protocol"
        case .http2Streams: "h2-streams"
        case .http2HeaderList: "h2-header-list"
        case .http2Resets: "h2-resets"
        case .http2Continuations: "h2-continuations"
        case .http2Pings: "h2-pings"
        case .http2Settings: "h2-settings"
        case .http2EmptyFrames: "h2-empty-frames"
        }
    }

    /// The status code with its phrase; empty for what ends connections without an answer.
    public var status: StaticString {
        switch self {
        case .badRequest, .clientClosed: "400 Bad Request"
        case .methodNotAllowed: "405 Method Not Allowed"
        case .requestTimeout, .clientTimeout: "408 Request Timeout"
        case .targetTooLong: "414 URI Too Long"
        case .expectation: "417 Expectation Failed"
        case .headTooLong: "431 Request Header Fields Too Large"
        case .notImplemented: "501 Not Implemented"
        case .badResponse, .serverClosed, .serverLeft, .responseHeadTooLong: "502 Bad Gateway"
        case .noServer, .connectRefused, .connectTimeout, .handshakeFailed, .handshakeTimeout, .noDescriptors,
            .queueTimeout, .queueFull, .serversDown, .serversInMaintenance, .serversLost, .noMemory, .noSourcePort,
            .connectUnreachable, .tlsFilesUnusable, .serversUnresolved:
            "503 Service Unavailable"
        case .serverTimeout: "504 Gateway Timeout"
        case .version: "505 HTTP Version Not Supported"
        case .ambiguousPath: "400 Bad Request"
        case .ruleFailed: "500 Internal Server Error"
        // The rule has the status.
        case .denied, .rejected, .redirected, .returned, .unauthorized, .monitored: ""
        case .tunnelTimeout, .addressGone: ""
        case .http2Protocol, .http2Streams, .http2HeaderList, .http2Resets, .http2Continuations, .http2Pings,
            .http2Settings, .http2EmptyFrames:
            ""
        }
    }
}
