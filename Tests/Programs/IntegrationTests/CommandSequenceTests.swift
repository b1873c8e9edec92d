import Processes
import TestSupport
import Testing

extension IntegrationTests {
    /// See "Command sequences" in docs/internals/scheduler.md.
    @Suite(.serialized)
    struct CommandSequenceTests {
        @Test
        func `Recorded sequences end as under pcs, or differ as the reference says`() throws {
            var call = Invocation(Checkout.root + "/Tests/Sequences/run", [])
            let own = ["PATH": Invocation.searchPath, "HAVEN_BIN": BuiltPrograms.directory]
            call.environment = Invocation.currentEnvironment().merging(own) { $1 }
            let result = try ChildProcess.run(call, timeout: .seconds(900))
            #expect(result.isSuccess, "\(result.output.text)\(result.errors.text)")
            #expect(result.output.text.contains("3 sequences, 45 commands, 0 unexplained differences"))
        }
    }
}
