public import ClusterModel
public import Primitives

/// Where a resource should run, and why.
public struct PlacementView: Hashable, Codable, Sendable {
    /// The resource.
    public var resource: ResourceName
    /// The node that it should run on; nil for none.
    public var node: NodeName?
    /// What decided it.
    public var reason: String
    /// What keeps it from running there for now; empty where nothing does.
    public var obstacle = ""
    /// How each node was weighed.
    public var candidates: [Candidate]
    /// The same for the other instances of a clone or members of a group; nil otherwise.
    public var copies: [PlacementView]?
    /// For a virtual IP, what it waits for before it leaves a lost node: `fence`, `silence` or `lease`.
    public var movesAfter: String?

    /// How a node was weighed.
    public struct Candidate: Hashable, Codable, Sendable {
        /// The node.
        public var node: NodeName
        /// The sum; negative means "not here".
        public var score: Score
        /// What made it up.
        public var terms: [String]

        /// States all three.
        public init(node: NodeName, score: Score, terms: [String]) {
            self.node = node
            self.score = score
            self.terms = terms
        }
    }

    /// States a decision.
    public init(resource: ResourceName, node: NodeName?, reason: String, candidates: [Candidate]) {
        self.resource = resource
        self.node = node
        self.reason = reason
        self.candidates = candidates
    }

    /// What is said of one node alone; nil where nothing is.
    public func about(_ node: NodeName) -> PlacementView? {
        var views = ([self] + (copies ?? [])).filter { view in view.candidates.contains { $0.node == node } }
        for index in views.indices {
            views[index].candidates.removeAll { $0.node != node }
            views[index].copies = nil
        }
        guard var first = views.first else { return nil }
        if views.count > 1 { first.copies = Array(views.dropFirst()) }
        return first
    }
}
