public import Primitives

/// What the quorum rules would allow some nodes that hear only each other.
public struct PartitionQuorum: Sendable {
    /// Whether they could decide at once.
    public private(set) var decides: Bool = false
    /// Whether they could keep their leases.
    public private(set) var holdsLeases: Bool = false
    /// The voters that they would have to prove dead in order to decide; nil if no proof would help.
    public private(set) var unproven: [Voter]?
    /// Whether their only voter would continue on a branch of its own.
    public private(set) var actsAlone: Bool = false

    /// Counts by the voter sets and the known deaths of `core`.
    public init(of members: NodeSet, _ core: ConsensusCore, settings: QuorumSettings) {
        guard let voter: Voter = core.listedVoters.set.voters.first(where: { members.contains($0.node) }) else {
            return
        }
        let quorum: Quorum = Quorum(
            own: voter,
            sets: core.quorum.sets,
            deaths: core.deathFacts,
            holdsByHalf: settings.holdsByHalf,
            faults: core.quorum.faults
        )
        decides = quorum.isReached(by: members)
        holdsLeases = quorum.isHeld(by: members)
        unproven = quorum.unproven(besides: members)
        actsAlone = settings.actsAlone && quorum.isOneOfTwo
    }

    /// Whether the `present` voters keep deciding while some of them go one at a time, each proven dead.
    public static func outlasts(_ leaving: [NodeID], voters: [NodeID], present: [NodeID], dead: [NodeID]) -> Bool {
        var (set, deaths, staying): (VoterSet, DeathFacts, [NodeID]) = (VoterSet(unlisted: voters), .init(), present)
        for node in leaving where present.contains(node) {
            staying.removeAll { $0 == node }
            for gone in dead + [node] { _ = deaths.learn(DeathFact(node: gone, incarnation: 0, proof: .left)) }
            guard let own: Voter = set.voters.first(where: { staying.contains($0.node) }),
                Quorum(own: own, sets: [set], deaths: deaths, faults: PlantedFaults()).isReached(by: NodeSet(staying))
            else { return false }
            if set.alwaysShrinks { set = set.removing(node) }
        }
        return true
    }
}
