public import Primitives

/// The virtual IPs of one node, as the kernel, the guard and the simulator apply them.
public struct AddressTable: Hashable, Sendable {
    /// The configured addresses, and former ones that may still be on an interface.
    public package(set) var states: [IPAddress: AddressState] = [:]
    /// An address without a rule follows the lease.
    public package(set) var rules: [IPAddress: AddressRule] = [:]
    /// When the timer of the rule `lease` ends, as a lease or a claim has renewed it; nil if it has been stopped.
    public package(set) var timerEnd: Instant?
    /// Until when the guard renews that of the rule `silence`.
    public package(set) var overtimeEnd: Instant = .zero
    /// Until when addresses stay on their interfaces, with their connections; nil before the first renewal.
    public package(set) var retentionEnd: Instant?
    /// Whether announcements are repeated, because a node that is being fenced may still answer.
    public package(set) var isContended: Bool = false

    /// Has no address.
    public init() {}

    /// The addresses that answer while their timers run.
    public var answering: Set<IPAddress> { addresses { $0.ground != nil } }
    /// The addresses that answer only as this table allows.
    public var managed: Set<IPAddress> { addresses { $0 != .foreign } }

    /// The addresses in some states.
    public func addresses(where isIncluded: (AddressState) -> Bool) -> Set<IPAddress> {
        Set(states.compactMap { isIncluded($1) ? $0 : nil })
    }

    /// The rule of an address.
    public func rule(of address: IPAddress) -> AddressRule { rules[address] ?? .lease }

    /// Whether this node may answer for an address at that time.
    public func answers(for address: IPAddress, at now: Instant) -> Bool {
        guard states[address]?.ground != nil else { return false }
        return switch rule(of: address) {
        case .lease: now < timerEnd ?? .zero
        case .silence: now < overtimeEnd
        case .fence: true
        }
    }

    /// The addresses that have fallen silent since an earlier table, other than by their stop.
    public func suspended(since former: AddressTable) -> Set<IPAddress> {
        guard states != former.states else { return [] }
        return former.addresses { $0.ground != nil && $0.ground != .stop }.filter { states[$0] == .silent }
    }
}
