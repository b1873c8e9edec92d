import CZlib
import HTTP1
import HTTP2
import RuleLanguage

/// Turns one response body, as its server frames it, into chunks of compressed data.
final class Compressor {
    /// The memory that zlib takes for one response, by the formula in zconf.h.
    static let stateBytes: Int = 1 << (Int(windowBits) + 2) + 1 << (Int(memoryLevel) + 9)
    /// The space for the output of one call: no input is longer than a head, and data grows by far less than half.
    static let outputBytes: Int = HeadLimits.longestHead * 3 / 2

    /// The fastest level, which is HAProxy's default.
    private static let level: Int32 = 1
    private static let windowBits: Int32 = 15
    private static let memoryLevel: Int32 = 8
    /// Space in front of the data for the line with its size.
    private static let sizeLineBytes: Int = 10

    /// zlib's state points back to this, so it must not move.
    private let stream: UnsafeMutablePointer<z_stream>
    /// Follows the server's chunks; nil for a body with a length.
    private var chunks: ChunkScanner?
    private var isFinished: Bool = false

    /// Nil when memory is short.
    init?(_ algorithm: CompressionAlgorithm, isChunked: Bool) {
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
        chunks = isChunked ? ChunkScanner() : nil
        // zlib selects the wrapper by the sign and range of the window's size.
        let window: Int32 =
            switch algorithm {
            case .gzip: Self.windowBits + 16
            case .deflate: Self.windowBits
            case .rawDeflate: -Self.windowBits
            }
        guard haven_deflate_init(stream, Self.level, window, Self.memoryLevel) == Z_OK else { return nil }
    }

    deinit {
        deflateEnd(stream)
        stream.deallocate()
    }

    /// Compresses the next well-formed bytes of the body, and flushes them so that a slow response is not delayed.
    ///
    /// - Returns: The range of `output`, which has `outputBytes`, that holds the bytes for the client.
    func encode(_ bytes: ByteView, isLast: Bool, into output: BytePointer) -> Range<Int> {
        stream.pointee.next_out = output + Self.sizeLineBytes
        stream.pointee.avail_out = UInt32(Self.outputBytes - Self.sizeLineBytes)
        var trailers: ByteView = ByteView(start: nil, count: 0)
        var (offset, hasData): (Int, Bool) = (0, false)
        while offset < bytes.count {
            let (part, end): (ChunkScanner.Part, Int) =
                chunks?.nextPart(bytes.span, from: offset) ?? (.data, bytes.count)
            if part == .trailers { trailers = ByteView(rebasing: bytes[offset..<end]) }
            if part == .data {
                compress(ByteView(rebasing: bytes[offset..<end]), flush: Z_NO_FLUSH)
                hasData = true
            }
            offset = end
        }
        let finishes: Bool = !isFinished && (isLast || !trailers.isEmpty)
        if finishes || hasData { compress(ByteView(start: nil, count: 0), flush: finishes ? Z_FINISH : Z_SYNC_FLUSH) }
        let dataEnd: Int = Self.outputBytes - Int(stream.pointee.avail_out)
        var tail: HeadWriter = HeadWriter(base: output + dataEnd, capacity: Self.outputBytes - dataEnd)
        var start: Int = Self.sizeLineBytes
        if dataEnd > start {
            var line: HeadWriter = HeadWriter(base: output, capacity: start)
            InboundMessage.writeChunkSize(dataEnd - start, into: &line)
            start -= line.count
            (output + start).update(from: output, count: line.count)
            tail.append("\r\n")
        }
        if finishes { tail.append(chunks == nil ? "0\r\n\r\n" : "0\r\n") }
        isFinished = isFinished || finishes
        tail.append(trailers.span)
        return start..<(dataEnd + tail.count)
    }

    private func compress(_ bytes: ByteView, flush: Int32) {
        stream.pointee.next_in = BytePointer(mutating: bytes.baseAddress)
        stream.pointee.avail_in = UInt32(bytes.count)
        deflate(stream, flush)
    }
}
