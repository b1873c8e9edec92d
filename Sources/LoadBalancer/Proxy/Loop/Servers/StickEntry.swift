import Balancing

/// Short-lived access to a stream's entry in the stick table of its pool.
struct StickEntry {
    private let table: UnsafeMutablePointer<StickTable>
    private let stream: StreamPointer
    private let routes: Routes
    private let now: Int64

    /// Nil if the pool has no stick table, or if rules compute its keys.
    @inline(__always)
    init?(_ stream: StreamPointer, _ routes: Routes, now: Int64) {
        let pool: PoolPointer = routes.pool(of: stream)
        guard let table = pool.pointee.stick, !pool.pointee.sticksByRules else { return nil }
        self.table = table
        self.stream = stream
        self.routes = routes
        self.now = now
    }

    /// Whether all clients share one entry, and so one server.
    private var isShared: Bool { routes.pool(of: stream).pointee.sticksTogether }
    private var key: StickKey { isShared ? .everybody : stream.client.pointee.clientAddress.stickKey }
    private var serverName: UInt64 { routes.server(of: stream).pointee.name }

    func find() -> StickTable.Finding { table.pointee.find(key, now: now) }

    /// The number of the server that the entry names; nil if another one must be picked.
    func usableServer(_ found: StickTable.Finding, avoiding avoided: Int) -> Int32? {
        // One client's failed attempt never moves all clients.
        routes.usableServer(found, in: routes.pool(of: stream), avoiding: isShared ? -1 : avoided)
    }

    /// Stores the stream's server; false if another loop changed the entry first.
    ///
    /// `found` becomes the current entry.
    func store(replacing found: inout StickTable.Finding) -> Bool {
        found = table.pointee.settle(key, replacing: found, with: serverName, by: routes.serial, now: now)
        guard found.server == serverName else { return false }
        stream.set(.unproven)
        return true
    }

    /// Stores the server that a cookie chose, so that the client also gets there without the cookie.
    func adoptServer() {
        var found: StickTable.Finding = find()
        guard found.server != serverName else { return }
        _ = store(replacing: &found)
        stream.set(.unproven)
    }

    /// The stream's server has accepted a connection.
    func prove() { table.pointee.prove(key, serverName, by: routes.serial, now: now) }

    /// The stream's server was unreachable.
    ///
    /// A shared entry stays: health checks decide whether that server is down.
    func withdraw() {
        if !isShared { table.pointee.withdraw(key, serverName) }
    }

    /// Whether the server that all clients share is no longer the stream's.
    var hasSharedServerMoved: Bool {
        guard isShared else { return false }
        let current: UInt64 = find().server
        return current != StickServer.none && current != serverName
    }
}

extension Routes {
    /// The number of the server that a stick table entry names, unless it is unusable or in row `avoided`.
    func usableServer(_ found: StickTable.Finding, in pool: PoolPointer, avoiding avoided: Int) -> Int32? {
        guard found.server != StickServer.none, !found.isOver else { return nil }
        for row in 0..<Int(pool.pointee.rowCount) {
            let number: Int32 = serverNumber(pool, row: row)
            guard server(number).pointee.name == found.server else { continue }
            // If another loop chose by a newer table, this loop's view of the server is out of date.
            let isUsable: Bool = found.decided > serial || server(number).pointee.isUsable
            return isUsable && row != avoided ? number : nil
        }
        return nil
    }
}
