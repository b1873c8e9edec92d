import Glibc
import Processes
import TestSupport
import Testing

/// See "Health checks" under "The differential test" in docs/internals/testing.md.
@Suite(.enabled(if: geteuid() == 0, "needs root to create namespaces"))
struct CheckDifferentialTests {
    @Test
    func `Servers see of every kind of check what they see of HAProxy's`() throws {
        var call = Invocation(
            Checkout.root + "/Tests/Differential/run-checks",
            ["--programs", BuiltPrograms.directory]
        )
        call.environment = Invocation.currentEnvironment().merging(["PATH": Invocation.searchPath]) { $1 }
        let result = try ChildProcess.run(call, timeout: .seconds(300))
        #expect(result.isSuccess, "\(result.output.text)\(result.errors.text)")
    }
}
