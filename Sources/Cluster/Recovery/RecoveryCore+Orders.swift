import Primitives
import ReplicatedState
import Timing

/// Telling nodes what to run, and the operator what is wrong.
extension RecoveryCore {
    /// Sends every node that is heard its sheet: when it changes, and again until the node's report answers it.
    mutating func decideOrders(_ round: inout Round) {
        var orders: [NodeID: [RunOrder]] = [:]
        for (resource, assignment) in round.state.assignments {
            guard !withdrawals.contains(resource, assignment),
                present(assignment.node)?.incarnation == assignment.incarnation
            else { continue }
            orders[assignment.node, default: []].append(RunOrder(resource: resource, epoch: assignment.epoch))
        }
        for node in nodes.keys {
            let run = orders[node]?.sorted { $0.resource < $1.resource } ?? []
            send(run, to: node, &round)
        }
        withdrawals.noteSheets(of: nodes, &round)
    }

    private mutating func send(_ run: [RunOrder], to node: NodeID, _ round: inout Round) {
        guard let index = nodes.index(of: node), let present = nodes.values[index].present,
            nodes.values[index].report?.probed != false, isHeard(node, round.state)
        else { return }
        let assignments = round.state.assignments
        let found = left(on: node, round.state) + round.adoptable.filter { assignments[$0]?.node == node }.sorted()
        let leave = found.isEmpty ? nil : found
        let adopt = run.map(\.resource).filter { assignments[$0]?.adopted == true }
        let undrained: [ResourceName] = withdrawals.undrained(on: node, round.state, drains)
        let notify = notifier.notifications(for: node)
        let permits: [CloneNotification]? = notifier.permits(for: node, round.state)
        let probes: ProbeDecisions? = probeDecisions(for: node, run, round)
        let seen = nodes.values[index].report?.sequence ?? 0
        let last = nodes.values[index].sent
        var sheet =
            last?.sheet
            ?? OrderSheet(term: term, sequence: 0, session: present.session, version: 0, run: [])
        let isNew =
            sheet.run != run || sheet.leave != leave || sheet.version != round.state.version
            || sheet.undrained ?? [] != undrained || sheet.probes != probes || sheet.permits != permits
        // That there is nothing to tell any more is no news.
        if last == nil || isNew || notify != nil && sheet.notify != notify {
            sheet.sequence += 1
            sheet.version = round.state.version
            sheet.run = run
            sheet.leave = leave
            sheet.adopt = adopt.isEmpty ? nil : adopt
            sheet.undrained = undrained.isEmpty ? nil : undrained
            (sheet.notify, sheet.permits) = (notify, permits)
            sheet.probes = probes
        } else if let last {
            if last.answered { return }
            // A report that came after the sheet and does not answer it was made by a node that refused the sheet.
            let interval = RecoveryLimits.repetition(of: sheet, seen: seen)
            guard round.isDue(last.at + interval) else { return }
        }
        sheet.answers = seen
        nodes[node]?.sent = SentSheet(sheet: sheet, at: round.now, answered: false)
        round.effects.append(.send(sheet, to: node))
        round.wake(at: round.now + CoreTimes.sheetInterval)
    }

    /// Tells what is wrong now, each thing once when it begins.
    mutating func tell(_ round: inout Round) {
        if round.conditions != conditions {
            let known = Set(conditions)
            for condition in round.conditions where condition.isRemarkable && !known.contains(condition) {
                round.effects.append(.notice(condition))
            }
        }
        conditions = round.conditions
    }
}

extension RecoveryLimits {
    /// How long a sheet waits for its answer before it is sent again.
    fileprivate static func repetition(of sheet: OrderSheet, seen: UInt64) -> Duration {
        if seen == sheet.answers { return CoreTimes.sheetInterval }
        // The first sheet of a leader is refused by every node that it had not heard a report of.
        return sheet.answers == 0 ? .zero : CoreTimes.timerResolution
    }
}
