import ClusterModel
import Primitives

/// A preference for nodes as JSON: by name, or by a rule in words.
struct ListedLocation: Encodable {
    var id: String
    var resource: ResourceName
    var group: ResourceName?
    var node: NodeName?
    var rule: String?
    var score: Score?
    var scoreAttribute: String?
    var role: ConstraintRole?
    var discovery: ResourceDiscovery?

    static func all(of configuration: ClusterConfiguration) -> [ListedLocation] {
        let byName = configuration.locations.map { constraint in
            ListedLocation(
                id: constraint.id,
                resource: constraint.resource,
                group: constraint.group,
                node: constraint.node,
                score: constraint.score,
                discovery: constraint.discovery
            )
        }
        let byRule = (configuration.locationRules ?? []).map { constraint in
            ListedLocation(
                id: constraint.id,
                resource: constraint.resource,
                group: constraint.group,
                rule: "\(constraint.rule)",
                score: constraint.scoreAttribute == nil ? constraint.score : nil,
                scoreAttribute: constraint.scoreAttribute,
                role: constraint.role,
                discovery: constraint.discovery
            )
        }
        return byName + byRule
    }
}
