import FoundationEssentials

/// A request or response on the admin socket: one exchange per connection, bodies with Content-Length.
struct HTTPMessage: Hashable {
    /// A request's method and target, such as `GET /v1/status`, or a response's status code.
    var summary: String
    var body: Data

    /// A request for the agent.
    static func request(body: Data) -> Data {
        let head = "POST /v1/request HTTP/1.1\r\nHost: haven\r\nContent-Type: application/json\r\n"
        return Data((head + "Content-Length: \(body.count)\r\nConnection: close\r\n\r\n").utf8) + body
    }

    /// A response of the agent.
    static func response(status: Int, body: Data) -> Data {
        let head = "HTTP/1.1 \(status) \(reason(status))\r\nContent-Type: application/json\r\n"
        return Data((head + "Content-Length: \(body.count)\r\nConnection: close\r\n\r\n").utf8) + body
    }

    private static func reason(_ status: Int) -> String {
        switch status {
        case 200: "OK"
        case 400: "Bad Request"
        case 403: "Forbidden"
        case 404: "Not Found"
        case 409: "Conflict"
        case 422: "Unprocessable Content"
        case 503: "Service Unavailable"
        case 504: "Gateway Timeout"
        default: "Internal Server Error"
        }
    }
}
