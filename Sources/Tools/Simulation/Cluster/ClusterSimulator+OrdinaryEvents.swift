import ClusterModel
import Consensus
import LoadBalancerModel
import NodeCore
public import Primitives
import Recovery
public import ReplicatedState

/// Ordinary events on a host: a service that hangs, a disk that stays full, a proxy that drains.
extension ClusterSimulator {
    /// The longest time that a simulated proxy needs for a drain, in nanoseconds.
    private static let longestDrain: TrueTime = 400_000_000
    /// Later than the end of any run.
    static let never: TrueTime = .max / 4

    /// Makes a resource's service hang on a node: its operations end when it resumes, or time out.
    public mutating func freeze(_ resource: ResourceName, on node: NodeID, for duration: Duration) {
        guard let index: Int = index(of: node) else { return }
        hosts[index].runner.frozen[resource] = now + duration.nanoseconds
        hangsEndAt = max(hangsEndAt, now + duration.nanoseconds)
        note(index, "\(resource) hangs for \(duration.milliseconds) ms")
    }

    /// Fills a node's disk until `endFaults`.
    ///
    /// The node notices at its next write.
    public mutating func fillDisk(of node: NodeID) {
        guard let index = index(of: node) else { return }
        hosts[index].diskFullUntil = Self.never
        note(index, "its disk is full")
    }

    /// Makes the proxy of a node finish no drain, as with a request that never ends.
    public mutating func stallDrains(on node: NodeID) {
        if let index = index(of: node) { hosts[index].stallsDrains = true }
    }

    /// `--now` for the next planned stops.
    public mutating func skipDrain(_ target: DrainTarget) {
        if let index = leader.flatMap(index(of:)) { feed(index, .skipDrain(target)) }
    }

    /// Confirms that a node is off, on a node that needs it fenced to regain quorum.
    ///
    /// - Returns: Whether there is such a node.
    public mutating func confirmForQuorum(_ node: NodeID) -> Bool {
        let needy: Int? = hosts.firstIndex { host in
            host.isRunning && host.agent?.core.wantedDead.contains { $0.node == node } == true
        }
        guard let needy else { return false }
        note(needy, "is told that n\(node.rawValue) is off")
        feed(needy, .confirmedOff(node, RequestOrigin(id: nextRequest(), node: hosts[needy].id, uid: 0)))
        return true
    }

    /// The nodes that answer for an address now.
    public func answering(for address: ResourceName) -> [NodeID] {
        hosts.filter { $0.answers(for: address, at: now) }.map(\.id)
    }

    /// Lets a host's proxy finish the drains that its agent has just learned of.
    mutating func followDrains(_ agent: SimulatedHost.Agent, _ index: Int) {
        guard let newest = agent.core.newestDrain(), newest > agent.drained, !hosts[index].stallsDrains else { return }
        agent.drained = newest
        agent.drainsEndAt = max(agent.drainsEndAt, now + Int64.random(in: 0...Self.longestDrain, using: &random))
        queue.insert(.tell(index, agent.core.incarnation, .drained(through: newest)), at: agent.drainsEndAt)
    }

    /// A node with a full disk steps aside only when it has to write, so this gives it something to write.
    mutating func provokeWrites() {
        let isUnaware: Bool = hosts.contains { $0.diskFullUntil == Self.never && $0.agent != nil && !$0.knowsDiskFull }
        guard isUnaware, let leader, let resource = state.configuration.resources.first else { return }
        change(.cleanup(resource: resource.name, node: nil), on: leader)
    }
}

extension ClusterOptions {
    /// Adds a listener whose servers are drained, an order among the instances of clones, and disks that stay full.
    mutating func addOrdinaryEvents(seed: UInt64) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0xD2A1_0027)
        if Int.random(in: 0..<3, using: &random) > 0 { addListener(serving: ["app", Self.copied]) }
        keepsDisksFull = true
        ordersClones = Bool.random(using: &random)
        if ordersClones { configuration.orderClones() }
    }

    /// Adds a listener with one server for each of those resources that exists.
    public mutating func addListener(serving resources: [ResourceName]) {
        var listener: Listener = Listener(name: "api", binds: [Endpoint(address: .unspecified, port: 80)], mode: .http)
        for resource in resources where configuration.resource(named: resource) != nil {
            var server: Server = Server(name: resource, host: resource, port: 80)
            server.resource = resource
            listener.servers.append(server)
        }
        configuration.listeners = [listener]
    }
}

extension ClusterConfiguration {
    mutating func orderClones() {
        for index in (clones ?? []).indices { clones?[index].ordered = true }
    }
}
