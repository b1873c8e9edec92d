import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// What is done when a resource fails that runs (Pacemaker's on-fail), by its node and by the leader.
@Suite
struct FailurePolicyTests {
    private static let two = NodeID(2)

    private static func configuration(_ onFail: OnFail?) -> ClusterConfiguration {
        var configuration = Clusters.three().with(Clusters.process("app"))
        configuration.resources[0].operations.onFail = onFail
        return configuration
    }

    // MARK: - The node

    /// A node on which `app` runs under epoch 5, and has just failed its monitor.
    private static func failed(_ onFail: OnFail) -> ExecutorScript {
        var script = ExecutorScript(configuration(onFail))
        script.lease(for: 100_000_000)
        script.order(["app": 5], 1)
        script.end("start app")
        script.wait(10_000)
        script.end("monitor app", .failed("sick"))
        return script
    }

    @Test
    func `An ignored failure is only counted, and the next monitor comes in time`() {
        var script = Self.failed(.ignore)
        #expect(script.pending.isEmpty && script.states == ["app@5 running 1"])
        #expect(script.report?.resources.first?.response == .ignored)
        script.wait(10_000)
        #expect(script.pending == ["monitor app"])
        script.end("monitor app")
        #expect(script.states == ["app@5 running 1"])
    }

    @Test(arguments: [OnFail.stop, .standby, .fence])
    func `What is not to be started again is stopped, and left to the leader`(onFail: OnFail) {
        var script = Self.failed(onFail)
        #expect(script.pending == ["stop app"])
        script.end("stop app")
        #expect(script.pending.isEmpty && script.states == ["app@5 failed 1"])
        #expect(script.report?.resources.first?.response == onFail.response)
        // A new order forgets it.
        script.order(["app": 6], 2)
        script.end("start app")
        #expect(script.report?.resources.first?.response == nil)
    }

    @Test(arguments: [true, false])
    func `Nothing is done to what is blocked until it is given anew; then it is looked at`(isMended: Bool) {
        var script = Self.failed(.block)
        script.wait(60_000)
        #expect(script.pending.isEmpty && script.states == ["app@5 running 1"])
        script.order(["app": 6], 2)
        #expect(script.pending == ["monitor app"])
        script.end("monitor app", isMended ? .succeeded : .notRunning)
        #expect(script.pending == (isMended ? [] : ["stop app"]))
        // What was cleaned up is not counted a second time.
        #expect(script.states == [isMended ? "app@6 running" : "app@6 starting"])
        if !isMended {
            script.end("stop app")
            script.end("start app")
        }
        script.wait(10_000)
        script.end("monitor app", .notRunning)
        #expect(script.states == ["app@6 running 1"])
    }

    @Test(arguments: ["aaa", "web"])
    func `After a cleanup, a dependent waits for the monitor of what was blocked`(dependent: String) {
        var configuration = Self.configuration(.block).with(Clusters.process(dependent))
        configuration.orders = [OrderConstraint(id: "after", first: "app", then: dependent)]
        var script = ExecutorScript(configuration)
        script.lease(for: 100_000_000)
        script.order(["app": 5], 1)
        script.end("start app")
        script.wait(10_000)
        script.end("monitor app", .notRunning)
        script.order(["app": 6, dependent: 7], 2)
        #expect(script.pending == ["monitor app"])
        script.end("monitor app")
        #expect(script.pending == ["start \(dependent)"])
    }

    @Test
    func `What is blocked stops with the order and with the lease`() {
        var script = Self.failed(.block)
        var other = script
        script.order([:], 2)
        #expect(script.pending == ["stop app"])
        other.give(.lease(until: nil, term: 1))
        other.wait(15_000)
        #expect(other.pending == ["stop app"])
    }

    @Test(arguments: [nil, true] as [Bool?])
    func `A failed start says whether it is fatal`(isFatal: Bool?) {
        var configuration = Self.configuration(nil)
        configuration.properties.startFailureIsFatal = isFatal
        var script = ExecutorScript(configuration)
        script.lease(for: 1_000_000)
        script.order(["app": 5], 1)
        script.end("start app", .failed("no"))
        script.end("stop app")
        #expect(script.report?.resources.first?.response == (isFatal == true ? .fatalStart : nil))
    }

    // MARK: - The leader

    /// `app` was given to node 2, which says that it failed.
    private static func reported(_ onFail: OnFail, _ state: ResourceRunState) -> CoreScript {
        var script = CoreScript(configuration(onFail), after: .give("app", to: 2))
        script.report(1)
        script.report(3)
        script.report(2, [.running("app", 1)])
        script.report(2, [failure(onFail, state)])
        return script
    }

    private static func failure(_ onFail: OnFail, _ state: ResourceRunState, epoch: Epoch = 1) -> ResourceReport {
        var report = ResourceReport(resource: "app", epoch: epoch, state: state, failures: 1, reason: "r")
        report.response = onFail.response
        return report
    }

    @Test
    func `What is blocked keeps its order until somebody cleans up, and is then given anew`() {
        var script = Self.reported(.block, .running)
        script.commit()
        #expect(script.core.conditions == [.blocked("app", .leftAfterFailure(Self.two))])
        var wanted = script.state.configuration
        wanted.nodes[1].standby = true
        script.apply(.configure(expected: 0, wanted))
        script.wait(100_000_000)
        #expect(script.orders(2) == ["app@1"] && script.proposed.isEmpty)
        wanted.nodes[1].standby = false
        script.apply(.configure(expected: 1, wanted))
        script.apply(.cleanup(resource: "app", node: nil))
        #expect(script.proposed == [.give("app", to: 2)])
        script.commit()
        #expect(script.orders(2) == ["app@2"])
        script.report(2, [.running("app", 2)])
        #expect(script.core.conditions.isEmpty && script.proposed.isEmpty)
    }

    @Test
    func `What is blocked and deleted is stopped`() {
        var script = Self.reported(.block, .running)
        script.commit()
        var wanted = script.state.configuration
        wanted.resources = []
        script.apply(.configure(expected: 0, wanted))
        #expect(script.orders(2).isEmpty)
    }

    @Test
    func `What is blocked on a node that is off is recovered`() {
        var script = Self.reported(.block, .running)
        script.commit()
        script.lost(2)
        script.commit()
        #expect(script.fenced == [Self.two])
        script.give(.fenceResult(node: Self.two, incarnation: 1, failure: nil))
        script.commit()
        #expect(script.state.assignments["app"].map { $0.node != Self.two } == true)
        #expect(script.state.failures["app"]?[Self.two]?.response == nil)
    }

    @Test
    func `What stays stopped is started nowhere until somebody cleans up`() {
        var script = Self.reported(.stop, .stopping)
        script.commit()
        script.report(2, [Self.failure(.stop, .failed)])
        script.commit()
        script.wait(100_000_000)
        #expect(script.state.assignments["app"] == nil && script.proposed.isEmpty)
        script.apply(.cleanup(resource: "app", node: nil))
        #expect(script.proposed.count == 1)
        script.commit()
        #expect(script.state.assignments["app"] != nil)
    }

    /// The stop may be over before the failure is in the log; the resource must not be started again in between.
    @Test
    func `Nothing is started before it is written down what a failure led to`() {
        var script = Self.reported(.stop, .failed)
        #expect(!script.proposed.contains { if case .assign = $0 { true } else { false } })
        script.wait(60_000)
        #expect(!script.proposed.contains { if case .assign = $0 { true } else { false } })
    }

    @Test
    func `on-fail=fence powers the node off once, and not when it is back`() {
        var script = Self.reported(.fence, .stopping)
        let reason = "app failed there and has on-fail=fence"
        #expect(script.proposed.contains(.fenceOrdered(node: Self.two, incarnation: 1, reason: reason)))
        script.commit()
        #expect(script.fenced == [Self.two])
        script.give(.fenceResult(node: Self.two, incarnation: 1, failure: nil))
        script.commit()
        #expect(script.state.fences[Self.two]?.outcome == .verified)
        #expect(script.state.failures["app"]?[Self.two]?.response == nil)
        #expect(script.state.assignments["app"]?.node != Self.two)
        script.alive(2, incarnation: 2)
        script.commit()
        script.report(2, [], incarnation: 2)
        script.commit()
        #expect(script.fenced.isEmpty && script.state.fences[Self.two]?.incarnation == 1)
    }

    @Test
    func `Failures are forgotten after the time of their resource, what an operator is to see is not`() {
        for (timeout, after) in [(nil, 600_000), (5000, 5000), (0, nil)] as [(Milliseconds?, Int64?)] {
            var configuration = Self.configuration(nil)
            configuration.resources[0].failureTimeout = timeout
            var script = CoreScript(configuration, after: .give("app", to: 2))
            script.report(1)
            script.report(3)
            script.report(2, [.running("app", 1, failures: 1)])
            script.commit()
            let cleanup = Change.cleanup(resource: "app", node: Self.two)
            script.wait((after ?? 100_000_000) - 1)
            #expect(!script.proposed.contains(cleanup))
            script.wait(1)
            #expect(script.proposed.contains(cleanup) == (after != nil))
        }
    }
}
