import Balancing

/// Keeping requests from a server whose node the cluster is about to give up.
extension Loop {
    /// Whether nothing is sent to a server now.
    @inline(__always)
    func isSuspect(_ number: Int32) -> Bool { server(number).pointee.suspicion.holds(at: now) }

    /// Lets a client, with its request held, wait until its server's node is heard again or lost; that is no attempt.
    mutating func awaitVerdict(_ client: SlotPointer) {
        client.pointee.phase = .turnAround
        client.pointee.flags.insert(.awaitsVerdict)
        wheel.set(client, server(client.pointee.server).pointee.suspicion.end)
    }
}
