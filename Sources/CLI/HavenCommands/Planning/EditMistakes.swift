import ClusterModel
import LoadBalancerModel
import Primitives
import ReplicatedState

/// The likely mistakes in a configuration that is valid, and so is accepted.
enum EditMistakes {
    /// One sentence for each; `local` are this node's addresses.
    static func all(in configuration: ClusterConfiguration, local: Set<IPAddress>) -> [String] {
        let virtual: Set<IPAddress> = Set(configuration.resources.compactMap(\.heldAddress))
        let known: Set<IPAddress> = virtual.union(local).union(configuration.nodes.flatMap(\.addresses))
        return configuration.resources.compactMap(reservedAddress)
            + configuration.fenceDevices.compactMap { nodeAsBMC($0, configuration, local: local) }
            + configuration.listeners.flatMap { listener in
                listener.binds.filter { !known.contains($0.address) && !isAlwaysLocal($0.address) }.map {
                    "listener \(listener.name) binds \($0.address), which is neither a virtual IP nor this node's address"
                } + listener.servers.compactMap { mistake(in: $0, of: listener, configuration) }
            }
    }

    private static func isAlwaysLocal(_ address: IPAddress) -> Bool {
        address.isUnspecified || address.family == .v4 && address.bytes[0] == 127 || address == IPAddress("::1")
    }

    private static func reservedAddress(of resource: Resource) -> String? {
        guard case .virtualIP(let virtual) = resource.kind, virtual.address.family == .v4, let prefix = virtual.prefix,
            (1...30).contains(prefix)
        else { return nil }
        let mask: UInt32 = .max >> prefix
        let host: UInt32 = virtual.address.bytes.reduce(0) { $0 << 8 | UInt32($1) } & mask
        guard host == 0 || host == mask else { return nil }
        return
            "\(virtual.address) is the \(host == 0 ? "network" : "broadcast") address of its /\(prefix); choose another one"
    }

    private static func nodeAsBMC(
        _ device: FenceDevice,
        _ configuration: ClusterConfiguration,
        local: Set<IPAddress>
    ) -> String? {
        guard
            let address: IPAddress = (device.parameters["ip"] ?? device.parameters["ipaddr"]).flatMap({ IPAddress($0) }
            ),
            !isAlwaysLocal(address),
            local.contains(address) || configuration.nodes.contains(where: { $0.addresses.contains(address) })
        else { return nil }
        return "fence device \(device.name) uses \(address), which is a node's own address; use that of its BMC"
    }

    private static func mistake(
        in server: Server,
        of listener: Listener,
        _ configuration: ClusterConfiguration
    ) -> String? {
        let name: String = "server \(listener.name)/\(server.name)"
        if server.node == nil, configuration.node(named: server.name) != nil,
            let owner: Node = configuration.nodes.first(where: { $0.addresses.contains(server.endpoint.address) }),
            owner.name != server.name
        {
            return
                "\(name) has an address of \(owner.name), but is taken out with the node \(server.name); correct one of them"
        }
        guard let cookie: CookiePersistence = listener.cookie, cookie.dynamic != true, server.cookie == nil,
            !server.isBackup
        else { return nil }
        return "\(name) has no cookie, so its clients do not persist; add cookie \(server.name)"
    }
}
