internal import LinuxIO
internal import Primitives
internal import Processes
internal import Recovery
internal import Supervision
internal import Timing

/// Runs `systemctl daemon-reload` one at a time, with one reload for all requests that came during the previous one.
///
/// systemd answers nothing while it reloads, which can take longer than a monitor's timeout on a loaded node.
final class SystemdReloads {
    static let words: [String] = ["daemon-reload"]

    private let loop: EventLoop
    private let program: String
    private var waiting: [(ProgramOutcome) -> Void] = []
    private var runningSince: Instant?
    private var finishedTime: Duration = .zero

    init(loop: EventLoop, program: String) { (self.loop, self.program) = (loop, program) }

    /// The time that all reloads have taken so far, including the one in progress.
    var elapsed: Duration { finishedTime + (runningSince.map { Clock.monotonic() - $0 } ?? .zero) }

    /// Whether a requested reload has yet to start.
    var isQueued: Bool { !waiting.isEmpty }

    /// Reports the outcome of a reload that starts after this call, and so reads the files as they are now.
    func request(_ completion: @escaping (ProgramOutcome) -> Void = { _ in }) {
        waiting.append(completion)
        startNext()
    }

    private func startNext() {
        guard runningSince == nil, !waiting.isEmpty else { return }
        let served: [(ProgramOutcome) -> Void] = exchange(&waiting, with: [])
        let now: Instant = Clock.monotonic()
        runningSince = now
        let reload: Invocation = SystemdCall.invocation(program, Self.words)
        ProgramRun.start(reload, on: loop, deadline: now + CoreTimes.systemdReloadTime) { [self] outcome in
            for completion in served { completion(outcome) }
            finishedTime = elapsed
            runningSince = nil
            startNext()
        }
    }
}
