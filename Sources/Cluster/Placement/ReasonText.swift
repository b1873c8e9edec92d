import ClusterModel

/// Reasons in the words that operators read, wherever they are told.
extension PlacementVerdict {
    /// Why a resource should be where it should be, as a sentence.
    public var text: String {
        switch self {
        case .placed(_, let reason): reason.text
        case .disabled: "it is disabled (haven resource enable)"
        case .unmanaged: "it is unmanaged, so the cluster does not start it (haven resource manage)"
        case .withoutPrimary(let other): "it is colocated with \(other), which is not running"
        case .withoutFirst(let other, let order):
            "it is ordered after \(other) (constraint \(order)), which is not running"
        case .noUsableNode: "no node can run it"
        case .noPromotion:
            "no clone instance has a promotion score that allows promotion; check the agent, bans and constraints"
        case .promotionWouldStop(let id):
            "a promotion would stop a resource that the instance needs (constraint \(id)); check the colocations"
        case .noCopy: "no other running clone instance can be promoted"
        case .enoughCopies: "the maximum number of clone instances (clone-max) already runs on other nodes"
        }
    }
}

extension ChoiceReason {
    /// Why that node, as a sentence.
    public var text: String {
        switch self {
        case .onlyUsableNode: "no other node can run it"
        case .highestScore: "the node has the highest score"
        case .fewestResources: "it has the fewest resources among the nodes with the highest score"
        case .mostRoom: "it has the most free capacity among the nodes with the highest score"
        case .alreadyThere: "it already runs the resource and is among the nodes with the highest score"
        case .lowestNumber: "it has the lowest node ID among the nodes with the highest score"
        case .staysDespiteFailures: "it reached its failure limit on every node, so it stays there"
        case .unmanaged: "it is unmanaged"
        case .leftAfterFailure: "it failed there and is blocked (on-fail=block) until: haven resource cleanup"
        case .hasCopy: "the node runs its own clone instance"
        case .promoted: "that clone instance has the highest promotion score"
        }
    }
}

extension PlacementReason {
    /// What it says of the node, or of the resource there, without naming either.
    public var text: String {
        switch self {
        case .unavailable(let why): why.text
        case .takesNothingNew: "accepts no new resources for now"
        case .maintenance: "is in maintenance and accepts no new resources"
        case .standby: "is in standby"
        case .health(let score): "node health score \(score) (haven node health)"
        case .notNamed: "no constraint allows it there (symmetric-cluster=false)"
        case .location(let id, let score): "constraint \(id) \(score)"
        case .excluded(let id): "constraint \(id) restricts it to other nodes (resource-discovery=exclusive)"
        case .rule(let id, let rule, let score): "constraint \(id) (\(rule)) \(score)"
        case .stickiness(let score): "stickiness \(score)"
        case .ordered: "was moved by an operator"
        case .banned: "was banned by an operator until: haven resource clear"
        case .obstructed(let reason), .unready(let reason): reason
        case .nodeCheck(let name, let score): "node check \(name) passes \(score)"
        case .unmanaged: "keeps it while it is unmanaged"
        case .leftAfterFailure: "failed there and is blocked (on-fail=block) until: haven resource cleanup"
        case .failures(let count, let limit):
            "failed \(count == 1 ? "once" : "\(count) times") there, \(Self.allowed(limit - 1)) allowed"
        case .stopFailed: "a stop failed there"
        case .startFailed: "a start failed there (start-failure-is-fatal)"
        case .mustBeFenced: "failed there, and the node must be fenced (on-fail=fence)"
        case .staysStopped: "failed, and stays stopped (on-fail=stop) until: haven resource cleanup"
        case .standbyAfterFailure(let other):
            "is in standby because \(other) failed there, until: haven resource cleanup \(other)"
        case .colocation(let id, let other, .minusInfinity):
            "excluded by its colocation with \(other) (constraint \(id))"
        case .colocation(let id, let other, let score): "constraint \(id) with \(other) \(score)"
        case .apart(let id, let other, let score): "constraint \(id) apart from \(other) \(score)"
        case .follower(let other, let score): "preference of dependent \(other) \(score)"
        case .enoughCopies: "already has the maximum number of clone instances (clone-node-max)"
        case .room(let shortage):
            "insufficient capacity: \(shortage.name) needs \(shortage.needed), \(max(0, shortage.left)) free"
        }
    }

    /// The same as a sentence about a resource on that node.
    func sentence(about node: String) -> String {
        switch self {
        case .unavailable, .takesNothingNew, .maintenance, .standby, .standbyAfterFailure, .enoughCopies:
            "\(node) \(text)"
        case .ordered, .banned, .failures, .mustBeFenced, .staysStopped, .leftAfterFailure: "it \(text)"
        case .health, .notNamed, .location, .excluded, .rule, .stickiness, .unmanaged, .stopFailed, .startFailed,
            .colocation, .apart, .follower, .room, .obstructed, .unready, .nodeCheck:
            text
        }
    }

    private static func allowed(_ count: Int) -> String {
        switch count {
        case 0: "none is"
        case 1: "1 is"
        default: "\(count) are"
        }
    }
}

extension NodeUnavailability {
    /// What it says of the node.
    var text: String {
        switch self {
        case .lost: "is lost"
        case .withoutLease: "has no lease"
        case .fencing: "is being fenced"
        case .leaving: "is leaving the cluster"
        case .witness: "is a witness"
        case .starting: "is still probing its resources"
        case .unknown: "has not been seen yet"
        }
    }
}
