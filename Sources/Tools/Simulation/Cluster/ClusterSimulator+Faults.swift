public import ClusterModel
import Consensus
import NodeCore
import Placement
public import Primitives
import Recovery
public import ReplicatedState
import Timing

/// What a test or a plan does to a cluster, and what it sees of it.
extension ClusterSimulator {
    /// Cuts a machine's power: what runs there ends, what was not on the disk is lost.
    public mutating func powerOff(_ node: NodeID) {
        guard let index = index(of: node), hosts[index].isPowered else { return }
        endAgent(index)
        hosts[index].isPowered = false
        hosts[index].isAdmitted = false
        hosts[index].leaseWord = nil
        hosts[index].killDeadline = .zero
        hosts[index].addresses = AddressTable()
        hosts[index].active = [:]
        hosts[index].falselyDead = 0
        hosts[index].watchdog.end()
        note(index, "loses power")
    }

    /// Switches a machine on; its agent starts.
    public mutating func powerOn(_ node: NodeID) {
        guard let index = index(of: node), !hosts[index].isPowered, !hosts[index].isHeldDown else { return }
        hosts[index].isPowered = true
        hosts[index].poweredOnAt = now
        hosts[index].bootedAt = now + options.hardware.bootTime.nanoseconds
        hosts[index].port.hostBoots(at: hosts[index].bootedAt, options.hardware)
        queue.insert(.start(index), at: hosts[index].bootedAt)
    }

    /// Kills an agent; what it ran goes on, and so does its lease.
    public mutating func killAgent(_ node: NodeID) {
        guard let index = index(of: node), hosts[index].agent != nil else { return }
        endAgent(index)
        note(index, "its agent is killed")
    }

    /// Starts the agent of a machine that has none.
    public mutating func startAgent(_ node: NodeID) {
        if let index = index(of: node) { queue.insert(.start(index), at: now) }
    }

    /// Stops an agent from running for a while; its clock and what it runs go on.
    public mutating func pause(_ node: NodeID, for duration: Duration) {
        guard let index = index(of: node), hosts[index].isRunning else { return }
        let until = now + duration.nanoseconds
        hosts[index].pause = (now, until)
        queue.insert(.resume(index, hosts[index].disk.incarnation), at: until)
        note(index, "is paused")
    }

    /// Pauses the agent, and the guard's renewals of the rule `silence`, while the kernel runs on.
    public mutating func hang(_ node: NodeID, for duration: Duration) {
        guard let index: Int = index(of: node), hosts[index].isRunning else { return }
        pause(node, for: duration)
        let host: SimulatedHost = hosts[index]
        host.hungTimerEnd = max(host.addresses.timerEnd ?? .zero, host.clock.local(now) + CoreTimes.addressRenewal)
    }

    /// Cuts every link between nodes of different groups.
    public mutating func partition(_ groups: [[NodeID]]) {
        network.partition(groups)
        let text = groups.map { group in group.map { String($0.rawValue) }.joined(separator: ",") }
        note(nil, "partition \(text.joined(separator: " | "))")
    }

    /// Cuts one direction between two nodes.
    public mutating func cut(from: NodeID, to: NodeID) {
        network.cut(from: from, to: to)
        note(nil, "n\(from.rawValue) reaches n\(to.rawValue) no more")
    }

    /// Restores every link.
    public mutating func heal() {
        network.heal()
        note(nil, "all links work")
    }

    /// Lets a process end by itself, wherever it runs.
    public mutating func killProcess(_ resource: ResourceName) {
        for index in hosts.indices where hosts[index].active[resource] != nil { killProcess(resource, index) }
    }

    /// Asks a node to change something, as an operator does.
    public mutating func change(_ change: Change, on node: NodeID) {
        guard let index = index(of: node), hosts[index].isRunning else { return }
        note(index, "is asked for \(ClusterText.describe(change))")
        feed(index, .change(change, RequestOrigin(id: nextRequest(), node: node, uid: 0)))
    }

    /// Asks the leader for another configuration; nothing happens while nobody leads.
    public mutating func configure(_ edit: (inout ClusterConfiguration) -> Void) {
        guard let leader, let index = index(of: leader), let state = hosts[index].agent?.core.state else { return }
        var wanted = state.configuration
        edit(&wanted)
        guard wanted != state.configuration else { return }
        change(.configure(expected: state.version, wanted), on: leader)
    }

    /// Tells an agent to leave; it ends when that is done.
    public mutating func leave(_ node: NodeID) {
        guard let index = index(of: node), hosts[index].isRunning else { return }
        note(index, "is told to leave")
        hosts[index].isLeaving = true
        feed(index, .leave)
    }

    /// Lets a node's power controller fail, or not.
    public mutating func setController(of node: NodeID, fails: Bool) {
        guard let index = index(of: node) else { return }
        hosts[index].controller.failsUntil = fails ? .max : 0
    }

    /// The node that leads and knows everything that was committed before; nil while none does.
    ///
    /// Where two histories are led it is one of the two.
    public var leader: NodeID? {
        hosts.last { $0.isRunning && $0.agent?.core.isLeading == true }?.id
    }

    /// The machine of the leader.
    var leadingHost: SimulatedHost? { leader.flatMap(index(of:)).map { hosts[$0] } }

    /// Machines that are set up as nodes of the cluster.
    public var members: [NodeID] { hosts.filter(\.isMember).map(\.id) }

    /// Where a resource may really be active.
    public func places(of resource: ResourceName) -> [NodeID] {
        hosts.filter { $0.active[resource] != nil }.map(\.id)
    }

    /// Whether a node holds a lease by its own clock.
    public func holdsLease(_ node: NodeID) -> Bool { index(of: node).map { hosts[$0].holdsLease(at: now) } ?? false }

    /// How often a resource was stopped so far.
    public func stops(of resource: ResourceName) -> Int { stopsOf[resource] ?? 0 }

    /// What everybody agrees on.
    ///
    /// In the leader's history, if there are several.
    public var state: ClusterState {
        observer.histories[leadingHost?.history ?? observer.newest].state
    }

    /// Why not everything that can run does; nil when it does.
    public var unfinished: String? { unfinished(without: []) }

    /// Why not everything that can run does on the members but some; nil when it does.
    ///
    /// What these do is left to them: some may be off, some cut off.
    public func unfinished(without away: Set<NodeID>, needsReadiness: Bool = true) -> String? {
        let core = Set(members.filter { state.configuration.node($0) != nil }).subtracting(away)
        guard let leader, core.contains(leader), let index = index(of: leader), let agent = hosts[index].agent,
            hosts.filter({ core.contains($0.id) && $0.agent?.core.consensus.role == .leader }).count == 1
        else { return "nobody leads, or more than one" }
        let history = hosts[index].history
        for host in hosts where core.contains(host.id) {
            if host.history != history { return "\(host.id) is in another history" }
            if !host.isRunning || !host.holdsLease(at: now) {
                return "\(host.id) \(host.isRunning ? "has no lease" : "does not run")"
            }
            // What the leader learns of last may still let it move something.
            if host.id != leader, agent.core.consensus.peer(host.id)?.state != .alive(holdsLease: true) {
                return "\(host.id) is not known to hold a lease"
            }
            if agent.core.reports[host.id]?.leaving == true { return "\(host.id) is leaving: \(agent.core.notices)" }
        }
        let shallVote = state.configuration.voters.map(\.id)
        if !shallVote.contains(leader), shallVote.contains(where: core.contains) {
            return "\(leader) leads and shall not vote"
        }
        if let text = unsettled(agent.core, away) { return text }
        let isUpgraded = away.isEmpty && hosts.allSatisfy { $0.level == ProtocolLevel.newest }
        if isUpgraded, state.protocolLevel < ProtocolLevel.newest {
            return "the cluster stays at level \(state.protocolLevel)"
        }
        if core.contains(where: { agent.core.reports[$0]?.probes?.pending.isEmpty == false }) {
            return "a probe is due"
        }
        if now < controllersRestAt { return "a controller is at work" }
        if hosts.contains(where: { core.contains($0.id) && $0.port.serviceFrom > now }) { return "a port is blocked" }
        if now < hangsEndAt { return "an operation hangs" }
        if state.assignments.values.contains(where: { $0.restart == true && core.contains($0.node) }) {
            return "a restart is pending"
        }
        for resource in state.configuration.units {
            if let text = unfinished(resource, agent.core, core) { return text }
        }
        guard needsReadiness else { return nil }
        // Resources may still return to such a node.
        let unready: [NodeID: NodeReadiness]? = agent.core.plan?.input.readiness?.filter {
            core.contains($0) && ($1.isImpaired || $1.version == nil && !state.configuration.listeners.isEmpty)
        }
        return unready?.keys.min().map { "\($0) is not known to be ready" }
    }

    /// Whether nobody can power a node off and somebody hears it, so that its watchdog proves nothing: a fence waits then.
    private func isBeyondReach(_ node: NodeID, _ leader: NodeCore) -> Bool {
        let configuration = leader.state.fencingConfiguration
        let plan = configuration.node(node).map { configuration.fencingPlan(for: $0.name) }
        return plan?.isEmpty == true && leader.consensus.lostAndHeardByLeaseHolders.contains(node)
    }

    /// What a leader still has to learn of nodes that stay away, or to do about them.
    private func unsettled(_ leader: NodeCore, _ away: Set<NodeID>) -> String? {
        for node in away.sorted() {
            switch leader.consensus.peer(node)?.state {
            case .suspect, .alive(holdsLease: true): return "\(node) is not known to be away"
            case .alive(holdsLease: false), .lost, .left, nil: continue
            }
        }
        let underWay = leader.state.fences.contains { node, record in
            record.outcome == .ordered && !isBeyondReach(node, leader)
        }
        if underWay { return "a fence is under way" }
        if leader.plan == nil { return "the leader has not planned yet" }
        for notice in leader.notices {
            switch notice {
            case .fenceFailing: return "a fence fails"
            case .fenceAwaitsReturn(let node): return "\(node) is in its grace"
            case .blocked(_, .waitsForProbe(let node)): return "a probe on \(node) is awaited"
            case .flapping(let node): return "\(node) is not steady yet"
            default: continue
            }
        }
        let spared: NodeID? = away.sorted().first { leader.isSpared($0) }
        return spared.map { "\($0) is in its grace" }
    }

    private func unfinished(_ resource: Resource, _ leader: NodeCore, _ core: Set<NodeID>) -> String? {
        let places = places(of: resource.name).filter { isEffective(resource, on: $0) }
        // Nobody waits for the copy of a node that stays away.
        if let home = resource.copy?.node, !core.contains(home) { return nil }
        // Nor can more copies be promoted than there are, and which of the roles they have does not matter.
        if let copy = resource.copy, copy.isPromotion, places.isEmpty {
            let workers = core.count { state.configuration.node($0)?.role.runsResources == true }
            let roles = state.configuration.units.filter {
                $0.copy?.isPromotion == true && $0.instance == resource.instance
            }
            if roles.count(where: { !self.places(of: $0.name).isEmpty }) >= workers { return nil }
        }
        if isClaimed(resource.name, outside: core), resource.copy == nil, places.count == 1 { return nil }
        if places.isEmpty, hasNoPlace(resource, core) || followsClaim(resource.name, outside: core) { return nil }
        if places.isEmpty, isInDoubt(resource.name, outside: core, leader) { return nil }
        if !resource.enabled { return places.isEmpty ? nil : "\(resource.name) is disabled and runs" }
        guard places.count == 1, let place = places.first, core.contains(place) else {
            let reasons = leader.notices.filter { notice in
                if case .blocked(resource.name, _) = notice { true } else { false }
            }
            return "\(resource.name) runs on \(places)\(reasons.isEmpty ? "" : ", for the leader says \(reasons)")"
        }
        if hosts.contains(where: { $0.id == place && $0.active[resource.name].map($0.silences) == true }) {
            return "\(resource.name) is suspended on \(place)"
        }
        if let given = state.assignments[resource.name], given.drain != nil {
            return "\(resource.name) is being drained"
        }
        guard state.assignments[resource.name]?.node == place,
            leader.reports[place]?.resources.contains(where: { $0.resource == resource.name && $0.state == .running })
                == true
        else { return "\(resource.name) is not known to run on \(place)" }
        if resource.managed, state.assignments[resource.name]?.incarnation != state.incarnations[place] {
            return "\(resource.name) is not adopted on \(place)"
        }
        // A stop that failed is tried again.
        for other in core.sorted() where other != place {
            let known = leader.reports[other]?.resources.first { $0.resource == resource.name }
            if let known, !known.state.isDown { return "\(resource.name) is not known to be down on \(other)" }
        }
        return nil
    }

    /// An address stays with a node that claims it. Until the leader has released it, or has found that it still
    /// answers, a fence may end that.
    private func isClaimed(_ name: ResourceName, outside core: Set<NodeID>) -> Bool {
        let stillAnswers: Bool = hosts.contains {
            $0.id == leader && $0.agent?.core.notices.contains(.blocked(name, .stillAnswers)) == true
        }
        return hosts.contains {
            !core.contains($0.id) && $0.active[name]?.isClaim == true && $0.answers(for: name, at: now)
                && (state.assignments[name]?.node != $0.id || stillAnswers)
        }
    }

    /// Whether a node that stays away could neither probe nor stop a resource, and has missed the end of maintenance.
    ///
    /// It may not repeat the stop then, and a failed probe is no reason for a fence.
    private func isInDoubt(_ name: ResourceName, outside core: Set<NodeID>, _ leader: NodeCore) -> Bool {
        hosts.contains { host in
            !core.contains(host.id) && host.agent?.core.state.configuration.isManaged(name, on: host.id) == false
                && leader.reports[host.id]?.resources.contains { $0.resource == name && $0.hasFailedProbe } == true
        }
    }

    /// Whether a resource must run with an address that a node outside `core` has claimed.
    func followsClaim(_ name: ResourceName, outside core: Set<NodeID>) -> Bool {
        state.configuration.colocations.contains {
            $0.resource == name && $0.score == .infinity && isClaimed($0.with, outside: core)
        }
    }

    /// Whether a resource's primary leaves it nowhere to run.
    private func hasNoPlace(_ resource: Resource, _ core: Set<NodeID>) -> Bool {
        let workers = core.count { state.configuration.node($0)?.role.runsResources == true }
        return state.configuration.colocations.contains { constraint in
            // One copy is promoted, and another one is needed.
            if constraint.withRole == .unpromoted, constraint.resource == resource.name { return workers < 2 }
            // It failed too often where the other one is.
            guard constraint.role != nil, UnitName.promoted(of: constraint.resource) == resource.name,
                let place = state.assignments[constraint.with]?.node
            else { return false }
            return state.failures[resource.name]?[place] != nil
        }
    }

    /// An address beyond the lease of its machine is configured there and answers nobody.
    private func isEffective(_ resource: Resource, on node: NodeID) -> Bool {
        guard case .virtualIP = resource.kind, let index = index(of: node) else { return true }
        // A running agent must remove a silent address sooner or later, so that one still counts.
        return hosts[index].isRunning || hosts[index].holdsLease(at: now)
    }
}
