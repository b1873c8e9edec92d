import ClusterModel
import Primitives
import Simulation
import Testing

struct CrowdedStandbyTests {
    @Test(arguments: [1, 2, 3] as [UInt64])
    func `A node with many resources gives up its virtual IP first, and then all of them`(seed: UInt64) throws {
        var site = try Site(seed: seed)
        let (names, holder) = ((1...75).map { "a\($0)" }, site.holder)
        site.cluster.configure {
            $0.resources += names.map { Resource(name: $0, kind: .process(.init(command: ["/bin/a"]))) }
        }
        try site.run(4)
        let crowd = names.filter { site.cluster.places(of: $0) == [holder] }
        try #require(crowd.count > 16)
        site.cluster.configure { $0.nodes[Int(holder.rawValue) - 1].standby = true }
        try site.cluster.run(for: .seconds(5)) { cluster in crowd.contains { cluster.stops(of: $0) > 0 } }
        #expect(!site.cluster.places(of: "vip").contains(holder))
        try site.run(10)
        #expect(crowd.allSatisfy { site.cluster.stops(of: $0) == 1 } && site.cluster.unfinished == nil)
    }
}
