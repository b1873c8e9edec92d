import FoundationEssentials
import Testing

@testable import AdminIO

@Suite
struct MessageReaderTests {
    @Test(arguments: ["", "Host: haven\r\n", "Host: /run/haven/agent.sock\r\n"])
    func `A request is read byte by byte, with any Host or none`(host: String) throws {
        var reader = MessageReader(.request)
        let text = "POST /v1/request HTTP/1.1\r\n\(host)Expect: 100-continue\r\nContent-Length: 2\r\n\r\n{}"
        var (messages, continues) = ([HTTPMessage](), 0)
        for byte in text.utf8 {
            if let message = try reader.append([byte]) { messages.append(message) }
            if reader.expectsContinue { continues += 1 }
        }
        #expect(messages == [HTTPMessage(summary: "POST /v1/request", body: Data("{}".utf8))])
        #expect(continues == 1)
    }

    @Test(arguments: [
        ("Content-Length: 99999999999", MessageReader.Malformation.bodyTooLong),
        ("Transfer-Encoding: chunked", .chunked),
    ])
    func `A body that cannot be accepted is refused before it arrives`(
        header: String,
        expected: MessageReader.Malformation
    ) {
        var reader = MessageReader(.request)
        #expect(throws: expected) { try reader.append("POST /v1/request HTTP/1.1\r\n\(header)\r\n\r\n".utf8) }
    }
}
