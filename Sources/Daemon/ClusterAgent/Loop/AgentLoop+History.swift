import AdminAPI
import ClusterModel
import Consensus
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState

/// Who asked what this node decided when it led.
enum HistoryAsker: Sendable {
    /// An operator on this node, whose question others may have to answer too.
    case here(AdminRequest, uid: UInt32, reply: @Sendable (AdminResponse) -> Void)
    /// Another node, under that number.
    case peer(NodeID, Random128)
}

extension AgentLoop {
    /// How long other nodes may take to look into their files.
    private static let historyPatience = Duration.seconds(5)

    /// Hands a new plan of this node's core to those who write down what became of it.
    func noteDecisions() {
        guard core.plansMade != notedPlan.number || core.consensus.term != notedPlan.term else { return }
        notedPlan = (core.consensus.term, core.plansMade)
        guard core.isLeading, let plan = core.plan else { return }
        decisions.note(
            DecisionDesk.Sample(
                term: core.consensus.term,
                plan: plan,
                assignments: core.state.assignments,
                leader: name(of: core.id),
                madeAt: Clock.wallMilliseconds()
            )
        )
    }

    /// Looks up what this node decided; the disk is waited for elsewhere.
    func recall(_ request: AdminRequest, for asker: HistoryAsker) {
        decisions.answer(request) { [inbox] in inbox.put(.recalled($0, for: asker)) }
    }

    /// The same for another node, which asks again and again until it has the answer.
    func recall(_ request: AdminRequest, id: Random128, for peer: NodeID) {
        let now = Clock.monotonic()
        historyAsked = historyAsked.filter { $0.value > now }
        guard historyAsked[id] == nil, historyAsked.count < Self.mostRounds else { return }
        historyAsked[id] = now + Self.historyPatience
        recall(request, for: .peer(peer, id))
    }

    /// What was looked up goes to the node that asked, or is joined with what the others know.
    func takeHistory(_ response: AdminResponse, for asker: HistoryAsker) {
        switch asker {
        case .peer(let node, let id):
            historyAsked[id] = nil
            links.send(.answer(id, response), to: node, now: Clock.monotonic())
        case .here(.history(everyNode: true), let uid, let reply):
            askOthers(.history(everyNode: false), uid: uid, reply) { answers, silent in
                var entries: [HistoryEntry] = []
                for case .history(let view) in [response] + answers { entries += view.entries }
                var view = HistoryView(entries)
                view.silent = silent
                reply(.history(view))
            }
        case .here(.decision(let number, everyNode: true), let uid, let reply):
            if case .decision = response { return reply(response) }
            askOthers(.decision(number, everyNode: false), uid: uid, reply) { answers, silent in
                for case .decision(let found) in answers { return reply(.decision(found)) }
                guard case .failed(var failure) = response, !silent.isEmpty else { return reply(response) }
                failure.message += ", and \(silent.joined(separator: ", ")) did not answer"
                reply(.failed(failure))
            }
        case .here(_, _, let reply): reply(response)
        }
    }

    /// Asks all other nodes; those that are lost are not waited for.
    private func askOthers(
        _ request: AdminRequest,
        uid: UInt32,
        _ reply: (AdminResponse) -> Void,
        finish: @escaping (_ answers: [AdminResponse], _ silent: [NodeName]) -> Void
    ) {
        let others = core.state.configuration.nodes.map(\.id).filter { $0 != core.id }
        ask(others.filter(core.isHeard), request, uid: uid, Self.historyPatience, reply) { [unowned self] round in
            let answered = others.compactMap { round.answers[$0] }
            finish(answered, names(of: others.filter { round.answers[$0] == nil }))
        }
    }
}
