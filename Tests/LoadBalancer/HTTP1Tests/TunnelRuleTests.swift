import HTTP1
import Testing

/// CONNECT (RFC 9110 §9.3.6, RFC 9112 §3.2.3).
@Suite
struct TunnelRuleTests {
    @Test(arguments: [
        ("a.test:443", "a.test:443"), ("a.test:443", "A.test"), ("[::1]:8443", "[::1]:8443"),
        ("10.0.0.1:1", "10.0.0.1"),
    ])
    func `A host and a port are passed on as they are`(target: String, host: String) {
        let fields = "Host: \(host)\r\nContent-Length: 0\r\nProxy-Connection: keep-alive\r\n"
        let text = "CONNECT \(target) HTTP/1.1\r\n\(fields)\r\n"
        let head = HeadReading.request(text).head
        #expect(head.method == .connect && head.framing == .none && !head.keepsAlive && !head.method.isIdempotent)
        #expect(HeadReading.forwarded(text) == "CONNECT \(target) HTTP/1.1\r\nHost: \(host)\r\n\r\n")
    }

    @Test(arguments: [
        "a.test", "a.test:", "a.test:0", "a.test:65536", "a.test:443443", "a.test:x", ":443", "/", "*",
        "http://a.test:443",
        "a.test:443/", "u@a.test:443", "::1:443", "a.test:443,b.test:443", "b.test:443", "a.test:80:443",
    ])
    func `Any other target is refused, and so is another host`(target: String) {
        let text = "CONNECT \(target) HTTP/1.1\r\nHost: a.test:443\r\n\r\n"
        #expect(HeadReading.request(text).progress == .refused(.target), "\(target)")
    }

    @Test(arguments: ["Content-Length: 1\r\n", "Transfer-Encoding: chunked\r\n"])
    func `A body is refused`(field: String) {
        let text = "CONNECT a.test:443 HTTP/1.1\r\nHost: a.test:443\r\n\(field)\r\n"
        #expect(HeadReading.request(text).progress == .refused(.tunnelBody))
    }

    @Test
    func `A grant begins a tunnel, and any other response is one of HTTP`() {
        for line in ["HTTP/1.1 200 Connection established", "HTTP/1.0 204 X"] {
            let text = "\(line)\r\nVia: x\r\n\r\n"
            let head = HeadReading.response(text, to: .connect).head
            #expect(head.switchesProtocol && !head.isInterim && head.framing == .untilClose && !head.keepsAlive)
            let status = line.dropFirst(9)
            #expect(HeadReading.returned(text, to: .connect) == "HTTP/1.1 \(status)\r\nVia: x\r\n\r\n")
            #expect(!HeadReading.response(text, to: .get).head.switchesProtocol)
        }
        let refusal = HeadReading.response("HTTP/1.1 407 No\r\nContent-Length: 3\r\n\r\n", to: .connect).head
        #expect(!refusal.switchesProtocol && refusal.framing == .length && refusal.contentLength == 3)
    }

    @Test(arguments: ["Content-Length: 0\r\n", "Content-Length: 5\r\n", "Transfer-Encoding: chunked\r\n"])
    func `A grant with a body is none`(field: String) {
        let text = "HTTP/1.1 200 OK\r\n\(field)\r\n"
        #expect(HeadReading.response(text, to: .connect).progress == .refused(.tunnelBody))
    }
}
