import Bytes
import Primitives
import Testing

@testable import Balancing

/// What nodes tell each other of their clients' servers.
@Suite
struct StickMirrorTests {
    private static let start = Instant(nanoseconds: 1_000_000_000_000)
    private static let nodes = (1...3).map { NodeID($0) }

    private static func record(
        _ key: UInt64,
        _ server: UInt64,
        _ epoch: UInt64,
        _ count: UInt64,
        age: UInt32 = 0
    ) -> StickRecord {
        let version = StickVersion(epoch: epoch, count: count)
        return StickRecord(key: StickKey(high: 1, low: key), server: server, version: version, age: age)
    }

    private static func servers(_ mirror: StickMirror, _ now: Instant = start) -> [UInt64: UInt64] {
        Dictionary(uniqueKeysWithValues: mirror.entries(now: now).map { ($0.key.low, $0.server) })
    }

    @Test
    func `A node that has the address now is newer than who had it before, however much that one counted`() {
        let old = Self.record(1, 5, 7, 1_000_000)
        let new = Self.record(1, 6, 8, 1)
        #expect(new.supersedes(old.server, old.version) && !old.supersedes(new.server, new.version))
        #expect(!old.supersedes(old.server, old.version))
        // One version for two servers: all nodes must come to the same.
        let twin = Self.record(1, 6, 7, 1_000_000)
        #expect(twin.supersedes(old.server, old.version) && !old.supersedes(twin.server, twin.version))
    }

    @Test
    func `An entry that is over is in nobody's way, whose proxy has begun to count anew`() {
        var mirror = StickMirror(size: 10, expire: .seconds(60))
        mirror.take([Self.record(1, 5, 7, 500)], isOwn: true, now: Self.start)
        let later = Self.start + .seconds(60)
        mirror.take([Self.record(1, 6, 7, 1)], isOwn: true, now: later)
        #expect(Self.servers(mirror, later) == [1: 6])
    }

    @Test
    func `In whatever order words come, and however often, all end with the same`() {
        var generator = SeededGenerator(seed: 4)
        let words = (0..<60).map { _ in
            Self.record(
                .random(in: 1...5, using: &generator),
                .random(in: 1...3, using: &generator),
                .random(in: 0...2, using: &generator),
                .random(in: 1...4, using: &generator)
            )
        }
        var expected = StickMirror(size: 100)
        expected.take(words, isOwn: false, now: Self.start)
        for _ in 0..<50 {
            var mirror = StickMirror(size: 100)
            for word in (words + words.prefix(20)).shuffled(using: &generator) {
                mirror.take([word], isOwn: false, now: Self.start)
            }
            #expect(Self.servers(mirror) == Self.servers(expected))
        }
    }

    @Test
    func `Who has the address tells everything, and what gets lost is told again`() throws {
        var holder = StickMirror(size: 5000)
        holder.take((1...2500).map { Self.record($0, 9, 1, $0) }, isOwn: false, now: Self.start)
        let peer = StickMirror.Follower.node(Self.nodes[1])
        // Without the address it tells only what its own proxy said.
        #expect(holder.batch(for: peer, of: "web", now: Self.start) == nil)
        holder.take([Self.record(7, 8, 1, 9999)], isOwn: true, now: Self.start)
        #expect(holder.batch(for: peer, of: "web", now: Self.start)?.records.map(\.key.low) == [7])
        holder.hold(under: 3)
        var other = StickMirror(size: 5000)
        var now = Self.start
        var sent = 0
        while holder.isBehind(peer) {
            guard let batch = holder.batch(for: peer, of: "web", now: now) else { break }
            sent += 1
            #expect(holder.batch(for: peer, of: "web", now: now) == nil, "it waits for the receipt")
            now = now + StickMirror.patience
            // Every second one is lost, and so is its receipt.
            guard sent.isMultiple(of: 2) else { continue }
            other.take(batch.records, isOwn: false, now: now)
            holder.taken(by: peer, upTo: batch.upTo)
        }
        #expect(sent == 6)
        #expect(Self.servers(other) == Self.servers(holder) && Self.servers(other).count == 2500)
        holder.restart(peer)
        #expect(holder.batch(for: peer, of: "web", now: now)?.records.count == StickBatch.most)
    }

    @Test
    func `The proxy is told everything, also what the one before it said`() {
        var mirror = StickMirror(size: 10)
        mirror.take([Self.record(1, 5, 0, 1)], isOwn: true, now: Self.start)
        mirror.take([Self.record(2, 5, 0, 1)], isOwn: false, now: Self.start)
        let batch = mirror.batch(for: .proxy, of: "web", now: Self.start + .seconds(3))
        #expect(batch?.records.map(\.key.low) == [1, 2] && batch?.records.map(\.age) == [3000, 3000])
    }

    @Test
    func `Two nodes that tell each other everything come to rest`() {
        var mirrors = [StickMirror(size: 10), StickMirror(size: 10)]
        for index in 0..<2 {
            mirrors[index].hold(under: Epoch(index + 1))
            mirrors[index].take([Self.record(1, 5, 1, 1)], isOwn: true, now: Self.start)
        }
        var now = Self.start
        var told = 0
        for round in 0..<20 {
            let (from, to) = (round % 2, 1 - round % 2)
            let follower = StickMirror.Follower.node(Self.nodes[to])
            guard let batch = mirrors[from].batch(for: follower, of: "web", now: now) else { continue }
            told += 1
            // The way takes a while, which makes an age look younger.
            now = now + .milliseconds(50)
            mirrors[to].take(batch.records, isOwn: false, now: now)
            mirrors[from].taken(by: follower, upTo: batch.upTo)
        }
        #expect(told == 2)
    }

    @Test
    func `A table keeps its size and its time`() {
        var mirror = StickMirror(size: 3, expire: .seconds(10))
        mirror.take((1...5).map { Self.record($0, 1, 0, $0) }, isOwn: true, now: Self.start)
        #expect(Self.servers(mirror).keys.sorted() == [3, 4, 5])
        let later = Self.start + .seconds(8)
        mirror.take([Self.record(3, 1, 0, 3)], isOwn: true, now: later)
        #expect(Self.servers(mirror, later + .seconds(5)).keys.sorted() == [3])
        for count in 6...9000 { mirror.take([Self.record(1, 1, 0, UInt64(count))], isOwn: true, now: later) }
        #expect(mirror.batch(for: .proxy, of: "web", now: later)?.records.count == 3)
    }

    @Test
    func `What is cleared is forgotten by whoever hears of it, and can come back`() {
        var mirror = StickMirror(size: 10)
        mirror.take([Self.record(1, 5, 2, 7), Self.record(2, 5, 2, 8)], isOwn: false, now: Self.start)
        var other = mirror
        #expect(mirror.clear(StickKey(high: 1, low: 9), now: Self.start) == 0)
        #expect(mirror.clear(StickKey(high: 1, low: 1), now: Self.start) == 1)
        let batch = mirror.batch(for: .node(Self.nodes[1]), of: "web", now: Self.start)
        other.take(batch?.records ?? [], isOwn: false, now: Self.start)
        other.take([Self.record(1, 5, 2, 7)], isOwn: false, now: Self.start)
        #expect(Self.servers(other) == [2: 5])
        other.take([Self.record(1, 6, 2, 10)], isOwn: false, now: Self.start)
        #expect(Self.servers(other) == [1: 6, 2: 5])
        #expect(other.clear(nil, now: Self.start) == 2 && Self.servers(other).isEmpty)
    }

    @Test
    func `Batches are read as they were written, and anything else is refused`() throws {
        let batch = StickBatch(listener: "web", upTo: 77, records: [Self.record(1, 2, 3, 4, age: 5)])
        let fields = ["00000003", "776562", "000000000000004d", "00000001"]
        let words = [1, 1, 2, 3, 4].map { "000000000000000\($0)" }
        #expect(batch.text == (fields + words + ["00000005"]).joined())
        #expect(try StickBatch(text: batch.text) == batch)
        #expect(throws: WireError.self) { try StickBatch(text: batch.text + "00") }
        #expect(throws: WireError.self) { try StickBatch(text: String(batch.text.dropLast(2))) }
        #expect(throws: WireError.self) { try StickBatch(text: "x") }
        // Whoever counted on from there would come to an end.
        let last = StickBatch(listener: "web", upTo: 77, records: [Self.record(1, 2, 3, .max)])
        #expect(throws: WireError.self) { try StickBatch(text: last.text) }
        #expect(throws: WireError.self) { try StickBatch(text: "00000000" + "0000000000000000" + "000003e9") }
    }

    @Test(arguments: ["192.0.2.7", "2001:db8::7", "::1", "255.255.255.255"])
    func `An address is a key and comes back`(_ text: String) throws {
        let address = try #require(IPAddress(text))
        #expect(StickKey(address).address == address)
        #expect(StickKey.everybody.address == nil)
    }
}
