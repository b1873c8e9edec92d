import ClusterModel
public import Primitives

/// One resource that a leader gave to another node, or to none, and why.
///
/// Nodes are named as they were then, for they may be gone when somebody reads it.
public struct PlacementChange: Hashable, Codable, Sendable {
    /// What became of it.
    public enum Kind: String, Hashable, Codable, Sendable {
        /// It ran nowhere.
        case started
        /// It runs nowhere.
        case stopped
        /// It ran elsewhere, and could have gone on there.
        case moved
        /// It ran elsewhere until it, or its node, failed.
        case failedOver
        /// It failed and stays where it is, for its node deals with that.
        case failed
    }

    /// The resource; of what is cloned, the copy.
    public var resource: ResourceName
    /// See `Kind`.
    public var kind: Kind
    /// Where it was; nil for nowhere.
    public var from: NodeName?
    /// Where it is to be; nil for nowhere.
    public var to: NodeName?
    /// Why, as a sentence.
    public var cause: String

    /// States all five.
    public init(resource: ResourceName, _ kind: Kind, from: NodeName?, to: NodeName?, cause: String) {
        self.resource = resource
        self.kind = kind
        self.from = from
        self.to = to
        self.cause = cause
    }
}

extension PlacementPlan {
    /// What it means for a resource that was on one node and is to be on another; they differ.
    public func change(of resource: ResourceName, from: NodeID?, to: NodeID?) -> PlacementChange {
        let obstacle = from.flatMap { node in reasons(for: resource, on: node).first(where: \.forbids) }
        let kind: PlacementChange.Kind =
            if from == nil { .started } else if to == nil { .stopped } else {
                obstacle?.isFailure == true ? .failedOver : .moved
            }
        let push = from.flatMap { node in obstacle?.sentence(about: name(of: node)) }
        let cause = to.map { push ?? pull(of: resource, from: from, to: $0) } ?? end(of: resource, push)
        return PlacementChange(
            resource: resource,
            kind,
            from: from.map(name),
            to: to.map(name),
            cause: cause
        )
    }

    /// How operators know a node.
    public func name(of node: NodeID) -> NodeName { input.configuration.node(node)?.name ?? "\(node)" }

    private func reasons(for resource: ResourceName, on node: NodeID) -> [PlacementReason] {
        if let candidate = candidates(for: resource).first(where: { $0.node == node }) { return candidate.reasons }
        // The nodes of a promoted role are not weighed, and yet it may be a node that ended it.
        return input.configuration.node(node).map { unavailability(of: $0, for: resource) } ?? []
    }

    /// Why something runs nowhere any more.
    private func end(of resource: ResourceName, _ push: String?) -> String {
        guard let verdict = decision(for: resource)?.verdict else { return "it was removed from the configuration" }
        guard let push else { return verdict.text }
        // A copy has no other node.
        if input.configuration.resource(named: resource)?.copy?.node != nil { return push }
        return verdict == .noUsableNode ? "\(push); no other node can run it" : verdict.text
    }

    /// Why a node was chosen over one that could have kept the resource, or over all others.
    private func pull(of resource: ResourceName, from: NodeID?, to: NodeID) -> String {
        let there = reasons(for: resource, on: to)
        if there.contains(.ordered) { return PlacementReason.ordered.sentence(about: name(of: to)) }
        let against = from.map { reasons(for: resource, on: $0).filter { ($0.wish ?? Score(0)) < Score(0) } } ?? []
        let wishes = there.filter { ($0.wish ?? Score(0)) > Score(0) } + against
        let strongest = from == nil ? nil : wishes.max { $0.weight < $1.weight }
        return strongest?.text ?? decision(for: resource)?.verdict.text ?? ""
    }
}

extension PlacementReason {
    /// Whether nothing that speaks for the node counts any more.
    fileprivate var forbids: Bool {
        switch self {
        case .unavailable, .takesNothingNew, .maintenance, .standby, .standbyAfterFailure, .banned, .failures,
            .stopFailed, .startFailed, .mustBeFenced, .staysStopped, .notNamed, .excluded, .room, .enoughCopies,
            .obstructed:
            true
        case .health, .location, .rule, .colocation, .apart, .follower, .nodeCheck: wish == .minusInfinity
        case .stickiness, .ordered, .unmanaged, .leftAfterFailure, .unready: false
        }
    }

    /// Whether something broke.
    fileprivate var isFailure: Bool {
        switch self {
        case .obstructed, .unavailable(.lost), .unavailable(.withoutLease), .unavailable(.fencing), .failures,
            .stopFailed,
            .startFailed, .mustBeFenced, .standbyAfterFailure:
            true
        default: false
        }
    }

    /// What a constraint, the node's health, or a resource that follows adds; nil for all else.
    fileprivate var wish: Score? {
        switch self {
        case .health(let score), .location(_, let score), .rule(_, _, let score), .colocation(_, _, let score),
            .apart(_, _, let score), .follower(_, let score), .nodeCheck(_, let score):
            score
        default: nil
        }
    }

    fileprivate var weight: Int32 { abs(wish?.value ?? 0) }
}
