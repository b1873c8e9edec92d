/// How the health of nodes bears on what runs there: Pacemaker's properties `node-health-…`.
///
/// Health is what attributes say whose names begin with `#health`: `green`, `yellow`, `red`, or a score.
public struct NodeHealthPolicy: Hashable, Codable, Sendable {
    /// `node-health-strategy`: what the three words are worth; nil: the default, `none`.
    public var strategy: NodeHealthStrategy?
    /// `node-health-green`, `node-health-yellow`, `node-health-red`, `node-health-base`; those that are not there have their
    /// defaults.
    public var scores: [HealthScore: Score] = [:]

    /// Nobody looks at health.
    public init() {}

    /// What attributes about health are called.
    public static let prefix = "#health"

    /// Whether nodes are judged by their health.
    public var isUsed: Bool { strategy ?? .nothing != .nothing }

    /// One of the scores.
    public subscript(_ name: HealthScore) -> Score { scores[name] ?? (name == .red ? .minusInfinity : Score(0)) }

    /// What a node is worth to every resource, by its attributes; 0 where nothing speaks for or against it.
    public func score(of attributes: [String: String]) -> Score {
        guard isUsed else { return Score(0) }
        let base = strategy == .progressive ? self[.base] : Score(0)
        return Self.attributes(in: attributes).reduce(base) { $0 + value(of: $1.value) }
    }

    /// Those attributes that speak against a node, by name.
    public func complaints(in attributes: [String: String]) -> [(name: String, value: String)] {
        guard isUsed else { return [] }
        return Self.attributes(in: attributes).filter { value(of: $0.value) < Score(0) }
    }

    /// Those attributes of a node that say how healthy it is, by name.
    public static func attributes(in attributes: [String: String]) -> [(name: String, value: String)] {
        attributes.filter { $0.key.hasPrefix(prefix) }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    private func value(of text: String) -> Score {
        guard let word = HealthScore(rawValue: text.lowercased()), word != .base else { return Score(text) ?? Score(0) }
        switch strategy {
        case .migrateOnRed: return word == .red ? .minusInfinity : Score(0)
        case .onlyGreen: return word == .green ? Score(0) : .minusInfinity
        case .progressive, .custom: return self[word]
        case .nothing, nil: return Score(0)
        }
    }
}

/// Pacemaker's node-health-strategy.
public enum NodeHealthStrategy: String, Hashable, Codable, Sendable, CaseIterable {
    /// Nobody looks at health.
    case nothing = "none"
    /// A node that is red runs nothing.
    case migrateOnRed = "migrate-on-red"
    /// A node that is not green runs nothing.
    case onlyGreen = "only-green"
    /// The words are worth what the properties say, and every node has `node-health-base` beside.
    case progressive
    /// The words are worth what the properties say.
    case custom
}

/// What has a score of its own: the words for health, and what every node has.
public enum HealthScore: String, Hashable, Codable, CodingKeyRepresentable, Sendable, CaseIterable {
    /// All is well.
    case green
    /// Something is not as it should be.
    case yellow
    /// The node is about to fail.
    case red
    /// What a node has before anything is said of it.
    case base
}
