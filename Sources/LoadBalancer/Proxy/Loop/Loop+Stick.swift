import Balancing
import CLinux

/// Sending clients where they, or all others, went before.
extension Loop {
    /// Picks a server where no cookie decides: the one that the listener's stick table remembers, else by its method.
    ///
    /// - Parameters:
    ///   - client: For whom.
    ///   - row: A server that just failed, among the listener's; -1 for none.
    ///   - reason: Why a new server is picked, where one is.
    /// - Returns: False when none takes new clients.
    mutating func balance(_ client: SlotPointer, avoiding row: Int, reason: PickReason) -> Bool {
        let entry = listener(client.pointee.listener)
        guard let stick = entry.pointee.stick, let serial = table?.pointee.serial else {
            return balanceAnew(client, avoiding: row, reason: reason)
        }
        client.pointee.flags.remove([.stuck, .unproven])
        let key = stickKey(client, entry)
        var found = stick.pointee.find(key, now: now)
        // The process that took over decides for all by now: this one follows what both know of, or serves nobody.
        let mayDecide = !entry.pointee.sticksTogether || table?.pointee.isLeaving == false
        guard mayDecide || found.isProven else { return false }
        for _ in 0..<ProxyLimits.stickTries {
            if let server = follow(found, entry, avoiding: row) {
                client.pointee.server = server
                client.pointee.flags.insert(found.isProven ? .stuck : [.stuck, .unproven])
                notePick(client, .stick)
                return true
            }
            // Without a server there is nobody to remember, and nobody that others could follow.
            guard mayDecide, balanceAnew(client, avoiding: row, reason: reason), client.pointee.server >= 0 else {
                return false
            }
            let own = server(client.pointee.server).pointee.name
            found = stick.pointee.settle(key, replacing: found, with: own, by: serial, now: now)
            if found.server == own {
                client.pointee.flags.insert(.unproven)
                return true
            }
        }
        // Reached only where servers come and go faster than a few lines are run: better nobody than a second one.
        return false
    }

    private mutating func stickKey(_ client: SlotPointer, _ entry: UnsafePointer<ListenerEntry>) -> StickKey {
        entry.pointee.sticksTogether ? .everybody : client.pointee.clientAddress.stickKey
    }

    /// The number of the server that an entry names; nil where another one is to be picked.
    private mutating func follow(
        _ found: StickTable.Finding,
        _ entry: UnsafePointer<ListenerEntry>,
        avoiding avoided: Int
    ) -> Int32? {
        guard found.server != StickServer.none, !found.isOver, let table else { return nil }
        let count = Int(entry.pointee.rowCount)
        var row = 0
        while row < count, server(serverNumber(entry, row)).pointee.name != found.server { row += 1 }
        guard row < count else { return nil }
        let number = serverNumber(entry, row)
        // Another loop has a newer table and chose by that; what this one thinks of the server is out of date.
        let isNewer = found.decided > table.pointee.serial
        guard isNewer || server(number).pointee.isUsable else { return nil }
        // One client's bad luck moves itself alone, and never all.
        return row == avoided && !entry.pointee.sticksTogether ? nil : number
    }

    /// A cookie led the client to its server; without it, it shall come there as well.
    mutating func rememberCookie(_ client: SlotPointer) {
        let entry = listener(client.pointee.listener)
        guard let stick = entry.pointee.stick, let serial = table?.pointee.serial else { return }
        client.pointee.flags.remove([.stuck, .unproven])
        let key = stickKey(client, entry)
        let own = server(client.pointee.server).pointee.name
        let found = stick.pointee.find(key, now: now)
        guard found.server != own else { return }
        _ = stick.pointee.settle(key, replacing: found, with: own, by: serial, now: now)
        client.pointee.flags.insert(.unproven)
    }

    /// The client's server has taken a connection.
    @inline(__always)
    mutating func noteStanding(_ client: SlotPointer) {
        if client.pointee.flags.contains(.unproven) { prove(client) }
    }

    private mutating func prove(_ client: SlotPointer) {
        client.pointee.flags.remove(.unproven)
        let entry = listener(client.pointee.listener)
        guard let stick = entry.pointee.stick, let serial = table?.pointee.serial else { return }
        let own = server(client.pointee.server).pointee.name
        stick.pointee.prove(stickKey(client, entry), own, by: serial, now: now)
    }

    /// The client's server could not be reached at all.
    mutating func noteUnreachable(_ client: SlotPointer) {
        let entry = listener(client.pointee.listener)
        // Where all go to one, others may be about to reach it; whether it is down is for its checks to say.
        guard client.pointee.flags.contains(.unproven), !entry.pointee.sticksTogether, let stick = entry.pointee.stick
        else { return }
        client.pointee.flags.remove(.unproven)
        stick.pointee.withdraw(stickKey(client, entry), server(client.pointee.server).pointee.name)
    }

    /// Whether all clients go to one server, and that has become another one than this client's while it waited.
    mutating func isLeftBehind(_ client: SlotPointer, _ entry: UnsafePointer<ListenerEntry>) -> Bool {
        guard entry.pointee.sticksTogether, let stick = entry.pointee.stick else { return false }
        let one = stick.pointee.find(.everybody, now: now).server
        return one != StickServer.none && one != server(client.pointee.server).pointee.name
    }

    /// Whether the client must not be sent elsewhere: all go to its server, and that one counts as up.
    mutating func isHeld(_ client: SlotPointer, _ entry: UnsafePointer<ListenerEntry>) -> Bool {
        entry.pointee.sticksTogether && server(client.pointee.server).pointee.isUsable
    }
}

extension ClientAddress {
    /// As stick tables know it.
    var stickKey: StickKey {
        let high = UInt64(bigEndian: bytes.0)
        return isV6 ? StickKey(high: high, low: UInt64(bigEndian: bytes.1)) : StickKey(v4: UInt32(high >> 32))
    }
}
