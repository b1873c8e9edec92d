import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// What the data plane notices of an agent that is killed and started again.
    @Suite(.serialized, .lab("itrestart"))
    struct AgentRestartTests {
        /// Asks twice over one connection; in between the agent ends, and its successor gets as far as to tell the listener.
        private static let client = """
            import socket, subprocess
            connection = socket.create_connection(("10.99.0.12", 5001))
            def ask():
                connection.sendall(b"GET / HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n")
                print(connection.recv(4096).split()[1].decode())
            ask()
            subprocess.run(["pkill", "-KILL", "-f", "havend --state"])
            subprocess.run("until haven lb status 2>&1 | grep -q ctl1; do sleep 0.05; done", shell=True, timeout=30)
            ask()
            """

        @Test
        func `A proxy goes on with its listeners while its new agent reads the log`() throws {
            let cluster = try TestCluster.current()
            try WebServers.start(on: cluster)
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            try cluster.haven("ctl1", "lb", "listener", "create", "db", "bind=10.99.0.12:5001", "stick=on dst")
            try cluster.haven("ctl1", "lb", "server", "add", "db", "ctl1", "10.99.0.11:5000", "check")
            try cluster.wait("the service answers") { try cluster.fetch("http://10.99.0.12:5001/") != nil }
            #expect(try cluster.shell("ctl2", "python3 -", input: Self.client) == "200\n200\n")
        }
    }
}
