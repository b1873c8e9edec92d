public import ClusterModel

/// Keeps resources from returning to a node whose check has tried to stop keepalived.
///
/// Such a script leaves the time of the failback, which cuts sessions, to an operator. The node still takes over when
/// it is needed.
public struct FailbackHold: Sendable {
    /// The checks whose resources do not return by themselves.
    public private(set) var checks: Set<String> = []

    /// Holds nothing.
    public init() {}

    /// Takes the current results; a hold ends when its check passes and one of the check's resources runs here.
    public mutating func update(_ states: [String: NodeCheckState], isServing: (_ check: String) -> Bool) {
        checks = checks.filter { states[$0] != nil && !(states[$0] == .passing && isServing($0)) }
        checks.formUnion(states.filter { $0.value == .resigned }.keys)
    }
}

extension NodeCheckState {
    /// The state after `CheckRunResult.resigned`.
    public static let resigned: NodeCheckState = .failed("the script tried to stop keepalived")
}
