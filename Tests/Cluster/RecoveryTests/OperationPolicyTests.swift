import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// `on-fail` of operations other than monitor, and the monitor of the promoted role.
@Suite
struct OperationPolicyTests {
    /// A node that is starting `app`, which `web` depends on.
    private static func starting(_ set: (inout ActionFailurePolicies) -> Void) -> ExecutorScript {
        var configuration = Clusters.three().with(Clusters.process("app")).with(Clusters.process("web"))
            .colocated("web", with: "app", .infinity)
        var policies = ActionFailurePolicies()
        set(&policies)
        configuration.resources[0].operations.failurePolicies = policies
        var script = ExecutorScript(configuration)
        script.lease(for: 100_000_000)
        script.order(["app": 5, "web": 6], 1)
        return script
    }

    private static func failingToStop(_ onFail: OnFail?) -> ExecutorScript {
        var script = starting { $0.stop = onFail }
        script.order(["app": 5], 2)
        script.end("start app")
        script.order([:], 3)
        script.end("stop app", .failed("stuck"))
        return script
    }

    @Test
    func `An ignored start failure lets dependents start`() {
        var script = Self.starting { $0.start = .ignore }
        script.end("start app", .failed("no"))
        #expect(script.pending == ["start web"] && script.states.first == "app@5 running 1")
        #expect(script.report?.resources.first?.response == .ignored)
    }

    @Test
    func `A blocked start failure stops nothing and starts nothing until a cleanup`() {
        var script = Self.starting { $0.start = .block }
        script.end("start app", .failed("no"))
        script.wait(60_000)
        #expect(script.pending.isEmpty && script.report?.resources.first?.response == .blocked)
        script.order(["app": 7, "web": 6], 2)
        script.end("monitor app")
        #expect(script.pending == ["start web"])
    }

    @Test(arguments: [OnFail.stop, .standby, .fence])
    func `Other start failures are stopped and reported with their response`(onFail: OnFail) {
        var script = Self.starting { $0.start = onFail }
        script.end("start app", .failed("no"))
        script.end("stop app")
        #expect(script.states == ["app@5 failed 1"] && script.report?.resources.first?.response == onFail.response)
    }

    @Test
    func `A failed stop is followed by a kill unless on-fail says otherwise`() {
        #expect(Self.failingToStop(nil).pending == ["kill app"])
        #expect(Self.failingToStop(.ignore).states == ["app@5 stopped 1"])
        for onFail in [OnFail.block, .standby] {
            var script = Self.failingToStop(onFail)
            #expect(script.pending.isEmpty && script.states == ["app@5 unknown 1"])
            #expect(script.report?.resources.first?.response == (onFail == .standby ? .standby : nil))
            script.wait(10_000)
            #expect(script.pending == ["stop app"])
        }
    }

    @Test
    func `An instance is monitored with the settings of its present role`() {
        var monitor = RoleMonitor()
        (monitor.interval, monitor.timeout) = (2000, 7000)
        let configuration = Clusters.three().with(Clusters.process("db")).changed {
            $0.clones = [ResourceClone(of: "db", promoted: 1)]
            $0.resources[0].operations.promotedMonitor = monitor
        }
        var script = ExecutorScript(configuration)
        while let probe = script.pending.first { script.end(probe, .notRunning) }
        script.lease(for: 100_000_000)
        script.order(["db:n1": 1], 1)
        script.end("start db:n1")
        script.wait(2000)
        #expect(script.pending.isEmpty)
        script.order(["db:n1": 1, "db:promoted": 2], 2)
        script.end("start db:promoted")
        script.wait(2000)
        #expect(script.open["monitor db:n1"]?.timeout == .seconds(7))
        #expect(script.open["monitor db:n1"]?.resource.operations.monitorInterval == 2000)
    }
}
