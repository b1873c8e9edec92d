import Balancing
import Bytes
import LinuxIO
import LoadBalancerModel
import NodeCore
import Primitives
import ProxyControl
import Testing

@testable import ClusterAgent

/// Stick tables between agents.
@Suite
struct StickDeskTests {
    private static let record = StickRecord(
        key: StickKey(v4: 0xC000_0207),
        server: StickServer.number(of: "s1"),
        version: StickVersion(epoch: 4, count: 1),
        age: 0
    )

    private static func listener(epoch: Epoch? = nil) -> PlannedListener {
        var listener = Listener(name: "web", binds: [], mode: .tcp)
        listener.stick = Stickiness(.source)
        var planned = PlannedListener(listener)
        planned.stickEpoch = epoch
        return planned
    }

    @Test
    func `A stored entry supersedes the present one and goes to the peers`() {
        let desk = StickDesk()
        let wanted = [Self.record.key: StickServer.number(of: "s2")]
        #expect(!desk.store(wanted, in: "web"))
        desk.follow([Self.listener()])
        #expect(desk.take(StickBatch(listener: "web", upTo: 1, records: [Self.record]), now: Clock.monotonic()))
        #expect(desk.store(wanted, in: "web"))
        let sent = desk.batches(for: NodeID(2), now: Clock.monotonic()).batches.flatMap(\.records)
        #expect(sent.map(\.server) == [StickServer.number(of: "s2")])
        #expect(sent.allSatisfy { $0.version > Self.record.version })
    }

    @Test
    func `Entries are said at level 2 and cannot be said or heard at level 1`() throws {
        let batch = StickBatch(listener: "web", upTo: 7, records: [Self.record])
        for envelope in [PeerEnvelope.sticks(batch), .sticksTaken("web", upTo: 7)] {
            let bytes = try envelope.encoded(level: 2)
            #expect(throws: WireError.self) { try envelope.encoded(level: 1) }
            #expect(throws: WireError.self) { try PeerEnvelope(parsing: bytes, level: 1) }
            #expect(throws: WireError.self) { try PeerEnvelope(parsing: bytes + [0], level: 2) }
            switch (envelope, try PeerEnvelope(parsing: bytes, level: 2)) {
            case (.sticks, .sticks(let read)): #expect(read == batch)
            case (.sticksTaken, .sticksTaken("web", upTo: 7)): break
            case (_, let other): Issue.record("\(other)")
            }
        }
    }

    @Test
    func `A node takes what it knows the listener of, and tells others once it has the address`() {
        let (desk, peer, now) = (StickDesk(), NodeID(2), Clock.monotonic())
        let batch = StickBatch(listener: "web", upTo: 7, records: [Self.record])
        #expect(!desk.take(batch, now: now), "without a receipt it comes again")
        desk.follow([Self.listener()])
        #expect(desk.take(batch, now: now))
        #expect(desk.entries(of: "web").map(\.key) == [Self.record.key])
        #expect(desk.batches(for: peer, now: now).batches.isEmpty)
        desk.follow([Self.listener(epoch: 5)])
        let told = desk.batches(for: peer, now: now)
        #expect(told.batches.map(\.records.count) == [1] && told.isBehind)
        for batch in told.batches { desk.taken(batch.listener, upTo: batch.upTo, by: peer) }
        #expect(!desk.batches(for: peer, now: now).isBehind)
        desk.restart(peer)
        #expect(desk.batches(for: peer, now: now).batches.count == 1)
        desk.follow([])
        #expect(desk.entries(of: "web").isEmpty)
    }
}
