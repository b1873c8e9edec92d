import ClusterModel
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
}
