import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import Simulation
import Testing

@Suite
struct RebootTests {
    /// A pair in which a failed start has banned `solo` from the holder without a timeout.
    private func banned(onLeader: Bool) throws -> Site {
        var site = try Site(nodes: 2, onLeader: onLeader) {
            $0.configuration.properties.startFailureIsFatal = true
            $0.configuration.properties.failureTimeout = 0
        }
        let holder = site.holder
        _ = site.cluster.inject(Fault(.failsToStart, at: 0, node: holder, other: holder, length: 10_000, amount: 1000))
        site.cluster.killProcess("solo")
        try site.run(15)
        try #require(site.cluster.state.failures["solo"]?[holder]?.response == .fatalStart)
        try #require(site.cluster.places(of: "solo") == site.others)
        return site
    }

    @Test(arguments: [false, true], [false, true])
    func `A node on which a start failed takes over after its reboot`(onLeader: Bool, isClean: Bool) throws {
        var site = try banned(onLeader: onLeader)
        let (holder, other) = (site.holder, site.others[0])
        if isClean { site.cluster.leave(holder) }
        try site.run(5)
        site.cluster.powerOff(holder)
        try site.run(30)
        site.cluster.powerOn(holder)
        try site.run(30)
        #expect(site.cluster.state.failures.isEmpty)
        site.cluster.leave(other)
        let hasMoved = try site.cluster.run(for: .seconds(20)) { $0.places(of: "solo") == [holder] }
        #expect(hasMoved)
    }

    @Test
    func `A power cut of both nodes ends their failures`() throws {
        var site = try banned(onLeader: true)
        for node in site.cluster.voters { site.cluster.powerOff(node) }
        try site.run(5)
        for node in site.cluster.voters { site.cluster.powerOn(node) }
        try site.run(30)
        #expect(site.cluster.state.failures.isEmpty && site.cluster.unfinished == nil)
    }

    @Test
    func `A node that boots with a standing pledge does not block a fence by watchdog`() throws {
        var site = try Site(nodes: 4) {
            $0.configuration.fenceDevices = []
            $0.configuration.properties.selfFence = .watchdog
            $0.configuration.properties.watchdogTimeout = 1000
        }
        let (n1, n2, n3, n4) = (NodeID(1), NodeID(2), NodeID(3), NodeID(4))
        site.cluster.leave(n3)
        try site.run(10)
        // The leave of n4 ends the majority, so it pledges to n2.
        site.cluster.powerOff(n1)
        try site.run(2)
        site.cluster.leave(n4)
        try site.run(3)
        for node in [n1, n3] {
            site.cluster.powerOff(node)
            site.cluster.powerOn(node)
        }
        try site.run(20)
        for node in [n1, n3, n4] { site.cluster.cut(from: n2, to: node) }
        site.cluster.powerOff(n4)
        site.cluster.powerOn(n4)
        try site.run(2)
        try #require(site.core(of: n1)?.consensus.voters.contains(n4) == false)
        try site.run(30)
        #expect(site.cluster.state.fences[n2]?.outcome == .verified)
        #expect(site.core(of: n1)?.consensus.voters.contains(n4) == true)
    }
}
