import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Agents that wait for each other's exit.
    @Suite(.serialized, .lab("itmutual"), .timeLimit(.minutes(5)))
    struct MutualStopTests {
        @Test
        func `Stopping all nodes from two of them at once ends every agent`() throws {
            let cluster = try TestCluster.current()
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            // A long stop on each node keeps the agents there for the second command.
            try cluster.shell(
                "ctl1",
                "haven resource create Slow ocf:heartbeat:Delay startdelay=0 stopdelay=5 mondelay=0 clone --wait"
            )
            for host in ["ctl1", "ctl2"] {
                try cluster.shell(host, "setsid -f haven cluster stop --all >/run/stop.out 2>&1")
            }
            for host in cluster.lab.hosts { try cluster.waitForAgentExit(on: host.name) }
            try cluster.wait("the first command succeeds") {
                try cluster.shell("ctl1", "cat /run/stop.out") == "ctl2: stopped\nctl3: stopped\nctl1: stopped\n"
            }
        }
    }
}
