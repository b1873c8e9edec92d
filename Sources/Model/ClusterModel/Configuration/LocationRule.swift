public import Primitives

/// How much a resource wants, or must or must not have, the nodes whose attributes match a rule.
public struct LocationRule: Hashable, Codable, Sendable {
    /// Its unique name.
    public var id: String
    /// The resource.
    public var resource: ResourceName
    /// The group that `resource` stands for; nil if the constraint names the resource itself.
    public var group: ResourceName?
    /// Which nodes.
    public var rule: NodeRule
    /// The preference.
    public var score: Score
    /// Pacemaker's score-attribute: the attribute that holds each node's own score, in the place of `score`; nil for none.
    public var scoreAttribute: String?
    /// The role that the preference is about; nil for running at all.
    public var role: ConstraintRole?
    /// Pacemaker's resource-discovery, of which rules know `exclusive` alone; nil for none.
    ///
    /// Nodes that no such rule of the resource fits, and no such constraint names, cannot run it. They are asked for it all the
    /// same, since a rule may fit them soon.
    public var discovery: ResourceDiscovery?

    /// States a preference.
    public init(id: String, resource: ResourceName, rule: NodeRule, score: Score, scoreAttribute: String? = nil) {
        self.id = id
        self.resource = resource
        self.rule = rule
        self.score = score
        self.scoreAttribute = scoreAttribute
    }
}
