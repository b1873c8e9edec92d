public import Primitives

/// How much a resource wants to be where another is (`score` > 0) or where it is not (`score` < 0).
public struct ColocationConstraint: Hashable, Codable, Sendable {
    /// Its unique name.
    public var id: String
    /// The resource that follows.
    public var resource: ResourceName
    /// The group that `resource` stands for; nil if the constraint names the resource itself.
    public var group: ResourceName?
    /// The role in which it follows, Pacemaker's rsc-role; nil for running at all.
    public var role: ConstraintRole?
    /// The resource that is placed first.
    public var with: ResourceName
    /// The group that `with` stands for, or nil.
    public var withGroup: ResourceName?
    /// The preference; ±INFINITY is mandatory.
    public var score: Score
    /// The role that `with` must have there, Pacemaker's with-rsc-role; nil for any.
    public var withRole: FollowedRole?
    /// Pacemaker's influence: whether the resource has a say in where `with` runs, and so can move it; nil takes what the
    /// resource's `critical` says.
    public var influence: Bool?

    /// States a preference.
    public init(id: String, resource: ResourceName, with: ResourceName, score: Score) {
        self.id = id
        self.resource = resource
        self.with = with
        self.score = score
    }

    /// The dependent and the primary with their roles; one constraint is allowed for each such pair.
    public var pair: [String] { [followerText, primaryText] }

    /// What follows, as pcs writes it: its role and its name.
    public var followerText: String { (role.map { "\($0.rawValue) " } ?? "") + resource }

    /// What is followed, as pcs writes it: its role and its name.
    public var primaryText: String { (withRole.map { "\($0.rawValue) " } ?? "") + with }
}

/// A role that a constraint is about, in Pacemaker's words.
public enum ConstraintRole: String, Hashable, Codable, Sendable {
    /// The copy of a clone that is promoted.
    case promoted = "Promoted"

    /// Reads a role, also in the word that Pacemaker had before; nil for any other.
    public init?(word: String) {
        guard ["promoted", "master"].contains(word.lowercased()) else { return nil }
        self = .promoted
    }
}

/// The role of a copy that others look for, in Pacemaker's words.
public enum FollowedRole: String, Hashable, Codable, Sendable {
    /// The copy of a clone that is promoted.
    case promoted = "Promoted"
    /// A copy that runs and is not promoted.
    case unpromoted = "Unpromoted"

    /// Reads a role, also in the words that Pacemaker had before; nil for any other.
    public init?(word: String) {
        switch word.lowercased() {
        case "promoted", "master": self = .promoted
        case "unpromoted", "slave": self = .unpromoted
        default: return nil
        }
    }
}

/// A mandatory or other preference of two things that are started and stopped by themselves: a resource, which stands for
/// its copies too, or a promoted role by its name (`UnitName.promotions`).
public struct ColocatedParts: Hashable, Sendable {
    /// What follows.
    public let follower: ResourceName
    /// What is placed first, never empty; of several promoted roles any one will do.
    public let primaries: [ResourceName]
    /// The preference; ±INFINITY is mandatory.
    public let score: Score
}

extension ClusterConfiguration {
    /// What a colocation says of the roles of its resources; none where it names a role that its resource has not.
    ///
    /// To be with a copy that is not promoted is to be with a copy, and apart from what is promoted.
    public func parts(of colocation: ColocationConstraint) -> [ColocatedParts] {
        func roles(of resource: ResourceName) -> [ResourceName] {
            UnitName.promotions(of: resource, clone(of: resource)?.promoted)
        }
        let followers = colocation.role == nil ? [colocation.resource] : roles(of: colocation.resource)
        func parts(with primaries: [ResourceName], _ score: Score) -> [ColocatedParts] {
            primaries.isEmpty ? [] : followers.map { ColocatedParts(follower: $0, primaries: primaries, score: score) }
        }
        switch colocation.withRole {
        case nil: return parts(with: [colocation.with], colocation.score)
        case .promoted: return parts(with: roles(of: colocation.with), colocation.score)
        case .unpromoted:
            let together = parts(with: [colocation.with], colocation.score)
            return colocation.score == .infinity
                ? together + parts(with: roles(of: colocation.with), .minusInfinity) : together
        }
    }

    /// The units that a follower looks for on a node: it is with one of them, or apart from all.
    public func primaries(of parts: ColocatedParts, on node: NodeID) -> [ResourceName] {
        parts.primaries.map { unit(ofPart: $0, on: node) }
    }

    /// What stands on a node for one of the parts of a colocation: the copy there of what is cloned.
    public func unit(ofPart part: ResourceName, on node: NodeID) -> ResourceName {
        UnitName.isPromotion(part) ? part : unit(of: part, on: node)
    }
}
