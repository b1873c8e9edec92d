import Bytes
import Primitives
import ResourceRunner
import Testing

@testable import ClusterAgent

@Suite
struct VirtualIPStateTests {
    private func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    private func bucket(_ server: String, _ client: String, count: Int) throws -> NetworkMessage {
        let connection = TrackedConnection(
            server: try #require(Endpoint(server)),
            client: try #require(Endpoint(client))
        )
        return .connections(ConnectionBucket(index: 7, connections: Array(repeating: connection, count: count)))
    }

    @Test
    func `Network messages keep their bytes and need level 3`() throws {
        let conflict = AddressConflict(address: try ip("10.0.0.30"), hardwareAddress: [2, 0, 0, 0, 0, 9])
        let golden: [(NetworkMessage, String)] = [
            (try bucket("10.0.0.30:80", "10.0.0.9:258", count: 1), "20010701" + "040a00001e00500a0000090102"),
            (.conflict(conflict), "2002" + "040a00001e" + "020000000009"),
        ]
        for (message, hex) in golden {
            let bytes = try PeerEnvelope.network(message).encoded(level: 3)
            #expect(Hex.encode(bytes) == hex)
            guard case .network(message) = try PeerEnvelope(parsing: bytes, level: 3) else { throw CancellationError() }
            #expect(throws: (any Error).self) { try PeerEnvelope.network(message).encoded(level: 2) }
            #expect(throws: (any Error).self) { try PeerEnvelope(parsing: bytes, level: 2) }
            for length in bytes.indices {
                #expect(throws: (any Error).self) { try PeerEnvelope(parsing: Array(bytes[..<length]), level: 3) }
            }
        }
    }

    @Test
    func `A full bucket fits one datagram, and a larger one is refused`() throws {
        func encoded(_ count: Int) throws -> [UInt8] {
            try PeerEnvelope.network(bucket("[2001:db8::1]:80", "[2001:db8::2]:9", count: count)).encoded(level: 3)
        }
        #expect(try encoded(ConnectionBucket.capacity).count <= 1100)
        #expect(throws: Never.self) { try PeerEnvelope(parsing: encoded(ConnectionBucket.capacity), level: 3) }
        #expect(throws: (any Error).self) {
            try PeerEnvelope(parsing: encoded(ConnectionBucket.capacity + 1), level: 3)
        }
    }

    @Test
    func `A conflict is logged once and shown while it is reported`() throws {
        let conflict = AddressConflict(address: try ip("10.0.0.30"), hardwareAddress: [2, 0, 0, 0, 0, 9])
        var conflicts = AddressConflicts()
        let later = Instant.zero + AddressConflict.interval
        let areNew = [conflicts.note(conflict, now: .zero), conflicts.note(conflict, now: later)]
        #expect(areNew == [true, false])
        let shown = conflicts.warnings(configured: [conflict.address], now: later)
        #expect(shown.first?.hasPrefix("another host (02:00:00:00:00:09) answers for 10.0.0.30") == true)
        #expect(conflicts.warnings(configured: [], now: later) == [])
        #expect(conflicts.warnings(configured: [conflict.address], now: later + AddressConflicts.lifetime) == [])
    }
}
