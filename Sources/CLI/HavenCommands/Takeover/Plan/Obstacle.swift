import ClusterConfig
import ClusterModel

/// A reason not to proceed with a takeover or its undo.
struct Obstacle: Hashable {
    enum Kind: String, Codable, CaseIterable {
        /// No flag overrides it.
        case fault = "to be corrected"
        case loss = "not carried over"
        case failure = "unhealthy"
        case move = "would change"

        /// The flag that accepts it.
        var flag: String? {
            switch self {
            case .fault: nil
            case .loss: "--accept-losses"
            case .failure: "--accept-failures"
            case .move: "--accept-moves"
            }
        }
    }

    let kind: Kind
    /// Its line in the report.
    let line: String

    /// Why the command stops; nil if all obstacles are accepted.
    static func refusal(_ obstacles: [Obstacle], accepted: Set<Kind>) -> String? {
        let parts: [String] = Kind.allCases.compactMap { kind in
            let count: Int = obstacles.count { $0.kind == kind }
            if count == 0 || kind.flag != nil && accepted.contains(kind) { return nil }
            return "\(count) \(kind.rawValue)" + (kind.flag.map { " (resolve that, or use \($0))" } ?? "")
        }
        return parts.isEmpty ? nil : "see the findings above: \(parts.joined(separator: ", "))"
    }
}

extension Obstacle {
    init(_ kind: Kind, at place: String, _ text: String) {
        self.init(kind: kind, line: "\(place): \(kind.rawValue): \(text)")
    }

    /// The changes since a takeover, which the former programs do not know.
    ///
    /// Server states go back to HAProxy.
    static func changes(from loaded: ClusterConfiguration, to current: ClusterConfiguration) -> [Obstacle] {
        var compared: ClusterConfiguration = current
        compared.listeners = OperatorState.keeping(of: loaded, in: current).listeners
        compared.properties.maintenanceMode = loaded.properties.maintenanceMode
        let added: [Obstacle] = Set(current.nodes.map(\.name)).subtracting(loaded.nodes.map(\.name)).sorted().map {
            Obstacle(.fault, at: $0, "it joined after the takeover; remove it with haven node remove")
        }
        return added + ConfigurationDifference.between(loaded, compared).map { Obstacle(.loss, at: "Haven", "\($0)") }
    }
}
