import AdminAPI
import Lab
import Processes
import Testing

@testable import Tour

extension IntegrationTests {
    /// What the cluster knows of a node counts for the servers on it.
    @Suite(.serialized, .lab("itloss"))
    struct ServerLossTests {
        @Test
        func `A server on a node without power gets no request after the cluster has given the node up`() throws {
            let cluster = try TestCluster.current()
            let bind = "bind=\(TestCluster.virtualAddress):80"
            try WebServers.start(on: cluster)
            try cluster.createAddress(TestCluster.virtualAddress)
            try cluster.haven("ctl1", "lb", "listener", "create", "web", bind, "mode=http")
            for number in 1...3 {
                // Its own checks would find out only after half a minute.
                let place = "10.99.0.1\(number):80"
                try cluster.haven("ctl1", "lb", "server", "add", "web", "ctl\(number)", place, "check", "inter", "10s")
            }
            let leader = try #require(cluster.status("ctl1")?.quorum.leader)
            try cluster.haven("ctl1", "resource", "move", "VirtualIP", leader)
            try cluster.waitUntil("the leader has the address", on: leader) { $0.place(of: "VirtualIP") == leader }
            var call = try cluster.lab.client.invocation(["haven", "lab", "probe", "\(TestCluster.virtualAddress):80"])
            call.output = .discard
            let clients = try ChildProcess(call)
            defer { clients.signalGroup(9) }
            let victim = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != leader })
            try cluster.wait("clients are served by \(victim)") {
                try cluster.haven(leader, "lb", "why", "web").contains(" \(victim) 10.99.")
            }

            try cluster.lab.power(.off, victim)
            let watch = LossWatch(host: try cluster.lab.host(leader), listener: "web", server: victim)
            let loss = try #require(try watch.run(patience: TestCluster.patience) {}, "it got no requests")
            #expect(!loss.isLate, "\(loss)")
            let status = try #require(cluster.status(leader))
            #expect(status.quorum.leader == leader && status.nodes.first { $0.name == victim }?.lostAt != nil)
        }
    }
}
