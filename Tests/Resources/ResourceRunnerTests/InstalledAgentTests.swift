import CLinux
import ClusterModel
import ConfigurationSchema
import OCF
import Primitives
import Processes
import Recovery
import Synchronization
import TestSupport
import Testing

@testable import ResourceRunner

/// The distribution's agents and their shell and Python libraries.
@Suite(
    .enabled(if: access("/usr/lib/ocf/resource.d/heartbeat/Dummy", X_OK) == 0, "resource-agents is not installed"),
    .timeLimit(.minutes(5))
)
struct InstalledAgentTests {
    @Test
    func `The defaults and the advised times of every agent are valid`() async throws {
        let scratch = try TemporaryDirectory()
        let stand = try Stand(scratch)
        let names = await withCheckedContinuation { done in stand.runner.list { done.resume(returning: $0) } }
        #expect(names.count > 50)
        for name in names {
            let parts = name.split(separator: ":").map(String.init)
            // Not through the runner, whose limit a Python agent exceeds at the low priority of this test.
            let environment = OCFEnvironment(node: "n1", nodeNumber: NodeID(1))
            var call = Invocation(environment.program(provider: parts[1], type: parts[2]), ["meta-data"])
            call.environment = environment.variables(describing: OCFSpecification(provider: parts[1], type: parts[2]))
            call.output = .capture(limit: RunnerLimits.metadata)
            let metadata = try AgentMetadata(parsing: ChildProcess.run(call, timeout: .seconds(120)).output.bytes)
            let defaults = Dictionary(metadata.parameters.map { ($0.name, $0.defaultValue ?? "") }) { $1 }
            #expect(metadata.violations(of: defaults) == [], "\(name)")
            var resource = ocf("r", parts[1], parts[2], defaults)
            resource.operations = metadata.operationSettings(defaults: resource.operations)
            var configuration = ClusterConfiguration(name: "c", nodes: [])
            configuration.resources = [resource]
            #expect(configuration.validate().filter { $0.place.section == .resources } == [], "\(name)")
        }
    }

    private static let shell = """
        #!/bin/sh
        OCF_ROOT=/usr/lib/ocf
        . /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
        ocf_log debug hidden
        ocf_log warn slow
        ocf_log err "$OCF_RESKEY_password was refused"
        exit 1

        """

    private static let python = """
        #!/usr/bin/python3 -B
        import sys
        sys.path.append("/usr/lib/ocf/lib/heartbeat")
        import ocf
        ocf.logger.debug("hidden")
        ocf.logger.warning("slow")
        ocf.logger.error(ocf.get_parameter("password") + " was refused")
        sys.exit(1)

        """

    @Test(arguments: [shell, python])
    func `What an agent logs reaches the log and the failure`(agent: String) async throws {
        let scratch = try TemporaryDirectory()
        try Directories.make("\(scratch.path)/ocf/resource.d/test", mode: 0o755)
        try scratch.write("ocf/resource.d/test/Noisy", agent, mode: 0o755)
        var settings = RunnerSettings(node: "n1", nodeNumber: NodeID(1))
        (settings.stateDirectory, settings.ocfRoot) = ("\(scratch.path)/run", "\(scratch.path)/ocf")
        let logged = Mutex<[AgentLogLine]>([])
        settings.agentLog = { _, _, line in logged.withLock { $0.append(line) } }
        let (events, feed) = AsyncStream.makeStream(of: RunnerEvent.self)
        let runner = try ResourceRunner(settings: settings, keeper: nil) { feed.yield($0) }
        defer { runner.shutDown() }
        let resource = ocf(scratch.resource("r"), "test", "Noisy", ["password": "hunter2"])
        runner.run(Operation(id: 1, kind: .start, resource: resource, timeout: .seconds(60)))
        for await case .ended(let end) in events {
            #expect(end.outcome == .failed("start failed: error (**** was refused)"))
            break
        }
        #expect(logged.withLock { $0 } == [.init(.warning, "slow"), .init(.error, "**** was refused")])
    }
}
