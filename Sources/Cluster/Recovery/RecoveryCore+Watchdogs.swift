import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// What a lost node's watchdog proves: the last means, where no fence device works or there is none.
///
/// The guard feeds a watchdog only while the node has a lease, and whoever is to be fenced gets none. So a node that has
/// been silent for long enough since the end of its last lease has been reset, whatever became of it before.
extension RecoveryCore {
    /// Writes down whose watchdogs are armed while their nodes can say so.
    mutating func noteWatchdogs(_ round: inout Round) {
        for node in round.state.configuration.nodes.map(\.id) {
            guard let report = report(of: node), round.state.incarnations[node] == report.incarnation else { continue }
            let known = round.state.watchdogs?[node]
            let armed = report.watchdog.flatMap { round.state.counts($0) ? $0 : nil }
            let isKnown = known?.incarnation == report.incarnation ? known?.time == armed?.time : armed == nil
            // What it said to nobody but this node before this term may be older than what is on record.
            if isKnown || armed == nil && report.sheetTerm != term { continue }
            want(
                .watchdog(node),
                .watchdog(node: node, incarnation: report.incarnation, armed),
                &round
            )
        }
    }

    /// Whether a node is about to get its first lease, with which its watchdog is armed, or has just got it, and nothing else
    /// could prove it off.
    ///
    /// What it were given before that is on record would be stuck if the node died now and never came back.
    func awaitsWatchdog(_ node: NodeID, _ view: NodeView, _ round: inout Round) -> Bool {
        guard round.state.configuration.properties.watchdog != nil, round.state.configuration.properties.stonithEnabled,
            round.state.lacksFencing(node)
        else { return false }
        let end = (view.leasedSince ?? view.leaselessSince ?? round.now) + CoreTimes.watchdogArming
        return !round.isDue(end)
    }
}
