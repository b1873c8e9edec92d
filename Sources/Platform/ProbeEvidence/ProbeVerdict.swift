/// What the probes of an address have shown since a given time.
public enum ProbeVerdict: Hashable, Sendable {
    /// These hosts have answered for it.
    case answered(Set<HardwareAddress>)
    /// It was not its turn, but the hosts that had it have answered their latest request.
    case presumed(Set<HardwareAddress>)
    /// No other host serves it.
    case silent
    /// More probes are needed.
    case unknown

    /// Whether another host serves the address; nil if that is undecided.
    ///
    /// A holder yields only to an answer.
    public func showsRival(isHeld: Bool) -> Bool? {
        switch self {
        case .answered: true
        case .silent: false
        case .presumed: isHeld ? nil : true
        case .unknown: nil
        }
    }

    /// The hosts that have, or presumably have, the address.
    public var hosts: Set<HardwareAddress> {
        switch self {
        case .answered(let hosts), .presumed(let hosts): hosts
        case .silent, .unknown: []
        }
    }
}

/// Why an address is probed.
public enum ProbePurpose: Sendable {
    /// To decide whether this node may serve it.
    case takeover
    /// To check that its holder can be reached.
    case reachability
    /// To find a host that should not have it.
    case conflict

    var priority: PacketBudget.Priority { self == .takeover ? .takeover : .check }
}
