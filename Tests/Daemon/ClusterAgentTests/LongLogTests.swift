import ClusterModel
import Consensus
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState
import Testing

@Suite
struct LongLogTests {
    private func leader(afterChanges count: Int64, servers: UInt16) throws -> LoneLeader {
        var leader = try #require(LoneLeader())
        var wanted = leader.core.state.configuration
        let address = try #require(IPAddress("10.0.0.1"))
        wanted.listeners = [Listener(name: "web", binds: [Endpoint(address: address, port: 8000)], mode: .tcp)]
        wanted.listeners[0].servers = (1...servers).map {
            Server(name: "s\($0)", endpoint: Endpoint(address: address, port: $0))
        }
        for number in 1...count {
            wanted.properties.stonithTimeout = Milliseconds(70_000 + number)
            let origin = RequestOrigin(id: Random128(high: 1, low: UInt64(number)), node: NodeID(1), uid: 0)
            leader.feed(.change(.configure(expected: leader.core.state.version, wanted), origin))
        }
        try #require(leader.core.state.version == count)
        return leader
    }

    @Test
    func `A restarted node replays one change per tick, and holds no lease before the last`() throws {
        var node = try #require(LoneLeader(elects: false, disk: try leader(afterChanges: 30, servers: 1).disk))
        for _ in 0..<200 where !node.core.isLeading {
            let before = node.core.state.version
            #expect(!node.core.consensus.holdsLease(at: node.now))
            node.wait()
            #expect(node.core.state.version <= before + 1)
        }
        #expect(node.core.isLeading && node.core.state.version == 30)
    }

    @Test(arguments: [(3, false), (900, true)] as [(UInt16, Bool)])
    func `Small changes of a large configuration cause a snapshot`(servers: UInt16, isTaken: Bool) throws {
        #expect((try leader(afterChanges: 24, servers: servers).disk.snapshot != nil) == isTaken)
    }
}
