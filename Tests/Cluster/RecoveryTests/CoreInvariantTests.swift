import ClusterModel
import Primitives
import ReplicatedState
import Testing

@testable import Recovery

/// The conditions that debug builds assert after each round are false for a round that breaks a rule.
struct CoreInvariantTests {
    /// `app` runs on node 2 under epoch 1.
    private var script: CoreScript {
        var script = CoreScript(Clusters.three().with(Clusters.process("app")), after: .give("app", to: 2))
        script.report(1)
        script.report(2, [.running("app", 1)])
        script.report(3)
        return script
    }

    private func round(_ script: CoreScript, _ effect: RecoveryEffect) -> Round {
        var round = Round(state: script.state, now: script.now)
        round.effects = [effect]
        return round
    }

    private func order(epoch: Epoch, on node: UInt8) -> RecoveryEffect {
        let run = [RunOrder(resource: "app", epoch: epoch)]
        let sheet = OrderSheet(term: 7, sequence: 9, session: CoreScript.session(node, 1), version: 0, run: run)
        return .send(sheet, to: NodeID(node))
    }

    @Test
    func `A sheet may order only the applied epoch, on its node`() {
        let script = script
        #expect(script.core.ordersOnlyAppliedAssignments(round(script, order(epoch: 1, on: 2))))
        #expect(!script.core.ordersOnlyAppliedAssignments(round(script, order(epoch: 2, on: 2))))
        #expect(!script.core.ordersOnlyAppliedAssignments(round(script, order(epoch: 1, on: 3))))
    }

    @Test
    func `A resource may be assigned elsewhere only once it is stopped`() {
        var script = script
        let move = round(script, .propose(.give("app", to: 3)))
        #expect(!script.core.movesOnlyInactiveResources(move))
        script.report(2, [.down("app", 1)])
        #expect(script.core.movesOnlyInactiveResources(move))
    }

    @Test
    func `A withdrawal may be neither forgotten nor ordered again`() throws {
        let script = script
        var core = script.core
        var withdrawn = Withdrawals()
        withdrawn.insert("app", try #require(script.state.assignments["app"]), isForGood: true, isUrgent: false)
        let quiet = round(script, .denyLease([]))
        #expect(!core.keepsWithdrawals(withdrawn, quiet))
        core.withdrawals = withdrawn
        #expect(core.keepsWithdrawals(withdrawn, quiet))
        #expect(!core.keepsWithdrawals(withdrawn, round(script, order(epoch: 1, on: 2))))
    }
}
