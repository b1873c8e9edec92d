import BuildVersion
import CLinux
import Guard
import LinuxIO
import Processes
import ProgramLog

/// The command line, written by hand: it has four options and a flag, and the program must stay small enough to be
/// locked into memory.
enum GuardProgram {
    /// Above the agent, which it watches; below the kernel's own threads.
    private static let priority: Int32 = 21
    /// How long a reboot waits for the log line with its reason.
    private static let flushTimeout: Duration = .milliseconds(100)
    private static let log: ProgramLog = ProgramLog(program: "haven-guard")

    /// Guards; the process's exit code.
    static func run(_ words: [String]) -> Int32 {
        if words == ["--version"] {
            print(BuildVersion.text())
            return 0
        }
        var values: [String: String] = [:]
        var rest = words[...]
        var isRealtime = true
        while let word = rest.popFirst() {
            if word == "--no-realtime" {
                isRealtime = false
            } else if let value = rest.popFirst() {
                values[word] = value
            }
        }
        guard let lease = values["--lease"], let list = values["--list"], let session = values["--session"] else {
            let usage: String = "haven-guard --lease FILE --list FILE --session ID [--no-realtime]"
            log.write(.error, "usage: \(usage); started by havend")
            return 2
        }
        do throws(SystemError) {
            var nodeGuard = try NodeGuard(
                lease: lease,
                list: list,
                session: session,
                lastResort: LastResort(
                    device: values["--watchdog"] ?? "/dev/watchdog",
                    reboot: reboot,
                    command: runCommand
                ),
                say: log.write
            )
            if isRealtime {
                // Where the machine does not allow it the agent has said so.
                try? Scheduling.lockMemory()
                try? Scheduling.becomeRealtime(priority: priority)
            }
            nodeGuard.run()
            return 0
        } catch {
            log.write(.critical, "\(error)")
            return 1
        }
    }

    /// Does not return unless the machine does not allow it.
    private static func reboot() {
        log.flush(timeout: flushTimeout)
        let result = haven_reboot_now()
        log.write(.critical, "\(SystemError(call: "reboot", code: Int32(clamping: -result)))")
    }

    private static let commandPath = "/etc/haven/self-fence"

    /// Started and not waited for: what it does is the operator's.
    private static func runCommand() {
        var invocation = Invocation(commandPath)
        invocation.newSession = true
        invocation.output = .descriptor(1)
        invocation.errors = .descriptor(2)
        do throws(SystemError) { try ChildProcess(invocation).detach() } catch {
            log.write(.critical, "\(error)")
        }
    }
}
