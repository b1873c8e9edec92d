import ClusterModel
import NodeCore
import Placement
import Primitives
import ReplicatedState
import Testing

@testable import Simulation

/// Short disturbances cost no node, and real losses are still recovered in time.
@Suite
struct GraceTests {
    @Test(arguments: ["cut", "deaf", "mute", "paused", "killed"], [false, true])
    func `A node that returns within the grace keeps all but its virtual IP`(fault: String, onLeader: Bool) throws {
        var site = try Site(onLeader: onLeader)
        switch fault {
        case "cut": site.isolateHolder()
        case "deaf": for other in site.others { site.cluster.cut(from: other, to: site.holder) }
        case "mute": for other in site.others { site.cluster.cut(from: site.holder, to: other) }
        case "paused": site.cluster.pause(site.holder, for: .seconds(4))
        default: site.cluster.killAgent(site.holder)
        }
        let moved = try site.takeover(of: "vip")
        #expect(moved < (fault == "deaf" ? 2.5 : 0.9))
        try site.run(4 - moved)
        site.cluster.startAgent(site.holder)
        try site.heal(after: 0)
        #expect(site.cluster.fences == 0 && site.cluster.unfinished == nil)
        #expect(site.stopped == ["app", "vip"])
    }

    @Test
    func `The loss of a node is the reason for a failover during its grace`() throws {
        var site = try Site()
        site.isolateHolder()
        _ = try site.takeover(of: "vip")
        let plan = try #require(site.cluster.leadingHost?.agent?.core.plan)
        let change = plan.change(of: "vip", from: site.holder, to: plan.node(of: "vip"))
        #expect(plan.node(of: "solo") == site.holder)
        #expect(change.kind == .failedOver && change.cause == "n\(site.holder.rawValue) is lost")
    }

    @Test(
        arguments: [(true, nil, 1.5...2.0), (false, nil, 6.4...7.0), (false, 0, 1.4...2.0)]
            as [(Bool, Milliseconds?, ClosedRange<Double>)]
    )
    func `Only a node with power is waited for`(isOff: Bool, grace: Milliseconds?, expected: ClosedRange<Double>) throws
    {
        var site = try Site { $0.configuration.properties.fenceGrace = grace }
        if isOff { site.cluster.powerOff(site.holder) } else { site.isolateHolder() }
        let took = try site.takeover(of: "solo")
        #expect(expected.contains(took))
    }

    @Test(arguments: [false, true])
    func `Stopped dependents do not draw a virtual IP back to a node that returns`(onLeader: Bool) throws {
        var site = try Site(onLeader: onLeader) { options in
            for (index, resource) in options.configuration.resources.enumerated() where resource.name == "app" {
                options.configuration.resources[index].stickiness = Score(500)
            }
        }
        site.isolateHolder()
        try site.heal(after: 3)
        #expect(site.cluster.unfinished == nil && site.cluster.places(of: "vip") != [site.holder])
    }

    @Test(arguments: [2, 3], [false, true])
    func `A device's delay spares a node that returns`(nodes: Int, isAgents: Bool) throws {
        var site = try Site(nodes: nodes) { options in
            for index in 0..<nodes where isAgents {
                options.configuration.fenceDevices[index].parameters["delay"] = "15"
            }
            for index in 0..<nodes where !isAgents { options.configuration.fenceDevices[index].delay = 15_000 }
        }
        site.isolateHolder()
        try site.heal(after: 12)
        #expect(site.cluster.fences == 0 && !site.stopped.contains("solo"))
    }

    @Test(arguments: [(2, false), (2, true), (3, false), (3, true)], ["stop", "monitor"])
    func `A device's delay does not hold up the fence for a failed resource`(
        cluster: (nodes: Int, onLeader: Bool),
        failure: String
    ) throws {
        func takeover(delay: Milliseconds?) throws -> Double {
            var site = try Site(nodes: cluster.nodes, onLeader: cluster.onLeader) { options in
                for index in 0..<cluster.nodes { options.configuration.fenceDevices[index].delay = delay }
                if failure == "monitor" { options.configuration.resources[3].operations.onFail = .fence }
            }
            let holder = site.holder
            if failure == "monitor" {
                site.cluster.killProcess("solo")
            } else {
                _ = site.cluster.inject(
                    Fault(.failsToStop, at: 0, node: holder, other: holder, length: 60_000, amount: 1000)
                )
                site.cluster.configure { $0.resources[3].enabled = false }
            }
            let start = site.cluster.now
            try site.cluster.run(for: .seconds(40)) { $0.state.fences[holder]?.outcome == .verified }
            #expect(site.cluster.fences == 1)
            return Double(site.cluster.now - start) / 1e9
        }
        let (plain, delayed) = (try takeover(delay: nil), try takeover(delay: 15_000))
        #expect(delayed < plain + 1 && plain < 15)
    }

    @Test(arguments: [2, 3, 4, 5], [false, true])
    func `An outage of the whole heartbeat network stops nothing`(nodes: Int, onLeader: Bool) throws {
        var site = try Site(nodes: nodes, onLeader: onLeader)
        site.isolateAll()
        try site.run(nodes == 2 ? 4 : 12)
        site.cluster.heal()
        site.isolateHolder()
        try site.heal(after: 0.5)
        #expect(site.cluster.fences == 0 && site.stopped.isEmpty)
        #expect(site.cluster.answering(for: "vip") == [site.holder])
    }

    @Test(arguments: [TimingProfile.lan, .wan], 1...3 as ClosedRange<UInt64>)
    func `Of two nodes the leader still fences first`(profile: TimingProfile, seed: UInt64) throws {
        var site = try Site(nodes: 2, onLeader: true, seed: seed)
        site.cluster.configure { $0.properties.profile = profile }
        try site.run(4)
        site.isolateHolder()
        try site.run(30)
        #expect(site.cluster.fences == 1 && site.cluster.leader == site.holder && !site.stopped.contains("solo"))
    }

    @Test(arguments: [TimingProfile.lan, .wan])
    func `The survivor of two keeps its resources while a hung leader has its grace`(profile: TimingProfile) throws {
        var site = try Site(nodes: 2)
        site.cluster.configure { $0.properties.profile = profile }
        try site.run(4)
        site.cluster.pause(site.others[0], for: .seconds(60))
        try site.run(30)
        #expect(site.cluster.fences == 1 && site.stopped.isEmpty)
    }

    @Test(arguments: [false, true])
    func `A node that is absent when quorum is gained gets the startup grace`(isColdStart: Bool) throws {
        var site = try Site()
        site.isolateAll()
        for node in site.others where isColdStart { site.cluster.powerOff(node) }
        try site.run(8)
        site.cluster.heal()
        site.isolateHolder()
        for node in site.others { site.cluster.powerOn(node) }
        try site.run(19)
        #expect(site.cluster.fences == 0 && site.cluster.answering(for: "vip").count == 1)
        try site.run(3)
        #expect(site.cluster.fences == 1)
    }

    @Test(arguments: [2, 3], [4.0, 25])
    func `In maintenance nothing is fenced or stopped, and the virtual IP resumes`(nodes: Int, outage: Double) throws {
        var site = try Site(nodes: nodes)
        site.cluster.configure { $0.properties.maintenanceMode = true }
        try site.run(1)
        site.isolateAll()
        try site.heal(after: outage)
        #expect(site.cluster.fences == 0 && site.stopped.isEmpty)
        #expect(site.cluster.answering(for: "vip") == [site.holder])
    }

    @Test
    func `A node that missed the end of maintenance and of fencing is not recovered by time`() throws {
        var site = try Site()
        site.cluster.configure { $0.properties.maintenanceMode = true }
        try site.run(1)
        site.isolateHolder()
        site.cluster.configure { ($0.properties.maintenanceMode, $0.properties.stonithEnabled) = (false, false) }
        try site.run(30)
        #expect(site.cluster.places(of: "solo") == [site.holder])
    }

    @Test
    func `An agent that restarts during its fence is not fenced again`() throws {
        var site = try Site { $0.bootDelay = 20_000_000_000...20_000_000_000 }
        site.cluster.killAgent(site.holder)
        try site.cluster.run(for: .seconds(10)) { $0.fences == 1 }
        site.cluster.startAgent(site.holder)
        try site.run(15)
        #expect(site.cluster.fences == 1 && site.cluster.state.pastFences == nil)
        #expect(site.cluster.state.isProvenDead(site.holder, 2))
    }

    @Test(arguments: [2, 3])
    func `Without fencing an election stops no service`(nodes: Int) throws {
        var site = try Site(nodes: nodes) { $0.configuration.properties.stonithEnabled = false }
        site.cluster.powerOff(try #require(site.cluster.leader))
        try site.run(12)
        #expect(site.cluster.places(of: "solo") == [site.holder] && Set(site.stopped).isSubset(of: ["client"]))
    }

    @Test(arguments: [false, true])
    func `Without fencing a shorter grace counts once the node has confirmed it`(isConfirmed: Bool) throws {
        var site = try Site { $0.configuration.properties.stonithEnabled = false }
        if !isConfirmed { site.isolateHolder() }
        site.cluster.configure { $0.properties.fenceGrace = 0 }
        if isConfirmed { try site.run(1) }
        site.isolateHolder()
        let took = try site.takeover(of: "solo")
        #expect(isConfirmed ? took < 1 : (9...10).contains(took))
    }

    @Test(arguments: [false, true])
    func `Resources return to a flapping node once it is steady`(losesHeartbeats: Bool) throws {
        var site = try Site()
        let (name, holder) = ("n\(site.holder.rawValue)", site.holder)
        site.cluster.configure { $0.locations = [.init(id: "home", resource: "vip", node: name, score: Score(1000))] }
        for flap in 0..<5 {
            if losesHeartbeats { site.isolateHolder() } else { site.cluster.cutCarrier(of: holder, for: .seconds(1.5)) }
            try site.run(1.5)
            site.cluster.heal()
            try site.run(1.5)
            #expect((site.cluster.answering(for: "vip") == [holder]) == (flap == 0))
        }
        try site.run(30)
        #expect(site.cluster.answering(for: "vip") == [holder] && site.cluster.fences == 0)
    }

    @Test
    func `A flapping node is used when no other is left`() throws {
        var site = try Site()
        for _ in 0..<3 {
            site.cluster.cutCarrier(of: site.holder, for: .seconds(1))
            try site.run(2)
        }
        for other in site.others { site.cluster.cutCarrier(of: other, for: .seconds(10)) }
        try site.run(1)
        #expect(site.cluster.answering(for: "vip") == [site.holder])
    }

    @Test(arguments: [false, true])
    func `After a long stall of all agents, only a node that finds no quorum stops its resources`(isCut: Bool) throws {
        var site = try Site()
        for node in site.others + [site.holder] { site.cluster.pause(node, for: .seconds(20)) }
        if isCut { site.isolateAll() }
        try site.run(27)
        #expect(site.cluster.fences == 0 && site.stopped.contains("solo") == isCut)
    }

    @Test(arguments: [(4, true), (20, false)])
    func `What the guard kills during a stall restarts without a failure`(seconds: Int, isFailure: Bool) throws {
        var site = try Site()
        for node in site.others + [site.holder] { site.cluster.pause(node, for: .seconds(seconds)) }
        try site.run(Double(seconds - 1))
        site.cluster.killProcess("solo")
        try site.run(8)
        #expect(site.cluster.unfinished == nil && site.cluster.fences == 0)
        #expect((site.cluster.state.failures["solo"] != nil) == isFailure)
        site.cluster.killProcess("solo")
        try site.run(3)
        #expect(site.cluster.state.failures["solo"] != nil)
    }
}
