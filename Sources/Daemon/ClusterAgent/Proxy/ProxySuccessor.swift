import LinuxIO
import Primitives
import Processes
import ProxyControl

/// A new `haven-proxy` that has started and has not taken over yet.
final class ProxySuccessor {
    /// The longest time for which one greeting keeps this thread from the running proxy.
    private static let longestGreetingPatience: Duration = .milliseconds(800)

    let child: ChildProcess
    let file: ProgramFile
    /// The deadline of the start; after that, the time of the last sample.
    private var overdueSince: Instant
    private var starvation: StarvationWatch?
    /// Grows with each timeout, or a slow process would only ever answer connections that are closed already.
    private var greetingPatience: Duration = .milliseconds(100)

    init(_ invocation: Invocation, file: ProgramFile) throws(SystemError) {
        child = try ChildProcess(invocation)
        self.file = file
        overdueSince = Clock.monotonic() + ProxySupervisor.startPatience
    }

    /// Connects to its control socket; nil while it is still starting.
    func greet(at path: String) throws -> ProxyClient? {
        child.progress()
        if let exit: ProcessExit = child.exit { throw AgentFailure("it exited (\(exit))") }
        do throws(ProxyControlError) {
            return try ProxyClient(path: path, deadline: Clock.monotonic() + greetingPatience)
        } catch {
            if case .protocolBreach = error { throw error }
            if error == .timeout { greetingPatience = min(greetingPatience * 2, Self.longestGreetingPatience) }
            guard hangs() else { return nil }
            throw AgentFailure("it did not answer within \(ProxySupervisor.startPatience.milliseconds / 1000) s")
        }
    }

    /// Takes one sample per call instead of waiting, because the running proxy needs this thread meanwhile.
    private func hangs() -> Bool {
        let now: Instant = Clock.monotonic()
        guard now >= overdueSince else { return false }
        let wait: Duration = now - exchange(&overdueSince, with: now)
        if starvation != nil { return starvation?.sample(child.pid, after: wait) == .hung }
        starvation = StarvationWatch(allowance: ProxySupervisor.startPatience, sampling: child.pid)
        return false
    }
}
