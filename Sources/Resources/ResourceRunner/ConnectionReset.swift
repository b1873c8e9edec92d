internal import LinuxIO
internal import Netlink
internal import Primitives

/// Resets the TCP connections of a virtual IP that stops, whichever program accepted them.
struct ConnectionReset {
    private var hasWarned: Bool = false

    /// Resets the connections of an address, and the ends of local clients.
    ///
    /// - Returns: The connections that it found. A RST can be lost, so the next holder tickles them as well.
    mutating func connections(of address: IPAddress, warn: (String) -> Void) -> [TrackedConnection] {
        var found: [TrackedConnection] = []
        do throws(SystemError) {
            var sockets: TCPSockets = try TCPSockets()
            let entries: [TCPSockets.Entry] = try sockets.list(local: [address], remote: [address])
            let servers: [TCPSockets.Entry] = entries.filter { $0.local.address == address }
            found = servers.map { TrackedConnection(server: $0.local, client: $0.remote) }
            // A client whose server end is not on this node is connected to another holder.
            let local: Set<TrackedConnection> = Set(found)
            let clients: [TCPSockets.Entry] = entries.filter {
                $0.local.address != address && local.contains(TrackedConnection(server: $0.remote, client: $0.local))
            }
            for entry in servers + clients { try sockets.reset(entry) }
        } catch {
            if !hasWarned {
                warn(
                    "connections are not reset when a virtual IP stops (\(error)): this needs CONFIG_INET_DIAG_DESTROY"
                )
            }
            hasWarned = true
        }
        return found
    }
}
