import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// Events that must cost nothing, or no more than one move, with complete nodes in virtual time.
@Suite
struct OrdinaryEventTests {
    /// `app` runs with `vip`, and `solo` starts after `vip`.
    private func options(nodes: Int = 3) -> ClusterOptions {
        var configuration = ClusterOptions.example(nodes: nodes)
        configuration.colocations = [ColocationConstraint(id: "with", resource: "app", with: "vip", score: .infinity)]
        configuration.orders = [OrderConstraint(id: "after", first: "vip", then: "solo")]
        return ClusterOptions(configuration)
    }

    private func started(_ options: ClusterOptions, seed: UInt64 = 1) throws -> ClusterSimulator {
        var simulator = ClusterSimulator(options: options, seed: seed)
        try settle(&simulator)
        try simulator.run(for: .milliseconds(4000 + Int64(seed) * 37))
        return simulator
    }

    private func settle(_ simulator: inout ClusterSimulator) throws {
        try simulator.run(for: .milliseconds(100))
        let isUp = try simulator.run(for: .seconds(20)) { $0.unfinished == nil }
        try #require(isUp, "\(simulator.unfinished ?? "")")
    }

    private func expect(
        within time: Duration,
        _ simulator: inout ClusterSimulator,
        at location: SourceLocation = #_sourceLocation,
        _ condition: (borrowing ClusterSimulator) -> Bool
    ) throws {
        let held = try simulator.run(for: time, until: condition)
        #expect(held, sourceLocation: location)
    }

    private func expect(
        never time: Duration,
        _ simulator: inout ClusterSimulator,
        at location: SourceLocation = #_sourceLocation,
        _ condition: (borrowing ClusterSimulator) -> Bool
    ) throws {
        let held = try simulator.run(for: time, until: condition)
        #expect(!held, sourceLocation: location)
    }

    /// Moves everything to one node, the leader or another one, and returns that node.
    private func gather(_ simulator: inout ClusterSimulator, onLeader: Bool) throws -> NodeID {
        let leader = try #require(simulator.leader)
        let holder = try #require(simulator.voters.first { ($0 == leader) == onLeader })
        for name in ["vip", "front", "solo"] { simulator.change(.move(resource: name, to: holder), on: leader) }
        try simulator.run(for: .seconds(2))
        try settle(&simulator)
        try #require(simulator.places(of: "app") == [holder])
        return holder
    }

    private func stops(_ simulator: ClusterSimulator) -> [Int] {
        ["vip", "front", "app", "solo"].map(simulator.stops)
    }

    private func withOrderedClone() -> ClusterOptions {
        var options = options()
        let agent = OCFSpecification(provider: "simulated", type: "broker")
        options.configuration.resources.append(Resource(name: "broker", kind: .ocf(agent)))
        options.configuration.clones = [ResourceClone(of: "broker")]
        options.configuration.clones?[0].ordered = true
        return options
    }

    private func brokers(_ simulator: borrowing ClusterSimulator) -> [Int] {
        var running: [Int] = []
        for node in 1...3 where !simulator.places(of: "broker:n\(node)").isEmpty { running.append(node) }
        return running
    }

    @Test(arguments: [2, 3, 5], 1...2 as ClosedRange<UInt64>)
    func `At protocol level 4, the death of an idle leader stops nothing`(nodes: Int, seed: UInt64) throws {
        var options: ClusterOptions = options(nodes: nodes)
        options.clusterLevel = 4
        for node in options.configuration.nodes { options.levels[node.id] = 4 }
        var simulator = try started(options, seed: seed)
        let holder = try gather(&simulator, onLeader: false)
        let before = (stops(simulator), simulator.state.assignments["vip"])
        simulator.powerOff(try #require(simulator.leader))
        try expect(within: .seconds(1), &simulator) { $0.answering(for: "vip").isEmpty }
        try expect(never: .seconds(12), &simulator) { $0.places(of: "vip") != [holder] }
        #expect(simulator.answering(for: "vip") == [holder])
        #expect(stops(simulator) == before.0)
        #expect(simulator.state.assignments["vip"] == before.1)
    }

    @Test(arguments: [false, true], 1...2 as ClosedRange<UInt64>)
    func `A restarted agent keeps what its predecessor ran`(onLeader: Bool, seed: UInt64) throws {
        var simulator = try started(options(), seed: seed)
        let holder = try gather(&simulator, onLeader: onLeader)
        let before = stops(simulator)
        simulator.killAgent(holder)
        try simulator.run(for: .milliseconds(150))
        simulator.startAgent(holder)
        try expect(never: .seconds(5), &simulator) { $0.places(of: "vip") != [holder] }
        #expect(simulator.answering(for: "vip") == [holder])
        #expect(stops(simulator) == before)
        #expect(simulator.state.assignments["app"]?.incarnation == 2)
        #expect(simulator.state.strays == nil && simulator.fences == 0 && simulator.unfinished == nil)
    }

    @Test(arguments: [false, true], 1...2 as ClosedRange<UInt64>)
    func `A restarted agent stops a resource that was deleted while it was down`(isCloned: Bool, seed: UInt64) throws {
        var simulator = try started(options(), seed: seed)
        simulator.configure {
            $0 = withOrderedClone().configuration
            if !isCloned { $0.clones = nil }
        }
        try simulator.run(for: .seconds(2))
        let unit = isCloned ? "broker:n2" : "broker"
        let holder = try #require(simulator.places(of: unit).first)
        simulator.killAgent(holder)
        try simulator.run(for: .seconds(2))
        simulator.configure { $0 = options().configuration }
        try simulator.run(for: .milliseconds(200))
        try #require(simulator.state.configuration.resource(named: "broker") == nil)
        simulator.startAgent(holder)
        try expect(within: .seconds(5), &simulator) { $0.state.assignments[unit] == nil }
        #expect(simulator.places(of: unit).isEmpty && simulator.fences == 0)
    }

    @Test(arguments: [false, true])
    func `Without fence devices adoption waits for the new watchdog`(onLeader: Bool) throws {
        var options = options()
        options.configuration.properties.selfFence = .watchdog
        options.configuration.fenceDevices = []
        var simulator = try started(options)
        let holder = try gather(&simulator, onLeader: onLeader)
        let before = stops(simulator)
        simulator.killAgent(holder)
        try simulator.run(for: .milliseconds(150))
        simulator.startAgent(holder)
        try expect(within: .seconds(3), &simulator) { $0.state.assignments["solo"]?.incarnation == 2 }
        #expect(!simulator.state.lacksFencing(holder))
        try settle(&simulator)
        #expect(stops(simulator) == before)
    }

    @Test(arguments: MultipleActive.allCases)
    func `A silent address that a late agent finds does not disturb the new holder`(policy: MultipleActive) throws {
        var options = options()
        options.configuration.resources[1].multipleActive = policy
        var simulator = try started(options)
        let holder = try gather(&simulator, onLeader: false)
        simulator.setController(of: holder, fails: true)
        simulator.killAgent(holder)
        try expect(within: .seconds(2), &simulator) { $0.answering(for: "front").contains { $0 != holder } }
        let assignment = simulator.state.assignments["front"]
        simulator.startAgent(holder)
        try expect(within: .seconds(1), &simulator) { !$0.places(of: "front").contains(holder) }
        try simulator.run(for: .seconds(3))
        #expect(simulator.state.assignments["front"] == assignment && simulator.answering(for: "front").count == 1)
    }

    @Test
    func `An isolated holder removes its address and stops the dependents after the retention`() throws {
        var simulator = try started(options())
        let holder = try gather(&simulator, onLeader: false)
        simulator.setController(of: holder, fails: true)
        simulator.partition([[holder], simulator.voters.filter { $0 != holder }])
        try simulator.run(for: .seconds(4))
        #expect(simulator.places(of: "app") == [holder] && !simulator.answering(for: "vip").contains(holder))
        try simulator.run(for: .seconds(14))
        #expect(simulator.places(of: "vip").count == 1 && simulator.answering(for: "vip") != [holder])
        #expect(simulator.places(of: "app").isEmpty)
    }

    @Test(arguments: [false, true])
    func `Everything leaves a node whose disk is full, without a fence`(onLeader: Bool) throws {
        var simulator = try started(options())
        let holder = try gather(&simulator, onLeader: onLeader)
        simulator.fillDisk(of: holder)
        simulator.configure { $0.properties.resourceStickiness = Score(7) }
        try simulator.run(for: .seconds(3))
        for name in ["vip", "app", "solo"] {
            #expect(simulator.places(of: name).count == 1 && simulator.places(of: name) != [holder], "\(name)")
        }
        #expect(simulator.fences == 0)
    }

    @Test(arguments: [false, true])
    func `A lost carrier moves the address and counts as no failure`(onLeader: Bool) throws {
        var simulator = try started(options())
        let holder = try gather(&simulator, onLeader: onLeader)
        simulator.cutCarrier(of: holder, for: .seconds(30))
        try expect(within: .milliseconds(200), &simulator) { $0.answering(for: "vip").contains { $0 != holder } }
        try simulator.run(for: .seconds(20))
        #expect(simulator.state.failures.isEmpty)
    }

    @Test(arguments: [21_000, 19_800])
    func `Nothing stops while no node has a carrier`(othersReturnAfter time: Int) throws {
        var simulator = try started(options())
        let holder = try gather(&simulator, onLeader: false)
        let before = stops(simulator)
        for node in simulator.voters where node != holder { simulator.cutCarrier(of: node, for: .milliseconds(time)) }
        try simulator.run(for: .milliseconds(100))
        simulator.cutCarrier(of: holder, for: .seconds(20))
        try simulator.run(for: .seconds(25))
        #expect(simulator.answering(for: "vip") == [holder])
        #expect(stops(simulator) == before)
        #expect(simulator.state.failures.isEmpty)
    }

    @Test
    func `An address leaves a holder whose carrier does not return with the others`() throws {
        var simulator = try started(options())
        let holder = try gather(&simulator, onLeader: false)
        for node in simulator.voters where node != holder { simulator.cutCarrier(of: node, for: .seconds(2)) }
        try simulator.run(for: .milliseconds(100))
        simulator.cutCarrier(of: holder, for: .seconds(20))
        try expect(within: .milliseconds(2700), &simulator) { $0.answering(for: "vip").contains { $0 != holder } }
    }

    @Test(arguments: [nil, OnFail.block])
    func `A stop that fails has its node fenced unless on-fail is block`(onFail: OnFail?) throws {
        var options = options()
        options.configuration.resources[3].operations.failurePolicies = ActionFailurePolicies()
        options.configuration.resources[3].operations.failurePolicies?.stop = onFail
        var simulator = try started(options)
        let holder = try gather(&simulator, onLeader: false)
        _ = simulator.inject(Fault(.failsToStop, at: 0, node: holder, other: holder, length: 20_000, amount: 1000))
        simulator.configure { $0.resources[3].enabled = false }
        try simulator.run(for: .seconds(5))
        #expect(simulator.fences == (onFail == nil ? 1 : 0))
    }

    /// Makes every start fail for 30 s, and has `name` restarted into that.
    private func banEverywhere(_ name: ResourceName, _ simulator: inout ClusterSimulator) throws {
        for node in simulator.voters {
            _ = simulator.inject(Fault(.failsToStart, at: 0, node: node, other: node, length: 30_000, amount: 1000))
        }
        simulator.killProcess(name)
        let isBanned = try simulator.run(for: .seconds(29)) { simulator in
            simulator.state.assignments[name] == nil
                && simulator.state.failures[name]?.values.count { $0.count >= 3 } == 3
        }
        try #require(isBanned)
    }

    @Test
    func `A resource that is banned from every node is retried long before its failures expire`() throws {
        var simulator = try started(options())
        try banEverywhere("solo", &simulator)
        try expect(within: .seconds(90), &simulator) { $0.unfinished == nil }
        #expect(simulator.state.failures["solo"]?.count == 3)
    }

    @Test
    func `A changed definition clears the failures of the old one`() throws {
        var simulator = try started(options())
        try banEverywhere("solo", &simulator)
        simulator.configure { $0.resources[3].stickiness = Score(5) }
        try simulator.run(for: .milliseconds(200))
        #expect(simulator.state.failures["solo"]?.count == 3)
        simulator.configure { $0.resources[3].kind = .process(ProcessSpecification(command: ["/bin/mended"])) }
        try expect(within: .milliseconds(200), &simulator) { $0.state.failures["solo"] == nil }
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `An ordered clone starts in order when it is created, and stops in reverse with the cluster`(
        seed: UInt64
    ) throws {
        var simulator = try started(options(), seed: seed)
        simulator.configure { $0 = withOrderedClone().configuration }
        var seen: [[Int]] = [[]]
        try simulator.run(for: .seconds(2)) { simulator in
            if seen.last != brokers(simulator) { seen.append(brokers(simulator)) }
            return false
        }
        simulator.change(.stopAll, on: try #require(simulator.leader))
        try simulator.run(for: .seconds(3)) { simulator in
            if seen.last != brokers(simulator) { seen.append(brokers(simulator)) }
            return false
        }
        #expect(seen == [[], [1], [1, 2], [1, 2, 3], [1, 2], [1], []])
    }

    @Test
    func `A node that missed the stop of all nodes stays when the others start again`() throws {
        var simulator = try started(withOrderedClone())
        let leader = try #require(simulator.leader)
        let absent = try #require(simulator.voters.last { $0 != leader })
        let stopped = simulator.voters.filter { $0 != absent }
        simulator.partition([stopped, [absent]])
        simulator.change(.stopAll, on: leader)
        try expect(within: .seconds(10), &simulator) { $0.leader == nil }
        try simulator.run(for: .seconds(10))
        simulator.heal()
        for node in stopped { simulator.startAgent(node) }
        try simulator.run(for: .seconds(5))
        #expect(brokers(simulator) == [1, 2, 3] && simulator.fences == 0)
    }

    @Test
    func `The instances of a clone are restarted one at a time`() throws {
        var options = withOrderedClone()
        options.configuration.clones?[0].ordered = nil
        var simulator = try started(options)
        simulator.change(.restart(resource: "broker", node: nil), on: try #require(simulator.leader))
        try expect(never: .seconds(3), &simulator) { brokers($0).count < 2 }
        #expect((1...3).map { simulator.stops(of: "broker:n\($0)") } == [1, 1, 1])
        #expect(simulator.unfinished == nil)
    }

    @Test
    func `A confirmation lets the survivor of two take over`() throws {
        var simulator = try started(options(nodes: 2))
        let leader = try gather(&simulator, onLeader: true)
        simulator.setController(of: leader, fails: true)
        simulator.powerOff(leader)
        try simulator.run(for: .seconds(20))
        #expect(simulator.places(of: "app").isEmpty)
        let isTaken = simulator.confirmForQuorum(leader)
        #expect(isTaken)
        try expect(within: .seconds(3), &simulator) { !$0.places(of: "app").isEmpty }
        #expect(simulator.state.fences[leader]?.outcome == .verified && simulator.state.fences[leader]?.request != nil)
    }

    /// A cluster in which `app` is a server's service, and the leader's proxy has a request that never ends.
    private func stalled() throws -> (simulator: ClusterSimulator, holder: NodeID, leader: NodeID) {
        var options = options()
        options.addListener(serving: ["app"])
        var simulator = try started(options)
        let holder = try gather(&simulator, onLeader: false)
        let leader = try #require(simulator.leader)
        simulator.stallDrains(on: leader)
        return (simulator, holder, leader)
    }

    @Test
    func `A planned stop waits for every proxy, for drain-timeout at most`() throws {
        var (simulator, holder, leader) = try stalled()
        let before = stops(simulator)
        simulator.change(.move(resource: "vip", to: leader), on: leader)
        try simulator.run(for: .seconds(25))
        #expect(simulator.state.assignments["app"]?.drain?.scope == .resource)
        #expect(simulator.places(of: "vip") == [holder] && simulator.stops(of: "app") == before[2])
        try expect(within: .seconds(10), &simulator) { $0.places(of: "app") == [leader] }
    }

    @Test
    func `A standby drains the whole node, and taking it back cancels the drain`() throws {
        var (simulator, holder, _) = try stalled()
        let index = Int(holder.rawValue) - 1
        let before = simulator.stops(of: "app")
        simulator.configure { $0.nodes[index].standby = true }
        try simulator.run(for: .seconds(1))
        #expect(simulator.state.assignments["solo"]?.drain?.scope == .node)
        simulator.configure { $0.nodes[index].standby = false }
        try simulator.run(for: .seconds(1))
        #expect(simulator.state.assignments.values.allSatisfy { $0.drain == nil })
        #expect(simulator.stops(of: "app") == before)
    }

    @Test
    func `Neither --now nor the recovery from a lost carrier waits for a drain`() throws {
        var (simulator, _, leader) = try stalled()
        simulator.skipDrain(.resource("vip"))
        simulator.change(.move(resource: "vip", to: leader), on: leader)
        try expect(within: .seconds(1), &simulator) { $0.places(of: "app") == [leader] }
        try settle(&simulator)
        simulator.cutCarrier(of: leader, for: .seconds(30))
        try expect(within: .seconds(1), &simulator) { $0.places(of: "app").contains { $0 != leader } }
    }
}
