import FoundationEssentials
import HTTP1

/// Assembles one message of the admin socket from the pieces that are read.
struct MessageReader {
    /// Which side of the exchange is read.
    enum Kind { case request, response }

    /// Why the bytes are not a message of this socket.
    enum Malformation: Error, Hashable, CustomStringConvertible {
        case head(HeadFault)
        case chunked
        case bodyTooLong

        var description: String {
            switch self {
            case .head(let fault): "the header is not valid HTTP/1.1 (\(fault))"
            case .chunked: "Transfer-Encoding is not supported; send Content-Length"
            case .bodyTooLong: "the body is longer than \(AdminLimits.bodyBytes) bytes"
            }
        }
    }

    private let kind: Kind
    private var bytes: [UInt8] = []
    private var head: (summary: String, body: Range<Int>)?
    /// Whether the last piece completed a header whose sender waits for `100 Continue`.
    private(set) var expectsContinue: Bool = false

    init(_ kind: Kind) { self.kind = kind }

    /// Adds a piece, and returns the message once it is complete.
    mutating func append(_ piece: some Sequence<UInt8>) throws(Malformation) -> HTTPMessage? {
        bytes.append(contentsOf: piece)
        expectsContinue = false
        if head == nil { try readHead(bytes) }
        guard let head, bytes.count >= head.body.upperBound else { return nil }
        return HTTPMessage(summary: head.summary, body: Data(bytes[head.body]))
    }

    private mutating func readHead(_ bytes: [UInt8]) throws(Malformation) {
        let bounds: HeadBounds = HeadBounds(bytes: AdminLimits.headBytes, fields: HeadLimits.mostFields)
        switch kind {
        case .request:
            var request: RequestHead = RequestHead(requiresHost: false)
            guard let end = try Self.end(of: request.read(bytes.span, within: bounds)) else { return }
            let parts: [String] = [request.methodRange, request.targetRange].map {
                String(decoding: bytes[$0], as: UTF8.self)
            }
            head = (parts.joined(separator: " "), try Self.body(at: end, request.framing, request.contentLength))
            expectsContinue = request.expectsContinue
        case .response:
            var response: ResponseHead = ResponseHead()
            guard let end = try Self.end(of: response.read(bytes.span, to: .post, within: bounds)) else { return }
            head = ("\(response.status)", try Self.body(at: end, response.framing, response.contentLength))
        }
    }

    private static func end(of progress: HeadProgress) throws(Malformation) -> Int? {
        switch progress {
        case .complete(let end): return end
        case .incomplete: return nil
        case .refused(let fault): throw .head(fault)
        }
    }

    private static func body(at start: Int, _ framing: Framing, _ length: Int64) throws(Malformation) -> Range<Int> {
        if framing == .chunked { throw .chunked }
        if length > AdminLimits.bodyBytes { throw .bodyTooLong }
        return start..<(start + Int(max(0, length)))
    }
}
