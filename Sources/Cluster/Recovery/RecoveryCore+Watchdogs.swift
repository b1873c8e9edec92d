import ClusterModel
import Primitives
import ReplicatedState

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
        let end = (view.leasedSince ?? view.leaselessSince ?? round.now) + RecoveryLimits.watchdogArming
        round.wake(at: end)
        return round.now < end
    }

    /// Whether a node's own watchdog has certainly reset that start of it.
    ///
    /// Nobody may hear that start: if it is heard after that time, the watchdog does not work. A later one was started by the
    /// reset, or is ended by it, as long as it has had no lease.
    func watchdogHasReset(_ node: NodeID, _ incarnation: Incarnation, _ round: inout Round) -> Bool {
        guard let watchdog = round.state.watchdog(of: node, incarnation), let view = nodes[node],
            let leaseOverAt = leaseOver(of: view)
        else { return false }
        let heard = view.heard ?? (heardElsewhere.contains(node) ? max(incarnation, newestReported(of: node)) : nil)
        if let heard, heard <= watchdog.incarnation {
            return false
        }
        let over = max(leaseOverAt, recoverByLeaseAt) + watchdog.patience
        round.wake(at: over)
        return round.now >= over
    }

    /// The newest incarnation of a node that others report to hear; 0 for none.
    ///
    /// A node that was away while this leader joined does not know it, so only others can tell that it has rebooted.
    private func newestReported(of node: NodeID) -> Incarnation {
        nodes.values.compactMap { $0.report?.hears?[node] }.max() ?? 0
    }

    /// When no lease of a node is left that anybody can have granted; nil while it may get one.
    private func leaseOver(of view: NodeView) -> Instant? {
        if case .lost(let end, _)? = view.liveness { return end }
        guard !view.holdsLease, let deniedSince = view.deniedSince else { return nil }
        return deniedSince + RecoveryLimits.longestLease
    }
}

extension WatchdogRecord {
    /// How long after the end of a lease the machine has certainly been reset, by a clock that may be off by 10% from the
    /// device's.
    ///
    /// A guard that did not run for a moment may have fed it once more when that time was nearly over.
    var patience: Duration { time.duration * 2 * 5 / 4 }
}
