import AdminAPI
import AdminIO
import Testing

/// What an operator sees who has an agent start its resource.
@Suite
struct DebugStartCommandTests {
    @Test
    func `A start by hand shows what the agent says, and how it ends`() {
        let cluster = CommandLineHarness()
        #expect(
            cluster.run("resource debug-start App").output == """
                Operation start for App (ocf::heartbeat:Dummy) on controller1 returned: 'ok' (0)
                the resource stays unmanaged until you run: haven resource manage App
                """
        )
        let failed = AgentRunView(
            agentName: "ocf::heartbeat:pgsql",
            node: "controller1",
            exitCode: 6,
            result: "not configured",
            output: "looking\n",
            errors: "no user\nocf-exit-reason:no user\n"
        )
        cluster.answer = { _ throws(AdminClientError) in .agentRun(failed) }
        let result = cluster.run("resource debug-start App")
        #expect(result.code == 1)
        #expect(
            result.output == """
                Operation start for App (ocf::heartbeat:pgsql) on controller1 returned: 'not configured' (6)
                 >  stdout: looking
                 >  stderr: no user
                 >  stderr: ocf-exit-reason:no user
                """
        )
    }
}
