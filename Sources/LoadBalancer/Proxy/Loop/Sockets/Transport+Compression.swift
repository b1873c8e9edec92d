import RuleLanguage

/// Sending a body through its `Compressor`.
extension Transport {
    var canCompress: Bool { compressors < ProxyLimits.compressedResponses }

    /// False when memory is short.
    mutating func startCompressing(_ body: inout Body, _ algorithm: CompressionAlgorithm, isChunked: Bool) -> Bool {
        guard let compressor: Compressor = Compressor(algorithm, isChunked: isChunked) else { return false }
        body.compressor = .passRetained(compressor)
        compressors += 1
        countMemory(Compressor.stateBytes)
        return true
    }

    mutating func stopCompressing(_ body: inout Body) {
        body.compressor.take()?.release()
        compressors -= 1
        countMemory(-Compressor.stateBytes)
    }

    /// Sends a head, and the bytes of the body that were read with it.
    @inline(never)
    mutating func sendCompressed(
        _ body: inout Body,
        head: BytePointer,
        _ headCount: Int,
        of message: Message,
        to sink: SlotPointer
    ) -> PumpResult {
        guard append(head, headCount, to: sink) != .sinkFailed else { return .sinkFailed }
        body.relayed = 0
        return sendCompressed(&body, ByteView(start: message.body, count: message.bodyCount), to: sink)
    }

    /// Sends bytes that `body` has consumed.
    @inline(never)
    mutating func sendCompressed(_ body: inout Body, _ bytes: ByteView, to sink: SlotPointer) -> PumpResult {
        guard let compressor: Compressor = body.compressor?.takeUnretainedValue() else { return .sinkFailed }
        let range: Range<Int> = compressor.encode(bytes, isLast: body.isComplete, into: compressed)
        body.relayed &+= Int64(range.count)
        return range.isEmpty ? .done : append(compressed + range.lowerBound, range.count, to: sink)
    }
}
