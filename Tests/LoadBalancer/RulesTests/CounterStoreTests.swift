import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

@testable import Rules

@Suite
struct CounterStoreTests {
    private func store(size: Int = 100, expire: Milliseconds? = nil, keeps: Bool = false) -> CounterStore {
        let columns: [CounterTableSettings.Column] = [
            .init(.requests), .init(.requestRate, period: 10_000), .init(.currentConnections),
        ]
        var settings = CounterTableSettings(size: size, columns: columns)
        (settings.type, settings.expire, settings.keepsEntries) = (.string, expire, keeps ? true : nil)
        return CounterStore(settings, seed: 0x9E37_79B9_7F4A_7C15)
    }

    @Test(arguments: [(0, 20), (9999, 20), (10_000, 20), (15_000, 10), (19_000, 2), (20_000, 0)] as [(Int64, Int64)])
    func `A rate fades over the period after its own`(later: Int64, rate: Int64) {
        var table = store()
        table.request("a", times: 20, now: 500_000)
        #expect(table.read(.requestRate, "a", now: 500_000 + later) == rate)
        #expect(table.read(.requests, "a", now: 500_000 + later) == 20)
    }

    @Test
    func `A full table evicts the client that was seen last the longest ago`() {
        var table = store(size: 2)
        for key in ["a", "b", "a", "c"] { table.request(key) }
        #expect(["a", "b", "c"].map { table.read(.requests, $0) } == [2, 0, 1])
        #expect(table.count == 2)
    }

    @Test
    func `A table that is full of tracked or kept entries leaves new clients uncounted`() throws {
        var (tracked, kept) = (store(size: 1), store(size: 1, expire: 1000, keeps: true))
        let entry = tracked.track("a", now: 0)
        #expect(tracked.track("b", now: 0) == nil && tracked.read(.currentConnections, "a") == 1)
        tracked.release(try #require(entry), now: 0)
        #expect(tracked.track("b", now: 0) != nil)
        kept.request("a")
        #expect(kept.track("b", now: 999) == nil && kept.track("b", now: 1000) != nil)
    }

    @Test
    func `An entry expires only after its last tracker, and its space is reused`() throws {
        var table = store(size: 100_000, expire: 1000)
        let held = table.track("held", now: 0)
        for second in 0..<500 as Range<Int64> { table.request("client \(second)", now: second * 1000) }
        #expect(table.span == 2 && table.read(.currentConnections, "held", now: 500_000) == 1)
        table.release(try #require(held), now: 500_000)
        #expect(table.removeExpired(upTo: 9, now: 501_000) && table.count == 0)
    }

    @Test
    func `Random use agrees with a plain list`() {
        var (table, generator) = (store(size: 300), SeededGenerator(seed: 42))
        var model: [(key: String, count: Int64)] = []
        for _ in 0..<3000 {
            let key = "key-\(Int.random(in: 0..<500, using: &generator))"
            let before = model.firstIndex { $0.key == key }.map { model.remove(at: $0).count } ?? 0
            model = model.suffix(299) + [(key, before + 1)]
            table.request(key)
            #expect(table.read(.requests, key) == before + 1)
        }
        #expect(table.count == 300)
    }

    @Test
    func `Entries are listed in pages, and cleared by key or by filter`() {
        var table = store(size: 5000, expire: 30_000)
        for number in 0..<1500 { table.request("k\(number)") }
        table.request("a b\n", times: 3)
        var query = TableQuery(table: "t")
        let first = table.page(query, now: 1000)
        #expect(first.lines.count == 1024 && first.next == 1024)
        (query.position, query.filters) = (
            1024, [TableQuery.Filter(counter: "http_req_cnt", comparison: .gt, value: 1)]
        )
        let line = #"0x5dd: key=a\ b\x0A use=0 exp=29000 conn_cur=0 http_req_cnt=3 http_req_rate(10000)=3"#
        #expect(table.page(query, now: 1000).lines == [line])
        query.clears = true
        #expect(table.page(query, now: 1000).lines == [] && table.count == 1500)
        _ = table.track("k7", now: 0)
        (query.filters, query.key) = ([], "k7")
        _ = table.page(query, now: 1000)
        #expect(table.read(.requests, "k7") == 0 && table.read(.currentConnections, "k7") == 1)
        query.filters = [TableQuery.Filter(counter: "gpc0", comparison: .eq, value: 1)]
        #expect(table.page(query, now: 1000).problem == "Data type not stored in this table")
    }
}

extension CounterStore {
    fileprivate mutating func track(_ key: String, now: Int64) -> Entry? {
        let bytes = Array(key.utf8)
        return track(bytes.span, now: now)
    }

    fileprivate mutating func request(_ key: String, times: Int64 = 1, now: Int64 = 0) {
        guard let entry = track(key, now: now) else { return }
        add(times, to: .requests, of: entry, now: now)
        release(entry, now: now)
    }

    fileprivate mutating func read(_ counter: Counter, _ key: String, now: Int64 = 0) -> Int64? {
        let bytes = Array(key.utf8)
        return perform(.read(counter), key: bytes.span, now: now)
    }
}
