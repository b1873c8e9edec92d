import ProxyControl

/// Staying within the memory that there is.
extension Loop {
    /// Resets clients that hold buffers until those of all others are within bounds again.
    ///
    /// It goes on where it ended the last time. So it meets whoever holds much for long, as one who trickles a head or does
    /// not read, and hardly ever a client who needs a buffer for a moment.
    mutating func shed() {
        for _ in 0..<slab.high {
            if blocks.used <= mostBytes / 8 * 7 { return }
            shedNext = shedNext + 1 < slab.high ? shedNext + 1 : 0
            let slot = slab.slot(at: shedNext)
            switch slot.pointee.kind {
            case .client where holdsMemory(slot) || slot.pointee.peer.map { holdsMemory($0) } == true:
                counters.add(.resetForMemory, listener: slot.pointee.listener)
                cut(slot, .noMemory)
            case .server where slot.pointee.phase == .idle && holdsMemory(slot): closeIdle(slot)
            case .free, .listener, .client, .server: break
            }
        }
    }

    private mutating func holdsMemory(_ slot: SlotPointer) -> Bool {
        slot.pointee.tls != nil || slot.pointee.input.base != nil || slot.pointee.output.base != nil
            || slot.pointee.request.base != nil
    }
}
