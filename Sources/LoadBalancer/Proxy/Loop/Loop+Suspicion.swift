import Balancing

/// Keeping requests from a server whose node the cluster is about to give up.
extension Loop {
    /// Whether nothing is sent to a server now.
    @inline(__always)
    func isSuspect(_ number: Int32) -> Bool { server(number).pointee.suspicion.holds(at: now) }

    /// The next row of a listener that takes new clients and is not suspect; nil for none.
    mutating func unsuspected(_ entry: UnsafePointer<ListenerEntry>, after start: Int, avoiding avoided: Int) -> Int? {
        guard let table else { return nil }
        let (first, count) = (Int(entry.pointee.firstRow), Int(entry.pointee.rowCount))
        for step in 1..<count {
            let row = (start + step) % count
            if row != avoided, table.pointee.weights[first + row] > 0, !isSuspect(serverNumber(entry, row)) {
                return row
            }
        }
        return nil
    }

    /// Lets a client, with its request held, wait until its server's node is heard again or lost; that is no attempt.
    mutating func awaitVerdict(_ client: SlotPointer) {
        client.pointee.phase = .turnAround
        client.pointee.flags.insert(.awaitsVerdict)
        wheel.set(client, server(client.pointee.server).pointee.suspicion.end)
    }
}
