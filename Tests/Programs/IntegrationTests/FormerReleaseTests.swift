import Processes
import TestSupport
import Testing

extension IntegrationTests {
    /// See docs/internals/former-releases.md.
    @Suite(.serialized)
    struct FormerReleaseTests {
        @Test(arguments: ["f804b3f4", "ae9454c6"])
        func `The recorded scripts of a release still work`(release: String) throws {
            var call = Invocation(Checkout.root + "/Tests/Promises/run", ["--release", release])
            let own = ["PATH": Invocation.searchPath, "HAVEN_BIN": BuiltPrograms.directory]
            call.environment = Invocation.currentEnvironment().merging(own) { $1 }
            let result = try ChildProcess.run(call, timeout: .seconds(900))
            #expect(result.isSuccess, "\(result.output.text)\(result.errors.text)")
            #expect(result.output.text.contains(/(?m)^[1-9]\d* scripts, [1-9]\d* steps, 0 breaks$/))
        }
    }
}
