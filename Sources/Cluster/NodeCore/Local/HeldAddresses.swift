import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Follows the virtual IPs that the kernel holds, and decides which of them the end of a lease silences.
///
/// An address **lingers** while it answers by its rule alone: after a lease or a restart, until the executor or a claim
/// starts or stops it.
struct HeldAddresses: Sendable {
    /// The rules in force.
    private(set) var rules: AddressRules = AddressRules()
    /// The virtual IPs with the rule `silence`.
    private(set) var probed: [ResourceName] = []
    private(set) var inUse: Set<ResourceName> = []
    /// When lingering by the rule `silence` ends; nil if no such address lingers.
    private(set) var deadline: Instant?
    private var derived: AddressRules = AddressRules()
    /// The rules as the kernel has them; an address without one follows the lease.
    private var kernelRules: [IPAddress: AddressRule] = [:]
    private var isInherited: Bool = true
    private var held: Set<IPAddress> = []
    private var lingering: Set<IPAddress> = [] {
        didSet { if !lingering.contains(where: { kernelRules[$0] == .silence }) { deadline = nil } }
    }
    /// When the kernel's longer timer ends.
    private var timerEnd: Instant?

    /// Whether another node needs a fence for every address that is held.
    var areAllFenced: Bool { held.allSatisfy { kernelRules[$0] == .fence } }

    /// Takes the addresses that an earlier agent has left answering; their rules are newer than the stored state.
    mutating func start(
        _ state: ClusterState,
        inheriting inherited: [IPAddress: AddressRule],
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        derived = AddressRules(state)
        probed = derived.names(with: .silence)
        kernelRules = Self.byAddress(derived, state).filter { $0.value == .silence }.merging(inherited) { $1 }
        if !kernelRules.isEmpty { effects.append(.addressRules(kernelRules)) }
        held = Set(inherited.keys)
        renewed(until: now)
        linger(held, now: now)
    }

    /// Takes a newly applied state, and returns whether `rules` or `inUse` have changed.
    mutating func follow(
        _ state: ClusterState,
        isReconfigured: Bool,
        hasKernelRules: Bool,
        into effects: inout [NodeEffect]
    ) -> Bool {
        if isReconfigured, hasKernelRules { derived = AddressRules(state) }
        let before: (AddressRules, Set<ResourceName>) = (rules, inUse)
        (rules, inUse) = (derived.inForce(in: state), Set(state.addressesInUse.keys))
        if exchange(&isInherited, with: false) || isReconfigured || rules != before.0 {
            probed = rules.names(with: .silence)
            let new: [IPAddress: AddressRule] = Self.byAddress(rules, state)
            silence(lingering.filter { new[$0] != kernelRules[$0] }, into: &effects)
            if exchange(&kernelRules, with: new) != new { effects.append(.addressRules(new)) }
        }
        return (rules, inUse) != before
    }

    /// A lease or a claim has renewed the kernel's timers.
    mutating func renewed(until end: Instant) { timerEnd = end + CoreTimes.toleratedPause }

    mutating func observe(_ operation: Operation) {
        guard let address: IPAddress = operation.resource.virtualAddress else { return }
        switch operation.kind {
        case .start: held.insert(address)
        case .stop, .kill: held.remove(address)
        case .probe, .monitor, .notify, .reload: return
        }
        lingering.remove(address)
    }

    mutating func dropAll() { (held, lingering) = ([], []) }

    /// Silences what follows the lease; the executor keeps `running` in its own charge.
    mutating func suspend(except running: Set<IPAddress>, now: Instant, into effects: inout [NodeEffect]) {
        held = held.filter { kernelRules[$0] != nil }
        linger(held.subtracting(running), now: now)
        effects.append(.suspendVirtualIPs(except: held))
    }

    /// Ends the lingering of addresses that another node may have by now.
    mutating func yield(_ addresses: some Sequence<IPAddress>, into effects: inout [NodeEffect]) {
        silence(lingering.intersection(addresses).filter { kernelRules[$0] == .silence }, into: &effects)
    }

    /// Runs before every input, so that no renewal revives an address whose timer has run out.
    mutating func expire(now: Instant, into effects: inout [NodeEffect]) {
        if let timerEnd, timerEnd <= now {
            self.timerEnd = nil
            silence(held.filter { kernelRules[$0] == .silence }, into: &effects)
        }
        if let deadline, deadline <= now { self.yield(lingering, into: &effects) }
    }

    private mutating func linger(_ addresses: Set<IPAddress>, now: Instant) {
        deadline = deadline ?? now + CoreTimes.toleratedPause
        lingering = addresses
        assert(lingering.allSatisfy { kernelRules[$0] != nil }, "an address outlasts the lease without a rule")
    }

    private mutating func silence(_ addresses: Set<IPAddress>, into effects: inout [NodeEffect]) {
        guard !addresses.isEmpty else { return }
        held.subtract(addresses)
        lingering.subtract(addresses)
        effects.append(.silenceVirtualIPs(addresses))
    }

    private static func byAddress(_ rules: AddressRules, _ state: ClusterState) -> [IPAddress: AddressRule] {
        var result: [IPAddress: AddressRule] = [:]
        for resource in state.configuration.resources where rules[resource.name] != .lease {
            if let address: IPAddress = resource.virtualAddress { result[address] = rules[resource.name] }
        }
        return result
    }
}
