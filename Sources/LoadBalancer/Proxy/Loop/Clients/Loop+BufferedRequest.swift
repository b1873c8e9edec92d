import HTTP1
import HTTP2

/// `http-buffer-request`: a request is incomplete until its body has arrived, so no stream or server waits for it.
extension Loop {
    private static let interim: StaticString = "HTTP/1.1 100 Continue\r\n\r\n"

    /// Whether the request that `heads.request` has just parsed must wait for more of its body.
    ///
    /// If so, the client's input has what has arrived. A malformed body is left for `startRequest` to refuse.
    @inline(never)
    mutating func awaitsBody(_ client: SlotPointer, _ received: Message) -> Bool {
        var request: Message = received
        var body: Body = Body(heads.request.framing, length: heads.request.contentLength)
        guard request.count < ProxyLimits.bufferedRequestBytes, request.beginBody(&body), !body.isComplete else {
            return false
        }
        client.set(.awaitsBody)
        if client.pointee.input.isEmpty { transport.keepInput(client, request.base, request.count) }
        if heads.request.expectsContinue { meetExpectation(client) }
        return true
    }

    /// The same for HTTP/2, before the head is parsed.
    ///
    /// A client that expects 100 sends no body until its server has answered.
    mutating func awaitsBody(_ channel: ChannelPointer) -> Bool {
        channel.pointee.inbound.message.phase == .body && !channel.pointee.inbound.message.hasExpectation
            && channel.pointee.inbound.queue.count < ProxyLimits.bufferedRequestBytes
    }

    /// Answers in the server's place, and removes the header, so that neither does so again.
    private mutating func meetExpectation(_ client: SlotPointer) {
        guard let base: BytePointer = client.pointee.input.base else { return }
        for index in (0..<heads.request.fields.count).reversed() where heads.request.fields[index].kind == .expect {
            let field: Field = heads.request.fields[index]
            var end: Int = field.value.upperBound
            while base[end] != UInt8(ascii: "\n") { end += 1 }
            let start: Int = field.name.lowerBound
            (base + start).update(from: base + end + 1, count: Int(client.pointee.input.end) - end - 1)
            client.pointee.input.end -= Int32(end + 1 - start)
        }
        heads.output.update(from: Self.interim.utf8Start, count: Self.interim.utf8CodeUnitCount)
        // A failed write shows in the next read.
        _ = transport.append(heads.output, Self.interim.utf8CodeUnitCount, to: client)
    }
}
