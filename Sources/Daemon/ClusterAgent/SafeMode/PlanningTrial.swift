import CLinux
import LinuxIO
import NodeCore
import Primitives

/// Runs one round of the leader's decisions in a forked child, where a trap costs nothing.
///
/// The cores are pure, so the child needs no descriptor and no other thread, and its effects are discarded.
struct PlanningTrial {
    enum Outcome: Equatable {
        case passed
        /// The leader was not ready to plan, or no child could be started.
        case undecided
        case failed(String)
    }

    /// A child that crashes exits with this plus the signal.
    static let signalBase: Int32 = 128
    /// Ends an endless loop, or a wait for a lock that another thread held during the fork.
    private static let timeoutSeconds: UInt32 = 10

    private let child: pid_t

    init(_ core: NodeCore) {
        child = fork()
        guard child == 0 else { return }
        // The agent's lock and ports must be free if it restarts meanwhile.
        closefrom(0)
        var normal: sched_param = sched_param()
        sched_setscheduler(0, SCHED_OTHER, &normal)
        alarm(Self.timeoutSeconds)
        var (copy, effects): (NodeCore, [NodeEffect]) = (core, [])
        copy.isInSafeMode = false
        copy.receive(.tick, now: Clock.monotonic(), wallClock: Clock.wallMilliseconds(), into: &effects)
        _exit(copy.plansMade > 0 ? 0 : 1)
    }

    /// Nil while the child runs; must not be called again after an outcome.
    func collect() -> Outcome? {
        guard child > 0 else { return .undecided }
        var status: Int32 = 0
        let result: pid_t = waitpid(child, &status, WNOHANG)
        guard result == child else { return result == 0 ? nil : .undecided }
        let (signal, code): (Int32, Int32) = (status & 0x7F, status >> 8)
        if signal == SIGALRM { return .failed("does not end within \(Self.timeoutSeconds) s") }
        if signal != 0 || code > Self.signalBase {
            return .failed("crashes with signal \(signal != 0 ? signal : code - Self.signalBase)")
        }
        return code == 0 ? .passed : .undecided
    }
}
