import ClusterModel
public import LoadBalancerModel
public import Primitives

/// What can keep a host from serving clients while its heartbeats go on.
public enum ServiceFault: CaseIterable, Sendable {
    case carrier
    /// The service network does not reach it, although it has a carrier.
    case uplink
    /// It reaches no server that has a health check.
    case servers
    /// Its proxy cannot bind `ClusterOptions.latePort`.
    case port
    /// Its proxy has ended, and does not start.
    case proxy
    case nodeCheck
    /// Its firewall reloads, and drops new connections meanwhile.
    case firewall
}

extension ClusterSimulator {
    /// Gives a host a fault for a while; its agent learns of it only through its checks and probes.
    public mutating func impair(_ node: NodeID, by fault: ServiceFault, for duration: Duration) {
        guard let index: Int = index(of: node) else { return }
        let end: TrueTime = now + duration.nanoseconds
        hosts[index].impairedUntil[fault] = end
        if fault == .carrier { hosts[index].port.carrierReturns(at: end, options.hardware) }
        note(index, "has a fault of its \(fault) for \(duration.milliseconds) ms")
        for time in [now, end] { queue.insert(.serviceChanges(index), at: time) }
    }

    /// Takes the carrier from a node's service interface for a while.
    public mutating func cutCarrier(of node: NodeID, for duration: Duration) {
        impair(node, by: .carrier, for: duration)
    }
}

extension SimulatedHost {
    func has(_ fault: ServiceFault, at time: TrueTime) -> Bool {
        !impairedUntil.isEmpty && impairedUntil[fault] ?? 0 > time
    }
}

extension ClusterOptions {
    /// The port that `ServiceFault.port` is about.
    public static let latePort: UInt16 = 8443

    /// Adds a listener with two external servers that have this health check.
    public mutating func addCheckedListener(_ name: String, check: ServerCheck = ServerCheck()) {
        var listener: Listener = Listener(name: name, binds: [Endpoint(address: .unspecified, port: 81)], mode: .http)
        listener.servers = ["one", "two"].map { Server(name: $0, host: $0, port: 80) }
        for index in listener.servers.indices { listener.servers[index].check = check }
        configuration.listeners.append(listener)
    }

    /// Adds a checked listener, and a node check of one address, both with drawn timers.
    mutating func drawChecks(of address: ResourceName, seed: UInt64) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x7800_0001)
        func draw<Value>(_ values: Value...) -> Value { values[Int.random(in: values.indices, using: &random)] }
        var server: ServerCheck = ServerCheck()
        (server.inter, server.rise, server.fall) = (draw(1000, 2000, 2000, 6000), draw(1, 2, 2, 3), draw(1, 2, 3, 5))
        server.fastInter = draw(nil, nil, 500)
        addCheckedListener("checked", check: server)
        // That node reaches it without the network, so it does not see a shared fault as the others do.
        configuration.listeners[configuration.listeners.count - 1].servers[0].host = draw("one", "one", "n1", "n2")
        var check: NodeCheck = NodeCheck(name: "probe", resources: [address])
        if draw(true, false) { check.command = ["/bin/probe"] } else { check.ping = SimulatedProbes.gateway }
        (check.interval, check.rise, check.fall) = (draw(1000, 2000, 2000, 8000), draw(1, 2), draw(1, 2, 3))
        check.weight = draw(nil, nil, -5000)
        configuration.checks = [check]
        failedChecksHang = draw(true, false)
    }
}
