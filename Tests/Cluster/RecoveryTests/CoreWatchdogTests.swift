import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// What a lost node's own watchdog proves: the last means, where no fence device works.
@Suite
struct CoreWatchdogTests {
    private static let two = NodeID(2)
    private static let armed = ArmedWatchdog(time: 4000, version: 0)
    private static let ordered = Change.fenceOrdered(node: two, incarnation: 1, reason: "the node is lost")

    /// Node 2 runs "app", and has armed its watchdog if it says so.
    private static func script(_ watchdog: ArmedWatchdog? = armed, devices: Bool = false) -> CoreScript {
        var configuration = Clusters.three().with(Clusters.process("app"))
        configuration.properties.selfFence = .watchdog
        if !devices { configuration.fenceDevices = [] }
        var script = CoreScript(configuration, after: .give("app", to: 2))
        script.report(1)
        script.report(3)
        script.report(2, [.running("app", 1)], watchdog: watchdog)
        return script
    }

    @Test
    func `An armed watchdog is written down, and one that rests again is forgotten`() {
        var script = Self.script()
        let change = Change.watchdog(node: Self.two, incarnation: 1, Self.armed)
        #expect(script.proposed.contains(change))
        script.apply(change)
        #expect(script.state.watchdog(of: Self.two, 1)?.time == 4000)
        script.wait(10_000)
        #expect(!script.proposed.contains(change))
        script.report(2, [.running("app", 1)])
        #expect(script.proposed == [.watchdog(node: Self.two, incarnation: 1, nil)])
        script.commit()
        #expect(script.state.watchdogs == nil)
    }

    @Test
    func `A silent node is off after twice the time of its watchdog, on clocks that differ`() {
        var script = Self.script()
        script.commit()
        script.lost(2, leaseOverIn: 300)
        #expect(script.proposed.contains(Self.ordered))
        script.apply(Self.ordered)
        #expect(script.fenced.isEmpty, "there is no device")
        script.wait(10_299)
        #expect(script.proposed.isEmpty)
        script.wait(1)
        let means = FenceMeans(node: CoreScript.leader, devices: [FenceMeans.watchdog])
        #expect(script.proposed.contains(.fenceEnded(node: Self.two, incarnation: 1, failure: nil, means: means)))
        script.commit()
        #expect(script.state.isProvenDead(Self.two, 1))
        #expect(script.state.assignments["app"]?.node == CoreScript.leader)
    }

    @Test
    func `Without an armed watchdog nothing is proven, however long it takes`() {
        for watchdog in [nil, ArmedWatchdog(time: 4000, version: 0)] {
            var script = Self.script(watchdog)
            script.commit()
            if watchdog != nil {
                // What was armed for other settings may rest by now.
                var wanted = script.state.configuration
                wanted.properties.watchdogTimeout = 9000
                script.apply(.configure(expected: script.state.version, wanted))
                script.report(2, [.running("app", 1)], watchdog: watchdog)
                #expect(script.proposed.isEmpty)
            }
            script.lost(2)
            #expect(script.core.conditions.contains(.noFenceDevice(Self.two)))
            script.wait(1_000_000)
            #expect(!script.proposed.contains(Self.ordered))
            #expect(script.state.assignments["app"]?.node == Self.two)
        }
    }

    @Test
    func `A node that somebody hears has a watchdog that does not work`() {
        var script = Self.script()
        script.commit()
        script.lost(2)
        script.apply(Self.ordered)
        script.give(.heardElsewhere([Self.two]))
        script.wait(60_000)
        #expect(script.proposed.isEmpty)
        script.give(.node(Self.two, .lost(leaseOverAt: .zero, heard: 1)))
        script.give(.heardElsewhere([]))
        script.wait(60_000)
        #expect(script.proposed.isEmpty)
        // The reset made another start of it, whether that can be told anything or not.
        script.give(.node(Self.two, .lost(leaseOverAt: .zero, heard: 2)))
        #expect(script.proposed.contains { if case .fenceEnded(Self.two, 1, nil, _) = $0 { true } else { false } })
    }

    @Test
    func `A reboot that only another node hears shows that the watchdog worked`() {
        var script = Self.script()
        script.commit()
        script.lost(2)
        script.apply(Self.ordered)
        script.give(.heardElsewhere([Self.two]))
        script.report(3, hears: [Self.two: 1])
        script.wait(60_000)
        #expect(script.proposed.isEmpty)
        script.report(3, hears: [Self.two: 2])
        #expect(script.proposed.contains { if case .fenceEnded(Self.two, 1, nil, _) = $0 { true } else { false } })
    }

    @Test
    func `Fence devices are tried first, and the watchdog speaks when they fail`() {
        var script = Self.script(devices: true)
        script.commit()
        script.lost(2)
        script.apply(Self.ordered)
        #expect(script.fenced == [Self.two])
        script.wait(2000)
        script.give(.fenceResult(node: Self.two, incarnation: 1, failure: "no answer"))
        script.commit()
        // The devices are asked again before the watchdog can prove anything.
        script.wait(5000)
        #expect(script.proposed.contains(Self.ordered))
        script.commit()
        #expect(script.fenced == [Self.two])
        script.give(.fenceResult(node: Self.two, incarnation: 1, failure: "no answer"))
        script.commit()
        // Due at 10 s, while the next attempt would wait for longer.
        script.wait(3000)
        #expect(script.proposed.contains(Self.ordered))
        script.commit()
        #expect(script.fenced.isEmpty)
        script.commit()
        #expect(script.state.isProvenDead(Self.two, 1))
    }

    @Test
    func `A node that is back in time is spared`() {
        var script = Self.script()
        script.commit()
        script.lost(2)
        script.apply(Self.ordered)
        script.alive(2, lease: false)
        #expect(script.effects.contains(.notice(.fenceCalledOff(Self.two))))
        script.commit()
        #expect(script.effects.contains(.denyLease([])))
        #expect(script.state.assignments["app"]?.node == Self.two)
    }
}
