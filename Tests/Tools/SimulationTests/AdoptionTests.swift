import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// Probes decide what is started, adopted and stopped.
@Suite
struct AdoptionTests {
    private func service(_ name: ResourceName) -> Resource {
        Resource(name: name, kind: .ocf(OCFSpecification(provider: "test", type: name)))
    }

    private func change(_ change: Change, _ site: inout Site) throws {
        site.cluster.change(change, on: try #require(site.cluster.leader))
        try site.run(4)
    }

    private func configure(_ site: inout Site, _ edit: (inout ClusterConfiguration) -> Void) throws {
        site.cluster.configure(edit)
        try site.run(4)
    }

    /// A notifying clone that was found running everywhere, and promoted on the last nodes.
    private func database(promoted: Int) throws -> Site {
        var site = try Site()
        for node in site.cluster.voters { site.cluster.startManually("db:n\(node.rawValue)", on: node) }
        for (role, node) in zip(UnitName.promotions(of: "db", promoted), site.cluster.voters.suffix(promoted)) {
            site.cluster.startManually(role, on: node)
        }
        try configure(&site) {
            $0.resources.append(service("db"))
            $0.clones = [ResourceClone(of: "db", promoted: promoted)]
            $0.clones?[0].notify = true
        }
        return site
    }

    @Test
    func `A slow probe delays only its resource, which is then adopted`() throws {
        var site = try Site()
        site.cluster.startManually("slow", on: site.holder)
        site.cluster.delayProbes(of: "slow", on: site.holder, by: .seconds(6))
        try configure(&site) { $0.resources += [service("slow"), service("quick")] }
        #expect(site.cluster.places(of: "quick").count == 1 && site.cluster.state.assignments["slow"] == nil)
        try site.run(4)
        #expect(site.cluster.places(of: "slow") == [site.holder] && site.cluster.stops(of: "slow") == 0)
        #expect(site.cluster.unfinished == nil)
    }

    @Test
    func `A slow probe of a restarted agent neither delays its address nor restarts anything`() throws {
        var site = try Site()
        site.cluster.delayProbes(of: "solo", on: site.holder, by: .seconds(19))
        site.cluster.killAgent(site.holder)
        site.cluster.startAgent(site.holder)
        try site.run(3)
        #expect(site.cluster.answering(for: "vip") == [site.holder])
        try site.run(25)
        #expect(site.stopped == [] && site.cluster.unfinished == nil)
    }

    @Test(arguments: [false, true])
    func `A service that was moved while unmanaged stays there, and its dependent runs on`(isAlone: Bool) throws {
        var site = try Site()
        func manage(_ isManaged: Bool) throws {
            try configure(&site) {
                if isAlone { $0.resources[3].managed = isManaged } else { $0.properties.maintenanceMode = !isManaged }
            }
        }
        try manage(false)
        site.cluster.stopManually("solo", on: site.holder)
        site.cluster.startManually("solo", on: site.others[0])
        site.cluster.delayProbes(of: "solo", on: site.others[0], by: .seconds(2))
        try manage(true)
        #expect(site.cluster.places(of: "solo") == [site.others[0]] && site.stopped == [])
        #expect(site.cluster.state.failures.isEmpty && site.cluster.unfinished == nil)
    }

    @Test(arguments: [(MultipleActive.stopStart, 1, 2), (.stopUnexpected, 1, 1), (.stopOnly, 0, 2), (.block, 2, 0)])
    func `A refresh applies multiple-active`(policy: MultipleActive, instances: Int, stops: Int) throws {
        var site = try Site { $0.configuration.resources[3].multipleActive = policy }
        for _ in 0..<(instances == 1 ? 2 : 1) {
            let before = site.cluster.stops(of: "solo")
            site.cluster.startManually("solo", on: site.others[0])
            try change(.refresh(["solo"]), &site)
            #expect(site.cluster.places(of: "solo").count == instances)
            #expect(site.cluster.stops(of: "solo") - before == stops)
        }
    }

    @Test(arguments: [(nil, 1), (0, 2)] as [(Milliseconds?, Int)])
    func `A systemd unit is monitored on idle nodes unless that is disabled`(
        interval: Milliseconds?,
        instances: Int
    ) throws {
        var site = try Site {
            $0.configuration.resources[3].kind = .systemd(SystemdUnit("solo"))
            $0.configuration.resources[3].operations.stoppedMonitor = interval.map { _ in RoleMonitor() }
            $0.configuration.resources[3].operations.stoppedMonitor?.interval = interval
        }
        site.cluster.startManually("solo", on: site.others[0])
        try site.run(12)
        #expect(site.cluster.places(of: "solo").count == instances)
    }

    @Test(arguments: [1, 2, 3])
    func `A promotable clone is adopted in its roles, and survives the restart of each agent`(promoted: Int) throws {
        var site = try database(promoted: promoted)
        for node in site.cluster.voters {
            site.cluster.delayProbes(of: "db", on: node, by: .milliseconds(300))
            site.cluster.killAgent(node)
            site.cluster.startAgent(node)
            try site.run(5)
        }
        let state = site.cluster.state
        #expect(state.assignments.filter { $1.incarnation != state.incarnations[$1.node] }.isEmpty)
        let primaries = UnitName.promotions(of: "db", promoted).flatMap(site.cluster.places)
        #expect(primaries.sorted() == site.cluster.voters.suffix(promoted))
        #expect(site.cluster.state.configuration.unitNames(of: "db").filter { site.cluster.stops(of: $0) > 0 } == [])
        #expect(site.cluster.notifications == 0 && site.cluster.unfinished == nil)
    }

    @Test(arguments: [(["disk", "server"], 0), (["server"], 1)])
    func `A group is adopted, and restarts above a missing member`(running: [ResourceName], stops: Int) throws {
        var site = try Site()
        for name in running { site.cluster.startManually(name, on: site.holder) }
        site.cluster.delayProbes(of: "disk", on: site.holder, by: .seconds(2))
        try configure(&site) {
            $0.resources += [service("disk"), service("server")]
            $0.groups = [ResourceGroup(name: "both", resources: ["disk", "server"])]
        }
        #expect(site.cluster.places(of: "disk") == [site.holder] && site.cluster.stops(of: "server") == stops)
        #expect(site.cluster.unfinished == nil)
    }

    @Test
    func `An unmanaged resource survives its deletion and a later restart of the agent`() throws {
        var site = try Site { $0.configuration.orders = nil }
        try configure(&site) { $0.resources[3].managed = false }
        try configure(&site) { $0.resources.removeLast() }
        site.cluster.killAgent(site.holder)
        site.cluster.startAgent(site.holder)
        try site.run(30)
        #expect(site.cluster.places(of: "solo") == [site.holder] && site.cluster.state.assignments["solo"] == nil)
    }

    @Test
    func `A renamed resource stops before it starts under its new name`() throws {
        var site = try Site { $0.configuration.orders = nil }
        site.cluster.configure { $0.resources[3].name = "renamed" }
        try site.cluster.run(for: .seconds(5)) { $0.state.assignments["renamed"] != nil }
        #expect(site.cluster.state.assignments["renamed"] != nil && site.cluster.state.assignments["solo"] == nil)
    }

    @Test(arguments: [0, 40])
    func `What a stop left running waits for its node and is adopted again`(isolation: Double) throws {
        var site = try Site { $0.configuration.orders = nil }
        try change(.stopAllLeavingResources, &site)
        #expect(site.cluster.leader == nil)
        for node in site.others { site.cluster.startAgent(node) }
        try site.run(60)
        #expect(site.cluster.leader != nil && site.cluster.places(of: "solo") == [site.holder])
        site.isolateHolder()
        site.cluster.startAgent(site.holder)
        try site.heal(after: isolation)
        #expect(site.stopped == [] && site.cluster.unfinished == nil)
    }

    @Test
    func `What another manager has is left alone until it lets go`() throws {
        var site = try Site()
        site.cluster.startManually("theirs", on: site.holder)
        site.cluster.setManagers(["theirs": "Pacemaker", "idle": "Pacemaker"], on: site.holder)
        try configure(&site) { $0.resources += [service("theirs"), service("idle")] }
        try site.run(30)
        #expect(site.cluster.places(of: "idle") == [] && site.cluster.state.assignments["theirs"] == nil)
        site.cluster.setManagers([:], on: site.holder)
        try site.run(2)
        #expect(site.cluster.places(of: "theirs") == [site.holder] && site.cluster.stops(of: "theirs") == 0)
        #expect(site.cluster.unfinished == nil)
    }

    @Test
    func `A node that cannot hear the leader delays no start for long`() throws {
        var site = try Site()
        let deaf = try #require(site.others.first { $0 != site.cluster.leader })
        for node in site.cluster.voters where node != deaf { site.cluster.cut(from: node, to: deaf) }
        try configure(&site) { $0.resources.append(service("new")) }
        try site.run(2)
        #expect(site.cluster.places(of: "new").count == 1)
    }

    @Test
    func `A service that is found on a node in standby is moved once`() throws {
        var site = try Site()
        let node = site.others[0]
        let index = try #require(site.cluster.state.configuration.nodes.firstIndex { $0.id == node })
        try configure(&site) { $0.nodes[index].standby = true }
        site.cluster.startManually("new", on: node)
        try configure(&site) { $0.resources.append(service("new")) }
        #expect(site.cluster.places(of: "new").map { $0 != node } == [true] && site.cluster.stops(of: "new") == 1)
    }

    @Test(arguments: [true, false])
    func `An address that was moved in maintenance is adopted without a stop on its new node`(refreshes: Bool) throws {
        var site = try Site()
        let address = VirtualIP(address: try #require(IPAddress("10.9.0.1")), prefixLength: 24)
        try configure(&site) { $0.resources.append(Resource(name: "new", kind: .virtualIP(address))) }
        try configure(&site) { $0.properties.maintenanceMode = true }
        for _ in site.cluster.voters {
            let from = try #require(site.cluster.places(of: "new").first)
            let to = site.cluster.voters.first { $0 > from } ?? site.cluster.voters[0]
            site.cluster.stopManually("new", on: from)
            if !refreshes { try site.run(1) }
            site.cluster.startManually("new", on: to)
            if refreshes { try change(.refresh(nil), &site) } else { try site.run(1) }
            #expect(site.cluster.answering(for: "new") == [to])
        }
    }

    @Test
    func `A probe that failed while a resource was unmanaged is repeated before any stop`() throws {
        var site = try Site()
        site.cluster.startManually("new", on: site.holder)
        site.cluster.delayProbes(of: "new", on: site.holder, by: .zero, fails: true)
        try configure(&site) {
            $0.resources.append(service("new"))
            $0.resources[4].managed = false
        }
        site.cluster.delayProbes(of: "new", on: site.holder, by: .zero)
        try configure(&site) { $0.resources[4].managed = true }
        #expect(site.cluster.places(of: "new") == [site.holder] && site.cluster.stops(of: "new") == 0)
    }

    @Test
    func `The address of a lost node is released to the other manager that has it`() throws {
        var site = try Site { $0.configuration.properties.stonithEnabled = false }
        site.cluster.setManagers(["vip": "keepalived"], on: site.others[0])
        try site.run(2)
        #expect(site.cluster.answering(for: "vip") == [site.holder])
        site.cluster.powerOff(site.holder)
        try site.run(4)
        #expect(site.cluster.state.assignments["vip"] == nil)
    }
}
