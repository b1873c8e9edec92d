import ClusterModel
import Primitives
import ReplicatedState

/// The assignments that were taken out of their nodes' sheets.
///
/// A withdrawal cannot be undone: it ends only with its epoch. A move is called off by a new epoch on the same node.
struct Withdrawals: Sendable {
    private struct Entry {
        let epoch: Epoch
        /// Whether its node fails clients, so that no drain delays the stop.
        let isUrgent: Bool
        /// Whether the resource was wanted on another node or nowhere, rather than there again later.
        var isForGood: Bool
        /// The first sheet of this term without it; nil until it was made.
        var sheet: UInt64?
        /// Whether a service has begun to stop along with it, which alone may have ended the cause of the move.
        var isFinal: Bool = false
    }

    /// The protocol level from which nodes report drains and abort their stops.
    static let revocationLevel: UInt8 = 5

    /// The units whose move can still be called off, because it waits for the drain of a virtual IP.
    private(set) var revocable: Set<ResourceName> = []
    private var entries: [ResourceName: Entry] = [:]
    private var deferred: Set<Epoch> = []

    /// Whether it must stop for an order constraint, and has been waiting for its own dependents.
    ///
    /// It still stops if its prerequisite runs again by then: that one has restarted under it.
    func isDeferred(_ assignment: Assignment) -> Bool { deferred.contains(assignment.epoch) }

    mutating func noteDeferred(_ round: Round) {
        let units: Set<ResourceName> = round.standing.map { $0.paused.intersection($0.heldBack) } ?? []
        deferred = Set(units.compactMap { round.state.assignments[$0]?.epoch })
    }

    func contains(_ unit: ResourceName, _ assignment: Assignment) -> Bool { entry(unit, assignment) != nil }

    /// Whether it was withdrawn to run on another node or nowhere.
    func isForGood(_ unit: ResourceName, _ assignment: Assignment) -> Bool {
        entry(unit, assignment)?.isForGood == true
    }

    /// Whether placement must disregard where it runs.
    func hasLeft(_ unit: ResourceName, _ assignment: Assignment) -> Bool {
        isForGood(unit, assignment) && !revocable.contains(unit)
    }

    /// Drops the withdrawals of assignments that are over, and updates `revocable` from the nodes' reports.
    mutating func review(_ nodes: NodeMap<NodeView>, _ state: ClusterState) {
        if !entries.isEmpty { entries = entries.filter { state.assignments[$0.key]?.epoch == $0.value.epoch } }
        revocable = []
        var intact: [ResourceName: NodeID] = [:]
        var (draining, stopping): (Set<NodeID>, Set<NodeID>) = ([], [])
        for (unit, entry) in entries {
            guard let given: Assignment = state.assignments[unit] else { continue }
            let known: ResourceReport? = nodes[given.node]?.report(of: unit)
            if let known, known.epoch == entry.epoch, known.state == .running || known.isDraining == true,
                entry.isForGood, UnitName.resource(ofCopy: unit) == nil, nodes[given.node]?.holdsLease == true
            {
                intact[unit] = given.node
                if known.isDraining == true { draining.insert(given.node) }
                if entry.isFinal { stopping.insert(given.node) }
            } else if !stopping.contains(given.node), state.configuration.resource(named: unit)?.isAddress != true {
                stopping.insert(given.node)
            }
        }
        for (unit, node) in intact {
            if stopping.contains(node) {
                entries[unit]?.isFinal = true
            } else if draining.contains(node) {
                revocable.insert(unit)
            }
        }
    }

    /// The number of the first sheet without it; nil until that was made.
    func firstSheet(without unit: ResourceName, _ assignment: Assignment) -> UInt64? { entry(unit, assignment)?.sheet }

    /// The units that a node stops without a drain, sorted.
    func undrained(on node: NodeID, _ state: ClusterState, _ drains: DrainLedger) -> [ResourceName] {
        entries.filter { unit, entry in
            state.assignments[unit].map { $0.node == node && (entry.isUrgent || drains.isSkipped(unit, $0)) } ?? false
        }.keys.sorted()
    }

    /// The other instances of an anonymous clone with `clone-max` that are leaving their nodes.
    func limitedSiblings(of unit: ResourceName, _ state: ClusterState) -> [(unit: ResourceName, node: NodeID)] {
        guard !entries.isEmpty, let resource: ResourceName = UnitName.resource(ofCopy: unit),
            let clone: ResourceClone = state.configuration.clone(of: resource), clone.maximum != nil,
            clone.unique != true, !UnitName.isPromotion(unit)
        else { return [] }
        return state.configuration.unitNames(of: resource).compactMap { other in
            state.assignments[other].flatMap { other != unit && isForGood(other, $0) ? (other, $0.node) : nil }
        }
    }

    /// Withdraws an assignment; a repetition can only set `isForGood`.
    mutating func insert(_ unit: ResourceName, _ assignment: Assignment, isForGood: Bool, isUrgent: Bool) {
        if !contains(unit, assignment) {
            entries[unit] = Entry(epoch: assignment.epoch, isUrgent: isUrgent, isForGood: isForGood)
        } else if isForGood {
            entries[unit]?.isForGood = true
        }
    }

    /// Records which of the newest sheets are the first without a withdrawn assignment.
    mutating func noteSheets(of nodes: NodeMap<NodeView>, _ round: inout Round) {
        for (unit, entry) in entries where entry.sheet == nil {
            // To a node that is not heard nothing was sent, so the newest sheet may still hold the order.
            guard let node: NodeID = round.state.assignments[unit]?.node, let sent: SentSheet = nodes[node]?.sent,
                !sent.sheet.run.contains(where: { $0.resource == unit })
            else { continue }
            entries[unit]?.sheet = sent.sheet.sequence
            // Withdrawn before it was ever sent: no answer will come that tells what is known already.
            if sent.answered { round.runAgain() }
        }
    }

    private func entry(_ unit: ResourceName, _ assignment: Assignment) -> Entry? {
        entries[unit].flatMap { $0.epoch == assignment.epoch ? $0 : nil }
    }
}
