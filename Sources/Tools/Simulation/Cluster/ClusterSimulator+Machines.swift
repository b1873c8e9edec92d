import ClusterModel
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// What runs on machines.
extension ClusterSimulator {
    private static let millisecond: Int64 = 1_000_000
    /// How long an operation that hangs takes at most until whoever runs it gives it up.
    private static let longestHang = Duration.seconds(20)

    mutating func begin(_ operation: Operation, _ index: Int) {
        let host = hosts[index]
        let name = operation.resource.name
        if operation.kind != .monitor || options.machines.isVerbose {
            note(index, "\(operation.kind.rawValue) \(name)")
        }
        host.operations[operation.id] = operation
        observer.begins(operation, on: host, hosts, at: now)
        if operation.kind == .start, !operation.isClaim {
            if !operation.resumes { starts += 1 }
            observer.starts(name, on: host, at: now)
            checkProbes(beforeStartOf: operation.resource, on: host)
        }
        SimulatedRunner(host: host, operation: operation, now: now).begin()
        if operation.kind == .notify { notifications += 1 }
        if operation.kind == .stop, !operation.leavesRunning { stopsOf[name, default: 0] += 1 }
        if operation.kind == .start || operation.kind == .stop { host.moves += 1 }
        let isAddress = if case .virtualIP = operation.resource.kind { true } else { false }
        let frozen: Int64 = max(0, (host.runner.frozen[operation.resource.instance] ?? now) - now)
        let patience = min(operation.timeout, Self.longestHang)
        if frozen > patience.nanoseconds || !isAddress && host.runner.hangs.hits(at: now, &random) {
            hangsEndAt = max(hangsEndAt, now + patience.nanoseconds)
            let end = Happening.operationEnds(index, host.disk.incarnation, operation.id, .timedOut)
            return queue.insert(end, at: now + patience.nanoseconds)
        }
        var delay = frozen + Int64.random(in: operation.simulatedDuration, using: &random) * Self.millisecond
        if operation.kind == .probe, let slow = host.runner.probes[operation.resource.instance] {
            delay += slow.delay.nanoseconds
            hangsEndAt = max(hangsEndAt, now + delay)
        }
        queue.insert(.operationEnds(index, host.disk.incarnation, operation.id, .done), at: now + delay)
    }

    mutating func cancel(_ operation: UInt64, _ index: Int) {
        // That ends a drain, and the stop follows.
        let isDrain = hosts[index].operations[operation]?.drainTimeout != nil
        let end = Happening.operationEnds(index, hosts[index].disk.incarnation, operation, isDrain ? .done : .cancelled)
        queue.insert(end, at: now + Int64.random(in: 0...2, using: &random) * Self.millisecond)
    }

    mutating func endOperation(_ index: Int, _ incarnation: Incarnation, _ id: UInt64, _ end: OperationEnd) {
        let host = hosts[index]
        guard host.isPowered, host.disk.incarnation == incarnation, host.agent != nil,
            let operation = host.operations.removeValue(forKey: id)
        else { return }
        let runner: SimulatedRunner = SimulatedRunner(host: host, operation: operation, now: now)
        if end != .done { runner.interrupt(&random) }
        let outcome: OperationOutcome =
            switch end {
            case .done: runner.end(&random)
            case .cancelled: .cancelled
            case .timedOut: .timedOut
            }
        if operation.kind == .start { observer.needsActivityCheck = true }
        if outcome == .succeeded { succeeded?.append((index, operation)) }
        if operation.kind == .start, outcome == .succeeded { announce(operation.resource, from: host) }
        if outcome != (operation.kind == .probe ? .notRunning : .succeeded) {
            note(index, "\(operation.kind.rawValue) \(operation.resource.name): \(outcome)")
        }
        queue.insert(.tell(index, incarnation, .operationEnded(runner.name, operation: id, outcome)), at: now)
    }

    /// Where nothing is ever fenced, a guard has killed what ran when the lease of an agent that could not do it ended.
    mutating func guardProcesses(_ index: Int) {
        guardAddresses(index)
        guard !observer.isFencing, !hosts[index].sparesProcesses(at: now) else { return }
        let known: ClusterConfiguration = (hosts[index].agent?.core.state ?? state).configuration
        let requirements: [ResourceName: Requirement] = known.requirements()
        func isSpared(_ name: ResourceName) -> Bool {
            requirements[known.resource(named: name)?.instance ?? name] == .nothing
        }
        // With what is being started; the start of an address has no process.
        for (id, operation) in hosts[index].operations where operation.kind == .start && !operation.resource.isAddress {
            if !isSpared(operation.resource.name) { hosts[index].killed.insert(id) }
        }
        for name in hosts[index].active.keys.sorted() where !observer.isAddress(name) && !isSpared(name) {
            note(index, "the guard has killed \(name)")
            hosts[index].deaths.insert(name)
            hosts[index].active[name] = nil
        }
    }

    /// Lets a process end by itself.
    mutating func killProcess(_ name: ResourceName, _ index: Int) {
        guard !observer.isAddress(name), let activity = hosts[index].active.removeValue(forKey: name) else { return }
        note(index, "\(name) dies")
        hosts[index].deaths.insert(name)
        if let copied = UnitName.resource(ofCopy: name) {
            // Its agent finds out when it looks.
            let roles = hosts[index].active.keys.filter {
                UnitName.isPromotion($0) && UnitName.resource(ofCopy: $0) == copied
            }
            for role in roles where hosts[index].active.removeValue(forKey: role) != nil {
                hosts[index].deaths.insert(role)
            }
        }
        guard hosts[index].agent?.core.incarnation == activity.incarnation else { return }
        let input = NodeInput.processExited(name, startedBy: activity.startedBy, reason: "signal 9")
        queue.insert(.tell(index, activity.incarnation, input), at: now)
    }
}

extension Operation {
    /// In milliseconds.
    fileprivate var simulatedDuration: ClosedRange<Int64> {
        if drainTimeout != nil { return 0...300 }
        if case .virtualIP = resource.kind { return 0...3 }
        return switch kind {
        case .probe, .monitor, .notify, .reload: 1...5
        case .start: 5...60
        case .stop: 1...40
        case .kill: 1...5
        }
    }
}
