import ClusterModel
import Placement
import Primitives

/// Orders between resources of this node; those with resources of other nodes are the leader's affair.
extension NodeExecutor {
    /// Whether all that a resource must run with or after runs, as far as it is to run here.
    func hasWhatItNeeds(_ name: ResourceName, _ graph: ColocationGraph) -> Bool {
        func runs(_ other: ResourceName) -> Bool {
            cells[other].map { $0.isRunning && (!$0.awaitsReview || isHandsOff(other, $0)) } ?? false
        }
        let primaries: [ResourceName] = graph.mandatoryPrimaries(of: name, on: node, isThere: runs)
        guard primaries.allSatisfy({ runs($0) || mayPrecede(name, primary: $0, graph) }) else { return false }
        guard let sequence else { return true }
        return sequence.orders(before: name).allSatisfy { order in
            // Whether one of several runs anywhere only the leader knows.
            guard order.kind == .mandatory, let first = order.single.flatMap({ cells[$0] }), first.wanted != nil
            else { return true }
            return runs(first.resource.name)
        }
    }

    /// Whether a virtual IP need not wait for its colocation primary, which is ready to start and may bind the address.
    private func mayPrecede(_ name: ResourceName, primary: ResourceName, _ graph: ColocationGraph) -> Bool {
        cells[name]?.resource.isAddress == true && cells[primary]?.isWanted == true
            && configuration?.startsEarly(name, colocatedWith: primary) == true && hasWhatItNeeds(primary, graph)
    }

    /// Whether a virtual IP that a resource may bind is about to start.
    private func awaitsAddress(_ name: ResourceName, _ graph: ColocationGraph) -> Bool {
        graph.mandatoryFollowers(of: name, on: node).contains { other in
            guard let address = cells[other], address.isWanted, mayPrecede(other, primary: name, graph) else {
                return false
            }
            return address.phase == .starting
                || address.phase == .stopped && !isObstructed(other) && hasWhatItNeeds(other, graph)
                    && !isOvertaking(other, graph)
        }
    }

    /// Whether something is about to start here that shall start before a resource if both do.
    ///
    /// What cannot start yet, or failed, is not waited for.
    func isOvertaking(_ name: ResourceName, _ graph: ColocationGraph) -> Bool {
        if awaitsAddress(name, graph) { return true }
        guard let sequence else { return false }
        return sequence.orders(before: name).contains { order in
            guard order.kind == .optional else { return false }
            return order.firsts.contains { name in
                guard let first = cells[name], first.isWanted else { return false }
                return first.phase == .starting || first.phase == .stopped && hasWhatItNeeds(name, graph)
            }
        }
    }

    /// Whether something that started after a resource is being stopped, or about to be.
    func isFollowerLeaving(_ name: ResourceName, _ graph: ColocationGraph) -> Bool {
        successors(of: name, graph).contains { cells[$0]?.isLeaving == true }
    }

    /// Whether a stop that no leader has sequenced must wait for another stop on this node.
    func awaitsEarlierStop(_ name: ResourceName, _ graph: ColocationGraph) -> Bool {
        let steps: [ResourceName] = sequence?.steps.before(stopping: name).filter(\.awaitsStop).flatMap(\.firsts) ?? []
        return (successors(of: name, graph) + steps).contains { other in
            guard let cell: ResourceCell = cells[other], cell.isLeaving, !isHandsOff(other, cell) else { return false }
            if cell.awaitsInstanceStop, UnitName.configured(other) == UnitName.configured(name) { return false }
            let mayBeLeft: Bool = sheet == nil ? cell.resource.multipleActive == .block : isTolerated(other)
            return !cell.isFound || cell.isVoid || leaving || !mayBeLeft
        }
    }

    /// The units that stop before a resource because they start after it.
    private func successors(of name: ResourceName, _ graph: ColocationGraph) -> [ResourceName] {
        graph.earlierStops(than: name, on: node, sequence)
            + (sequence?.orders(after: name).filter(\.symmetrical).map(\.then) ?? [])
    }

    /// Whether something is being started or stopped here that may not be at the same time as a resource.
    func isTurnTaken(_ name: ResourceName, _ cell: ResourceCell) -> Bool {
        guard let sequence, !isStopUrgent(cell) else { return false }
        return sequence.serialized(with: name).contains { other in
            switch cells[other]?.operation?.kind {
            case .start, .stop, .kill: true
            case .probe, .monitor, .notify, .reload, nil: false
            }
        }
    }
}
