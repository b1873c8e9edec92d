import ClusterModel
import Netlink
import Primitives
import Readiness
import Testing

@testable import ResourceRunner

@Suite
struct NetworkDecisionTests {
    private static let server = Endpoint(address: .unspecified, port: 80)

    private static func connection(_ port: UInt16) -> TrackedConnection {
        TrackedConnection(server: server, client: Endpoint(address: .unspecified, port: port))
    }

    @Test
    func `Only a new obstacle of a held address waits, and a flap is never reported`() {
        var filter = ObstacleFilter()
        func update(_ found: [ResourceName: String], at milliseconds: Int) -> [ResourceName: String] {
            _ = filter.update(found, held: ["held"], now: .zero + .milliseconds(milliseconds))
            return filter.reported
        }
        #expect(update(["held": "down", "idle": "down"], at: 0) == ["idle": "down"])
        #expect(filter.nextDeadline == .zero + .milliseconds(100))
        #expect(update([:], at: 50) == [:])
        #expect(update(["held": "down"], at: 60) == [:])
        #expect(update(["held": "down"], at: 159) == [:])
        #expect(update(["held": "down"], at: 160) == ["held": "down"])
        #expect(update(["held": "gone"], at: 161) == ["held": "gone"])
        #expect(update([:], at: 162) == [:])
    }

    @Test
    func `A brief flap is not reported for a cloned address, under either of its names`() {
        var filter = ObstacleFilter()
        let instance = UnitName.copy(of: "vip", on: "n1")
        let found = ["vip": "down", instance: "down"]
        _ = filter.update(found, held: [instance], now: .zero)
        #expect(filter.reported == [:])
        _ = filter.update(found, held: [instance], now: .zero + .milliseconds(100))
        #expect(filter.reported == found)
    }

    @Test
    func `A VLAN on a bond depends on the bond's ports, and not on its siblings`() {
        let links = [(2, 4, nil), (3, 4, nil), (4, nil, nil), (5, nil, 4), (6, nil, 4)].map {
            (index: UInt32, master: UInt32?, parent: UInt32?) in
            var link = Link(index: index, name: "l\(index)", flags: 0, hardwareType: 1, hardwareAddress: [], mtu: 1500)
            (link.master, link.parent) = (master, parent)
            return link
        }
        #expect(NetworkSnapshot(links: links, addresses: []).stack(under: 5) == [2, 3, 4, 5])
    }

    @Test
    func `A connection is listed after two scans, and removed by a scan of its address`() {
        var list = ConnectionList()
        let (long, short) = (Self.connection(1000), Self.connection(2000))
        list.update([long, short], of: [.unspecified])
        #expect(!list.hasDueBuckets)
        list.update([long], of: [.unspecified])
        #expect(list.takeDue(limit: 9) == [ConnectionBucket(index: long.bucket, connections: [long])])
        list.update([], of: [])
        #expect(list.connections == [long])
        list.update([], of: [.unspecified])
        #expect(list.takeDue(limit: 9) == [ConnectionBucket(index: long.bucket, connections: [])])
    }

    @Test
    func `The list is bounded and keeps its oldest connections`() {
        var list = ConnectionList()
        list.insert([Self.connection(65_000)])
        list.insert((1..<20_000).map(Self.connection))
        #expect(list.connections.count == 256 * ConnectionBucket.capacity)
        #expect(list.connections.contains(Self.connection(65_000)))
    }

    @Test
    func `A change is repeated, every bucket is sent in turn, and an empty list falls silent`() {
        var list = ConnectionList()
        let connection = Self.connection(200)
        list.insert([connection])
        list.remove { _ in true }
        _ = list.takeDue(limit: 256)
        var rounds: [[UInt8]] = []
        while !list.isSettled, rounds.count < 100 {
            list.beginRound()
            rounds.append(list.takeDue(limit: 256).map(\.index))
        }
        #expect(rounds.count == 32)
        #expect(rounds.first?.contains(connection.bucket) == true)
        #expect(Set(rounds.joined()).count == 256)
    }
}
