import LinuxIO

/// The last time of a process whose listening sockets another one has got.
extension Loop {
    /// Takes no new clients, and ends those who came by an address that another node has got.
    mutating func leaveSockets() {
        guard let table else { return }
        // Clients of virtual IPs are there still, and the lease holds for them as before.
        hasVirtualBinds = lease != nil
        for index in 0..<slab.high {
            let slot = slab.slot(at: index)
            switch slot.pointee.kind {
            // Who is in the queue of the socket waits for the process that decides for all from now on.
            case .listener: stopListening(slot, servesQueue: !sticksTogether(slot))
            // That one is not told of a server that nobody has reached yet, and may pick another.
            case .client where slot.pointee.flags.contains(.unproven) && sticksTogether(slot): abort(slot)
            case .free, .client, .server: break
            }
        }
        for bind in table.pointee.binds { cutClients(of: bind.listener, at: bind.address) }
    }

    /// Whether all clients of a slot's listener go to one server.
    private mutating func sticksTogether(_ slot: SlotPointer) -> Bool {
        listener(slot.pointee.listener).pointee.sticksTogether
    }

    /// Whether a client has had its answer and has not begun to ask again.
    @inline(__always)
    mutating func isBetweenRequests(_ client: SlotPointer) -> Bool {
        client.pointee.phase == .head && !client.pointee.flags.contains(.headStarted)
            && client.pointee.flags.contains(.reused) && client.pointee.input.isEmpty
    }

    /// Whether the end of the process is to be told as a fault: what is cut must not look complete.
    mutating func endsWithReset(_ slot: SlotPointer) -> Bool {
        guard table?.pointee.isLeaving == true else { return false }
        return slot.pointee.kind != .client || !isBetweenRequests(slot)
    }
}
