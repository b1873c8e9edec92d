import ClusterModel
import OCF
import OCFOperations
import Primitives
import Recovery
import ReplicatedState

/// Carries out one operation on a simulated host, under the faults that the host has.
struct SimulatedRunner {
    let host: SimulatedHost
    let operation: Operation
    let now: TrueTime

    var name: ResourceName { operation.resource.name }
    private var isRunning: Bool { !host.activeNames(of: operation.resource).isEmpty }
    private var isAddress: Bool { if case .virtualIP = operation.resource.kind { true } else { false } }

    /// Whether the resource answers with OCF exit codes, which the production code judges.
    private var hasAgent: Bool {
        if case .ocf(let agent) = operation.resource.kind { agent.provider == SimulatedAgents.provider } else { false }
    }

    private var call: OCFCall? { hasAgent ? OCFAction(operation).map { OCFCall($0, for: operation) } : nil }

    func begin() {
        if let call { host.agents[operation.resource.instance].begin(call) }
        guard operation.kind == .start else { return }
        if host.active[name] == nil { host.startedTwice.remove(name) } else { host.startedTwice.insert(name) }
        activate()
    }

    /// A start that was interrupted may have done its work, or not.
    func interrupt(_ random: inout SeededGenerator) {
        let isKilled: Bool = host.killed.remove(operation.id) != nil
        if operation.kind == .start, Bool.random(using: &random), !isKilled { activate() }
        if ignoresFailure { stop() }
    }

    func end(_ random: inout SeededGenerator) -> OperationOutcome {
        if isAddress, host.has(.carrier, at: now), operation.kind == .start || operation.kind == .monitor {
            return .obstructed("no carrier")
        }
        if operation.kind == .start, host.killed.remove(operation.id) != nil { return .failed("no") }
        let isFaulty: Bool = rate?.hits(at: now, &random) == true
        if hasAgent, operation.kind == .kill {
            if host.runner.broken?.endsWithKill == true { host.runner.broken = nil }
            // A mount or an adopted daemon outlasts the kill unseen.
            if isFaulty || host.runner.answer(at: now) != nil { return .succeeded }
        }
        guard let call, !operation.leavesRunning else { return perform(isFaulty: isFaulty) }
        var answer: RunEvidence.Answer? = host.runner.answer(at: now)
        if answer == nil, isFaulty { answer = SimulatedAgents.answers.randomElement(using: &random) }
        let given: RunEvidence.Answer = answer.flatMap { misbehave($0, call, &random) } ?? behave(call)
        let code: Int32? = if case .code(let code) = given { code.rawValue } else { nil }
        let verdict: OCFVerdict = host.agents[operation.resource.instance].end(call, given)
        let countsAsSuccess: Bool =
            verdict == .success || call.action == .start && operation.resource.onStartFailure == .ignore
        if countsAsSuccess, !isRunning, [.start, .promote, .monitor].contains(call.action) {
            host.falselyRunningAt[name] = now
        }
        return OperationOutcome(verdict).withRole(from: code)
    }

    private var rate: SimulatedHost.Runner.Rate? {
        switch operation.kind {
        case .probe: hasAgent ? host.runner.lies : nil
        case .start: host.runner.failedStarts
        case .monitor: isAddress ? nil : host.runner.lies
        case .notify, .reload: host.runner.lies
        case .stop, .kill: isAddress || operation.leavesRunning ? nil : host.runner.failedStops
        }
    }

    /// With `on-fail=ignore` the operator has stated that a failed stop has worked.
    private var ignoresFailure: Bool { operation.kind == .stop && operation.resource.onStopFailure == .ignore }

    private func behave(_ call: OCFCall) -> RunEvidence.Answer {
        switch perform(isFaulty: false) {
        case .succeeded: .code(call.action == .monitor && call.isPromotion ? .runningPromoted : .success)
        case .notRunning: .code(.notRunning)
        default: .code(OCFExitCode(rawValue: 1))
        }
    }

    /// Gives an answer whatever really runs; nil if it would be a false proof, which no cluster manager survives.
    private func misbehave(
        _ answer: RunEvidence.Answer,
        _ call: OCFCall,
        _ random: inout SeededGenerator
    ) -> RunEvidence.Answer? {
        let code: OCFExitCode = if case .code(let code) = answer { code } else { .notInstalled }
        switch call.action {
        case .start, .promote:
            let isRefused: Bool = code.isRefusal && call.action == .start
            if isRefused || Bool.random(using: &random), !host.startedTwice.contains(name) { host.active[name] = nil }
        case .stop, .demote:
            let isProof: Bool = code == .success || call.action == .demote && code == .notRunning
            if isProof || ignoresFailure || host.runner.answer(at: now) == nil && Bool.random(using: &random) { stop() }
        case .monitor where call.isProbe && isRunning && !call.followsKill:
            if code == .notRunning || call.isPromotion && (code == .success || code == .degraded) { return nil }
        default: break
        }
        // The node may take it for running, as after a crash that it has not noticed.
        if !isRunning { host.deaths.insert(name) }
        return answer
    }

    private func perform(isFaulty: Bool) -> OperationOutcome {
        switch operation.kind {
        case .probe:
            if host.runner.probes[operation.resource.instance]?.fails == true { return .failed("confused") }
            return isRunning ? .succeeded : .notRunning
        case .start:
            if isFaulty { return .failed("no") }
            activate()
        case .monitor:
            if UnitName.isPromotion(name), host.active[name] == nil,
                let role: ResourceName = host.activeNames(of: operation.resource).min()
            {
                // It was adopted as this role.
                host.active[name] = host.active.removeValue(forKey: role)
            }
            if host.active[name] == nil { return isFaulty ? .succeeded : .notRunning }
            if isFaulty { return .failed("sick") }
        case .notify: if isFaulty { return .failed("deaf") }
        case .reload: if isFaulty { return .failed("stubborn") }
        case .stop where operation.leavesRunning: host.active[name]?.manualSince = 0
        case .stop, .kill:
            if isFaulty { return .failed("stuck") }
            stop()
        }
        return .succeeded
    }

    private func stop() {
        for name in host.activeNames(of: operation.resource) { host.active[name] = nil }
    }

    private func activate() {
        host.active[name] = SimulatedHost.Activity(
            incarnation: host.disk.incarnation,
            startedBy: operation.id,
            history: host.history,
            address: operation.resource.virtualAddress,
            isClaim: operation.isClaim
        )
        host.deaths.remove(name)
    }
}
