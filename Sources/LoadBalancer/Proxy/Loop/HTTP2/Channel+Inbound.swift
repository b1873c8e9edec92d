import CLinux
import CNGHTTP2
import HTTP1
import HTTP2
import ProxyControl

/// From frames to HTTP/1.1 text.
extension UnsafeMutablePointer<Channel> {
    // MARK: From the session

    /// Takes a complete header list.
    func accept(_ list: inout HeaderList, endsStream: Bool) {
        let isTrailers: Bool = pointee.inbound.message.phase != .head
        do throws(MessageFault) {
            try list.finish(&pointee.inbound.message, endsStream: endsStream)
        } catch { return fail(error) }
        list.text.withUnsafeBufferPointer { (text: ByteView) in
            if isTrailers { return appendEnd(trailers: text) }
            pointee.inbound.queue.append(text, &pointee.context.pointee.blocks)
            pointee.inbound.headBytes += text.count
        }
        stopRecording()
        signal()
    }

    /// Takes part of a DATA frame.
    func accept(data: ByteView) {
        do throws(MessageFault) {
            try pointee.inbound.message.receiveData(count: data.count)
        } catch { return fail(error) }
        pointee.inbound.queue.append(data, &pointee.context.pointee.blocks)
        pointee.inbound.bodyBytes += data.count
        signal()
    }

    /// Takes END_STREAM on a DATA frame.
    func acceptEnd() {
        if isClient, !pointee.outbound.message.expectsHead, let connection: MultiplexerPointer = pointee.connection {
            // curl 7.88 notices the end of such a stream only when another frame arrives.
            if has(.sentEnd) { nghttp2_submit_window_update(connection.session, 0, 0, 1) }
            // A client that has a response may stop short. The server sees an incomplete body, as with HTTP/1.1.
            if pointee.inbound.message.abandonBody() { return signal() }
        }
        do throws(MessageFault) { try pointee.inbound.message.receiveEnd() } catch { return fail(error) }
        appendEnd(trailers: ("\r\n" as StaticString).bytes)
        signal()
    }

    private func appendEnd(trailers: ByteView) {
        if pointee.inbound.message.framing == .chunked {
            pointee.inbound.queue.append(("0\r\n" as StaticString).bytes, &pointee.context.pointee.blocks)
            pointee.inbound.queue.append(trailers, &pointee.context.pointee.blocks)
        } else if trailers.count > 2 {
            pointee.inbound.trailers.append(trailers, &pointee.context.pointee.blocks)
        }
    }

    /// The message cannot be relayed any further.
    func fail(_ fault: MessageFault) {
        set(.deaf)
        pointee.inbound.fault = fault
        pointee.lossReason = fault == .tooLong ? .responseHeadTooLong : .badResponse
        if fault == .malformed { pointee.resetCode = NGHTTP2_PROTOCOL_ERROR }
        signal()
    }

    // MARK: To the loop

    /// Whether `receive` would return a whole request head.
    var hasRequestHead: Bool { pointee.inbound.headBytes > 0 && readableBytes >= pointee.inbound.headBytes }

    private var readableBytes: Int { pointee.inbound.queue.count - (pointee.inbound.message.awaitsEnd ? 1 : 0) }

    /// Reads like a socket: a count, 0 after the message, or -errno.
    func receive(into target: BytePointer, _ wanted: Int) -> Int {
        if pointee.inbound.fault != nil { return -Int(EBADMSG) }
        var count: Int = Swift.min(pointee.inbound.headBytes, wanted, readableBytes)
        pointee.inbound.queue.take(count, into: target, &pointee.context.pointee.blocks)
        pointee.inbound.headBytes -= count
        if pointee.inbound.headBytes == 0, !pointee.inbound.queue.isEmpty {
            count +=
                pointee.inbound.message.framing == .chunked
                ? readChunk(into: target + count, wanted - count) : readBody(into: target + count, wanted - count)
        }
        if count > 0 { return count }
        if pointee.inbound.message.phase == .ended { return 0 }
        return has(.closed) ? -Int(ECONNRESET) : -Int(EAGAIN)
    }

    private func readBody(into target: BytePointer, _ wanted: Int) -> Int {
        let count: Int = Swift.min(pointee.inbound.bodyBytes, readableBytes, wanted)
        pointee.inbound.queue.take(count, into: target, &pointee.context.pointee.blocks)
        pointee.inbound.bodyBytes -= count
        pointee.inbound.consumed &+= count
        if count > 0, pointee.inbound.message.phase == .body, !has(.closed) {
            pointee.connection?.replenish(self, by: count)
        }
        return count
    }

    /// Frames the body as it is read, so that many small DATA frames take no more memory than their payload.
    private func readChunk(into target: BytePointer, _ wanted: Int) -> Int {
        let longestFraming: Int = 12
        var count: Int = 0
        let size: Int = Swift.min(pointee.inbound.bodyBytes, wanted - longestFraming)
        if size > 0 {
            var line: HeadWriter = HeadWriter(base: target, capacity: longestFraming)
            InboundMessage.writeChunkSize(size, into: &line)
            count = line.count + readBody(into: target + line.count, size)
            (target[count], target[count + 1]) = (0x0D, 0x0A)
            count += 2
        }
        guard pointee.inbound.bodyBytes == 0 else { return count }
        let end: Int = Swift.min(pointee.inbound.queue.count, wanted - count)
        pointee.inbound.queue.take(end, into: target + count, &pointee.context.pointee.blocks)
        return count + end
    }
}
