import AdminAPI
import NodeCore
import Primitives
import ReplicatedState

/// Carries out the commands that a forecast would advise on a copy of the leader, so that it can run again with them.
final class RemedyTrials {
    /// Whether a command would keep a service running in one scenario.
    typealias Judge = (AdminRequest, _ service: String) -> Bool

    /// The most commands that one forecast tries; it advises no further ones.
    private static let mostCommands: Int = 32

    private let core: NodeCore
    /// The value is nil for a command that would be refused.
    private var outcomes: [AdminRequest: NodeCore?] = [:]

    init(_ core: NodeCore) { self.core = core }

    /// `ended` runs a scenario, and returns the services that it would end.
    func judge(ended: @escaping (NodeCore) -> Set<String>) -> Judge {
        var results: [AdminRequest: Set<String>] = [:]
        return { [self] request, service in
            if results[request] == nil { results[request] = outcome(of: request).map(ended) }
            return results[request]?.contains(service) == false
        }
    }

    private func outcome(of request: AdminRequest) -> NodeCore? {
        if let known: NodeCore? = outcomes[request] { return known }
        guard outcomes.count < Self.mostCommands else { return nil }
        var state: ClusterState = core.state
        let changes: [Change]? = try? ChangePlanner(core: core, newSecret: { _ in nil }).plan(request).changes
        for change in changes ?? [] { _ = state.apply(Command(change: change, request: nil, proposedAt: 0)) }
        let result: NodeCore? = changes == nil ? nil : core.supposing(state)
        outcomes[request] = .some(result)
        return result
    }
}
