import CZlib
import LoadBalancerModel
import RuleLanguage
import Testing

/// Compressed bodies of every framing; the differential test has the conditions.
@Suite
struct CompressionTests {
    private static let accepts = "Accept-Encoding: gzip\r\n"

    private static func compress(_ listener: inout Listener) { listener[.compression] = ["algo gzip"] }

    /// The content of a gzip stream so far, and whether the stream is complete.
    private func inflated(_ input: [UInt8], upTo size: Int) -> (bytes: [UInt8], isComplete: Bool) {
        let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
        stream.initialize(to: z_stream())
        defer { stream.deallocate() }
        inflateInit2_(stream, 31, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        defer { inflateEnd(stream) }
        var (input, output) = (input, [UInt8](repeating: 0, count: size + 1))
        let result = input.withUnsafeMutableBufferPointer { source in
            output.withUnsafeMutableBufferPointer { target in
                (stream.pointee.next_in, stream.pointee.avail_in) = (source.baseAddress, UInt32(source.count))
                (stream.pointee.next_out, stream.pointee.avail_out) = (target.baseAddress, UInt32(target.count))
                return inflate(stream, Z_SYNC_FLUSH)
            }
        }
        return (Array(output.prefix(Int(stream.pointee.total_out))), result == Z_STREAM_END)
    }

    @Test(arguments: [false, true], [false, true])
    func `Bodies of any size arrive whole, on one connection`(tls: Bool, repairs: Bool) throws {
        let origin = try Origin("a")
        defer { origin.stop() }
        let rig = try SingleServerRig(origin.endpoint, tls: tls, Self.compress)
        try rig.apply { $0.acceptsInvalidResponses = repairs }
        let client = try rig.connect()
        for path in ["/big", "/chunked"] {
            for size in [1, 5000, 70_000, 1_000_000] {
                let response = try client.get("\(path)?\(size)", Self.accepts)
                #expect(response["content-encoding"] == "gzip" && response["content-length"] == nil)
                let (bytes, isComplete) = inflated(response.body, upTo: size)
                #expect(isComplete && bytes == Origin.pattern(size), "\(path) \(size)")
            }
        }
        #expect(try client.get("/big?100000").body == Origin.pattern(100_000))
        #expect(try client.get("/until-close?10", Self.accepts).body == Origin.pattern(10))
    }

    @Test
    func `A slow response is not held back, and its trailers arrive`() throws {
        let (listening, endpoint) = try TestNet.listen()
        let rig = try SingleServerRig(endpoint, Self.compress)
        let client = try rig.connect()
        try client.send("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\(Self.accepts)\r\n")
        let server = try TestClient(acceptingFrom: listening)
        try server.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5;x=y\r\nfirst\r\n")
        #expect(try client.response(toHead: true)["content-encoding"] == "gzip")
        let size = try #require(Int(String(decoding: try client.read(4).prefix(2), as: UTF8.self), radix: 16))
        #expect(inflated(try client.read(size), upTo: 9).bytes == Array("first".utf8))
        try server.send("0\r\nChecksum: 1\r\n\r\n")
        #expect(try client.readAll().reversed().starts(with: "\r\n0\r\nChecksum: 1\r\n\r\n".utf8.reversed()))
    }

    @Test
    func `A body that its server cuts does not look complete, and frees its compressor`() throws {
        let origin = try Origin("a")
        defer { origin.stop() }
        let rig = try SingleServerRig(origin.endpoint, Self.compress)
        for _ in 0..<130 { #expect(throws: (any Error).self) { try rig.connect().get("/cut", Self.accepts) } }
        #expect(try rig.connect().get("/big?10", Self.accepts)["content-encoding"] == "gzip")
    }
}
