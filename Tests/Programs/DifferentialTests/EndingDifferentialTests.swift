import Glibc
import Processes
import TestSupport
import Testing

/// See "Endings" under "The differential test" in docs/internals/testing.md.
@Suite(.enabled(if: geteuid() == 0, "needs root to create namespaces"))
struct EndingDifferentialTests {
    @Test
    func `Connections end as under HAProxy`() throws {
        var call = Invocation(
            Checkout.root + "/Tests/Differential/run-endings",
            ["--programs", BuiltPrograms.directory]
        )
        call.environment = Invocation.currentEnvironment().merging(["PATH": Invocation.searchPath]) { $1 }
        let result = try ChildProcess.run(call, timeout: .seconds(300))
        #expect(result.isSuccess, "\(result.output.text)\(result.errors.text)")
    }
}
