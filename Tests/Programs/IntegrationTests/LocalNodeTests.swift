import AdminAPI
import Testing

extension IntegrationTests {
    /// Commands that act on the local node when none is named.
    @Suite(.serialized, .lab("itlocal"))
    struct LocalNodeTests {
        @Test(arguments: ["ctl1", "ctl2", "ctl3"])
        func `Standby and maintenance without a name mean the local node, not the leader`(host: String) throws {
            let cluster = try TestCluster.current()
            try cluster.haven(host, "node", "standby")
            #expect(try #require(cluster.status(host)).nodes.filter(\.standby).map(\.name) == [host])
            try cluster.haven(host, "node", "unstandby")
            try cluster.haven(host, "node", "maintenance")
            let nodes = try #require(cluster.status(host)).nodes
            #expect(nodes.filter(\.maintenance).map(\.name) == [host])
            #expect(nodes.filter(\.standby).isEmpty)
            try cluster.haven(host, "node", "unmaintenance")
        }
    }
}
