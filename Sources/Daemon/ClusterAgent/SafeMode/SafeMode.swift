import ClusterSetup
import LinuxIO
import Logging
import NodeCore
import Primitives
import ReplicatedState

/// Keeps an agent that has crashed repeatedly from planning, until a trial shows that it would survive.
final class SafeMode {
    private(set) var policy: SafeModePolicy
    private var trial: PlanningTrial?
    private let log: Logger

    /// Call it on the core thread, while holding the agent's lock.
    init(paths: AgentPaths, log: Logger) {
        self.log = log
        var crashes: [Crash] = []
        do throws(SystemError) { crashes = try CrashLog.open(paths.crashes) } catch {
            log.warning("crashes cannot be recorded, so there is no safe mode: \(error)")
        }
        policy = SafeModePolicy(crashes)
        if let summary: String = policy.summary {
            log.error("\(summary)\(policy.isOn ? "; starting in safe mode" : "")")
        }
    }

    /// Runs the trials; returns true once, when the core has left safe mode and needs a tick.
    func advance(_ core: inout NodeCore, now: Instant) -> Bool {
        guard policy.isOn else { return false }
        if let outcome: PlanningTrial.Outcome = trial?.collect() {
            let former: String? = policy.failure
            trial = nil
            policy.take(outcome, version: core.state.version, now: now)
            if let failure: String = policy.failure, failure != former { log.critical("safe mode: \(failure)") }
        }
        if trial == nil, core.isLeading, policy.isTrialDue(version: core.state.version, now: now) {
            trial = PlanningTrial(core)
        }
        guard !policy.isOn else { return false }
        log.notice("safe mode has ended: planning works again")
        core.isInSafeMode = false
        return true
    }
}
