import ClusterModel
import Primitives
import Recovery
import Testing

@Suite
struct AddressPathTests {
    @Test
    func `A virtual IP and what it waits for overtake unrelated starts and stops`() {
        var configuration = Clusters.three()
        configuration.resources = (10..<70).map { Clusters.process("app\($0)") }
        configuration.resources += [Clusters.process("base"), Clusters.address("vip"), Clusters.process("web")]
        configuration.groups = [ResourceGroup(name: "shop", resources: ["base", "vip", "web"])]
        var script = ExecutorScript(configuration)
        script.lease(for: 5000)
        script.order(Dictionary(uniqueKeysWithValues: zip(configuration.resources.map(\.name), 1...)), 1)
        for step in ["start base", "start vip"] {
            #expect(script.pending.dropFirst(ExecutorLimits.concurrentStarts) == [step])
            script.end(step)
        }
        while let next = script.pending.first { script.end(next) }
        script.order([:], 2)
        for step in ["stop web", "stop vip", "stop base"] {
            #expect(script.pending.dropFirst(ExecutorLimits.concurrentStops) == [step])
            script.end(step)
        }
        #expect(script.executor.nextDeadline == script.now + ExecutorLimits.stopSlotTime)
        script.wait(ExecutorLimits.stopSlotTime.milliseconds)
        #expect(script.pending.count == 2 * ExecutorLimits.concurrentStops)
    }
}
