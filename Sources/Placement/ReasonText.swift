import ClusterModel

/// Reasons in the words that operators read, wherever they are told.
extension PlacementVerdict {
    /// Why a resource should be where it should be, as a sentence.
    public var text: String {
        switch self {
        case .placed(_, let reason): reason.text
        case .disabled: "it is disabled (haven resource enable)"
        case .withoutPrimary(let other): "it must run with \(other), which runs nowhere"
        case .withoutFirst(let other, let order): "it starts after \(other) (constraint \(order)), which runs nowhere"
        case .noUsableNode: "no node can take it"
        case .noPromotion: "no copy's agent wants to be promoted, has said so yet, or may be: see bans and constraints"
        case .noCopy: "no other copy runs that could be promoted"
        case .enoughCopies: "as many copies as there may be (clone-max) run on other nodes"
        }
    }
}

extension ChoiceReason {
    /// Why that node, as a sentence.
    public var text: String {
        switch self {
        case .onlyUsableNode: "no other node can take it"
        case .highestScore: "the node has the highest score"
        case .fewestResources: "of the nodes with the highest score it has the fewest resources"
        case .mostRoom: "of the nodes with the highest score it has the most room left"
        case .alreadyThere: "of the nodes with the highest score it has the resource already"
        case .lowestNumber: "of the nodes with the highest score it has the lowest number"
        case .staysDespiteFailures: "it failed everywhere too often, and still runs there"
        case .unmanaged: "it is left to the operator"
        case .leftAfterFailure: "it failed there, and is left as it is (on-fail=block) until: haven resource cleanup"
        case .hasCopy: "the node has a copy of its own"
        case .promoted: "of the copies that one is wanted most to be promoted"
        }
    }
}

extension PlacementReason {
    /// What it says of the node, or of the resource there, without naming either.
    public var text: String {
        switch self {
        case .unavailable(let why): why.text
        case .takesNothingNew: "takes nothing new for now"
        case .maintenance: "is in maintenance, and takes nothing new"
        case .standby: "is in standby"
        case .health(let score): "its health gives it \(score) (haven node health)"
        case .notNamed: "no constraint allows it there (symmetric-cluster=false)"
        case .location(let id, let score): "constraint \(id) \(score)"
        case .excluded(let id): "constraint \(id) has it on other nodes alone (resource-discovery=exclusive)"
        case .rule(let id, let rule, let score): "constraint \(id) (\(rule)) \(score)"
        case .stickiness(let score): "has it already \(score)"
        case .ordered: "was ordered by an operator"
        case .banned: "was banned by an operator until: haven resource clear"
        case .obstructed(let reason): reason
        case .unmanaged: "has it, and it is left to the operator"
        case .leftAfterFailure: "failed there, and is left as it is (on-fail=block) until: haven resource cleanup"
        case .failures(let count, let limit):
            "failed \(count == 1 ? "once" : "\(count) times") there, \(Self.allowed(limit - 1)) allowed"
        case .stopFailed: "a stop failed there"
        case .startFailed: "a start failed there (start-failure-is-fatal)"
        case .mustBeFenced: "failed there, and the node is to be powered off (on-fail=fence)"
        case .staysStopped: "failed, and stays stopped (on-fail=stop) until: haven resource cleanup"
        case .standbyAfterFailure(let other):
            "is in standby since \(other) failed there, until: haven resource cleanup \(other)"
        case .colocation(let id, let other, let score): "constraint \(id) with \(other) \(score)"
        case .apart(let id, let other, let score): "constraint \(id) apart from \(other) \(score)"
        case .follower(let other, let score): "\(other) follows, and gives it \(score)"
        case .enoughCopies: "has as many copies as it may have (clone-node-max)"
        case .room(let shortage): "no room: \(shortage.name) \(shortage.needed) of \(max(0, shortage.left)) left"
        }
    }

    /// The same as a sentence about a resource on that node.
    func sentence(about node: String) -> String {
        switch self {
        case .unavailable, .takesNothingNew, .maintenance, .standby, .standbyAfterFailure, .enoughCopies:
            "\(node) \(text)"
        case .ordered, .banned, .failures, .mustBeFenced, .staysStopped, .leftAfterFailure: "it \(text)"
        case .health, .notNamed, .location, .excluded, .rule, .stickiness, .unmanaged, .stopFailed, .startFailed,
            .colocation, .apart, .follower, .room, .obstructed:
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
        case .fencing: "is being powered off"
        case .leaving: "leaves the cluster"
        case .witness: "is a witness"
        case .starting: "is still looking for what runs there"
        case .unknown: "has not been heard yet"
        }
    }
}
