internal import CLinux
internal import ClusterModel
internal import LinuxIO
internal import Primitives
internal import Processes
internal import Recovery
internal import Supervision

/// Has the node's systemd start and stop units, and looks at them itself: what a job was said to have done is not taken
/// for what is.
final class SystemdUnits {
    private let loop: EventLoop
    private let program: String
    private let directory: String
    private let ordering: SystemdOrdering
    private let reloads: SystemdReloads
    private let warn: (String) -> Void
    /// The units that were seen active and whose stop has not begun.
    private var active: Set<String> = []

    init(loop: EventLoop, settings: RunnerSettings, warn: @escaping (String) -> Void) {
        self.warn = warn
        self.loop = loop
        program = settings.systemctl
        directory = settings.systemdDirectory
        ordering = SystemdOrdering(loop: loop, program: settings.systemctl)
        reloads = SystemdReloads(loop: loop, program: settings.systemctl)
    }

    /// Runs an operation.
    ///
    /// - Returns: What cuts it short; a job that systemd has begun goes on, until one for the contrary takes its place.
    func run(_ operation: Operation, _ unit: SystemdUnit, _ finish: @escaping Finish) -> (() -> Void)? {
        // The name becomes part of a path.
        if let violation = unit.violation {
            finish(.failed(violation), nil)
            return nil
        }
        // What sd_booted(3) looks at.
        guard access(directory, F_OK) == 0 else {
            finish(Self.outcomeWithoutSystemd(operation.kind), nil)
            return nil
        }
        let call = SystemdCall(loop, program, operation, unit, reloads: reloads) { finish($0, nil) }
        let dropIn: SystemdDropIn = SystemdDropIn(unit: unit, directory: directory)
        switch operation.kind {
        case .probe, .notify, .reload: call.begin([])
        // A unit that was found running has had no start.
        case .monitor: call.begin([]) { [self] in order(dropIn, properties: $0) }
        case .start:
            let changed: Bool
            do throws(SystemError) {
                changed = try dropIn.write(isOrdered: false)
            } catch {
                finish(.failed("start failed: \(error)"), nil)
                return nil
            }
            // A cancelled start may have written the file, and its reload may still be queued.
            let reload: [[String]] = changed || reloads.isQueued ? [SystemdReloads.words] : []
            call.begin(reload + [["start", unit.name]]) { [self] in
                ordering.invalidate()
                order(dropIn, properties: $0)
            }
        case .stop, .kill:
            // While systemd stops the agent, the ordering would queue this stop behind the agent's own. The reload
            // is unconditional, because an earlier attempt may have removed the file and got no further.
            dropIn.remove()
            call.wasActive = active.remove(unit.name) != nil
            // The queued stop job keeps systemd from restarting what is killed.
            let kill: [[String]] = [["stop", "--no-block", unit.name], ["kill", "--signal=SIGKILL", unit.name]]
            call.begin([SystemdReloads.words] + (operation.kind == .kill ? kill : []) + [["stop", unit.name]])
        }
        return { call.cancel() }
    }

    /// Gives a running unit its own restart policy and ordering back; a slow reload does not make that a failure.
    func abandon(_ unit: SystemdUnit, timeout: Duration, _ finish: @escaping Finish) {
        let dropIn: SystemdDropIn = SystemdDropIn(unit: unit, directory: directory)
        active.remove(unit.name)
        guard unit.violation == nil, dropIn.exists else { return finish(.succeeded, nil) }
        dropIn.remove()
        var pending: Finish? = finish
        let timer: EventLoop.Token = loop.schedule(at: Clock.monotonic() + timeout) { pending.take()?(.succeeded, nil) }
        reloads.request { [loop] _ in
            loop.remove(timer)
            pending.take()?(.succeeded, nil)
        }
    }

    /// What speaks against a unit on this machine.
    func findObjections(to unit: SystemdUnit, _ completion: @escaping ([String]) -> Void) {
        guard access(directory, F_OK) == 0 else { return completion(["systemd is not running on this node"]) }
        let words = ["show", "--property=LoadState,UnitFileState", unit.name]
        let limit = Clock.monotonic() + RunnerLimits.metadataTime
        ProgramRun.start(SystemdCall.invocation(program, words), on: loop, deadline: limit) { outcome in
            guard case .ended(let exit, let output, let errors) = outcome, exit.isSuccess else {
                return completion(["systemctl does not respond"])
            }
            let lines = output.text.split(separator: "\n")
            var sentences = errors.text.split(separator: "\n").map(String.init)
            if lines.contains("LoadState=not-found") { sentences.append("there is no unit \(unit) on this node") }
            if lines.contains("UnitFileState=enabled") {
                sentences.append(
                    "systemd would start \(unit) at boot, outside cluster control: run systemctl disable "
                        + "\(unit) on every node"
                )
            }
            completion(sentences)
        }
    }

    /// Orders an active unit before the agent, so that a shutdown leaves its stop to the agent.
    ///
    /// This waits until the unit is active, because the restart of a crashed agent would queue behind its start job.
    private func order(_ dropIn: SystemdDropIn, properties: [Substring]) {
        let isNew: Bool = active.insert(dropIn.unit.name).inserted
        ordering.findLateUnits(in: properties) { [self] late in
            // The next monitor tries again after a failure.
            guard let late, active.contains(dropIn.unit.name) else { return }
            if isNew, let first: String = late.first {
                warn(
                    "at shutdown, systemd will stop \(dropIn.unit) before the cluster moves it, because "
                        + "After=\(first) orders it after the agent: remove that ordering"
                )
            }
            if (try? dropIn.write(isOrdered: late.isEmpty)) == true { reloads.request() }
        }
    }

    /// A machine without it has nothing of it running.
    private static func outcomeWithoutSystemd(_ kind: OperationKind) -> OperationOutcome {
        switch kind {
        case .probe, .monitor: .notRunning
        case .stop, .kill, .notify: .succeeded
        case .start, .reload: .failed("start failed: systemd is not running on this node")
        }
    }
}
