import Balancing
import CLinux
import Synchronization

/// What clients' traffic shows of servers: consecutive errors, for `observe`, and how they accept connections.
struct PassiveHealth {
    private typealias ErrorCount = UnsafeMutablePointer<Atomic<UInt32>>

    private let counters: Counters
    /// Smoothed by `ConnectPatience`, by server number.
    private let connectTimes: UnsafeMutablePointer<UInt32> = .allocate(capacity: ProxyLimits.serverIDs)
    /// When each server last accepted a connection; 0 if it never has, or an attempt has failed since.
    private let acceptedAt: UnsafeMutablePointer<Int64>

    init(counters: Counters) {
        self.counters = counters
        connectTimes.initialize(repeating: 0, count: ProxyLimits.serverIDs)
        // Unused pages then take no memory.
        acceptedAt = calloc(ProxyLimits.serverIDs, MemoryLayout<Int64>.stride).assumingMemoryBound(to: Int64.self)
    }

    func destroy() {
        connectTimes.deallocate()
        free(acceptedAt)
    }

    /// The row of the eligible server that was the last to accept a connection.
    func lastAcceptingRow(of pool: PoolPointer, avoiding avoided: Int, _ routes: Routes) -> Int? {
        var best: (row: Int?, at: Int64) = (nil, 0)
        for (row, weight) in routes.weights(pool).enumerated() where weight > 0 && row != avoided {
            let time: Int64 = acceptedAt[Int(routes.serverNumber(pool, row: row))]
            if time > best.at { best = (row, time) }
        }
        return best.row
    }

    func usualConnectTime(_ server: Int32) -> UInt32 { connectTimes[Int(server)] }

    @inline(__always)
    func noteConnected(_ server: Int32, begun: Int64, now: Int64, _ routes: Routes) {
        acceptedAt[Int(server)] = now
        connectTimes[Int(server)] = ConnectPatience.smoothed(connectTimes[Int(server)], sample: now - begun)
        let entry: ServerPointer = routes.server(server)
        if let errors = entry.pointee.errors, !entry.pointee.observesAnswers { Self.reset(errors) }
    }

    func noteConnectFailure(_ server: Int32, _ routes: Routes) {
        acceptedAt[Int(server)] = 0
        counters.add(.connectFailures, server: server)
        Self.countError(routes.server(server), routes)
    }

    @inline(__always)
    func noteResponse(_ server: Int32, status: Int, _ routes: Routes) {
        let entry: ServerPointer = routes.server(server)
        guard let errors = entry.pointee.errors, entry.pointee.observesAnswers else { return }
        // As in HAProxy, 501 and 505 are the request's fault.
        if status >= 500, status != 501, status != 505 { Self.countError(entry, routes) } else { Self.reset(errors) }
    }

    /// A response was invalid, incomplete or late.
    func noteBadResponse(_ server: Int32, _ routes: Routes) {
        counters.add(.badResponses, server: server)
        if routes.server(server).pointee.observesAnswers { Self.countError(routes.server(server), routes) }
    }

    /// The count is almost always zero, and then the shared cache line is not written.
    @inline(__always)
    private static func reset(_ errors: ErrorCount) {
        let count: UInt32 = errors.pointee.load(ordering: .relaxed)
        guard count != 0, count < ErrorCounts.mark else { return }
        // If another loop has changed the count, its error is more recent than this success.
        _ = errors.pointee.compareExchange(expected: count, desired: 0, ordering: .relaxed)
    }

    /// Wakes the control thread when an observed server reaches its error limit.
    private static func countError(_ entry: ServerPointer, _ routes: Routes) {
        guard let errors = entry.pointee.errors, errors.pointee.load(ordering: .relaxed) < ErrorCounts.mark,
            errors.pointee.add(1, ordering: .relaxed).newValue >= entry.pointee.errorLimit
        else { return }
        errors.pointee.store(ErrorCounts.mark, ordering: .relaxed)
        var one: UInt64 = 1
        _ = haven_write(routes.alarm, &one, 8)
    }
}
