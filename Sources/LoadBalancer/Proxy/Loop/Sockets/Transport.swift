import CLinux
import CTLS
import HTTP1

/// Where a transfer stopped.
enum PumpResult {
    /// A socket is not ready; an event will follow.
    case blocked
    /// Everything was handed to the kernel.
    case done
    /// The source ended; what it sent was handed to the kernel.
    case ended
    case sourceFailed
    case sinkFailed
    /// The body violates the chunked coding.
    case malformed
    /// The source has used up its turn and must be put into the run queue.
    case yielded
}

/// Moves bytes between sockets, and owns the memory, pipes and TLS sessions that this takes.
///
/// It knows nothing of requests, pools or timeouts. The same code serves both directions and TCP mode.
struct Transport {
    /// Space for reads and other short-lived bytes; valid until the next read.
    let scratch: BytePointer = .allocate(capacity: ProxyLimits.scratchBytes)
    /// What a `Compressor` wrote last.
    let compressed: BytePointer = .allocate(capacity: Compressor.outputBytes)
    /// How many bodies are being compressed.
    var compressors: Int = 0
    private let poller: SlotPoller
    private var blocks: Blocks = Blocks()
    private var pipes: Pipes
    private let counters: TrafficCounters

    init(poller: SlotPoller, counters: TrafficCounters) {
        self.poller = poller
        self.counters = counters
        pipes = Pipes(counters: counters)
    }

    mutating func destroy() {
        pipes.destroy()
        blocks.destroy()
        scratch.deallocate()
        compressed.deallocate()
    }

    /// Where messages are read to.
    ///
    /// `ProxyLimits.headRoom` bytes in front of it are free for a rewritten head.
    @inline(__always)
    var readArea: BytePointer { scratch + ProxyLimits.headRoom }

    /// The memory of all buffers and TLS sessions.
    @inline(__always)
    var usedBytes: Int { blocks.used }

    /// Accounts for memory that was allocated or freed elsewhere.
    mutating func countMemory(_ change: Int) { blocks.countOther(change) }

    // MARK: Buffers

    /// A buffer with a copy of the bytes and space for at least `capacity`.
    @inline(__always)
    mutating func buffer(copying bytes: UnsafePointer<UInt8>, _ count: Int, capacity: Int = 0) -> Buffer {
        var buffer: Buffer = blocks.take(max(count, capacity))
        buffer.base?.update(from: bytes, count: count)
        buffer.end = Int32(count)
        return buffer
    }

    @inline(__always)
    mutating func release(_ buffer: inout Buffer) {
        if buffer.base != nil { blocks.release(&buffer) }
    }

    /// Replaces the slot's unused input with these bytes, which may lie within it.
    mutating func keepInput(
        _ slot: SlotPointer,
        _ bytes: BytePointer,
        _ count: Int,
        capacity: Int = ProxyLimits.headReadBytes
    ) {
        let fresh: Buffer = buffer(copying: bytes, count, capacity: capacity)
        release(&slot.pointee.input)
        slot.pointee.input = fresh
    }

    /// How many more bytes of a head may be read now; grows the input buffer to fit them.
    ///
    /// The limit may have been lowered since the head began. One more byte is read then, so that the head is parsed
    /// again and refused.
    @inline(__always)
    mutating func reserveForHead(_ slot: SlotPointer, limit: Int) -> Int {
        let most: Int = max(ProxyLimits.headReadBytes, limit)
        guard let base = slot.pointee.input.base else { return most }
        let held: Int = Int(slot.pointee.input.end)
        let wanted: Int = max(1, most - held)
        if held + wanted > slot.pointee.input.capacity { keepInput(slot, base, held, capacity: held + wanted) }
        return wanted
    }

    /// Drops what is on its way from `source` to a `sink` that takes no more.
    mutating func dropPending(from source: SlotPointer, to sink: SlotPointer) {
        release(&sink.pointee.output)
        pipes.reclaim(from: source)
    }

    @inline(__always)
    mutating func releasePipe(_ slot: SlotPointer) {
        if slot.pointee.pipe.read >= 0 { pipes.reclaim(from: slot) }
    }

    // MARK: Connections

    /// Starts a TLS session on a new connection; false when memory is short.
    mutating func startTLS(_ slot: SlotPointer, _ context: OpaquePointer, accepts: Bool) -> Bool {
        slot.pointee.wire = haven_wire(fd: slot.pointee.fd, state: HAVEN_WIRE_READABLE)
        guard let wire = slot.pointer(to: \.wire) else { return false }
        slot.pointee.layer = haven_tls_open(context, wire, accepts ? 1 : 0)
        guard slot.pointee.layer != nil else { return false }
        blocks.countSession(1)
        counters.noteTLSOpened()
        return true
    }

    /// Closes the socket and frees its buffers, pipe and TLS session.
    mutating func close(_ slot: SlotPointer, reset: Bool) {
        release(&slot.pointee.input)
        release(&slot.pointee.output)
        releasePipe(slot)
        if let session = slot.pointee.layer {
            if !reset, !slot.has(.shut) { slot.sendCloseNotify() }
            SSL_free(session)
            slot.pointee.layer = nil
            blocks.countSession(-1)
            counters.noteTLSClosed()
        }
        _ = reset ? haven_close_with_reset(slot.pointee.fd) : haven_close(slot.pointee.fd)
    }

    // MARK: Sending

    /// Writes bytes, and buffers those that the kernel does not take.
    ///
    /// The sink must have no pending output.
    mutating func send(_ sink: SlotPointer, _ bytes: BytePointer, _ count: Int, isCorked: Bool = false) -> PumpResult {
        var sent: Int = sink.transmit(bytes, count, isCorked: isCorked)
        if sent == count { return .done }
        if sent < 0 {
            guard sent == -Int(EAGAIN) || sent == -Int(EINTR) else { return .sinkFailed }
            sent = 0
        }
        sink.pointee.output = buffer(copying: bytes + sent, count - sent)
        poller.register(sink)
        return .blocked
    }

    /// Sends a head and the start of its body in one write.
    ///
    /// There must be space for the body behind `head`.
    mutating func send(
        _ sink: SlotPointer,
        head: BytePointer,
        _ headCount: Int,
        body: BytePointer,
        _ bodyCount: Int,
        isCorked: Bool = false
    ) -> PumpResult {
        let mustQueue: Bool = !sink.pointee.output.isEmpty
        // Copying the head in front of the body is cheaper than the reverse.
        if !mustQueue, body - scratch >= headCount, body - scratch <= ProxyLimits.headRoom + ProxyLimits.readBytes {
            (body - headCount).update(from: head, count: headCount)
            return send(sink, body - headCount, headCount + bodyCount, isCorked: isCorked)
        }
        (head + headCount).update(from: body, count: bodyCount)
        if mustQueue { return append(head, headCount + bodyCount, to: sink) }
        return send(sink, head, headCount + bodyCount, isCorked: isCorked)
    }

    /// Queues bytes behind pending output, such as an interim response; rare.
    mutating func append(_ bytes: BytePointer, _ count: Int, to sink: SlotPointer) -> PumpResult {
        guard let base = sink.pointee.output.base else { return send(sink, bytes, count) }
        let pending: Int = sink.pointee.output.count
        var joined: Buffer = buffer(copying: base + Int(sink.pointee.output.start), pending, capacity: pending + count)
        joined.base?.advanced(by: pending).update(from: bytes, count: count)
        joined.end += Int32(count)
        release(&sink.pointee.output)
        sink.pointee.output = joined
        return flush(sink)
    }

    /// Writes pending output.
    mutating func flush(_ sink: SlotPointer) -> PumpResult {
        while !sink.pointee.output.isEmpty {
            guard let base = sink.pointee.output.base else { break }
            let sent: Int = sink.transmit(base + Int(sink.pointee.output.start), sink.pointee.output.count)
            if sent < 0 {
                if sent == -Int(EINTR) { continue }
                guard sent == -Int(EAGAIN) else { return .sinkFailed }
                poller.register(sink)
                return .blocked
            }
            sink.pointee.output.start += Int32(sent)
        }
        release(&sink.pointee.output)
        return .done
    }

    // MARK: Relaying

    /// Relays a body from `source` to `sink` until it is complete or one of them has to wait.
    mutating func pump(_ body: inout Body, from source: SlotPointer, to sink: SlotPointer) -> PumpResult {
        for _ in 0..<ProxyLimits.readsPerTurn {
            var result: PumpResult = sink.pointee.output.base == nil ? .done : flush(sink)
            if result == .done, source.pointee.pipeCount > 0 { result = emptyPipe(source, sink) }
            guard result == .done else { return result }
            if body.isComplete { return .done }
            if source.has(.ended) { return .ended }
            guard source.has(.readable) else {
                poller.registerInput(source)
                return .blocked
            }
            result = Self.wantsSplice(body, source, sink) ? fillPipe(&body, source, sink) : copy(&body, source, sink)
            guard result == .done else { return result }
        }
        return .yielded
    }

    /// One read and one write.
    private mutating func copy(_ body: inout Body, _ source: SlotPointer, _ sink: SlotPointer) -> PumpResult {
        let target: BytePointer = readArea
        var wanted: Int = ProxyLimits.readBytes
        switch body.framing {
        case .length: wanted = Int(min(Int64(wanted), body.remaining))
        // What follows the last chunk is another request and must fit its buffer.
        case .chunked: wanted = ProxyLimits.headReadBytes
        // A full read shows that more follows, which is spliced.
        case .untilClose: if source.has(.bulk) { wanted = ProxyLimits.headReadBytes }
        case .none: break
        }
        var count: Int = source.receive(into: target, wanted)
        if count <= 0 { return interpretEmptyRead(source, count) }
        (source.pointee.sentLast, sink.pointee.sentLast) = (true, false)
        source.noteRead(count: count, wanted: wanted)
        if count < wanted, body.framing == .untilClose, source.has(.hup), source.pointee.layer == nil {
            // The FIN has to be read anyway. Read now, it can leave in one segment with the data before it.
            let more: Int = haven_recv(source.pointee.fd, target + count, wanted - count, 0)
            let hasFailed: Bool = more < 0 && more != -Int(EAGAIN) && more != -Int(EINTR)
            if more == 0 || (hasFailed && body.endsWithError) {
                source.set(.ended)
                body.skip(count)
                return send(sink, target, count, isCorked: true)
            }
            if hasFailed {
                // The kernel reports an error only once.
                body.skip(count)
                _ = send(sink, target, count)
                return .sourceFailed
            }
            count += max(0, more)
        }
        if body.needsRepair { return sendRepaired(&body, count, from: source, to: sink) }
        guard let used = body.consume(target, count) else { return .malformed }
        if used < count { keepInput(source, target + used, count - used) }
        if body.compressor != nil { return sendCompressed(&body, ByteView(start: target, count: used), to: sink) }
        body.relayed &+= Int64(used)
        return send(sink, target, used)
    }

    /// Sends chunks that were read into `readArea`.
    ///
    /// They fill a quarter of it at most, and are rewritten behind that.
    private mutating func sendRepaired(
        _ body: inout Body,
        _ count: Int,
        from source: SlotPointer,
        to sink: SlotPointer
    ) -> PumpResult {
        let repaired: BytePointer = readArea + count
        guard let (used, written) = body.repair(ByteView(start: readArea, count: count), into: repaired) else {
            return .malformed
        }
        if used < count { keepInput(source, readArea + used, count - used) }
        if body.compressor != nil { return sendCompressed(&body, ByteView(start: repaired, count: written), to: sink) }
        body.relayed &+= Int64(written)
        return written > 0 ? send(sink, repaired, written) : .done
    }

    private mutating func interpretEmptyRead(_ source: SlotPointer, _ result: Int) -> PumpResult {
        switch result {
        case 0:
            source.set(.ended)
            return .ended
        case -Int(EAGAIN):
            source.clear(.readable)
            poller.registerInput(source)
            return .blocked
        case -Int(EINTR): return .done
        default: return .sourceFailed
        }
    }

    // MARK: Splicing

    /// Whether the rest of the body is worth a pipe.
    ///
    /// TLS or HTTP/2 on either side rules splicing out.
    @inline(__always)
    static func wantsSplice(_ body: Body, _ source: SlotPointer, _ sink: SlotPointer) -> Bool {
        if source.pointee.layer != nil || sink.pointee.layer != nil { return false }
        return switch body.framing {
        case .length: body.remaining >= ProxyLimits.spliceBytes && body.compressor == nil
        case .untilClose: source.pointee.fullReads >= (source.has(.bulk) ? 1 : ProxyLimits.fullReadsBeforeSplice)
        case .none, .chunked: false
        }
    }

    /// Moves what has arrived of a long body into a pipe before its head is sent.
    ///
    /// - Returns: Whether the pipe holds anything. An end or a failure of the source is left for `pump` to find.
    mutating func spliceAhead(_ body: inout Body, from source: SlotPointer, to sink: SlotPointer) -> Bool {
        guard body.framing == .length, source.has(.readable), Self.wantsSplice(body, source, sink),
            pipes.lend(to: source)
        else { return false }
        _ = fillPipe(&body, source, sink)
        return source.pointee.pipeCount > 0
    }

    private mutating func fillPipe(_ body: inout Body, _ source: SlotPointer, _ sink: SlotPointer) -> PumpResult {
        guard pipes.lend(to: source) else {
            // Copying needs no descriptors.
            source.pointee.fullReads = 0
            return body.framing == .length ? copy(&body, source, sink) : .done
        }
        let limit: Int64 = body.framing == .length ? body.remaining : .max
        let wanted: Int = Int(min(limit, Int64(ProxyLimits.spliceBytesAtOnce)))
        let moved: Int = Self.splice(from: source.pointee.fd, to: source.pointee.pipe.write, wanted)
        if moved <= 0 {
            pipes.reclaim(from: source)
            return interpretEmptyRead(source, moved)
        }
        source.set(.bulk)
        if body.framing == .untilClose {
            // Without a length, splicing continues until several small pieces have come in a row.
            let allowed: UInt8 = ProxyLimits.smallSplicesBeforeCopy
            source.pointee.fullReads =
                moved >= ProxyLimits.readBytes ? allowed : min(source.pointee.fullReads, allowed) - 1
        }
        source.pointee.pipeCount += Int64(moved)
        body.skip(moved)
        return .done
    }

    /// Sends the contents of the source's pipe and returns the pipe: the connection may be idle for hours afterwards.
    private mutating func emptyPipe(_ source: SlotPointer, _ sink: SlotPointer) -> PumpResult {
        while source.pointee.pipeCount > 0 {
            let pending: Int = Int(source.pointee.pipeCount)
            let moved: Int = Self.splice(from: source.pointee.pipe.read, to: sink.pointee.fd, pending)
            if moved == -Int(EINTR) { continue }
            if moved == -Int(EAGAIN) {
                poller.register(sink)
                return .blocked
            }
            guard moved > 0 else { return .sinkFailed }
            source.pointee.pipeCount -= Int64(moved)
            sink.noteWrite()
            (source.pointee.sentLast, sink.pointee.sentLast) = (true, false)
        }
        pipes.reclaim(from: source)
        return .done
    }

    private static func splice(from source: Int32, to sink: Int32, _ count: Int) -> Int {
        haven_splice(source, sink, count, UInt32(SPLICE_F_MOVE | SPLICE_F_NONBLOCK))
    }
}
