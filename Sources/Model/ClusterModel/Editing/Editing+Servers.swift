import LoadBalancerModel
import Primitives

/// Load-balanced servers, one by one, and one machine's behind all listeners at once.
extension ClusterConfiguration {
    /// Begins drains; a server in maintenance stays there, since a drain would let its old clients come back.
    mutating func drain(_ name: String, in listeners: [String], _ drain: ServerDrain?) throws(EditError) {
        for (listener, server) in try places(of: name, in: listeners)
        where self.listeners[listener].servers[server].state != .maint {
            self.listeners[listener].servers[server].state = .drain
            self.listeners[listener].servers[server].drain = drain
        }
    }

    /// Calls off drains, before their end or after it; who was put into maintenance by hand stays there.
    mutating func undrain(_ name: String, in listeners: [String]) throws(EditError) {
        for (listener, server) in try places(of: name, in: listeners) {
            let present = self.listeners[listener].servers[server]
            guard present.state == .drain || present.drain != nil else { continue }
            self.listeners[listener].servers[server].state = .ready
            self.listeners[listener].servers[server].drain = nil
        }
    }

    /// Servers stay when their node is removed; its log targets do not.
    mutating func forgetServerNode(_ name: NodeName) {
        for listener in listeners.indices {
            if listeners[listener].hasPerNodeLogTarget { listeners[listener].logTargets.removeAll { $0.node == name } }
            for server in listeners[listener].servers.indices where listeners[listener].servers[server].node == name {
                listeners[listener].servers[server].node = nil
            }
        }
    }

    /// Where servers with that name or `node` stand: behind these listeners, or behind all that have one; at least one.
    private func places(of name: String, in names: [String]) throws(EditError) -> [(listener: Int, server: Int)] {
        var places: [(Int, Int)] = []
        for wanted in names {
            let listener = try position(of: wanted, in: listeners)
            let servers: [Int] = listeners[listener].positions(ofServerOrNode: name)
            if servers.isEmpty { throw .unknown(.server, name, known: listeners[listener].servers.map(\.name)) }
            places += servers.map { (listener, $0) }
        }
        guard names.isEmpty else { return places }
        for (index, listener) in listeners.enumerated() {
            places += listener.positions(ofServerOrNode: name).map { (index, $0) }
        }
        if places.isEmpty {
            throw .unknown(.server, name, known: Set(listeners.flatMap(\.servers).map(\.name)).sorted())
        }
        return places
    }
}

extension Listener {
    fileprivate func positions(ofServerOrNode name: String) -> [Int] {
        servers.indices.filter { servers[$0].name == name || servers[$0].node == name }
    }

    func position(ofServer name: String) throws(EditError) -> Int {
        if let at = servers.firstIndex(where: { $0.name == name }) { return at }
        throw .unknown(.server, name, known: servers.map(\.name))
    }

    mutating func set(_ server: String, weight: Int?, state: ServerAdminState?) throws(EditError) {
        let index: Int = try position(ofServer: server)
        if let weight { (servers[index].weight, servers[index].initialWeight) = (weight, nil) }
        if let state { (servers[index].state, servers[index].drain) = (state, nil) }
    }

    mutating func add(_ server: Server) throws(EditError) {
        if servers.contains(where: { $0.name == server.name }) { throw .exists(.server, server.name) }
        servers.append(server)
    }
}
