import Balancing
import Synchronization
import Testing

@testable import Proxy

/// The table that all loops share, without loops.
@Suite
struct StickTableTests {
    /// A table that is freed at the end of its test.
    private final class Shared: Sendable {
        let table: StickTable

        init(size: Int = 100, expire: Int64? = nil) throws {
            guard let table = StickTable(size: size, expire: expire, seed: 77) else { throw Missing() }
            self.table = table
        }

        deinit { table.destroy() }

        private struct Missing: Error {}
    }

    /// What a loop does: follows what is there, unless it takes that for down, and else offers a server of its own.
    private static func go(
        _ table: borrowing StickTable,
        _ key: StickKey,
        _ own: UInt64,
        by serial: UInt64,
        down: UInt64 = 0
    ) -> UInt64 {
        var found = table.find(key, now: 1)
        while true {
            if found.server != StickServer.none, found.server != down || found.decided > serial { return found.server }
            found = table.settle(key, replacing: found, with: own, by: serial, now: 1)
        }
    }

    @Test
    func `Threads that see a new client at once send it to one server`() throws {
        let shared = try Shared(size: 4096)
        let picks = Mutex<[UInt64: Set<UInt64>]>([:])
        let threads = (1...4).map { thread in
            TestThread {
                var own: [UInt64: UInt64] = [:]
                for key in 1...4000 as ClosedRange<UInt64> {
                    own[key] = Self.go(shared.table, StickKey(high: 0, low: key), UInt64(thread), by: 1)
                }
                picks.withLock { picks in for (key, server) in own { picks[key, default: []].insert(server) } }
            }
        }
        for thread in threads { thread.join() }
        #expect(picks.withLock { $0.count == 4000 && $0.values.allSatisfy { $0.count == 1 } })
    }

    /// The one server is marked down again and again; each thread hears of it at its own time.
    @Test
    func `However threads hear of a server's end, everybody goes from one to the next once`() throws {
        let shared = try Shared()
        let published = Atomic<UInt64>(1)
        let rounds: UInt64 = 2000
        // What was picked under each serial by threads that knew it.
        let seen = Mutex<[UInt64: Set<UInt64>]>([:])
        let threads = (1...4).map { thread in
            TestThread {
                var own: [UInt64: Set<UInt64>] = [:]
                while true {
                    let serial = published.load(ordering: .acquiring)
                    // Under serial n server n - 1 is down; n is the only one that a thread of that serial offers.
                    let server = Self.go(shared.table, .everybody, serial, by: serial, down: serial - 1)
                    own[serial, default: []].insert(server)
                    if thread == 1 { published.store(serial + 1, ordering: .releasing) }
                    if serial >= rounds { break }
                }
                seen.withLock { seen in for (serial, servers) in own { seen[serial, default: []].formUnion(servers) } }
            }
        }
        for thread in threads { thread.join() }
        // A slower thread may follow a newer choice, but nobody ever goes back to a server that was given up.
        for (serial, servers) in seen.withLock({ $0 }) {
            #expect(servers.allSatisfy { $0 >= serial }, "under \(serial): \(servers)")
        }
        #expect(shared.table.find(.everybody, now: 1).server >= rounds)
    }

    @Test
    func `An offer counts only in the place of what was seen`() throws {
        let table = try Shared()
        let nothing = table.table.find(.everybody, now: 1)
        let first = table.table.settle(.everybody, replacing: nothing, with: 5, by: 1, now: 1)
        #expect(first.server == 5 && !first.isProven)
        #expect(table.table.settle(.everybody, replacing: nothing, with: 6, by: 1, now: 1) == first)
        // The same server chosen anew is another choice.
        let again = table.table.settle(.everybody, replacing: first, with: 5, by: 1, now: 1)
        #expect(table.table.settle(.everybody, replacing: first, with: 6, by: 1, now: 1) == again)
        #expect(table.table.settle(.everybody, replacing: again, with: 6, by: 0, now: 1) == again, "an older view")
        #expect(table.table.settle(.everybody, replacing: again, with: 6, by: 1, now: 1).server == 6)
    }

    @Test
    func `The least recently used gives way, and time ends entries`() throws {
        let shared = try Shared(size: 3, expire: 10_000)
        for key in 1...3 as ClosedRange<UInt64> { _ = Self.go(shared.table, StickKey(high: 0, low: key), key, by: 1) }
        _ = shared.table.find(StickKey(high: 0, low: 1), now: 2)
        _ = Self.go(shared.table, StickKey(high: 0, low: 4), 4, by: 1)
        let left = (1...4).map { shared.table.find(StickKey(high: 0, low: $0), now: 3).server }
        #expect(left == [1, 0, 3, 4])
        #expect(!shared.table.find(StickKey(high: 0, low: 1), now: 10_002).isOver)
        #expect(shared.table.find(StickKey(high: 0, low: 1), now: 20_002).isOver)
        #expect(shared.table.find(StickKey(high: 0, low: 1), now: 20_003).isOver, "to look does not renew it")
    }

    @Test
    func `An entry that is over gives way to any word of others`() throws {
        let shared = try Shared(size: 3, expire: 10_000)
        for (server, count, now) in [(5, 500, 0), (6, 1, 10_000)] as [(UInt64, UInt64, Int64)] {
            let version = StickVersion(epoch: 7, count: count)
            shared.table.merge([StickRecord(key: StickKey(v4: 1), server: server, version: version, age: 0)], now: now)
        }
        #expect(shared.table.find(StickKey(v4: 1), now: 10_001).server == 6)
    }

    @Test
    func `Others hear of an entry once its server was reached, and again when it is used much later`() throws {
        let shared = try Shared(expire: 40_000)
        let key = StickKey(v4: 7)
        let found = shared.table.settle(key, replacing: StickTable.Finding(), with: 5, by: 1, now: 1000)
        #expect(shared.table.takeChanges(9, now: 1000).isEmpty)
        shared.table.prove(key, found.server, by: 1, now: 1000)
        let record = StickRecord(key: key, server: 5, version: StickVersion(epoch: 0, count: 1), age: 500)
        #expect(shared.table.takeChanges(9, now: 1500) == [record])
        _ = shared.table.find(key, now: 5000)
        #expect(shared.table.takeChanges(9, now: 5000).isEmpty)
        _ = shared.table.find(key, now: 15_000)
        #expect(shared.table.takeChanges(9, now: 15_000).map(\.age) == [0])
        shared.table.tellAll()
        #expect(shared.table.takeChanges(9, now: 15_000).count == 1)
        // One that was never reached is taken back, one that was is not.
        shared.table.withdraw(key, 5)
        #expect(shared.table.find(key, now: 15_000).server == 5)
        _ = shared.table.settle(StickKey(v4: 8), replacing: StickTable.Finding(), with: 5, by: 1, now: 15_000)
        shared.table.withdraw(StickKey(v4: 8), 5)
        #expect(shared.table.find(StickKey(v4: 8), now: 15_000).server == StickServer.none)
    }

    @Test
    func `Where clients go here is not undone by a late word of who had the address before`() throws {
        let shared = try Shared()
        func word(_ server: UInt64, _ epoch: UInt64, _ count: UInt64) -> [StickRecord] {
            let version = StickVersion(epoch: epoch, count: count)
            return [StickRecord(key: .everybody, server: server, version: version, age: 0)]
        }
        shared.table.merge(word(5, 3, 10), now: 1)
        #expect(Self.go(shared.table, .everybody, 9, by: 1) == 5)
        // The address came, and clients with it, a moment before its epoch was told.
        shared.table.hold(under: 4)
        shared.table.merge(word(6, 3, 11), now: 1)
        #expect(Self.go(shared.table, .everybody, 9, by: 1) == 5)
        // Somebody else has it now.
        shared.table.hold(under: 0)
        shared.table.merge(word(6, 5, 1), now: 1)
        #expect(Self.go(shared.table, .everybody, 9, by: 1) == 6)
        #expect(shared.table.takeChanges(9, now: 1).map(\.server) == [6])
    }
}
