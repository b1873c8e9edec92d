internal import ClusterModel
internal import LinuxIO
internal import Netlink
internal import Primitives
internal import StandbyChecks

/// Observes this node's place in the network of a virtual IP.
struct NetworkSurvey {
    /// Reserved addresses that only a default route leads to; nothing is sent to them.
    private static let remote: (v4: String, v6: String) = ("192.88.99.1", "3fff::1")
    private static let clientAge: Duration = .seconds(3600)
    private static let mostCandidates: Int = 512
    private static let mostClients: Int = 16
    private static let mostPorts: Int = 64
    /// Each costs `probeTries` timeouts, and a firewall that drops some ports usually drops all.
    private static let mostSilentPorts: Int = 3
    private static let probeTries: Int = 3
    private static let probeTimeout: Duration = .milliseconds(200)

    private(set) var network: StartObservation.Network
    private let virtual: IPAddress
    private let link: UInt32

    /// Nil unless the job is about a virtual IP in whose network this node has a usable address.
    init?(_ job: StartJob) {
        guard case .virtualIP(let specification) = job.resource.kind, !specification.isOnLoopback,
            let snapshot: NetworkSnapshot = try? AddressNetwork().list(),
            case .usable(let binding) = snapshot.choose(specification),
            let own: InterfaceAddress = snapshot.covering(specification.address, on: binding.link.index)
                .first(where: { !job.virtualAddresses.contains($0.address) })
        else { return nil }
        network = .init(interface: binding.link.name, mtu: Int(binding.link.mtu), address: own.address)
        (virtual, link) = (specification.address, binding.link.index)
        if let remote: IPAddress = IPAddress(virtual.family == .v4 ? Self.remote.v4 : Self.remote.v6),
            var socket: RouteSocket = try? RouteSocket()
        {
            network.defaultRoute = observe(remote, &socket)
        }
    }

    /// On the holder: adds the routes to its recent clients, those of different networks first.
    mutating func addRecentClients(including known: [IPAddress]) {
        var sockets: TCPSockets? = try? TCPSockets()
        let connected: [IPAddress] = ((try? sockets?.list(local: [virtual])) ?? []).map(\.remote.address)
        let former: [IPAddress] = (try? TCPMetrics.peers(of: virtual, within: Self.clientAge)) ?? []
        var networks: Set<[UInt8]> = []
        let clients: [IPAddress] = (connected + former + known).filter {
            networks.insert(Array($0.bytes.prefix($0.family == .v4 ? 3 : 8))).inserted
        }
        guard var socket: RouteSocket = try? RouteSocket() else { return }
        var counts: [IPAddress?: Int] = [:]
        for client in clients.prefix(Self.mostCandidates) where network.routes.count < Self.mostClients {
            // A standby can only be asked from its own address, so a rule for the virtual IP alone is left out.
            guard let route: StartObservation.Route = observe(client, &socket), route.exists,
                (try? socket.route(to: client, from: virtual)) == .unicast(gateway: route.gateway),
                counts[route.gateway, default: 0] < Self.mostClients / 2
            else { continue }
            counts[route.gateway, default: 0] += 1
            network.routes[client] = route
        }
    }

    /// On a standby: adds the routes to the holder's clients.
    mutating func add(clients: some Sequence<IPAddress>) {
        guard var socket: RouteSocket = try? RouteSocket() else { return }
        for client in clients.prefix(Self.mostClients) { network.routes[client] = observe(client, &socket) }
    }

    /// The ports at which these sockets accept the clients of the virtual IP.
    func listeningPorts(of inodes: Set<UInt32>) -> [UInt16] {
        var sockets: TCPSockets? = inodes.isEmpty ? nil : try? TCPSockets()
        let places: Set<IPAddress> = Set([virtual] + ["0.0.0.0", "::"].compactMap { IPAddress($0) })
        return ((try? sockets?.listeners(at: places)) ?? []).filter { inodes.contains($0.inode) }.map(\.local.port)
    }

    /// Finds the ports that the other node's firewall drops; a port that is only closed refuses the probe.
    mutating func probe(_ ports: [UInt16], at peer: IPAddress) {
        for port in Set(ports).sorted().prefix(Self.mostPorts) where network.silentPorts.count < Self.mostSilentPorts {
            let target: Endpoint = Endpoint(address: peer, port: port)
            var reply: HandshakeProbe.Reply? = .silence
            for _ in 0..<Self.probeTries where reply == .silence {
                reply = try? HandshakeProbe.reply(of: target, within: Self.probeTimeout)
            }
            if reply == .silence { network.silentPorts.append(port) }
            if reply == .refused { network.refusedPorts.append(port) }
        }
    }

    /// On a standby: adds the rules of its firewall that could mislead the holder's probes.
    mutating func addRules(for probed: StartObservation.Network) {
        if probed.silentPorts.isEmpty, probed.refusedPorts.isEmpty { return }
        let rules: FirewallRules = FirewallListing.current(for: virtual)
        network.resetPorts = probed.refusedPorts.filter(rules.mayReset)
        network.hasAddressRule = rules.names(virtual)
    }

    /// Nil for one of this node's addresses, and if the kernel does not answer.
    private func observe(_ client: IPAddress, _ socket: inout RouteSocket) -> StartObservation.Route? {
        switch try? socket.route(to: client, from: network.address) {
        case .local?, nil: return nil
        case .unreachable?: return StartObservation.Route(exists: false)
        case .unicast(let gateway)?:
            let arrival: RouteSocket.Route? = try? socket.route(to: network.address, from: client, arrivingOn: link)
            return StartObservation.Route(exists: true, gateway: gateway, isAccepted: arrival != .unreachable)
        }
    }
}
