import ClusterModel
import ConfigurationSchema

/// The values of nodes and constraints.
extension Values {
    static func role(_ text: String) throws(WordProblem) -> NodeRole {
        guard let role: NodeRole = NodeRole(rawValue: text.lowercased()) else {
            let known: String = NodeRole.allCases.map(\.rawValue).joined(separator: ", ")
            throw WordProblem("role", "role cannot be \"\(text)\"", remedy: "use one of \(known)")
        }
        return role
    }

    static func constraintRole(_ name: String, _ text: String) throws(WordProblem) -> ConstraintRole {
        if let role: ConstraintRole = ConstraintRole(word: text) { return role }
        throw WordProblem(name, "\(name) cannot be \"\(text)\"", remedy: "use Promoted, or remove it")
    }

    static func followedRole(_ name: String, _ text: String) throws(WordProblem) -> FollowedRole {
        if let role: FollowedRole = FollowedRole(word: text) { return role }
        throw WordProblem(name, "\(name) cannot be \"\(text)\"", remedy: "use Promoted, Unpromoted, or remove it")
    }

    static func score(_ name: String, _ text: String) throws(WordProblem) -> Score {
        guard let score: Score = Score(text) else {
            let remedy: String = "use a whole number up to 1000000, INFINITY or -INFINITY"
            throw WordProblem(name, "\(name) cannot be \"\(text)\"", remedy: remedy)
        }
        return score
    }

    /// Pacemaker's resource-discovery; nil for `always`.
    static func discovery(_ text: String) throws(WordProblem) -> ResourceDiscovery? {
        let word: String = text.lowercased()
        if word == "always" { return nil }
        if let discovery: ResourceDiscovery = ResourceDiscovery(rawValue: word) { return discovery }
        let name: String = "resource-discovery"
        throw WordProblem(name, "\(name) cannot be \"\(text)\"", remedy: "use always, never or exclusive")
    }

    static func orderKind(_ text: String) throws(WordProblem) -> OrderKind {
        guard let kind: OrderKind = OrderKind(word: text) else {
            let known: String = OrderKind.allCases.map(\.rawValue).joined(separator: ", ")
            throw WordProblem("kind", "kind cannot be \"\(text)\"", remedy: "use one of \(known)")
        }
        return kind
    }

    /// A rule over node attributes.
    static func rule(_ text: String) throws(WordProblem) -> NodeRule {
        do throws(NodeRuleError) {
            return try NodeRule(expression: text)
        } catch {
            throw WordProblem("rule", error.description)
        }
    }
}
