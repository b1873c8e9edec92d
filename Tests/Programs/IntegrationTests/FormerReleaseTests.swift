import Processes
import TestSupport
import Testing

/// See docs/internals/former-releases.md. Each suite is a job of its own, with the whole of a job's time limit.
extension IntegrationTests {
    @Suite
    struct FormerReleaseTests {
        @Test
        func `The recorded scripts of f804b3f4 still work`() throws { try replayScripts(of: "f804b3f4") }
    }

    @Suite
    struct LastReleaseTests {
        @Test
        func `The recorded scripts of ae9454c6 still work`() throws { try replayScripts(of: "ae9454c6") }
    }
}

private func replayScripts(of release: String) throws {
    var call = Invocation(Checkout.root + "/Tests/Promises/run", ["--release", release])
    let own = ["PATH": Invocation.searchPath, "HAVEN_BIN": BuiltPrograms.directory]
    call.environment = Invocation.currentEnvironment().merging(own) { $1 }
    let result = try ChildProcess.run(call, timeout: .seconds(1400))
    #expect(result.isSuccess, "\(result.output.text)\(result.errors.text)")
    #expect(result.output.text.contains(/(?m)^[1-9]\d* scripts, [1-9]\d* steps, 0 breaks$/))
}
