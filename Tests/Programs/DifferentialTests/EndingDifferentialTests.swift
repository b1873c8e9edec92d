import Glibc
import Processes
import TestSupport
import Testing

/// See "Endings" under "The differential test" in docs/internals/testing.md.
@Suite(.enabled(if: geteuid() == 0, "needs root to create namespaces"))
struct EndingDifferentialTests {
    @Test
    func `Connections end as under HAProxy`() throws { try compare("run-endings") }

    @Test
    func `Servers get slow requests when they do under HAProxy`() throws { try compare("run-uploads") }

    private func compare(_ script: String) throws {
        var call = Invocation(Checkout.root + "/Tests/Differential/" + script, ["--programs", BuiltPrograms.directory])
        call.environment = Invocation.currentEnvironment().merging(["PATH": Invocation.searchPath]) { $1 }
        let result = try ChildProcess.run(call, timeout: .seconds(300))
        #expect(result.isSuccess, "\(result.output.text)\(result.errors.text)")
    }
}
