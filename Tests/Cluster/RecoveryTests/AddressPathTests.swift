import ClusterModel
import Primitives
import Recovery
import Testing
import Timing

@Suite
struct AddressPathTests {
    /// Starts a group with a virtual IP beside unrelated resources, and then orders all of them to stop.
    private func stopping(others: Int) -> ExecutorScript {
        var configuration = Clusters.three()
        configuration.resources = (10..<10 + others).map { Clusters.process("app\($0)") }
        configuration.resources += [Clusters.process("base"), Clusters.address("vip"), Clusters.process("web")]
        configuration.groups = [ResourceGroup(name: "shop", resources: ["base", "vip", "web"])]
        var script = ExecutorScript(configuration)
        script.lease(for: 5000)
        script.order(Dictionary(uniqueKeysWithValues: zip(configuration.resources.map(\.name), 1...)), 1)
        for step in ["start base", "start vip"] {
            #expect(script.pending.dropFirst(min(others, ExecutorLimits.concurrentStarts)) == [step])
            script.end(step)
        }
        while let next = script.pending.first { script.end(next) }
        script.order([:], 2)
        return script
    }

    @Test
    func `An address does not start while another resource may still have it`() {
        var configuration = ClusterConfiguration(name: "test", nodes: [Node(id: NodeID(1), name: "n1", addresses: [])])
        configuration.resources = [Clusters.address("vip")]
        var script = ExecutorScript(configuration)
        script.lease(for: 5000)
        var rules = AddressRules()
        rules.inUse = ["vip"]
        script.give(.addresses(rules))
        script.order(["vip": 1], 1)
        #expect(script.pending.isEmpty)
        script.give(.addresses(AddressRules()))
        #expect(script.pending == ["start vip"])
    }

    @Test
    func `A virtual IP and what it waits for overtake unrelated starts and stops`() {
        var script = stopping(others: 60)
        for step in ["stop web", "stop vip", "stop base"] {
            #expect(script.pending == [step])
            script.end(step)
        }
        #expect(script.pending.count == ExecutorLimits.concurrentStops)
        #expect(script.executor.nextDeadline == script.now + CoreTimes.stopSlotTime)
        script.wait(CoreTimes.stopSlotTime.milliseconds)
        #expect(script.pending.count == 2 * ExecutorLimits.concurrentStops)
    }

    @Test
    func `A slow stop delays the unrelated ones for a limited time`() {
        var script = stopping(others: 60)
        #expect(script.executor.nextDeadline.map { $0 <= script.now + CoreTimes.addressStopTime } == true)
        script.wait(CoreTimes.addressStopTime.milliseconds - 1)
        #expect(script.pending == ["stop web"])
        script.wait(1)
        #expect(script.pending.count == 1 + ExecutorLimits.concurrentStops)
    }

    @Test
    func `A few unrelated stops do not wait`() { #expect(stopping(others: 10).pending.count == 11) }
}
