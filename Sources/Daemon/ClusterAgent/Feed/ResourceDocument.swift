import AdminAPI
import ClusterModel
import Primitives

/// An element of `resources` in `api/v1/cluster`: the fields of a resource that the network may see.
struct ResourceDocument: Encodable {
    struct Failure: Encodable {
        let node: NodeName
        let count: Int
        let reason: String
    }

    struct Why: Encodable {
        let node: NodeName?
        let reason: String
        let obstacle: String
        let candidates: [Candidate]
    }

    struct Candidate: Encodable {
        let node: NodeName
        let score: Score
        let terms: [String]
    }

    let name: ResourceName
    let agentName: String
    let state: String
    let node: NodeName?
    let reason: String
    let enabled: Bool
    let managed: Bool
    let group: ResourceName?
    let clone: ResourceName?
    let isPromoted: Bool?
    let isUnconfirmed: Bool?
    let failures: [Failure]
    let why: Why?

    init(_ view: ResourceView, placement: PlacementView?, mask: ParameterMask) {
        name = view.name
        agentName = view.agentName
        state = view.state.rawValue
        node = view.node
        reason = mask(view.reason)
        enabled = view.enabled
        managed = view.managed
        group = view.group
        clone = view.copy?.clone
        isPromoted = view.copy?.isRole == true ? true : nil
        isUnconfirmed = view.isUnconfirmed
        failures = view.failures.map { Failure(node: $0.node, count: $0.count, reason: mask($0.reason)) }
        why = placement.map { placement in
            // A term can quote a virtual IP's address or interface; the other texts contain only names.
            let candidates: [Candidate] = placement.candidates.map {
                Candidate(node: $0.node, score: $0.score, terms: $0.terms.map { mask($0) })
            }
            return Why(
                node: placement.node,
                reason: placement.reason,
                obstacle: placement.obstacle,
                candidates: candidates
            )
        }
    }
}

extension PlacementView {
    /// The most candidates that the feed shows for a resource.
    static let mostShownCandidates: Int = 8

    /// The view with only the chosen node and the best other candidates, in their original order.
    var abridged: PlacementView {
        guard candidates.count > Self.mostShownCandidates else { return self }
        let ranked: [Candidate] = candidates.sorted { left, right in
            left.node == node || right.node == node ? left.node == node : left.score > right.score
        }
        let shown: Set<NodeName> = Set(ranked.prefix(Self.mostShownCandidates).map(\.node))
        var view: PlacementView = self
        view.candidates.removeAll { !shown.contains($0.node) }
        return view
    }
}
