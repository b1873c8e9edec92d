import ClusterModel
public import Primitives
public import Recovery
import ReplicatedState
import Timing

/// Owns the `AddressState` of each virtual IP on this node, and the timers that limit them.
struct LocalAddresses: Sendable {
    /// Whether the kernel silences addresses without a lease; if not, they are removed when it ends.
    var isEnforced: Bool = true
    private(set) var table: AddressTable = AddressTable()
    /// The rules in force.
    private(set) var rules: AddressRules = AddressRules()
    /// The virtual IPs with the rule `silence`.
    private(set) var probed: [ResourceName] = []
    /// When the first overtime ends.
    private(set) var deadline: Instant?
    /// Whether the log has been replayed, so that an address which the configuration lacks is obsolete.
    private(set) var hasCaughtUp: Bool = false
    private var derived: AddressRules = AddressRules()
    private var hasInheritedRules: Bool = true
    private var configured: Set<IPAddress> = []
    private var managedElsewhere: Set<IPAddress> = []
    /// The stop that is under way, for each address.
    private var stops: [IPAddress: UInt64] = [:]
    private var published: AddressTable?

    var isAnswering: Bool { table.states.values.contains { $0.ground != nil } }
    /// Whether another node needs a fence for every address that answers here.
    var areAllFenced: Bool { table.answering.allSatisfy { table.rules[$0] == .fence } }

    /// Appends the table if it has changed.
    mutating func publish(into effects: inout [NodeEffect]) {
        if exchange(&published, with: table) != table { effects.append(.addressTable(table)) }
    }

    // MARK: The configuration

    /// Takes over from an earlier agent of this boot, whose rules are newer than the stored state.
    mutating func start(_ state: ClusterState, inheriting inherited: InheritedAddresses, now: Instant) {
        if isEnforced { derived = AddressRules(state) }
        probed = derived.names(with: .silence)
        rules.shared = derived.shared
        table.rules = derived.byAddress(in: state).filter { $0.value == .silence }.merging(inherited.answering) { $1 }
        table.overtimeEnd = now + CoreTimes.toleratedPause
        for address in inherited.managed { table.states[address] = .silent }
        for address in inherited.answering.keys { table.states[address] = .answering(.instruction) }
        configure(state.configuration)
        endLease(except: [], now: now)
    }

    /// Takes a newly applied state, and returns whether `rules` have changed.
    mutating func follow(_ state: ClusterState, isReconfigured: Bool) -> Bool {
        if isReconfigured, isEnforced { derived = AddressRules(state) }
        let hasChanged: Bool = exchange(&rules, with: derived.inForce(in: state)) != rules
        if exchange(&hasInheritedRules, with: false) || isReconfigured || hasChanged {
            probed = rules.names(with: .silence)
            let new: [IPAddress: AddressRule] = rules.byAddress(in: state)
            apply(.ruleChanged, to: table.rules.keys.filter { new[$0] != table.rules[$0] })
            table.rules = new
        }
        if isReconfigured { configure(state.configuration) }
        return hasChanged
    }

    /// An address that this cluster has assigned stays silent on its other nodes, whichever program adds it there.
    mutating func follow(managers: [ResourceName: String], _ state: ClusterState) {
        let theirs: [ResourceName] = managers.keys.filter { state.assignments[$0] == nil }
        managedElsewhere = Set(theirs.compactMap { state.configuration.resource(named: $0)?.heldAddress })
        apply(.managedElsewhere, to: managedElsewhere)
    }

    mutating func catchUp() {
        hasCaughtUp = true
        apply(.deleted, to: table.states.keys.filter { !configured.contains($0) })
    }

    /// A new address may be serving already, so it is left alone until it is known to be missing.
    private mutating func configure(_ configuration: ClusterConfiguration) {
        configured = configuration.virtualAddresses
        table.states = table.states.filter { configured.contains($0.key) || !$0.value.needsNoEntry }
        for address in configured where table.states[address] == nil { table.states[address] = .foreign }
        if hasCaughtUp { catchUp() }
    }

    // MARK: Operations

    /// `isAssignedElsewhere` keeps an address silent that the operation leaves on its interface.
    mutating func begin(_ operation: Operation, isAssignedElsewhere: Bool) {
        guard let address: IPAddress = operation.resource.virtualAddress else { return }
        switch operation.kind {
        case .start:
            stops[address] = nil
            if table.states[address] == nil { table.states[address] = .absent }
            apply(.started(operation.isClaim ? .claim : .instruction), to: [address])
        case .stop where operation.leavesRunning: apply(isAssignedElsewhere ? .withdrawn : .abandoned, to: [address])
        case .stop, .kill:
            stops[address] = operation.id
            apply(.stopBegan, to: [address])
        case .probe, .monitor, .notify, .reload: break
        }
    }

    mutating func end(_ operation: UInt64, _ outcome: OperationOutcome) {
        guard let address: IPAddress = stops.first(where: { $0.value == operation })?.key else { return }
        stops[address] = nil
        apply(outcome == .succeeded ? .stopped : outcome == .cancelled ? .stopAborted : .stopFailed, to: [address])
    }

    mutating func noteMissing(_ addresses: Set<IPAddress>) {
        apply(.missing, to: addresses.subtracting(managedElsewhere))
    }

    // MARK: Timers

    /// A lease or a claim renews the timers; nil stops that of the rule `lease`.
    mutating func renew(until end: Instant?) {
        table.timerEnd = end
        if let end { table.overtimeEnd = end + CoreTimes.toleratedPause }
    }

    mutating func retain(until end: Instant) { if isEnforced { table.retentionEnd = end } }

    mutating func setContended(_ isContended: Bool) { table.isContended = isContended }

    /// The executor keeps `running` in its own charge.
    mutating func endLease(except running: Set<IPAddress>, now: Instant) {
        let event: AddressState.Event = .leaseEnded(overtimeUntil: deadline ?? now + CoreTimes.toleratedPause)
        apply(event, to: table.answering.subtracting(running))
    }

    mutating func endRetention() {
        apply(.retentionEnded, to: table.states.keys)
        apply(.managedElsewhere, to: managedElsewhere)
    }

    /// The kernel's timer of the rule `silence` has ended early.
    mutating func endOvertime(now: Instant) { table.overtimeEnd = min(table.overtimeEnd, now) }

    mutating func withdraw(_ addresses: [IPAddress]) { apply(.withdrawn, to: addresses) }

    /// Ends the overtime of addresses that another node may have by now.
    mutating func contest(_ addresses: [IPAddress]) { apply(.contested, to: addresses) }

    /// Runs before every input, so that no renewal revives an address whose timer has ended.
    mutating func expire(now: Instant) {
        if table.timerEnd ?? .zero <= now {
            for (address, state) in table.states where state.ground != nil && !table.answers(for: address, at: now) {
                if table.rules[address] == .silence || state.ground == .claim { apply(.withdrawn, to: [address]) }
            }
        }
        if let deadline, deadline <= now { apply(.contested, to: table.states.keys) }
    }

    private mutating func apply(_ event: AddressState.Event, to addresses: some Sequence<IPAddress>) {
        var hasChanged: Bool = false
        for address in addresses {
            guard let state: AddressState = table.states[address] else { continue }
            var next: AddressState = state.after(event, rule: table.rule(of: address))
            guard next != state else { continue }
            let isDeleted: Bool = !configured.contains(address)
            if isDeleted, hasCaughtUp { next = next.after(.deleted, rule: table.rule(of: address)) }
            (table.states[address], hasChanged) = (isDeleted && next.needsNoEntry ? nil : next, true)
        }
        guard hasChanged else { return }
        deadline = table.states.values.compactMap { if case .overtime(let end)? = $0.ground { end } else { nil } }.min()
    }
}

/// The virtual IPs that an earlier agent of this boot may have left on the node's interfaces.
public struct InheritedAddresses: Sendable {
    let managed: Set<IPAddress>
    let answering: [IPAddress: AddressRule]

    /// `answering` are those that outlast its lease.
    public init(managed: Set<IPAddress> = [], answering: [IPAddress: AddressRule] = [:]) {
        (self.managed, self.answering) = (managed, answering)
    }
}

extension AddressState {
    /// Whether it can be forgotten with its resource.
    fileprivate var needsNoEntry: Bool { self == .absent || self == .foreign }
}

extension AddressRules {
    fileprivate func byAddress(in state: ClusterState) -> [IPAddress: AddressRule] {
        var result: [IPAddress: AddressRule] = [:]
        for resource in state.configuration.resources {
            let rule: AddressRule = shared.contains(resource.name) ? .silence : self[resource.name]
            if rule != .lease, let address: IPAddress = resource.virtualAddress { result[address] = rule }
        }
        return result
    }
}
