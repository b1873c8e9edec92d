import Balancing
import Rules

/// Short-lived access to the stick table entries whose keys a stream's `stick` rules have computed.
struct RuleStickEntries {
    private let table: UnsafeMutablePointer<StickTable>
    private let stream: StreamPointer
    private let routes: Routes
    private let now: Int64

    /// Nil if the pool has no such rules.
    init?(_ stream: StreamPointer, _ routes: Routes, now: Int64) {
        let pool: PoolPointer = routes.pool(of: stream)
        guard pool.pointee.sticksByRules, let table = pool.pointee.stick else { return nil }
        (self.table, self.stream, self.routes, self.now) = (table, stream, routes, now)
    }

    private var requestKeys: StickKeys? { stream.pointee.ruleState?.takeUnretainedValue().stickKeys }

    /// Gives the stream the server of the first matching entry that is usable and not in row `avoided`.
    func follow(avoiding avoided: Int) -> Bool {
        guard let keys: StickKeys = requestKeys else { return false }
        stream.clear(.stuck)
        // After a retry, the entry must name the new server.
        if keys.stored != nil { stream.set(.unproven) }
        let pool: PoolPointer = routes.pool(of: stream)
        for key in keys.matched {
            let found: StickTable.Finding = table.pointee.find(StickKey(bits: key), now: now)
            guard let number: Int32 = routes.usableServer(found, in: pool, avoiding: avoided) else { continue }
            stream.pointee.server = number
            stream.set(.stuck)
            return true
        }
        return false
    }

    /// The stream's server has accepted a connection.
    func storeRequestKey() { if let key: UInt128 = requestKeys?.stored { store(key) } }

    func store(_ key: UInt128) {
        guard stream.pointee.server >= 0 else { return }
        table.pointee.store(StickKey(bits: key), routes.server(of: stream).pointee.name, by: routes.serial, now: now)
    }
}
