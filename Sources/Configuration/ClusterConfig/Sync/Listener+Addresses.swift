import LoadBalancerModel
public import Primitives

extension IPAddress {
    /// Whether it is a wildcard or loopback address.
    public var isOnEveryNode: Bool {
        family == .v4 ? isUnspecified || bytes[0] == 127 : bytes.dropLast().allSatisfy { $0 == 0 } && bytes[15] <= 1
    }
}

extension LogTarget {
    /// The address of its syslog server; nil for a host name or another kind of target.
    var address: IPAddress? {
        guard case .udp(let host, _) = destination else { return nil }
        return IPAddress(host)
    }
}

extension Listener {
    /// The addresses of its binds and log targets that may belong to a single node.
    var specificAddresses: [IPAddress] {
        (binds.map(\.address) + logTargets.compactMap(\.address)).filter { !$0.isOnEveryNode }
    }

    /// The addresses of its binds that may belong to a single node.
    var specificBindAddresses: [IPAddress] { binds.map(\.address).filter { !$0.isOnEveryNode } }

    /// Adds a bind with the keywords of this or another bind.
    mutating func append(_ bind: Endpoint, settings: BindSettings?) {
        binds.append(bind)
        guard var settings else { return }
        settings.place = .network(bind)
        bindSettings = (bindSettings ?? []) + [settings]
        arrange(binds)
    }

    /// Keeps only these binds, in this order.
    mutating func arrange(_ endpoints: [Endpoint]) {
        binds = endpoints
        let ordered: [BindSettings] = places.compactMap(settings(at:))
        bindSettings = ordered.isEmpty ? nil : ordered
    }

    /// Sets the log targets in an order that does not depend on which node came first.
    mutating func setSorted(logTargets targets: [LogTarget]) {
        logTargets = targets.enumerated().sorted {
            ($0.element.node ?? "", $0.offset) < ($1.element.node ?? "", $1.offset)
        }
        .map(\.element)
    }
}
