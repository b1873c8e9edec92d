internal import CLinux
internal import LinuxIO
internal import Primitives
internal import Processes
internal import Recovery

/// Ends the processes that remain after an OCF agent has reported a successful stop.
///
/// Most agents check only a main process, so the workers of a crashed one would serve beside the next instance.
final class AgentLeftovers {
    /// Daemons that the first user starts on demand, and that then serve the whole node.
    private static let sharedDaemons: Set<String> = [
        "aardvark-dns", "blkmapd", "dmeventd", "epmd", "iscsid", "iscsiuio", "lvmpolld", "mdmon", "multipathd",
        "rpc.gssd", "rpc.idmapd", "rpc.statd", "rpcbind", "saphostexec", "saposcol", "sapstartsrv", "sm-notify",
        "virtlockd", "virtlogd",
    ]
    /// Lets a daemon that is already exiting, or a mail that the stop has sent, finish without a signal.
    private static let quietTime: Duration = .milliseconds(500)
    /// The least time between SIGTERM and SIGKILL, for a stop that has used up its timeout.
    private static let shortestGrace: Duration = .milliseconds(200)

    private let sweeps: ProcessSweep
    private let warn: (String) -> Void
    /// The process groups of agents at work: the probe of a promoted role can overlap the stop of its instance.
    var runningCalls: Set<Int32> = []

    init(sweeps: ProcessSweep, warn: @escaping (String) -> Void) { (self.sweeps, self.warn) = (sweeps, warn) }

    /// Sends SIGTERM, and fails if a process is still there at the stop's deadline; the executor then orders the kill.
    func terminate(_ resource: ResourceName, deadline: Instant, completion: @escaping (OperationOutcome) -> Void) {
        var wait: ProcessSweep.Request = ProcessSweep.Request(resource: resource, signal: nil, timeout: Self.quietTime)
        wait.spares = { [self] in Self.sharedDaemons.contains($0.name) || runningCalls.contains($0.group) }
        sweeps.run(wait) { [self, wait] left in
            guard let left else { return completion(.succeeded) }
            warn("\(resource): sending SIGTERM to the processes that its stop left running: \(left)")
            var request: ProcessSweep.Request = wait
            (request.signal, request.timeout) = (SIGTERM, max(Self.shortestGrace, deadline - Clock.monotonic()))
            sweeps.run(request) { left in
                completion(left.map { .failed("stop failed: the agent left processes running: \($0)") } ?? .succeeded)
            }
        }
    }
}
