import ClusterModel
import Primitives
import Recovery
import Testing

@Suite
struct ReviewedInstanceTests {
    @Test
    func `The monitor of an instance after a stall does not keep its unwanted role from stopping`() {
        var configuration = NotificationTests.database
        configuration.clones?[0].notify = nil
        var script = ExecutorScript(configuration)
        for unit in ["db:n1", "db:promoted"] { script.end("probe \(unit)", .notRunning) }
        script.lease()
        script.order(["db:n1": 1, "db:promoted": 2], 1)
        for unit in ["db:n1", "db:promoted"] { script.end("start \(unit)") }
        script.now = script.now + .seconds(60)
        script.executor.bridgeStall(until: script.now + .seconds(60), now: script.now)
        script.give(.tick)
        script.order(["db:n1": 1], 2)
        script.end("monitor db:n1", .cancelled)
        #expect(script.pending == ["stop db:promoted"])
        script.end("stop db:promoted")
        #expect(script.pending == ["monitor db:n1"])
    }
}
